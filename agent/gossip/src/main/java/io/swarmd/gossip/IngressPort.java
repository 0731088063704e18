package io.swarmd.gossip;

import io.swarmd.api.PortConfig;

/**
 * A published port of a service.
 *
 * @param name set by the user; often empty
 */
public record IngressPort(String name, PortConfig.Protocol protocol, int targetPort, int publishedPort) {}
