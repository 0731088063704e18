package io.swarmd.swarmd.repair;

import java.io.IOException;

/** The only manager cannot read all that it has acknowledged. The message says what can be done. */
public final class UnrepairableStoreException extends IOException {
  private static final long serialVersionUID = 1;

  public UnrepairableStoreException(String message) {
    super(message);
  }
}
