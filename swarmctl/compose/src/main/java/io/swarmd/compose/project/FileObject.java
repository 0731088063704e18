package io.swarmd.compose.project;

import io.swarmd.compose.variables.Variables;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A config or a secret of a project. {@link Project#content} has its data.
 *
 * @param name in the cluster, such as {@code shop_password}
 * @param external it exists already, and is neither created nor removed
 * @param environment the variable that has the data
 * @param content the data, inline or from the variable; absent if the variable is not set
 */
public record FileObject(String name, boolean external, Optional<Path> file, Optional<String> environment,
    Optional<String> content, Map<String, String> labels, Optional<String> driver, Map<String, String> driverOpts,
    Optional<String> templateDriver, Map<String, Object> extensions) {

  static FileObject read(Attributes object, Variables variables) {
    Optional<String> variable = object.text("environment");
    return new FileObject(object.text("name").orElseThrow(), object.flag("external"), object.text("file").map(Path::of), variable,
        object.text("content").or(() -> variable.map(variables::get)), object.map("labels"), object.text("driver"),
        object.map("driver_opts"), object.text("template_driver"), object.extensions());
  }

  /** Omits the data. */
  @Override
  public String toString() {
    return "FileObject[" + name + "]";
  }
}
