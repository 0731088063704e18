package io.swarmd.gossip;

import io.swarmd.model.address.IpAddress;

/**
 * How to reach an address in an overlay network: a row of Docker's {@code overlay_peer_table} (docs/reference/gossip.md, 4.1).
 *
 * @param address in the network
 * @param prefixLength of the network's subnet
 * @param mac as {@code 02:42:0a:00:01:07}
 * @param tunnel the VXLAN address of the machine that has the endpoint
 */
public record Peer(IpAddress address, int prefixLength, String mac, IpAddress tunnel) {}
