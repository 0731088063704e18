package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;

/**
 * A VXLAN interface that does not learn addresses and answers ARP and neighbour requests itself.
 *
 * @param id its VXLAN id
 * @param port the UDP port that all nodes use
 * @param local this node's address in the network between the machines
 */
public record Vxlan(String name, int id, int port, IpAddress local, int mtu) {}
