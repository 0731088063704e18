package io.swarmd.dispatcher.network;

import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.model.port.PortRange;
import io.swarmd.model.port.PublishedRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The ports published on every node, and the nodes of the tasks behind them. A port that a service no longer publishes stays open
 * while older tasks serve it, unless another service publishes it. So a changed port replaces the old one task by task. Ranges
 * that overlap meanwhile are sent in pieces that do not.
 */
final class PublishedPorts {

  /** One service's use of a range. */
  private static final class Use {
    private final String serviceId;
    private Optional<IngressPort> offered = Optional.empty();
    private IngressPort ofTasks = IngressPort.getDefaultInstance();
    private final Map<String, Integer> tasksByNode = new TreeMap<>();

    Use(String serviceId) {
      this.serviceId = serviceId;
    }

    boolean isOver() {
      return offered.isEmpty() && tasksByNode.isEmpty();
    }
  }

  /** A piece as the nodes have it: the service that owns it, and the nodes that have a share. */
  private record Sent(String serviceId, Set<String> nodeIds) {}

  private static final Comparator<Use> PRIORITY =
      Comparator.comparing((Use use) -> use.offered.isEmpty()).thenComparing(use -> use.serviceId);

  /** By range, then by the service's id. */
  private final NavigableMap<PortRange, Map<String, Use>> uses = new TreeMap<>();
  /** The keys of {@link #uses} with several ports. Only these can overlap a range without beginning in it. */
  private final Set<PortRange> wide = new TreeSet<>();
  private final NavigableMap<PortRange, Sent> sent = new TreeMap<>();
  /** The nodes whose tasks have changed, by range. */
  private final Map<PortRange, Set<String>> changed = new LinkedHashMap<>();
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
      changed.get(PortRange.of(port)).add(task.nodeId());
      use.tasksByNode.merge(task.nodeId(), more, (before, by) -> before + by == 0 ? null : before + by);
    }
  }

  private Use use(String serviceId, IngressPort port) {
    PortRange range = PortRange.of(port);
    changed.computeIfAbsent(range, _ -> new LinkedHashSet<>());
    if (!range.isSingle()) {
      wide.add(range);
    }
    return uses.computeIfAbsent(range, _ -> new TreeMap<>()).computeIfAbsent(serviceId, Use::new);
  }

  /** Marks the current changes as urgent. */
  void markUrgent() {
    urgent = true;
  }

  /** Publishes the ports that changed since the last call, and the nodes whose number of tasks changed. */
  void publishChanges(Topics topics) {
    Set<PortRange> affected = withOverlapping(changed.keySet());
    changed.keySet().forEach(this::forgetUnused);
    NavigableSet<PortRange> pieces = PortRange.split(affected.stream().filter(uses::containsKey).toList());
    Map<PortRange, List<Use>> usesByPiece = new HashMap<>();
    Map<PortRange, Set<String>> changedNodes = new HashMap<>();
    for (PortRange range : affected) {
      range.partsIn(sent.navigableKeySet()).stream().filter(old -> !pieces.contains(old)).toList()
          .forEach(old -> withdrawPiece(old, topics));
      for (PortRange piece : range.partsIn(pieces)) {
        usesByPiece.computeIfAbsent(piece, _ -> new ArrayList<>()).addAll(uses.getOrDefault(range, Map.of()).values());
        changedNodes.computeIfAbsent(piece, _ -> new TreeSet<>()).addAll(changed.getOrDefault(range, Set.of()));
      }
    }
    pieces.forEach(piece -> publishPiece(piece, usesByPiece.get(piece), changedNodes.get(piece), topics));
    changed.clear();
    urgent = false;
  }

  /** Adds all ranges that overlap these, directly or through others. */
  private Set<PortRange> withOverlapping(Set<PortRange> ranges) {
    Set<PortRange> all = new TreeSet<>(ranges);
    Deque<PortRange> open = new ArrayDeque<>(ranges);
    while (!open.isEmpty()) {
      PortRange range = open.remove();
      for (PortRange other : Stream.concat(range.partsIn(uses.navigableKeySet()).stream(),
          wide.stream().filter(range::overlaps)).toList()) {
        if (all.add(other)) {
          open.add(other);
        }
      }
    }
    return all;
  }

  private void forgetUnused(PortRange range) {
    uses.get(range).values().removeIf(Use::isOver);
    if (uses.remove(range, Map.of())) {
      wide.remove(range);
    }
  }

  private void withdrawPiece(PortRange piece, Topics topics) {
    topics.publish(topics.ports(), Removals.port(piece), urgent);
    sent.remove(piece).nodeIds().forEach(nodeId -> topics.publish(topics.ports(), Removals.share(piece, nodeId), urgent));
  }

  /** @param nodes those whose tasks have changed; more are added if the piece is new, or has a new owner */
  private void publishPiece(PortRange piece, List<Use> users, Set<String> nodes, Topics topics) {
    Use owner = Collections.min(users, PRIORITY);
    IngressPort item = PublishedRange.of(owner.offered.orElse(owner.ofTasks)).narrowedTo(piece).toItem();
    topics.publish(topics.ports(), NetworkChange.newBuilder().setPort(item.toBuilder().setServiceId(owner.serviceId)).build(),
        urgent);
    List<Use> ofOwner = users.stream().filter(use -> use.serviceId.equals(owner.serviceId)).toList();
    Sent before = sent.get(piece);
    if (before == null || !before.serviceId().equals(owner.serviceId)) {
      nodes.addAll(before == null ? Set.of() : before.nodeIds());
      ofOwner.forEach(use -> nodes.addAll(use.tasksByNode.keySet()));
      sent.put(piece, new Sent(owner.serviceId, new TreeSet<>()));
    }
    for (String nodeId : nodes) {
      publishShare(piece, nodeId, ofOwner.stream().mapToInt(use -> use.tasksByNode.getOrDefault(nodeId, 0)).sum(), topics);
    }
  }

  private void publishShare(PortRange piece, String nodeId, int tasks, Topics topics) {
    NetworkChange removal = Removals.share(piece, nodeId);
    if (tasks == 0) {
      sent.get(piece).nodeIds().remove(nodeId);
      topics.publish(topics.ports(), removal, urgent);
    } else {
      sent.get(piece).nodeIds().add(nodeId);
      topics.publish(topics.ports(), NetworkChange.newBuilder().setShare(removal.getShare().toBuilder().setTasks(tasks)).build(),
          urgent);
    }
  }
}
