package io.swarmd.gossip;

import io.swarmd.model.address.IpAddress;

/**
 * The addresses of a member.
 *
 * @param listen address to listen on; 0.0.0.0 or :: for all
 * @param advertised address at which others reach it
 * @param port UDP and TCP port: the one of Engines, or another if an Engine on the same machine uses that
 */
public record GossipSettings(IpAddress listen, IpAddress advertised, int port) {

  /** The port of Docker Engines, which is fixed. */
  public static final int DOCKER_PORT = 7946;

  public GossipSettings(IpAddress listen, IpAddress advertised) {
    this(listen, advertised, DOCKER_PORT);
  }
}
