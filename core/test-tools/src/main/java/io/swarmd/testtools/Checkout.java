package io.swarmd.testtools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the repository's files from a test of any module. */
public final class Checkout {

  /** The top directory. Tests run in their module's directory, which is somewhere below it. */
  public static final Path ROOT = findRoot(Path.of("").toAbsolutePath());

  private Checkout() {}

  public static Path file(String path) {
    return ROOT.resolve(path);
  }

  /** The directories of all modules, as the root pom lists them. */
  public static List<String> modules() {
    try {
      return Pattern.compile("<module>(.*)</module>").matcher(Files.readString(file("pom.xml"))).results()
          .map(module -> module.group(1)).toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static Path findRoot(Path directory) {
    if (directory == null) {
      throw new IllegalStateException("tests must run in a folder of the repository");
    }
    return Files.isDirectory(directory.resolve(".mvn")) ? directory : findRoot(directory.getParent());
  }
}
