package io.swarmd.testtools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Checks that the machine has the programs that a test needs. */
public final class Tools {

  /** A pseudo program name that requires root. */
  public static final String ROOT = "root";

  private Tools() {}

  /**
   * Skips the running test where one of these programs is missing. In the quick run it fails the test, also where they are
   * installed: that run has the same tests on every machine.
   */
  public static void need(String... programs) {
    need(Boolean.getBoolean("tests.quick"), programs);
  }

  static void need(boolean quickRun, String... programs) {
    if (quickRun) {
      throw new AssertionError("a test that needs " + String.join(", ", programs) + " must have @Tag(\"longer\")");
    }
    missing(programs).ifPresent(reason -> {
      throw new TestAbortedException(reason);
    });
  }

  public static boolean has(String program) {
    return program.equals(ROOT) ? isRoot() : Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .map(directory -> Path.of(directory, program)).anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
  }

  /** Why tests that need these programs are skipped here; empty where they run. */
  static Optional<String> missing(String... programs) {
    String names = Arrays.stream(programs).filter(program -> !has(program)).collect(Collectors.joining(", "));
    return names.isEmpty() ? Optional.empty() : Optional.of(TestSummary.NEEDS + names);
  }

  private static boolean isRoot() {
    try {
      return Files.exists(Path.of("/proc/self")) && Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
