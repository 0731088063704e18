package io.swarmd.swarmctl.dependency;

import com.google.protobuf.ByteString;
import io.swarmd.api.Driver;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the data of a new secret or config from a file or standard input. */
final class Payload {

  /** Limit of bytes that are read: more than any manager accepts, so that the manager's error can state the real limit. */
  private static final int MAX = 1 << 20;
  private static final String STANDARD_INPUT = "-";
  static final Flag FILE = new Flag("--file", "-f", Flag.Kind.TEXT, "", "file with the data; - is standard input");
  static final Flag TEMPLATING =
      Flag.text("--template-driver", "template driver that renders the data for each task (golang)");

  private Payload() {}

  static ByteString read(Invocation in) {
    String file = in.given(FILE.name()) ? in.text(FILE.name()) : STANDARD_INPUT;
    return file.equals(STANDARD_INPUT) ? ofStandardInput(in.input()) : ofFile(file);
  }

  private static ByteString ofFile(String file) {
    try (InputStream data = Files.newInputStream(Path.of(file))) {
      return ByteString.copyFrom(data.readNBytes(MAX));
    } catch (IOException unreadable) {
      throw new UsageException("Error reading from file '" + file + "': open " + file + ": " + reason(unreadable));
    }
  }

  private static ByteString ofStandardInput(InputStream input) {
    try {
      return ByteString.copyFrom(input.readNBytes(MAX));
    } catch (IOException unreadable) {
      throw new UsageException("Error reading from standard input: " + unreadable.getMessage());
    }
  }

  private static String reason(IOException failure) {
    return switch (failure) {
      case NoSuchFileException missing -> "no such file or directory";
      case AccessDeniedException denied -> "permission denied";
      default -> failure.getMessage();
    };
  }

  /** Returns the template driver, if the flag requests one. */
  static Optional<Driver> templating(Invocation in) {
    return in.given(TEMPLATING.name())
        ? Optional.of(Driver.newBuilder().setName(in.text(TEMPLATING.name())).build()) : Optional.empty();
  }
}
