package io.swarmd.architecture.release;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prints one list of a release from its compiled classes, for {@code bin/record-release}. */
public final class ReleaseLists {

  /** The packages that the embedding page declares stable. Each is in the module named after its last segment. */
  private static final List<String> PROMISED = List.of("embed", "junit", "simulation");

  private ReleaseLists() {}

  /** @param arguments the list, the built release, and the class path of its programs and their tests */
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Path root = Path.of(arguments[1]);
    List<URL> path = new ArrayList<>();
    for (String entry : arguments[2].split(":", -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader release = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      List<?> lines = switch (arguments[0]) {
        case "wire" -> WireLines.of(root, release);
        case "flags" -> linesOf(release.loadClass("io.swarmd.swarmd.ReleasedFlagsTest"));
        case "commands" -> linesOf(release.loadClass("io.swarmd.swarmctl.ReleasedCommandsTest"));
        case "classes" -> promised(root).flatMap(api -> api.text().lines()).toList();
        default -> throw new IllegalArgumentException("no list is called " + arguments[0]);
      };
      lines.forEach(System.out::println);
    }
  }

  private static List<?> linesOf(Class<?> test) throws ReflectiveOperationException {
    Method lines = test.getDeclaredMethod("lines");
    lines.setAccessible(true);
    return (List<?>) lines.invoke(null);
  }

  private static Stream<PublicApi> promised(Path root) {
    return PROMISED.stream().flatMap(name -> Stream.of(root, root.resolve("swarmd"))
            .map(directory -> directory.resolve(name + "/target/classes/io/swarmd/" + name))).filter(Files::exists)
        .map(directory -> PublicApi.of(new ClassFileImporter()
            .withImportOption(file -> Path.of(file.asURI()).getParent().equals(directory)).importPath(directory)));
  }
}
