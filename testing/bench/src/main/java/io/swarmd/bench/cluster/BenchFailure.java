package io.swarmd.bench.cluster;

/** A measurement failed. The message is one line for the user. */
public final class BenchFailure extends RuntimeException {

  public BenchFailure(String text) {
    super(text);
  }

  public BenchFailure(String text, Throwable cause) {
    super(text, cause);
  }
}
