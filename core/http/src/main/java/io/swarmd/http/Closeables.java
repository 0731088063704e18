package io.swarmd.http;

import java.io.Closeable;
import java.io.IOException;

/** Closes connections that are no longer needed. */
public final class Closeables {

  private Closeables() {}

  public static void closeQuietly(Closeable connection) {
    try {
      connection.close();
    } catch (IOException ignored) {
      // Nothing else can be done when closing fails.
    }
  }
}
