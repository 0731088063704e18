package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;

/** An entry of an nftables map, which decides what happens to packets for an address. */
public sealed interface MapEntry {

  /** The name of the map. */
  String map();

  /** The destination address of the packets. */
  IpAddress address();

  /** Sends the packets to a chain. */
  record ToChain(String map, IpAddress address, String chain) implements MapEntry {}

  /** Translates the destination to a target, for packets that got this random number. */
  record ToTarget(String map, IpAddress address, int number, IpAddress target) implements MapEntry {}
}
