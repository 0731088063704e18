package io.swarmd.network;

import io.swarmd.network.state.ClusterNetworks;

/** Receives the managers' network state. */
public interface NetworksListener extends AutoCloseable {

  /** Called from a single thread. Must not block. */
  void update(ClusterNetworks networks);

  /** Reports that this node no longer has networks. Returns when other nodes know this and the ports are free. */
  @Override
  void close();
}
