package io.swarmd.swarmd.release;

/** The swarm is too many releases away from this program. The message says what to install. */
public final class LargerStepException extends RuntimeException {

  /** {@code EX_CONFIG}. The packages' systemd unit does not restart after it. */
  public static final int EXIT_CODE = 78;

  LargerStepException(String message) {
    super(message);
  }
}
