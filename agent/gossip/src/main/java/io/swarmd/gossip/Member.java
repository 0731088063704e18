package io.swarmd.gossip;

import io.swarmd.model.address.IpAddress;

/**
 * A member of the gossip cluster that has not left.
 *
 * @param name new at each start of the program; not the node id
 * @param address the address it advertises
 * @param engine whether it is a Docker Engine, not {@code swarmd}
 */
public record Member(String name, IpAddress address, boolean engine, State state) {

  /** Whether the member responds. */
  public enum State {
    ALIVE,
    /** The member is unresponsive. It may still run and reach the managers. */
    FAILED
  }
}
