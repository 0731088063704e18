package io.swarmd.takeover;

/** A swarm cannot be taken over from a directory. The message gives the reason and the fix in one line. */
public final class TakeOverException extends RuntimeException {

  public TakeOverException(String message) {
    super(message, null, false, false);
  }
}
