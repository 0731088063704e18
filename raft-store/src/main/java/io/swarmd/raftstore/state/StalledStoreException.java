package io.swarmd.raftstore.state;

/** The store makes no progress although its disk works, so only a restart of the manager can help. */
public final class StalledStoreException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  public StalledStoreException(String message) {
    super(message);
  }
}
