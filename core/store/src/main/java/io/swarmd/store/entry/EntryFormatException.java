package io.swarmd.store.entry;

/**
 * An entry that cannot be read: written by a newer version, or damaged. The member must stop, because skipping the entry would
 * make its state differ from the others'.
 */
public final class EntryFormatException extends RuntimeException {

  public EntryFormatException(String message) {
    super(message);
  }

  public EntryFormatException(String message, Throwable cause) {
    super(message, cause);
  }
}
