package io.swarmd.agent.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds programs on the search path, as a shell does. */
public final class Programs {

  /** The search path of tasks that do not set one, as in most images. */
  public static final String DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private Programs() {}

  /** The full path of a program. A name with a slash is resolved from the root directory only. */
  public static Optional<Path> find(String name, String searchPath) {
    Stream<Path> places = name.contains("/")
        ? Stream.of(Path.of("/").resolve(name))
        : Stream.of(searchPath.split(":")).filter(place -> !place.isEmpty()).map(place -> Path.of(place, name));
    return places.filter(place -> Files.isExecutable(place) && !Files.isDirectory(place)).findFirst();
  }
}
