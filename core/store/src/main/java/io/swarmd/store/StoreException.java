package io.swarmd.store;

import io.swarmd.model.reason.ReasonCode;

/** A transaction that was refused, or whose outcome is unknown. Clients match on the texts. */
public final class StoreException extends RuntimeException {

  /** The reason (scheduling sheet, 4.2; control sheet, 1.6 and 1.7). */
  public enum Reason {
    EXISTS("object already exists"),
    NOT_FOUND("object does not exist"),
    NAME_CONFLICT("name conflicts with an existing object"),
    OUT_OF_SEQUENCE(ReasonCode.OUT_OF_SEQUENCE.toString()),
    KIND_UNREGISTERED("object kind is unregistered"),
    EXTENSION_IMMUTABLE("extensions are immutable"),
    EXTENSION_IN_USE("cannot delete extension because objects of this type exist in the data store"),
    TOO_LARGE("raft: " + ReasonCode.TOO_LARGE + " and can't be sent"),
    /** A condition that the unit requires no longer holds. */
    REQUIREMENT("requirement no longer holds"),
    /** Nothing was written: too many writes are waiting already. */
    BUSY("store: too many writes are waiting"),
    /** Nothing was written: this manager does not lead, or no longer leads in the term of the write. */
    NOT_LEADER("raft: failed to process the request: node lost leader status"),
    /** The write was submitted, but leadership or the log was lost before the commit was confirmed: it may still be committed. */
    OUTCOME_UNKNOWN("raft: failed to process the request: node lost leader status"),
    STOPPED("raft: failed to process the request: node is stopped"),
    /** Nothing was written: some managers would not understand it. The text names them. */
    UPGRADING("the upgrade is not finished");

    private final String text;

    Reason(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  private final Reason reason;

  public StoreException(Reason reason) {
    this(reason, reason.text());
  }

  public StoreException(Reason reason, String text) {
    super(text, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
