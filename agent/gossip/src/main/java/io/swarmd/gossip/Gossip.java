package io.swarmd.gossip;

import io.swarmd.model.address.IpAddress;
import java.util.Map;
import java.util.Set;

/**
 * A member of the gossip cluster in which Docker Engines exchange the state of overlay networks. Each method takes the complete
 * new state; the member computes and sends the changes. All methods except {@link #close} return at once. All may be called
 * from any thread.
 */
public interface Gossip extends AutoCloseable {

  /** Sets the keys of the cluster. Before the first call, nothing is sent, and received messages cannot be decrypted. */
  void keys(GossipKeys keys);

  /** Sets the addresses of the Docker Engines. The member joins all of them, and retries unresponsive ones. */
  void engines(Set<IpAddress> addresses);

  /**
   * Announces endpoints on other nodes to the Engines, by network id. The member takes part in these networks only. To receive
   * the endpoints of a network in which only Engines have tasks, pass it without endpoints. Several members may announce the
   * same endpoints: each has its own rows, and Engines use those that remain.
   */
  void announce(Map<String, AnnouncedNetwork> networks);

  /** Leaves the cluster, which takes half a second. Engines remove at once what this member announced. */
  @Override
  void close();
}
