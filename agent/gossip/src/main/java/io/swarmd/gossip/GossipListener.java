package io.swarmd.gossip;

import io.swarmd.model.address.IpAddress;
import java.util.List;

/**
 * Receives the state that Docker Engines announce. Each call has the complete state of its subject, and is made only after a
 * change. Calls come one at a time from the event loop, so they must not block.
 */
public interface GossipListener {

  /**
   * The endpoints that Engines have in a network.
   *
   * @param network the id of the network
   */
  void endpoints(String network, List<EngineEndpoint> endpoints);

  /** The other members: Engines, and nodes that run {@code swarmd}. */
  void members(List<Member> members);

  /**
   * A machine sends messages that no key of the cluster decrypts: it missed two key rotations, or belongs to another cluster.
   * Called at most once a minute for each machine.
   */
  default void unreadable(IpAddress from) {}
}
