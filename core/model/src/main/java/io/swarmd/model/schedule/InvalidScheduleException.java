package io.swarmd.model.schedule;

/** A schedule that cannot be parsed or never fires; the message is shown to users. */
public final class InvalidScheduleException extends IllegalArgumentException {

  InvalidScheduleException(String message) {
    super(message);
  }
}
