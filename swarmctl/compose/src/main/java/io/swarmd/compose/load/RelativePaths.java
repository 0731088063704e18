package io.swarmd.compose.load;

import io.swarmd.compose.problem.Place;
import io.swarmd.compose.yaml.Value;
import io.swarmd.compose.yaml.Value.Fields;
import io.swarmd.compose.yaml.Value.Items;
import io.swarmd.compose.yaml.Value.Replacement;
import io.swarmd.compose.yaml.Value.Scalar;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/**
 * Makes the paths of a document absolute.
 *
 * @param directory base of relative paths
 * @param home replaces {@code ~}; null if unknown
 */
record RelativePaths(Path directory, String home) {

  private static final String ANY = "*";

  /** @param file a document in long form */
  Value ofFile(Value file) {
    Value changed = at(file, this::ofService, "services", ANY);
    changed = at(changed, path(this::absolute), "configs", ANY, "file");
    changed = at(changed, path(this::absolute), "secrets", ANY, "file");
    changed = at(changed, path(this::absolute), "include", ANY, "path", ANY);
    changed = at(changed, path(this::absolute), "include", ANY, "env_file", ANY);
    changed = at(changed, path(this::absolute), "include", ANY, "project_directory");
    return at(changed, this::volume, "volumes", ANY);
  }

  /** @param service in long form */
  Value ofService(Value service) {
    Value changed = at(service, path(this::context), "build", "context");
    changed = at(changed, path(this::context), "build", "additional_contexts", ANY);
    changed = at(changed, path(this::absolute), "build", "ssh", ANY);
    changed = at(changed, path(this::absolute), "env_file", ANY, "path");
    changed = at(changed, path(this::absolute), "label_file", ANY);
    changed = at(changed, path(this::absolute), "extends", "file");
    changed = at(changed, path(this::absolute), "develop", "watch", ANY, "path");
    return at(changed, this::mount, "volumes", ANY);
  }

  String absolute(String path) {
    String expanded = path.startsWith("~") && home != null ? home + path.substring(1) : path;
    boolean isOfWindows = expanded.startsWith("\\\\") || expanded.length() > 2 && expanded.charAt(1) == ':'
        && "\\/".indexOf(expanded.charAt(2)) >= 0 && Character.isLetter(expanded.charAt(0));
    return expanded.isEmpty() || expanded.startsWith("/") || isOfWindows || isElsewhere(path) ? expanded
        : directory.resolve(expanded).normalize().toString();
  }

  private static boolean isElsewhere(String path) {
    return path.contains("://") || path.startsWith("git@");
  }

  /** A build context may also be a repository or another service. */
  private String context(String path) {
    return path.startsWith("service:") || path.startsWith("github.com/") ? path : absolute(path);
  }

  private Value mount(Value mount) {
    return is(mount, "type", "bind") ? at(mount, path(this::absolute), "source") : mount;
  }

  /** A volume of the local driver may be a bind of a directory. */
  private Value volume(Value volume) {
    return is(volume, "driver", "local") && volume instanceof Fields fields && is(fields.get("driver_opts"), "o", "bind")
        ? at(volume, path(this::absolute), "driver_opts", "device") : volume;
  }

  private static boolean is(Value object, String name, String text) {
    return object instanceof Fields fields && fields.get(name) instanceof Scalar(Object content, Place _) && text.equals(content);
  }

  private static UnaryOperator<Value> path(UnaryOperator<String> change) {
    return value -> value instanceof Scalar(String text, Place place) ? Value.text(change.apply(text), place) : value;
  }

  private static Value at(Value value, UnaryOperator<Value> change, String... names) {
    return at(value, change, names, 0);
  }

  private static Value at(Value value, UnaryOperator<Value> change, String[] names, int depth) {
    if (depth == names.length) {
      return change.apply(value);
    }
    return switch (value) {
      case Replacement(Value by) -> new Replacement(at(by, change, names, depth));
      case Items(List<Value> items, Place place) when names[depth].equals(ANY) -> {
        List<Value> changed = new ArrayList<>(items.size());
        items.forEach(item -> changed.add(at(item, change, names, depth + 1)));
        yield new Items(changed, place);
      }
      case Fields(SequencedMap<String, Value> fields, Place place) when names[depth].equals(ANY) -> {
        SequencedMap<String, Value> changed = new LinkedHashMap<>();
        fields.forEach((name, field) -> changed.put(name, at(field, change, names, depth + 1)));
        yield new Fields(changed, place);
      }
      case Fields fields when fields.get(names[depth]) != null ->
          fields.with(names[depth], at(fields.get(names[depth]), change, names, depth + 1));
      case null, default -> value;
    };
  }
}
