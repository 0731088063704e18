package io.swarmd.store;

/** The outcome of a proposed unit. */
public sealed interface Outcome {

  /** The unit is committed at this version, and the loop that proposed it has received the change set. */
  record Committed(long version) implements Outcome {}

  /** An object that the unit was based on has changed, so nothing was written. The loop should decide again. */
  record Conflict(StoreException.Reason reason, String text) implements Outcome {}

  /** The unit can never be written as it is (too large, a name taken); nothing was written. */
  record Refused(StoreException.Reason reason, String text) implements Outcome {}

  /**
   * The append failed without a clear result. In the term that proposed the unit, this is reported only once it is decided: a
   * unit that is not in the committed state by now never will be, and the loop should decide again. After leadership is lost, the
   * unit may still be committed.
   */
  record Unknown(String text) implements Outcome {}
}
