package io.swarmd.swarmctl.stack;

/** A file or directory cannot be sent with its stack. The message continues "it ...". */
final class UnsendableException extends Exception {

  private static final long serialVersionUID = 1;

  enum Cause {
    TOO_LARGE,
    /** It would need an image, which nodes do not encrypt. */
    HAS_SECRET,
    /** It is unreadable, or has a socket, pipe or device. */
    NOT_PLAIN_FILES,
    /** Unlike the others, this looks like a mistake, and not like data that a program keeps there. */
    LINK_OUT
  }

  final Cause reason;

  UnsendableException(String message, Cause reason) {
    super(message);
    this.reason = reason;
  }
}
