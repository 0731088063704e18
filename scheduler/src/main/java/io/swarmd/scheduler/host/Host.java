package io.swarmd.scheduler.host;

import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeConditions;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.ranking.NodeRanking;
import io.swarmd.model.resource.Available;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** A node with the sums of what its tasks use, which are kept up to date with each task. Only {@link Hosts} changes it. */
public final class Host implements NodeRanking.Usage {

  /** Ranks a node on which nothing starts behind those on which a service merely crashes. */
  private static final int FAILING_STARTS_PENALTY = 1_000_000;

  private final String id;
  private final int ordinal;
  private final Map<String, Charge> charges = new HashMap<>();
  private final Map<String, Integer> activeByService = new HashMap<>();
  /** By service and set. Only blue-green updates make other sets than 0, so that one is left out. */
  private final Map<String, Map<Long, Integer>> activeInLaterSets = new HashMap<>();
  private final Map<PortNumber, Integer> portUsers = new HashMap<>();
  private final RecentFailures failures = new RecentFailures();
  private Node node;
  private NetworkCarrier carrier = NetworkCarrier.NOBODY;
  private Available available;
  private int active;
  private int penalty;
  private boolean closedToJobs;
  private long revision;

  Host(String id, int ordinal) {
    this.id = id;
    this.ordinal = ordinal;
    this.available = Available.of(Node.getDefaultInstance());
  }

  public String id() {
    return id;
  }

  /** An index for arrays. It is used again after the host is removed. */
  public int ordinal() {
    return ordinal;
  }

  /** Whether the store has the node. Tasks may have the id of a node that was removed. */
  public boolean present() {
    return node != null;
  }

  /** The node; call only when {@link #present}. */
  public Node node() {
    return node;
  }

  public NetworkCarrier carrier() {
    return carrier;
  }

  public Available available() {
    return available;
  }

  @Override
  public double reservedShare() {
    if (!present()) {
      return 0;
    }
    Resources all = node.getDescription().getResources();
    return Math.max(
        share(all.getNanoCpus(), available.nanoCpus()), share(all.getMemoryBytes(), available.memoryBytes()));
  }

  private static double share(long all, long left) {
    return all <= 0 ? 0 : (all - left) / (double) all;
  }

  @Override
  public int active() {
    return active;
  }

  @Override
  public int activeOf(String serviceId) {
    return activeByService.getOrDefault(serviceId, 0);
  }

  /** The active tasks in one set of the service. */
  public int activeOf(String serviceId, long taskSet) {
    Map<Long, Integer> later = activeInLaterSets.getOrDefault(serviceId, Map.of());
    if (taskSet != 0) {
      return later.getOrDefault(taskSet, 0);
    }
    return activeOf(serviceId) - (later.isEmpty() ? 0 : later.values().stream().mapToInt(Integer::intValue).sum());
  }

  public boolean portTaken(PortNumber port) {
    return portUsers.containsKey(port);
  }

  public Collection<Charge> charges() {
    return Collections.unmodifiableCollection(charges.values());
  }

  public RecentFailures failures() {
    return failures;
  }

  @Override
  public int recentFailures(String serviceId, long specVersion, Instant now) {
    return penalty + failures.weighing(serviceId, specVersion, now);
  }

  /** Increases with every change of this object. */
  public long revision() {
    return revision;
  }

  /** Whether neither a node nor a task needs this object. */
  boolean vacant() {
    return node == null && charges.isEmpty();
  }

  void describe(Node described) {
    boolean sameResources = node != null
        && node.getDescription().getResources().equals(described.getDescription().getResources());
    node = described;
    carrier = NetworkCarrier.of(described);
    penalty = !NodeConditions.isAvoided(described) ? 0 : NodeConditions.failsStarts(described) ? FAILING_STARTS_PENALTY : 1;
    revision++;
    if (!sameResources) {
      recount();
    }
  }

  void forget() {
    node = null;
    carrier = NetworkCarrier.NOBODY;
    revision++;
    recount();
  }

  void add(Charge charge) {
    charges.put(charge.taskId(), charge);
    available = available.minus(charge.reserved(), charge.assigned());
    charge.hostPorts().forEach(port -> portUsers.merge(port, 1, Integer::sum));
    countActive(charge, 1);
    revision++;
  }

  void remove(Charge charge) {
    charges.remove(charge.taskId());
    if (charge.assigned().isEmpty()) {
      available = available.plus(charge.reserved());
    } else {
      // The node may have fewer generic resources by now than its tasks hold, so adding these back could give too many.
      recount();
    }
    charge.hostPorts().forEach(port -> portUsers.computeIfPresent(port, (key, users) -> users == 1 ? null : users - 1));
    countActive(charge, -1);
    revision++;
  }

  /** Whether a service waits for the room that jobs have here. */
  public boolean isClosedToJobs() {
    return closedToJobs;
  }

  void closeToJobs(boolean closed) {
    closedToJobs = closed;
    revision++;
  }

  void touch() {
    revision++;
  }

  private void countActive(Charge charge, int by) {
    if (charge.active()) {
      active += by;
      activeByService.merge(charge.serviceId(), by, Host::sumOrNone);
      if (charge.taskSet() != 0) {
        activeInLaterSets.computeIfAbsent(charge.serviceId(), id -> new HashMap<>()).merge(charge.taskSet(), by, Host::sumOrNone);
        activeInLaterSets.remove(charge.serviceId(), Map.of());
      }
    }
  }

  private static Integer sumOrNone(int count, int more) {
    return count + more == 0 ? null : count + more;
  }

  private void recount() {
    available = Available.of(present() ? node : Node.getDefaultInstance());
    for (Charge charge : charges.values()) {
      available = available.minus(charge.reserved(), charge.assigned());
    }
  }

  @Override
  public String toString() {
    return id + " with " + charges.size() + " tasks";
  }
}
