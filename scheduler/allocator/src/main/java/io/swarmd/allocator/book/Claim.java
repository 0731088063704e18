package io.swarmd.allocator.book;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.port.PortNumber;

/** A resource that exists once in the cluster and belongs to at most one object. */
public sealed interface Claim {

  record Address(String networkId, IpAddress address) implements Claim {}

  /** A port published on every node. */
  record Port(PortNumber port) implements Claim {}
}
