package io.swarmd.simulation.machine;

import com.google.protobuf.ByteString;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.TunnelReport;
import io.swarmd.model.node.NetworkLabels;

/** Describes a machine that can encrypt the traffic of its tasks. */
public final class SimulatedTunnel {

  private static final int PORT = 51820;

  private SimulatedTunnel() {}

  /**
   * Adds the tunnel to a description.
   *
   * @param publicKey 32 bytes, different for each machine
   */
  public static void describe(NodeDescription.Builder node, ByteString publicKey, String address) {
    node.getEngineBuilder().putLabels(NetworkLabels.ENCRYPTS, NetworkLabels.WIREGUARD);
    node.setTunnel(TunnelReport.newBuilder().setPublicKey(publicKey).setPort(PORT).addOwnAddresses(address));
  }
}
