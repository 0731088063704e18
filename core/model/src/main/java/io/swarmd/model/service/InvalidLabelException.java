package io.swarmd.model.service;

/** A label of a service cannot be followed. The message is for its user. */
public final class InvalidLabelException extends RuntimeException {

  private static final long serialVersionUID = 1;

  public InvalidLabelException(String label, String why) {
    super("label " + label + ": " + why, null, false, false);
  }
}
