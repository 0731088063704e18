package io.swarmd.store;

import java.io.IOException;

/** The entry never entered the log, because this manager does not lead or is handing over. */
public final class EntryRejectedException extends IOException {

  private static final long serialVersionUID = 1;

  public EntryRejectedException(String message) {
    super(message);
  }
}
