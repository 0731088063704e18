package io.swarmd.agent.network;

import io.swarmd.api.v1.NetworksMessage;

/** Receives the managers' network updates. Its methods must not block. */
public interface NetworkListener {

  /** Receives the complete state at the beginning of a session, then changes. */
  void setNetworks(NetworksMessage message);

  /** Called when no manager has ever sent network updates and this one does not either, as in a cluster of Docker Engines. */
  default void networksUnsupported() {}

  /** Called when no manager has responded since the start: the state that an earlier daemon saved applies until one does. */
  default void restoreNetworks() {}
}
