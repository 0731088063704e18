package io.swarmd.network.kernel.linux;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds a program, even if swarmd's search path lacks root's directories. */
final class Programs {

  private static final List<String> DIRECTORIES =
      List.of("/usr/sbin", "/sbin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/local/bin");

  /** The search path for programs that are started with an empty environment. */
  static final String PATH = String.join(":", DIRECTORIES);

  private Programs() {}

  static Optional<Path> find(String program) {
    return DIRECTORIES.stream().map(directory -> Path.of(directory, program)).filter(Files::isExecutable).findFirst();
  }
}
