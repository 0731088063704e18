package io.swarmd.scheduler.host;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.store.ordered.Multimaps;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * All hosts with their tasks, and the order in which the hosts last changed. Caches of hosts ask with {@link #since} what to
 * check again. For one thread.
 */
public final class Hosts {

  /** @param worse whether the host only got more tasks, so that tasks it refused before still do not fit */
  public record Changed(Host host, boolean worse) {}

  /** Removed hosts that are still in the order of changes. */
  private static final int MAX_REMOVED = 1024;

  private final Map<String, Host> byId = new HashMap<>();
  private final Map<String, Placed> placed = new HashMap<>();
  /** The hosts with active tasks of a service, by service. */
  private final Map<String, Set<Host>> byService = new HashMap<>();
  private final BitSet ordinals = new BitSet();
  /** Sorted by the last change. */
  private final LinkedHashMap<Host, Stamp> byChange = new LinkedHashMap<>();
  private long changes;
  private long forgotten;

  private record Placed(Host host, Charge charge) {}

  /** The last change of the host, and the last one that was more than another task. */
  private record Stamp(long last, long better) {}

  /** Includes hosts that are only known from tasks. */
  public Collection<Host> all() {
    return byId.values();
  }

  public Optional<Host> find(String nodeId) {
    return Optional.ofNullable(byId.get(nodeId));
  }

  public void describe(Node node) {
    Host host = hostOf(node.getId());
    host.describe(node);
    changed(host, false);
  }

  public void remove(String nodeId) {
    Host host = byId.get(nodeId);
    if (host != null) {
      host.forget();
      changed(host, false);
      dropIfVacant(host);
    }
  }

  /** Counts the task on this node only. */
  public void charge(String nodeId, Charge charge) {
    Placed before = placed.get(charge.taskId());
    Host host = hostOf(nodeId);
    if (before != null && before.host == host && before.charge.equals(charge)) {
      return;
    }
    release(charge.taskId());
    // Releasing the task may have removed the host.
    Host target = hostOf(nodeId);
    target.add(charge);
    noteHolding(target, charge.serviceId());
    placed.put(charge.taskId(), new Placed(target, charge));
    changed(target, before == null);
  }

  /** Returns false if the task was on no node. */
  public boolean release(String taskId) {
    Placed before = placed.remove(taskId);
    if (before == null) {
      return false;
    }
    before.host.remove(before.charge);
    noteHolding(before.host, before.charge.serviceId());
    changed(before.host, false);
    dropIfVacant(before.host);
    return true;
  }

  public Optional<Charge> chargeOf(String taskId) {
    return Optional.ofNullable(placed.get(taskId)).map(Placed::charge);
  }

  /**
   * Counts a failure on the node of the task.
   *
   * @return whether the node now has so many failures that it is used last
   */
  public boolean recordFailure(Task task, Instant now) {
    Placed where = placed.get(task.getId());
    if (where == null) {
      return false;
    }
    RecentFailures failures = where.host.failures();
    long version = task.getSpecVersion().getIndex();
    failures.record(task.getServiceId(), version, now);
    where.host.touch();
    changed(where.host, false);
    return failures.weighing(task.getServiceId(), version, now) == RecentFailures.LIMIT;
  }

  public void closeToJobs(Host host, boolean closed) {
    if (host.isClosedToJobs() != closed) {
      host.closeToJobs(closed);
      changed(host, false);
    }
  }

  /** Whether the service has an active task on a node that is not down. */
  public boolean hasReplica(String serviceId) {
    for (Host host : holding(serviceId)) {
      if (host.present() && !NodeFitness.down(host.node())) {
        return true;
      }
    }
    return false;
  }

  /** The hosts with active tasks of the service. */
  public Set<Host> holding(String serviceId) {
    return byService.getOrDefault(serviceId, Set.of());
  }

  /** The number of the last change. */
  public long position() {
    return changes;
  }

  /** Each host that changed since that position, once. Empty when removed hosts may be missing: then check all hosts. */
  public Optional<List<Changed>> since(long position) {
    if (position < forgotten) {
      return Optional.empty();
    }
    List<Changed> changed = new ArrayList<>();
    for (Map.Entry<Host, Stamp> entry : byChange.sequencedEntrySet().reversed()) {
      if (entry.getValue().last <= position) {
        break;
      }
      changed.add(new Changed(entry.getKey(), entry.getValue().better <= position));
    }
    return Optional.of(changed.reversed());
  }

  private void changed(Host host, boolean worse) {
    changes++;
    Stamp before = byChange.remove(host);
    long better = worse && before != null ? before.better : changes;
    byChange.put(host, new Stamp(changes, better));
  }

  private Host hostOf(String nodeId) {
    return byId.computeIfAbsent(nodeId, id -> {
      int ordinal = ordinals.nextClearBit(0);
      ordinals.set(ordinal);
      return new Host(id, ordinal);
    });
  }

  private void noteHolding(Host host, String serviceId) {
    if (host.activeOf(serviceId) > 0) {
      byService.computeIfAbsent(serviceId, id -> new HashSet<>()).add(host);
    } else {
      Multimaps.remove(byService, serviceId, host);
    }
  }

  private void dropIfVacant(Host host) {
    if (host.vacant() && byId.remove(host.id()) != null) {
      ordinals.clear(host.ordinal());
      if (byChange.size() > byId.size() + MAX_REMOVED) {
        byChange.keySet().removeIf(Host::vacant);
        forgotten = changes;
      }
    }
  }
}
