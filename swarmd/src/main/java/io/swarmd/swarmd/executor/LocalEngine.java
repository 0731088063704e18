package io.swarmd.swarmd.executor;

import io.swarmd.agent.docker.DockerExecutor;
import io.swarmd.agent.docker.DockerSocket;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.model.task.DockerSocketMount;
import io.swarmd.swarmd.flags.Options;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The Docker Engine of this machine.
 *
 * @param addressSupplier its address; evaluated each time, as an Engine may be installed later
 * @param socket where this node serves the Docker API, if it does
 */
public record LocalEngine(Supplier<String> addressSupplier, Optional<DockerSocket> socket) {

  public static LocalEngine of(Options options) {
    return new LocalEngine(options::engineAddress, options.engineApi.socket());
  }

  public String address() {
    return addressSupplier.get();
  }

  /** Labels that announce this node's API socket to the managers, for an Engine that is itself a node. */
  Map<String, String> labels() {
    return socket.filter(DockerSocket::persistent).map(kept -> Map.of(DockerSocketMount.LABEL, kept.path().toString()))
        .orElse(Map.of());
  }

  /** @param stateDirectory the node's; parts of images are kept below it for a while */
  DockerExecutor open(Path stateDirectory, String nodeId, Optional<TaskNetworks> networks) {
    DockerExecutor executor = DockerExecutor.open(
        address(), nodeId, networks, socket, Optional.of(stateDirectory.resolve("worker").resolve("images")))
        .movingVolumes(stateDirectory.resolve("worker").resolve("volume-copies"));
    if (executor.hasNetworkPlugin()) {
      new PluginMarker(stateDirectory).write(address());
    }
    return executor;
  }
}
