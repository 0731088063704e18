package io.swarmd.agent.docker.plugin;

import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.model.network.EngineCopy;
import java.util.List;

/** An Engine's copies of cluster networks. All methods call the Engine and block. */
public record NetworkCopies(Engine engine) {

  public List<Network> list() {
    return engine.ask(client -> client.listNetworksCmd().withFilter("driver", List.of(EngineCopy.DRIVER)).exec());
  }

  /** Includes stopped containers. Those that never ran know the network only by its name. */
  public List<Container> containersIn(Network copy) {
    List<String> references = List.of(copy.getId(), copy.getName());
    // The Engine also matches the name as an id prefix.
    return engine.ask(client -> client.listContainersCmd().withShowAll(true).withNetworkFilter(references).exec()).stream()
        .filter(container -> isIn(container, copy)).toList();
  }

  private static boolean isIn(Container container, Network copy) {
    return container.getNetworkSettings().getNetworks().keySet().stream()
        .anyMatch(reference -> reference.equals(copy.getName()) || copy.getId().startsWith(reference));
  }
}
