package io.swarmd.agent.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.SyncDockerCmd;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.plugin.EngineNamespaces;
import io.swarmd.agent.docker.plugin.NetworkCopies;
import io.swarmd.agent.docker.request.TaskLabels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes the task containers and cluster networks of a node that leaves its swarm. Other containers keep running. */
public final class EngineCleanup {

  private static final Logger log = LoggerFactory.getLogger(EngineCleanup.class);
  /** For each call, so that a node can leave while its Engine hangs. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

  private final Engine engine;

  private EngineCleanup(Engine engine) {
    this.engine = engine;
  }

  /**
   * Blocks, and logs what fails. The plugin's socket must be served meanwhile.
   *
   * @param disconnected receives the network namespace of each running container that was disconnected
   */
  public static void run(String address, String nodeId, Consumer<Path> disconnected) {
    try (Engine engine = new Engine(address)) {
      EngineCleanup cleanup = new EngineCleanup(engine);
      cleanup.removeTasks(nodeId);
      cleanup.removeNetworks().forEach(container -> cleanup.namespace(container).ifPresent(disconnected));
    } catch (CompletionException failure) {
      warn(failure.getCause());
    }
  }

  private void removeTasks(String nodeId) {
    List<Container> tasks = withTimeout(() -> engine.ask(
        client -> client.listContainersCmd().withShowAll(true).withLabelFilter(Map.of(TaskLabels.NODE_ID, nodeId)).exec()));
    if (!tasks.isEmpty() && !isEnginesOwnNode(nodeId)) {
      tasks.forEach(task -> change(client -> client.removeContainerCmd(task.getId()).withForce(true).withRemoveVolumes(true)));
    }
  }

  /** After a take-over was reverted, the Engine's own swarm mode runs tasks under the same node id. */
  private boolean isEnginesOwnNode(String nodeId) {
    return withTimeout(() -> engine.json("/info")).path("Swarm").path("NodeID").asText().equals(nodeId);
  }

  /** Returns the ids of the containers that were in them. */
  private Set<String> removeNetworks() {
    Set<String> disconnected = new HashSet<>();
    NetworkCopies copies = new NetworkCopies(engine);
    for (Network copy : withTimeout(copies::list)) {
      for (Container container : withTimeout(() -> copies.containersIn(copy))) {
        change(client -> client.disconnectFromNetworkCmd().withNetworkId(copy.getId()).withContainerId(container.getId())
            .withForce(true));
        disconnected.add(container.getId());
      }
      change(client -> client.removeNetworkCmd(copy.getId()));
    }
    return disconnected;
  }

  private Optional<Path> namespace(String container) {
    return withTimeout(() -> {
      try {
        return Optional.of(engine.read(client -> client.inspectContainerCmd(container).exec()))
            .filter(found -> found.getState().getRunning()).map(EngineNamespaces::of);
      } catch (EngineRefusal | IllegalStateException exited) {
        return Optional.empty();
      }
    });
  }

  /** A failure for one object does not stop the removal of the others. */
  private void change(Function<DockerClient, SyncDockerCmd<Void>> command) {
    try {
      withTimeout(() -> engine.ask(client -> command.apply(client).exec()));
    } catch (CompletionException failure) {
      if (!(failure.getCause() instanceof EngineRefusal refusal)) {
        throw failure;
      }
      if (!refusal.isNotFound()) {
        warn(refusal);
      }
    }
  }

  private static <T> T withTimeout(Supplier<T> call) {
    return CompletableFuture.supplyAsync(call, Thread::startVirtualThread)
        .orTimeout(CALL_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static void warn(Throwable failure) {
    log.warn("containers or networks of the swarm may be left in the Engine: {}",
        Objects.requireNonNullElse(failure.getMessage(), "it does not respond"));
  }
}
