package io.swarmd.network;

import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.mesh.GatewayBridge;
import io.swarmd.network.names.NameServer;
import io.swarmd.network.vip.VirtualIps;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The packet rules in a container's namespace. If they outlived its last cluster network, it could resolve no names at all. */
public final class ContainerRules {

  private static final Logger log = LoggerFactory.getLogger(ContainerRules.class);

  private ContainerRules() {}

  /** Does nothing if the container has stopped. */
  public static void remove(Kernel kernel, Path namespace) {
    try (NetworkNamespace container = kernel.open(namespace)) {
      NameServer.removeRules(container);
      VirtualIps.removeRules(container);
      GatewayBridge.disconnect(container);
    } catch (KernelException stopped) {
      log.debug("no rules were removed from {}: {}", namespace, stopped.getMessage());
    }
  }
}
