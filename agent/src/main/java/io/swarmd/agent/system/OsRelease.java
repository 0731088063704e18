package io.swarmd.agent.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the name and version of this machine's distribution. */
public final class OsRelease {

  public static final Path FILE = Path.of("/etc/os-release");

  private OsRelease() {}

  /** Empty if the file or the field is missing. */
  public static Optional<String> field(Path file, String name) {
    try {
      return Files.readAllLines(file).stream().filter(line -> line.startsWith(name + "="))
          .map(line -> line.substring(name.length() + 1).replaceAll("^[\"']|[\"']$", "")).findFirst();
    } catch (IOException unknown) {
      return Optional.empty();
    }
  }
}
