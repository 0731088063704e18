package io.swarmd.agent.docker.plugin;

import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.Task;
import io.swarmd.model.task.TaskName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up the network namespaces of starting containers in two steps: as soon as the namespace exists, so that the first process
 * can use virtual IPs and names, and again when the container runs and its gateway is known.
 */
final class NamespaceOpener {

  private static final Logger log = LoggerFactory.getLogger(NamespaceOpener.class);

  /** The progress of a container's setup. */
  private enum Stage { AWAITED, BEGUN, COMPLETE }

  private final TaskNetworks networks;
  private final Executor threads;
  private final KeyedSerialExecutor serialExecutor;
  private final Map<String, Stage> stages = new ConcurrentHashMap<>();

  NamespaceOpener(TaskNetworks networks, Executor threads) {
    this.networks = networks;
    this.threads = threads;
    this.serialExecutor = new KeyedSerialExecutor(threads);
  }

  /**
   * Called when a container starts. Completes when its namespace is set up. Engines before version 28 create the namespace only
   * after this call returns; for them, it completes at once.
   */
  CompletableFuture<Void> begin(Task task, String sandboxKey) {
    if (stages.putIfAbsent(task.getId(), Stage.AWAITED) != null) {
      return CompletableFuture.completedFuture(null);
    }
    List<Path> candidatePaths = EngineNamespaces.candidatePaths(sandboxKey);
    Optional<Path> namespace = EngineNamespaces.find(candidatePaths);
    if (namespace.isPresent()) {
      return begin(task, namespace.get());
    }
    threads.execute(() -> awaitNamespace(task, candidatePaths));
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> begin(Task task, Path namespace) {
    return serialExecutor.run(task.getId(), () -> {
      if (stages.replace(task.getId(), Stage.AWAITED, Stage.BEGUN)) {
        networks.open(task, new ContainerNetwork(namespace, "", List.of()));
      }
      return null;
    });
  }

  /** Waits until the namespace exists or the start has ended otherwise. */
  private void awaitNamespace(Task task, List<Path> candidatePaths) {
    EngineNamespaces.await(candidatePaths, () -> stages.get(task.getId()) == Stage.AWAITED).ifPresent(namespace ->
        begin(task, namespace).exceptionally(failure -> {
          log.warn("task {} cannot use virtual IPs until it has started: {}", TaskName.of(task), failure.getMessage());
          return null;
        }));
  }

  /**
   * Completes the setup of a running container, once for each start; blocks.
   *
   * @param network returns all data of the network; called only if needed
   */
  void complete(Task task, Supplier<ContainerNetwork> network) {
    if (stages.get(task.getId()) != Stage.COMPLETE) {
      // This calls the Engine, so it must not hold up the queue that Join waits in.
      ContainerNetwork found = network.get();
      serialExecutor.run(task.getId(), () -> {
        if (stages.get(task.getId()) != Stage.COMPLETE) {
          networks.open(task, found);
          stages.put(task.getId(), Stage.COMPLETE);
        }
        return null;
      }).join();
    }
  }

  /** Sets up the container again after it joined or left a network, because its gateway may have changed. */
  void reopen(String taskId) {
    stages.replace(taskId, Stage.COMPLETE, Stage.BEGUN);
  }

  /** Forgets a container whose start failed or that has ended. */
  void forget(String taskId) {
    stages.remove(taskId);
  }
}
