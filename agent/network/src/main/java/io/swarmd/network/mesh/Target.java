package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;

/**
 * A destination for connections.
 *
 * @param port for a range, the one that its first port leads to
 * @param weight the number of tasks behind it, which determines its share of connections
 */
record Target(IpAddress address, int port, int weight) {}
