package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;

/**
 * A destination for connections.
 *
 * @param weight the number of tasks behind it, which determines its share of connections
 */
record Target(IpAddress address, int port, int weight) {}
