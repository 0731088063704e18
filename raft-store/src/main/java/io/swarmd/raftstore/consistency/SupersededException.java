package io.swarmd.raftstore.consistency;

import java.io.IOException;

/** The swarm continues without this manager's group, which must stay stopped. */
public final class SupersededException extends IOException {
  private static final long serialVersionUID = 1;

  private final long term;

  public SupersededException(long term, String message) {
    super(message);
    this.term = term;
  }

  static SupersededException forced(long term, String address) {
    return new SupersededException(term, "the manager at " + address + " has formed a new group with --force-new-cluster, so the "
        + "old group has stopped (docs/operate/recovery.md)");
  }

  static SupersededException removed(long term, String address) {
    return new SupersededException(term, "the manager at " + address + " has removed this node, so its own manager has stopped");
  }

  /** A term of the new group's epoch. */
  long term() {
    return term;
  }
}
