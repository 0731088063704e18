package io.swarmd.network;

import io.swarmd.api.Node;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records calls for names, ports and outside connections in order, and returns minimal results. */
final class Recorder implements NameService, PublishedPorts {

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private volatile String refused = "";
  private volatile Collection<LocalTask> applied = List.of();
  private volatile boolean failing;
  private volatile String namesRefused = "";

  NetworkServices helpers() {
    return new NetworkServices(this, this, new OutsideLinks() {

      @Override
      public OutsideLink attach(NetworkNamespace namespace, Task task) {
        return OutsideLink.NONE;
      }

      @Override
      public void detach(String taskId) {
        calls.add("no way out of " + taskId);
      }

      @Override
      public void erase() {
        calls.add("no way out");
      }
    });
  }

  /** Makes the ports of this task appear to be in use. */
  void reject(String taskId) {
    refused = taskId;
  }

  /** Makes the next update of ports published on every node fail. */
  void failOnce() {
    failing = true;
  }

  void failNamesOnce(String taskId) {
    namesRefused = taskId;
  }

  List<String> calls() {
    return List.copyOf(calls);
  }

  /** Returns the tasks of the latest update of published ports. */
  Collection<LocalTask> applied() {
    return applied;
  }

  @Override
  public void update(ClusterNetworks networks) {}

  @Override
  public void attach(NetworkNamespace namespace, Task task) {
    if (task.getId().equals(namesRefused)) {
      namesRefused = "";
      throw new IllegalStateException("the kernel is busy");
    }
    calls.add("names of " + task.getId());
  }

  @Override
  public void ready(String taskId) {
    if (!calls.contains("ready " + taskId)) {
      calls.add("ready " + taskId);
    }
  }

  @Override
  public List<String> resolvConf(Task task) {
    return List.of("nameserver 127.0.0.11");
  }

  @Override
  public void detach(String taskId) {
    calls.add("end of " + taskId);
  }

  @Override
  public void attachNetwork(NetworkNamespace overlay, String networkId, Collection<IpAddress> gateways) {
    calls.add("names in " + networkId + " at " + gateways.iterator().next());
  }

  @Override
  public void detachNetwork(String networkId) {
    calls.add("no names in " + networkId);
  }

  @Override
  public PortStatus open(Task task, OutsideLink outside) {
    if (task.getId().equals(refused)) {
      throw new IllegalStateException("port 8080/tcp is already in use on this node");
    }
    return PortStatus.newBuilder().addAllPorts(task.getEndpoint().getPortsList()).build();
  }

  @Override
  public void close(String taskId) {
    calls.add("no ports of " + taskId);
  }

  @Override
  public void apply(ClusterNetworks state, Node self, Collection<LocalTask> tasks) {
    if (failing) {
      failing = false;
      throw new IllegalStateException("the kernel is busy");
    }
    applied = List.copyOf(tasks);
    calls.add("ports of all");
  }

  @Override
  public void erase() {
    calls.add("no ports");
  }

  @Override
  public void close() {}
}
