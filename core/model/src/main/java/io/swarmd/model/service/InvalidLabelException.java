package io.swarmd.model.service;

/** A service label has an invalid value. The message is shown to the user. */
public final class InvalidLabelException extends RuntimeException {

  private static final long serialVersionUID = 1;

  public InvalidLabelException(String label, String reason) {
    super("label " + label + ": " + reason, null, false, false);
  }
}
