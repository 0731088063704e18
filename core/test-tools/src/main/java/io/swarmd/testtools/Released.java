package io.swarmd.testtools;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The data and lists that {@code bin/record-release} recorded for a release. */
public final class Released {

  /** For {@code @MethodSource}: a test runs once for each release. */
  public static final String EACH = "io.swarmd.model.release.Release#released";

  private Released() {}

  /** @param release its text is the version */
  public static List<String> lines(Object release, String list) {
    return new String(bytes(release, list + ".txt"), StandardCharsets.UTF_8).lines().toList();
  }

  public static byte[] bytes(Object release, String file) {
    try (InputStream recorded = Released.class.getResourceAsStream("/released/" + release + "/" + file)) {
      if (recorded == null) {
        throw new AssertionError(file + " of release " + release + " is missing: run bin/record-release with its commit");
      }
      return recorded.readAllBytes();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
