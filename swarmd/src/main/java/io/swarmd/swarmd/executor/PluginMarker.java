package io.swarmd.swarmd.executor;

import io.swarmd.agent.docker.EngineCleanup;
import io.swarmd.agent.docker.plugin.NetworkPlugin;
import io.swarmd.agent.docker.plugin.StandbyDriver;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.network.ContainerRules;
import io.swarmd.network.kernel.linux.LinuxKernel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the address of the Engine whose network plugin this node has served. Other nodes on the same machine have no such file,
 * and leave the plugin's socket and networks alone.
 */
public final class PluginMarker {

  private static final Logger log = LoggerFactory.getLogger(PluginMarker.class);

  private final Path stateDirectory;
  private final Path file;

  public PluginMarker(Path stateDirectory) {
    this.stateDirectory = stateDirectory;
    this.file = stateDirectory.resolve("network-plugin");
  }

  /** A node with a full disk must still start, so a failure is only logged. */
  void write(String engineAddress) {
    try {
      if (!read().equals(Optional.of(engineAddress))) {
        DurableFile.write(file, engineAddress.getBytes(StandardCharsets.UTF_8), DurableFile.PUBLIC);
      }
    } catch (IOException failure) {
      log.warn("leaving the swarm will not clean up the Engine: {}", failure.toString());
    }
  }

  private Optional<String> read() {
    try {
      return Optional.of(Files.readString(file)).filter(address -> !address.isEmpty());
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  /** Answers the Engine in place of the plugin until the result is closed. */
  public Optional<StandbyDriver> standBy() {
    return read().flatMap(_ -> StandbyDriver.open(NetworkPlugin.DIRECTORY));
  }

  /**
   * Removes the swarm's containers and networks from the Engine, unless another daemon serves its plugin by now.
   *
   * @param managesNetworks whether this process manages the machine's networks, so that a running plugin is its own
   */
  public void cleanEngine(boolean managesNetworks) {
    StoredNode node = StoredNode.in(stateDirectory);
    Optional<StandbyDriver> standby = standBy();
    try {
      if (!node.id().isEmpty() && (managesNetworks || standby.isPresent())) {
        read().ifPresent(address ->
            EngineCleanup.run(address, node.id(), namespace -> ContainerRules.remove(new LinuxKernel(), namespace)));
      }
    } finally {
      standby.ifPresent(StandbyDriver::close);
    }
  }
}
