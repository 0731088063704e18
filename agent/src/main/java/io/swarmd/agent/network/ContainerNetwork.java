package io.swarmd.agent.network;

import java.nio.file.Path;
import java.util.List;

/**
 * The network of a container whose namespace exists.
 *
 * @param namespace a file that refers to the network namespace and that this process can open
 * @param gatewayLink the bridge on this node that connects the container to the outside; empty if there is none or it is not
 *     known yet
 * @param gatewayAddresses the container's addresses on that bridge, at which this node reaches it
 */
public record ContainerNetwork(Path namespace, String gatewayLink, List<String> gatewayAddresses, BridgePolicy policy) {

  public ContainerNetwork(Path namespace, String gatewayLink, List<String> gatewayAddresses) {
    this(namespace, gatewayLink, gatewayAddresses, BridgePolicy.CUSTOM);
  }
}
