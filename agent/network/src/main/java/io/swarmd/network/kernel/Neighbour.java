package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;

/** A permanent entry of the neighbour table: the MAC address for an IP address. */
public record Neighbour(String link, IpAddress address, MacAddress mac) implements KernelObject {}
