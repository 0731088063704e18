package io.swarmd.gossip;

import java.util.Map;

/**
 * The endpoints in one network to announce to Docker Engines.
 *
 * @param endpoints by an id that stays the same as long as the endpoint exists, such as its task id; an endpoint that moves to
 *     another node is a new one
 */
public record AnnouncedNetwork(Map<String, Endpoint> endpoints) {

  public AnnouncedNetwork {
    endpoints = Map.copyOf(endpoints);
  }
}
