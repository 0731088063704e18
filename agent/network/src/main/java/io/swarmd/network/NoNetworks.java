package io.swarmd.network;

import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The fallback on nodes without network support. It reports the reason and leaves all tasks to their executor.
 *
 * @param reason a message for users
 */
public record NoNetworks(String reason) implements TaskNetworks {

  @Override
  public NodeDescription describe(NodeDescription description) {
    return NetworkCapabilities.nothing(reason).addTo(description);
  }

  @Override
  public void update(NetworksMessage message) {}

  @Override
  public void configure(Node node) {}

  @Override
  public void sweep(Set<String> knownTaskIds) {}

  @Override
  public boolean isNeededBy(Task task) {
    return false;
  }

  @Override
  public ProcessNetwork open(Task task) {
    throw unsupported();
  }

  @Override
  public String connect(ContainerEndpoint endpoint) {
    throw unsupported();
  }

  @Override
  public void disconnect(String endpointId) {}

  @Override
  public void open(Task task, ContainerNetwork network) {
    throw unsupported();
  }

  private IllegalStateException unsupported() {
    return new IllegalStateException("this node carries no networks: " + reason);
  }

  @Override
  public CompletableFuture<Void> withdraw(String taskId) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void release(String taskId) {}

  @Override
  public void close() {}
}
