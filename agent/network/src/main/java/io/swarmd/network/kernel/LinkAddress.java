package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;

/** An address of an interface. */
public record LinkAddress(String link, IpAddress address, int prefixLength) implements KernelObject {}
