package io.swarmd.network.kernel.linux;

import io.swarmd.model.address.IpAddress;

/** The addresses and ports of a connection, as seen from one end. */
record ConnectionTuple(IpAddress own, int ownPort, IpAddress other, int otherPort) {}
