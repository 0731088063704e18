package io.swarmd.model.service;

/** A service label has an invalid value. The message is shown to the user. */
public final class InvalidLabelException extends RuntimeException {

  private static final long serialVersionUID = 1;

  public InvalidLabelException(String label, String why) {
    super("label " + label + ": " + why, null, false, false);
  }
}
