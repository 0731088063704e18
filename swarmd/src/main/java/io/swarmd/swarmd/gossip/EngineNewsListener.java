package io.swarmd.swarmd.gossip;

import io.swarmd.gossip.EngineEndpoint;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.Member;
import io.swarmd.gossip.Peer;
import io.swarmd.model.address.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles announcements of Docker Engines. Managers need only the packet destinations.
 *
 * @param onLocations receives, for a network, the node address of each address in it
 */
record EngineNewsListener(BiConsumer<String, Map<IpAddress, IpAddress>> onLocations) implements GossipListener {

  private static final Logger log = LoggerFactory.getLogger(EngineNewsListener.class);

  @Override
  public void endpoints(String network, List<EngineEndpoint> endpoints) {
    onLocations.accept(network, endpoints.stream().map(entry -> entry.endpoint().peer())
        .collect(Collectors.toMap(Peer::address, Peer::tunnel, (one, other) -> other)));
  }

  @Override
  public void members(List<Member> members) {}

  @Override
  public void unreadable(IpAddress from) {
    log.warn("the Docker Engine at {} uses different network keys than the swarm: restart it, or rejoin it to the swarm", from);
  }
}
