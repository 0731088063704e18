package io.swarmd.model.template;

/** Limits the work of one template expansion. Every node, value and byte that is created or compared costs one. */
final class Budget {

  private static final long WORK_MAX = 16L << 20;
  private static final int DEPTH_MAX = 200;
  /** The largest output of an expansion or of a single function, in bytes. */
  private static final int BYTES_MAX = 4 << 20;

  private long work = WORK_MAX;
  private int depth;

  /** @throws IllegalArgumentException when the limit is exceeded */
  void spend(long amount) {
    work -= amount;
    if (amount > BYTES_MAX || work < 0) {
      throw new IllegalArgumentException("the template exceeds its limits: at most " + (BYTES_MAX >> 20)
          + " MiB of text, and " + (WORK_MAX >> 20) + " million steps");
    }
  }

  /** @throws IllegalArgumentException when the output exceeds the limit */
  void checkOutput(int length) {
    if (length > BYTES_MAX) {
      throw new IllegalArgumentException("the output is larger than " + (BYTES_MAX >> 20) + " MiB");
    }
  }

  void enter() {
    if (++depth > DEPTH_MAX) {
      throw new IllegalArgumentException("templates call one another more than " + DEPTH_MAX + " deep");
    }
  }

  void leave() {
    depth--;
  }
}
