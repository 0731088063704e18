package io.swarmd.network;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.network.NetworkListener;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.network.NetworkTraits;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Adds networks to an executor. It reports the node's network capabilities, applies the managers' network state, and releases
 * networks when tasks end. The wrapped executor connects its tasks itself. If managers send no network state, like Docker
 * Engine's, tasks with overlay networks are rejected, since they could not reach tasks on other nodes.
 */
public final class NetworkedExecutor implements TaskExecutor, NetworkListener {

  private static final String NO_STATE = "its managers send no network state, like those of Docker Engines";

  private final TaskExecutor executor;
  private final TaskNetworks networks;
  private final ExecutorService blocking = Executors.newVirtualThreadPerTaskExecutor();
  private volatile boolean withoutState;

  /** Takes ownership: both arguments are closed with this executor. */
  public NetworkedExecutor(TaskExecutor executor, TaskNetworks networks) {
    this.executor = executor;
    this.networks = networks;
  }

  @Override
  public CompletableFuture<NodeDescription> describe() {
    return executor.describe()
        .thenApply(described -> withoutState ? NetworkCapabilities.nothing(NO_STATE).addTo(described)
            : networks.describe(described));
  }

  @Override
  public TaskController controller(Task task, TaskDependencies dependencies) {
    if (withoutState && task.getNetworksList().stream().anyMatch(place -> NetworkTraits.overlay(place.getNetwork()))) {
      throw new IllegalStateException("this node carries no networks: " + NO_STATE);
    }
    TaskController controller = executor.controller(task, dependencies);
    return networks.isNeededBy(task)
        ? new NetworkedController(task.getId(), controller, networks, blocking) : controller;
  }

  @Override
  public void configure(Node node) {
    networks.configure(node);
    executor.configure(node);
  }

  @Override
  public void networksUnsupported() {
    withoutState = true;
  }

  @Override
  public void setNetworks(NetworksMessage message) {
    withoutState = false;
    networks.update(message);
  }

  @Override
  public void restoreNetworks() {
    networks.restore();
  }

  @Override
  public void sweep(Set<String> knownTaskIds) {
    networks.sweep(knownTaskIds);
    executor.sweep(knownTaskIds);
  }

  @Override
  public void close() {
    executor.close();
    networks.close();
    blocking.shutdown();
  }
}
