package io.swarmd.model.node;

/** The UDP port of the overlay traffic between nodes. */
public final class DataPathPort {

  public static final int DEFAULT = 4789;

  private DataPathPort() {}

  /** @param stored the field of a cluster or a node, which is 0 unless a user has chosen a port */
  public static int of(int stored) {
    return stored == 0 ? DEFAULT : stored;
  }
}
