package io.swarmd.agent.docker.plugin;

import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the networks that containers were given. */
public class FakeNetworks implements TaskNetworks {

  /** By the name of the interface. */
  public final Map<String, ContainerEndpoint> connected = new ConcurrentHashMap<>();
  /** By task, in the order of the calls. */
  public final Map<String, List<ContainerNetwork>> opened = new ConcurrentHashMap<>();

  /** The tasks, as they were when last set up. */
  public final Map<String, Task> tasks = new ConcurrentHashMap<>();

  /** In the order of the calls. */
  final List<String> released = new CopyOnWriteArrayList<>();
  final List<String> renamed = new CopyOnWriteArrayList<>();
  /** The last task that was set up, as it was then. */
  volatile Task last = Task.getDefaultInstance();

  /** The name of an endpoint's interface, short enough for the kernel. */
  public static String link(String endpointId) {
    return "sw" + endpointId.substring(0, Math.min(12, endpointId.length()));
  }

  @Override
  public String connect(ContainerEndpoint endpoint) {
    connected.put(link(endpoint.id()), endpoint);
    return link(endpoint.id());
  }

  @Override
  public boolean renameInterface(ContainerEndpoint endpoint, Path namespace, String name) {
    renamed.add(name);
    return true;
  }

  @Override
  public void disconnect(String endpointId) {
    connected.remove(link(endpointId));
  }

  @Override
  public void open(Task task, ContainerNetwork network) {
    last = task;
    tasks.put(task.getId(), task);
    opened.computeIfAbsent(task.getId(), id -> new CopyOnWriteArrayList<>()).add(network);
  }

  @Override
  public NodeDescription describe(NodeDescription description) {
    return description;
  }

  @Override
  public void update(NetworksMessage message) {}

  @Override
  public void configure(Node node) {}

  @Override
  public void sweep(Set<String> knownTaskIds) {}

  @Override
  public boolean isNeededBy(Task task) {
    return task.getNetworksCount() > 0;
  }

  @Override
  public ProcessNetwork open(Task task) {
    throw new UnsupportedOperationException("tasks are containers");
  }

  @Override
  public CompletableFuture<Void> withdraw(String taskId) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void release(String taskId) {
    released.add(taskId);
  }

  @Override
  public void close() {}
}
