package io.swarmd.architecture.release;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Prints one list of a release from its built sources, for {@code bin/record-release}. */
public final class ReleaseLists {

  private ReleaseLists() {}

  /** @param arguments the list, the built release, and the class path of its programs */
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Path root = Path.of(arguments[1]);
    List<URL> path = new ArrayList<>();
    for (String entry : arguments[2].split(":", -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader release = new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      List<?> lines = switch (arguments[0]) {
        case "wire" -> WireLines.of(root, release);
        case "names" -> List.copyOf(new DocumentedNames(root).all());
        default -> throw new IllegalArgumentException("no list is called " + arguments[0]);
      };
      lines.forEach(System.out::println);
    }
  }
}
