package io.swarmd.agent.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds out when a task last wrote to a file. Blocks. */
final class FileWrites {

  private static final int LAST_STANDARD_STREAM = 2;
  /** As /proc prints the flags of a descriptor, in octal. */
  private static final int WRITABLE = 03;
  private static final int APPENDING = 02000;
  private static final String FLAGS = "flags:";

  private FileWrites() {}

  /** Of the files that these processes have open. Those that they append to are taken for logs. */
  static Optional<Instant> last(List<Long> pids) {
    return pids.stream().flatMap(pid -> times(Path.of("/proc", Long.toString(pid))).stream()).max(Comparator.naturalOrder());
  }

  private static List<Instant> times(Path process) {
    try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
      return descriptors.filter(descriptor -> Integer.parseInt(descriptor.getFileName().toString()) > LAST_STANDARD_STREAM)
          .flatMap(descriptor -> time(descriptor, process.resolve("fdinfo").resolve(descriptor.getFileName())).stream()).toList();
    } catch (IOException | UncheckedIOException exited) {
      return List.of();
    }
  }

  private static Optional<Instant> time(Path descriptor, Path info) {
    try {
      BasicFileAttributes file = Files.readAttributes(descriptor, BasicFileAttributes.class);
      return file.isRegularFile() && holdsData(info) ? Optional.of(file.lastModifiedTime().toInstant()) : Optional.empty();
    } catch (IOException closed) {
      return Optional.empty();
    }
  }

  private static boolean holdsData(Path info) throws IOException {
    return Files.readAllLines(info).stream().filter(line -> line.startsWith(FLAGS))
        .map(line -> Integer.parseInt(line.substring(FLAGS.length()).strip(), 8))
        .anyMatch(flags -> (flags & WRITABLE) != 0 && (flags & APPENDING) == 0);
  }
}
