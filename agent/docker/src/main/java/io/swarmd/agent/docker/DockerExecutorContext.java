package io.swarmd.agent.docker;

import io.swarmd.agent.docker.data.MountedDisks;
import io.swarmd.agent.docker.data.VolumeMoves;
import io.swarmd.agent.docker.engine.ContainerEvents;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.RecentAnswers;
import io.swarmd.agent.docker.image.ImageExchange;
import io.swarmd.agent.docker.plugin.NetworkPlugin;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.model.network.NetworkTraits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * The state that all tasks of an executor share.
 *
 * @param threads runs blocking work; starts a thread for each job
 * @param files empty if tasks cannot have secrets and configs
 * @param plugin connects containers to cluster networks; empty if they cannot be in any
 * @param prepared has containers start in cluster networks where there can be no plugin
 * @param probing whether health checks are run here and not by the Engine
 * @param socket replaces Docker's socket in containers that mount it; empty for the Engine's own
 * @param images exchanges images with other nodes; empty if they all come from registries
 * @param moves has the data on this node
 * @param disks empty if the Engine is on another machine
 * @param known ids of the tasks whose containers must be kept; thread-safe
 */
record DockerExecutorContext(
    Engine engine,
    ContainerEvents events,
    Executor threads,
    LocalNetworks networks,
    Optional<TaskFiles> files,
    Optional<NetworkPlugin> plugin,
    Optional<PreparedNetworks> prepared,
    boolean probing,
    Optional<DockerSocket> socket,
    Optional<ImageExchange> images,
    RecentAnswers<ImagePull.Wanted, ImagePull.LocalImage> recentImages,
    VolumeMoves moves,
    ContainerDefaults defaults,
    RuntimeCheck runtime,
    Optional<MountedDisks> disks,
    Set<String> known) {

  /** Connects a running container to virtual IPs, names and published ports; blocks. */
  void connect(TaskContainer task, Container running) {
    preparedFor(task).ifPresent(networks -> networks.open(task.task()));
    if (task.task().getNetworksList().stream().anyMatch(attachment -> NetworkTraits.overlay(attachment.getNetwork()))) {
      plugin.ifPresent(serving -> serving.running(engine, task.task(), running.inspected()));
    }
  }

  /** Prepares the network of a task that needs a network namespace of ours; empty for others. */
  Optional<PreparedNetworks> preparedFor(TaskContainer task) {
    return prepared.filter(networks -> networks.isNeededBy(task.task()));
  }

  /** Lets the Engine handle the task's networks unless they are prepared here. */
  TaskContainer networked(TaskContainer task) {
    return preparedFor(task).isPresent() ? task.withoutNetworks() : task;
  }

  /**
   * Removes a container with the anonymous volumes that no slot keeps, whether it runs or not. Does nothing if it no longer
   * exists or is being removed.
   */
  void remove(String container) {
    Map<Boolean, List<String>> byIsKept = moves.anonymous().map(anonymous -> Container.find(engine, container).stream()
        .flatMap(found -> found.createdVolumes().stream()).collect(Collectors.groupingBy(anonymous::isKept))).orElse(Map.of());
    boolean keepsAny = byIsKept.containsKey(true);
    engine.tryRemove(client -> client.removeContainerCmd(container).withForce(true).withRemoveVolumes(!keepsAny).exec());
    if (keepsAny) {
      byIsKept.getOrDefault(false, List.of()).forEach(name -> engine.tryRemove(client -> client.removeVolumeCmd(name).exec()));
    }
  }
}
