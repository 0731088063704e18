package io.swarmd.dispatcher.network;

import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkChange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The ports published on every node, and the nodes of the tasks behind them. A port that a service no longer publishes stays open
 * while older tasks serve it, unless another service publishes it. So a changed port replaces the old one task by task.
 */
final class PublishedPorts {

  /** One service's use of a port. */
  private static final class Use {
    private Optional<IngressPort> offered = Optional.empty();
    private IngressPort ofTasks = IngressPort.getDefaultInstance();
    private final Map<String, Integer> tasksByNode = new TreeMap<>();

    boolean isOver() {
      return offered.isEmpty() && tasksByNode.isEmpty();
    }
  }

  /** By the removal of the port, then by the service's id. */
  private final Map<NetworkChange, TreeMap<String, Use>> ports = new HashMap<>();
  /** The service that owns each port, as last sent to the nodes. */
  private final Map<NetworkChange, String> owners = new HashMap<>();
  /** The nodes whose tasks have changed, by port. */
  private final Map<NetworkChange, Set<String>> changed = new LinkedHashMap<>();
  private boolean urgent;

  /** A service publishes a port. */
  void publish(String serviceId, IngressPort port) {
    use(serviceId, port).offered = Optional.of(port);
  }

  /** A service no longer publishes a port. */
  void withdraw(String serviceId, IngressPort port) {
    use(serviceId, port).offered = Optional.empty();
  }

  /** Adds a task, or removes it if {@code more} is -1. Only tasks that accept new connections count. */
  void addTasks(AttachedTask task, int more) {
    if (!task.serving()) {
      return;
    }
    for (IngressPort port : task.ports()) {
      Use use = use(task.serviceId(), port);
      use.ofTasks = port;
      changed.get(key(port)).add(task.nodeId());
      use.tasksByNode.merge(task.nodeId(), more, (before, by) -> before + by == 0 ? null : before + by);
    }
  }

  private static NetworkChange key(IngressPort port) {
    return Removals.port(port.getProtocol(), port.getPublishedPort());
  }

  private Use use(String serviceId, IngressPort port) {
    NetworkChange key = key(port);
    changed.computeIfAbsent(key, any -> new LinkedHashSet<>());
    return ports.computeIfAbsent(key, published -> new TreeMap<>()).computeIfAbsent(serviceId, id -> new Use());
  }

  /** Marks the current changes as urgent. */
  void markUrgent() {
    urgent = true;
  }

  /** Publishes the ports that changed since the last call, and the nodes whose number of tasks changed. */
  void publishChanges(Topics topics) {
    changed.forEach((key, nodes) -> {
      Map<String, Use> uses = ports.get(key);
      uses.values().removeIf(Use::isOver);
      Optional<Map.Entry<String, Use>> owner =
          uses.entrySet().stream().max(Comparator.comparing(use -> use.getValue().offered.isPresent()));
      topics.publish(topics.ports(), owner.map(use -> item(use.getKey(), use.getValue())).orElse(key), urgent);
      if (!owner.map(Map.Entry::getKey).equals(Optional.ofNullable(owners.get(key)))) {
        uses.values().forEach(use -> nodes.addAll(use.tasksByNode.keySet()));
      }
      Map<String, Integer> shares = owner.map(use -> use.getValue().tasksByNode).orElse(Map.of());
      nodes.forEach(nodeId -> topics.publish(topics.ports(), share(key, nodeId, shares.get(nodeId)), urgent));
      owner.ifPresentOrElse(use -> owners.put(key, use.getKey()), () -> owners.remove(key));
      ports.remove(key, Map.of());
    });
    changed.clear();
    urgent = false;
  }

  private static NetworkChange item(String serviceId, Use use) {
    return NetworkChange.newBuilder()
        .setPort(use.offered.orElse(use.ofTasks).toBuilder().setServiceId(serviceId)).build();
  }

  /** @param tasks null if the node has no tasks behind the port */
  private static NetworkChange share(NetworkChange key, String nodeId, Integer tasks) {
    NetworkChange none = Removals.share(key, nodeId);
    return tasks == null ? none
        : NetworkChange.newBuilder().setShare(none.getShare().toBuilder().setTasks(tasks)).build();
  }
}
