package io.swarmd.model.release;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The version of this program, as {@code bin/version} has written it. The file is in the jars of the programs, not in this one:
 * it changes with each commit, and Maven would compile all modules again.
 */
public final class ProgramVersion {

  public static final String TEXT = read();

  private ProgramVersion() {}

  private static String read() {
    try (InputStream file = ProgramVersion.class.getResourceAsStream("/META-INF/swarmd-version")) {
      return file == null ? "development" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
