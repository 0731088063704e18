package io.swarmd.raftstore.consistency;

import java.io.IOException;

/** A former member has forced a new cluster, so this manager's group must not continue. */
public final class SupersededException extends IOException {
  private static final long serialVersionUID = 1;

  private final long term;
  private final String address;

  public SupersededException(long term, String address) {
    super("the manager at " + address + " has formed a new group with --force-new-cluster, so the old group has stopped");
    this.term = term;
    this.address = address;
  }

  /** A term of the new group's epoch. */
  long term() {
    return term;
  }

  String address() {
    return address;
  }
}
