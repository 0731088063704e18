package io.swarmd.interop.differential;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/** The files in the resource directory {@code differential}. */
final class Resources {

  private Resources() {}

  /** Returns the lines of a file, without comments and blank lines. */
  static List<String> lines(String name) {
    try {
      return Files.readAllLines(Checkout.ROOT.resolve("testing/interop/src/test/resources/differential").resolve(name)).stream()
          .filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
