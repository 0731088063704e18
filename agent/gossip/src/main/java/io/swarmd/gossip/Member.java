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

  /** Whether the member answers. */
  public enum State {
    ALIVE,
    /** The member does not answer. It may still run and reach the managers. */
    FAILED
  }
}
