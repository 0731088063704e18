package io.swarmd.http;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds installed programs, on any operating system. */
public final class Executables {

  public static final boolean IS_WINDOWS = File.separatorChar == '\\';

  private Executables() {}

  /** @param path directories, as in {@code PATH} */
  public static Optional<Path> find(String name, String path) {
    return candidates(name, path, IS_WINDOWS).stream().map(File::new).filter(file -> file.isFile() && file.canExecute())
        .findFirst().map(File::toPath);
  }

  /** On Windows a file without a suffix is a script for another system: Docker Desktop installs one beside docker.exe. */
  static List<String> candidates(String name, String path, boolean isWindows) {
    return Stream.of(path.split(isWindows ? ";" : ":")).filter(directory -> !directory.isEmpty())
        .flatMap(directory -> isWindows
            ? Stream.of(".exe", ".cmd").map(suffix -> directory.replace("\"", "") + "\\" + name + suffix)
            : Stream.of(directory + "/" + name)).toList();
  }
}
