package io.swarmd.dispatcher.network;

import io.swarmd.api.Network;

/** Classifies stored networks. Pure. */
final class NetworkKind {

  private static final String OVERLAY = "overlay";

  private NetworkKind() {}

  /** Whether the network spans nodes. Networks without an allocation do not count. */
  static boolean isOverlay(Network network) {
    return network.getDriverState().getName().equals(OVERLAY);
  }
}
