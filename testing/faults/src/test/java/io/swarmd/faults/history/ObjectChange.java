package io.swarmd.faults.history;

/**
 * A change of an object.
 *
 * @param object its new state; for a removal, its last state
 */
public record ObjectChange(Kind kind, ObjectState object) {

  /** The ways objects change. */
  public enum Kind { CREATED, UPDATED, REMOVED }

  public boolean isRemoval() {
    return kind == Kind.REMOVED;
  }
}
