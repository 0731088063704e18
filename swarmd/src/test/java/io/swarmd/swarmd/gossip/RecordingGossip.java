package io.swarmd.swarmd.gossip;

import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.Gossip;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.model.address.IpAddress;
import java.util.Map;
import java.util.Set;

/** Records what it receives. */
final class RecordingGossip implements Gossip {

  GossipKeys keys;
  Set<IpAddress> engines = Set.of();
  Map<String, AnnouncedNetwork> networks = Map.of();
  boolean closed;

  @Override
  public void keys(GossipKeys all) {
    keys = all;
  }

  @Override
  public void engines(Set<IpAddress> addresses) {
    engines = addresses;
  }

  @Override
  public void announce(Map<String, AnnouncedNetwork> all) {
    networks = all;
  }

  @Override
  public void close() {
    closed = true;
  }
}
