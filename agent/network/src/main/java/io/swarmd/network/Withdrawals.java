package io.swarmd.network;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.ShownTask;
import io.swarmd.network.kernel.ClientConnection;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.state.ClusterNetworks;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tasks that are about to be stopped. Managers announce to all nodes that a task takes no new connections before they tell its
 * own node to stop it. So once this node has the announcement, most others need only a moment more. The task also waits for
 * slower nodes and for requests in flight (docs/reference/routes.md, 3). Not thread-safe: runs on one loop.
 */
final class Withdrawals {

  /** Time for the other nodes to receive the same message and to write their rules. */
  static final Duration PROPAGATION_DELAY = Duration.ofMillis(500);
  /** The limit when no manager announces anything, for example when the node itself is stopped. */
  static final Duration MAX_WAIT = Duration.ofSeconds(3);

  /** With {@link #PROPAGATION_DELAY}, this makes the 2 s that Docker waits for every task. */
  private static final Duration QUIET_PERIOD = Duration.ofMillis(1500);
  /** Clients that have cached the task's own address never stop connecting. */
  private static final Duration MAX_PROPAGATION_DELAY = Duration.ofSeconds(8);

  private static final Duration DRAIN_POLL = Duration.ofMillis(100);
  private static final Duration REQUEST_POLL = Duration.ofMillis(20);

  /** How long a superseded task keeps its clients after the switch, even if its set is dropped sooner. */
  private static final Duration MIN_KEEP_TIME = Duration.ofMinutes(1);

  private final EventLoop loop;
  private final LongSupplier nanos;
  /** The deadlines of superseded tasks, by id. */
  private final Map<String, Long> keptUntil = new HashMap<>();
  private final Map<String, Leaving> leaving = new HashMap<>();
  private ClusterNetworks state = ClusterNetworks.NOTHING;

  /** @param done completes when new connections go to other tasks */
  private record Leaving(OpenTask task, CompletableFuture<Void> done, boolean settling) {}

  /** @param nanos a monotonic clock; on a busy machine, polls take much longer than their interval */
  Withdrawals(EventLoop loop, LongSupplier nanos) {
    this.loop = loop;
    this.nanos = nanos;
  }

  /** Records when tasks lose their traffic to a newer set. */
  void trackSwitches(Collection<OpenTask> tasks, ClusterNetworks latest) {
    for (OpenTask open : tasks) {
      if (open.isSuperseded(latest)) {
        keptUntil.putIfAbsent(open.task().getId(), deadlineIn(MIN_KEEP_TIME));
      } else if (open.isServing(latest)) {
        keptUntil.remove(open.task().getId());
      }
    }
  }

  boolean has(String taskId) {
    return leaving.containsKey(taskId);
  }

  /** Completes when the task may be stopped. Further calls return the same future. */
  CompletableFuture<Void> begin(OpenTask task, ClusterNetworks latest) {
    String id = task.task().getId();
    if (!has(id)) {
      CompletableFuture<Void> done = new CompletableFuture<>();
      leaving.put(id, new Leaving(task, done, false));
      loop.schedule(MAX_WAIT, () -> {
        if (has(id) && !leaving.get(id).settling()) {
          done.complete(null);
        }
      });
      update(latest);
    }
    return leaving.get(id).done();
  }

  /** Applies the latest state from the managers. */
  void update(ClusterNetworks latest) {
    state = latest;
    leaving.replaceAll((_, task) -> {
      if (task.settling() || task.task().isServing(state)) {
        return task;
      }
      if (hasAlternative(task.task())) {
        long deadline = deadlineIn(MAX_PROPAGATION_DELAY);
        loop.schedule(PROPAGATION_DELAY, () -> awaitSlowNodes(task, Set.of(), deadline));
      } else {
        loop.execute(() -> finishRequests(task, deadlineIn(PROPAGATION_DELAY)));
      }
      return new Leaving(task.task(), task.done(), true);
    });
  }

  /** A busy node can take seconds to write its rules. It sends no confirmation, but its new connections stop arriving. */
  private void awaitSlowNodes(Leaving task, Set<Integer> knownConnections, long deadline) {
    OpenTask open = task.task();
    Set<Integer> connections = new HashSet<>();
    if (!task.done().isDone() && isBefore(deadline) && canOtherNodesSwitch(open)) {
      BestEffort.of("list the connections of task " + open.task().getId(),
          () -> connections.addAll(open.namespace().inboundConnections(open.addresses())));
    }
    if (knownConnections.containsAll(connections)) {
      drain(task, graceDeadline(task));
    } else {
      loop.schedule(QUIET_PERIOD, () -> awaitSlowNodes(task, connections, deadline));
    }
  }

  /** Without a replacement, waiting would only extend the outage. The clients of a proxy choose its node themselves. */
  private boolean canOtherNodesSwitch(OpenTask open) {
    return state.nodes().size() > 1 && !RouteProxy.is(open.task()) && hasReplacement(open);
  }

  /** Whether new connections are better off once all nodes avoid the task: another task takes them, or a proxy holds them. */
  private boolean hasAlternative(OpenTask open) {
    return hasReplacement(open) || RouteProxy.is(open.task()) || mayHaveRoute(open);
  }

  private boolean hasReplacement(OpenTask open) {
    Task task = open.task();
    String serviceId = task.getServiceId();
    boolean inNetworks = task.getNetworksList().stream()
        .flatMap(attachment -> state.members(attachment.getNetwork().getId()).endpoints().values().stream())
        .anyMatch(endpoint -> endpoint.getServing() && endpoint.getServiceId().equals(serviceId));
    boolean behindPorts = new LocalTask(task, open.outside(), false).ingressPorts(state)
        .anyMatch(port -> !state.shares().getOrDefault(port, Map.of()).isEmpty());
    return inNetworks || behindPorts;
  }

  /** Only nodes with a proxy know the routes. */
  private boolean mayHaveRoute(OpenTask open) {
    return !proxies(open).isEmpty() && (state.proxy().config().isEmpty()
        || state.proxy().routes().values().stream().anyMatch(route -> route.getServiceId().equals(open.task().getServiceId())));
  }

  /** Nothing takes new requests until the only replica has stopped, so it waits only briefly. */
  private void finishRequests(Leaving task, long deadline) {
    if (!task.done().isDone() && isBefore(deadline)
        && inspect(task.task(), namespace -> namespace.hasActiveClients(ClientConnection.IDLE_TIME))) {
      loop.schedule(REQUEST_POLL, () -> finishRequests(task, deadline));
    } else {
      drain(task, graceDeadline(task));
    }
  }

  private void drain(Leaving task, long deadline) {
    if (!task.done().isDone() && (isKeptForClients(task.task()) || (isBefore(deadline) && hasRequests(task.task())))) {
      loop.schedule(DRAIN_POLL, () -> drain(task, deadline));
    } else {
      task.done().complete(null);
    }
  }

  private long graceDeadline(Leaving task) {
    return deadlineIn(ShownTask.grace(task.task().task()));
  }

  private long deadlineIn(Duration time) {
    return nanos.getAsLong() + TimeUnit.NANOSECONDS.convert(time);
  }

  private boolean isBefore(long deadline) {
    return deadline - nanos.getAsLong() > 0;
  }

  private boolean isKeptForClients(OpenTask open) {
    Long deadline = keptUntil.get(open.task().getId());
    return deadline != null && isBefore(deadline) && hasReplacement(open)
        && inspect(open, namespace -> hasLastingClient(namespace.clients(), addresses(open, endpoint -> !endpoint.getDoor())));
  }

  /** Another task would send its next requests over a pooled connection, and so keep using the old version. */
  private static boolean hasLastingClient(List<ClientConnection> clients, Set<IpAddress> tasks) {
    return clients.stream().anyMatch(client -> !tasks.contains(client.peer()) || client.hasLongRequestInFlight());
  }

  /** A proxy finishes its own requests after the stop signal. */
  private boolean hasRequests(OpenTask open) {
    return isUsedByProxy(open) || (!RouteProxy.is(open.task()) && hasReplacement(open)
        && inspect(open, namespace -> namespace.clients().stream().anyMatch(ClientConnection::hasRequestInFlight)));
  }

  private boolean isUsedByProxy(OpenTask task) {
    Set<IpAddress> proxies = proxies(task);
    return !proxies.isEmpty() && inspect(task, namespace -> namespace.isConnected(proxies));
  }

  /** A proxy on a lost node will never close its connections. */
  private Set<IpAddress> proxies(OpenTask task) {
    return addresses(task, endpoint -> endpoint.getDoor() && state.isReady(endpoint.getNodeId()));
  }

  private Set<IpAddress> addresses(OpenTask task, Predicate<NetworkEndpoint> selected) {
    return RequiredNetworks.overlayIds(task.task()).stream().flatMap(id -> state.members(id).endpoints().values().stream())
        .filter(selected).flatMap(endpoint -> endpoint.getAddressesList().stream())
        .flatMap(address -> Subnet.parseAddress(address).stream()).collect(Collectors.toSet());
  }

  private static boolean inspect(OpenTask task, Predicate<NetworkNamespace> connections) {
    return BestEffort.count("list the connections of task " + task.task().getId(),
        () -> connections.test(task.namespace()) ? 1 : 0) > 0;
  }

  /** Removes a task that has ended. */
  void end(String taskId) {
    keptUntil.remove(taskId);
    Leaving ended = leaving.remove(taskId);
    if (ended != null) {
      ended.done().complete(null);
    }
  }
}
