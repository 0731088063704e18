package io.swarmd.model.constraint;

/** An invalid constraint expression; the message is shown to clients. */
public final class InvalidConstraintException extends IllegalArgumentException {

  InvalidConstraintException(String message) {
    super(message);
  }
}
