package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;

/** A permanent forwarding entry of a VXLAN interface: the node behind a MAC address. */
public record Forwarding(String link, MacAddress mac, IpAddress node) implements KernelObject {}
