package io.swarmd.faults.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The wall clock of one process, which libfaketime can change while it runs (Debian package: libfaketime). The monotonic clock
 * is not affected, as on a real machine.
 */
public final class ProcessClock {

  /** The maximum time until the library reads its file again. */
  public static final Duration NOTICED_WITHIN = Duration.ofSeconds(1);

  private static final Optional<Path> LIBRARY = Stream.of(
          "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1", "/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1",
          "/usr/lib64/faketime/libfaketime.so.1", "/usr/lib/faketime/libfaketime.so.1")
      .map(Path::of).filter(Files::exists).findFirst();

  private final Path file;

  ProcessClock(Path file) {
    this.file = file;
    set(Duration.ZERO);
  }

  /** Whether the library is installed. */
  static boolean possible() {
    return LIBRARY.isPresent();
  }

  /** The environment variables for the process. */
  Map<String, String> environment() {
    return Map.of("LD_PRELOAD", LIBRARY.orElseThrow().toString(), "FAKETIME_TIMESTAMP_FILE", file.toString(),
        "FAKETIME_CACHE_DURATION", Long.toString(NOTICED_WITHIN.toSeconds()), "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        "FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** Sets the difference to the machine's clock. */
  public void set(Duration offset) {
    try {
      Files.writeString(file, (offset.isNegative() ? "" : "+") + offset.toSeconds() + "\n");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Removes the shared memory files that a killed process leaves behind. */
  static void sweep(long pid) {
    try {
      Files.deleteIfExists(Path.of("/dev/shm/faketime_shm_" + pid));
      Files.deleteIfExists(Path.of("/dev/shm/sem.faketime_sem_" + pid));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
