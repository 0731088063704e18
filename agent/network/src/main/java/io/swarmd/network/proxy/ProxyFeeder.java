package io.swarmd.network.proxy;

import io.swarmd.api.Task;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.RouteCounters;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.network.NodeNetworks;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs one proxy with its task and the managers' messages, on its own thread. Until a manager sends the routes, the earlier
 * daemon's configuration stays. Thread-safe.
 */
final class ProxyFeeder {

  private static final Logger log = LoggerFactory.getLogger(ProxyFeeder.class);
  /** The poll interval while HAProxy starts or a task drains. It grows, as a WebSocket may prolong a drain. */
  private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(1);
  /** After this time the kernel and HAProxy are read again. */
  private static final Duration RESYNC_INTERVAL = Duration.ofMinutes(1);
  /** One network that a new proxy cannot join must not keep it from serving the others. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

  private final NodeNetworks networks;
  private final Path directory;
  private final HaproxySocket socket;
  private final ProxyMonitor monitor;
  private final PasswordVerifier passwords;
  private final Semaphore changeSignal = new Semaphore(0);
  private final CompletableFuture<Void> configured = new CompletableFuture<>();
  private volatile Task task;
  private volatile ClusterNetworks state = ClusterNetworks.NOTHING;
  private volatile Map<String, Served> served = Map.of();
  private volatile boolean closed;
  private boolean started;

  // Confined to the thread.
  private Optional<Haproxy> haproxy = Optional.empty();
  private Optional<Task> connected = Optional.empty();
  private Map<String, String> networkProblems = Map.of();
  private String lastFailure = "";

  /** @param problem empty if there is none */
  private record Served(String backend, boolean watched, String problem) {}

  ProxyFeeder(Task task, NodeNetworks networks, Path directory, CheckReporter checks) {
    this.task = task;
    this.networks = networks;
    this.monitor = new ProxyMonitor(() -> networks.socketOf(task.getId()), checks, this::watchedRequests);
    this.directory = directory;
    this.socket = new HaproxySocket(directory.resolve("api.sock"));
    this.passwords = new PasswordVerifier(new ProxyFiles(directory));
  }

  /** Starts it, unless that was done. The result completes when the proxy has all routes. */
  synchronized CompletableFuture<Void> start() {
    if (!started) {
      started = true;
      var _ = configured.thenRun(monitor::start);
      Thread.ofVirtual().name("door").start(this::run);
    }
    return configured.copy();
  }

  void update(Task latest) {
    task = latest;
    changeSignal.release();
  }

  void close() {
    closed = true;
    monitor.close();
    changeSignal.release();
  }

  private void run() {
    Runnable unfollow = networks.subscribe(latest -> {
      state = latest;
      changeSignal.release();
    });
    long begun = System.nanoTime();
    long compared = begun;
    Duration pause = MIN_POLL_INTERVAL;
    try {
      while (!closed) {
        if (System.nanoTime() - compared >= RESYNC_INTERVAL.toNanos()) {
          compared = System.nanoTime();
          haproxy = Optional.empty();
          connected = Optional.empty();
        }
        boolean isLate = System.nanoTime() - begun > JOIN_TIMEOUT.toNanos();
        boolean hasNews = changeSignal.tryAcquire((sync(isLate) ? RESYNC_INTERVAL : pause).toMillis(), TimeUnit.MILLISECONDS);
        changeSignal.drainPermits();
        pause = hasNews ? MIN_POLL_INTERVAL : pause.compareTo(MAX_POLL_INTERVAL) < 0 ? pause.plus(pause.dividedBy(10)) : pause;
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      unfollow.run();
      passwords.close();
    }
  }

  /** Returns whether nothing is left to do. */
  private boolean sync(boolean isLate) {
    ClusterNetworks known = state;
    Task own = task;
    if (known.proxy().config().isEmpty()) {
      return true;
    }
    try {
      if (connected.filter(last -> last.getNetworksList().equals(own.getNetworksList())).isEmpty()) {
        networkProblems = networks.connectProxy(own);
        connected = Optional.of(own);
      }
      Set<String> joined =
          networkProblems.keySet().stream().filter(id -> networkProblems.get(id).isEmpty()).collect(Collectors.toSet());
      Haproxy proxy = haproxy.isPresent() ? haproxy.get() : new Haproxy(socket, directory);
      haproxy = Optional.empty();
      ProxyPlan plan = ProxyPlan.of(known, joined);
      passwords.update(plan.table());
      boolean settled = proxy.write(plan);
      haproxy = Optional.of(proxy);
      served = served(proxy, known);
      monitor.configured(plan,
          served.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, route -> route.getValue().problem())));
      lastFailure = "";
      if (isLate || hasAll(known, joined)) {
        configured.complete(null);
      }
      // Joining may fail briefly, for example while an old network still has the VXLAN id.
      connected = connected.filter(_ -> joined.size() == networkProblems.size());
      return settled && configured.isDone() && connected.isPresent();
    } catch (IOException | RuntimeException failure) {
      if (isLate && !closed && !failure.toString().equals(lastFailure)) {
        lastFailure = failure.toString();
        log.warn("cannot update the proxy: {}", failure.getMessage());
      }
      return false;
    }
  }

  /** Other nodes get the proxy's address in a network with the same message as this one. */
  private boolean hasAll(ClusterNetworks known, Set<String> joined) {
    return known.proxy().routes().values().stream().flatMap(route -> route.getNetworkIdsList().stream())
        .allMatch(id -> joined.contains(id) && known.members(id).endpoints().containsKey(task.getId()));
  }

  private Map<String, Served> served(Haproxy proxy, ClusterNetworks known) {
    Map<String, String> rejected = proxy.rejectedCertificates();
    Map<String, Served> all = new HashMap<>();
    proxy.backends().forEach((name, backend) -> {
      DoorRoute route = known.proxy().routes().get(name);
      all.put(name, new Served(backend, route.getWatched(), route.getNetworkIdsList().stream().limit(1)
          .map(id -> networkProblems.getOrDefault(id, ""))
          .filter(problem -> !problem.isEmpty()).findFirst().map("a proxy cannot join the service's network: "::concat)
          .or(() -> Optional.ofNullable(rejected.get(name.split("/", 2)[0])).map("a proxy rejects the certificate; "::concat))
          .or(() -> proxy.features().problem(route))
          .orElse("")));
    });
    return all;
  }

  /** Queries HAProxy; blocks. Empty if it does not respond. */
  Optional<DoorCounters> counters() {
    DoorCounters.Builder counters = DoorCounters.newBuilder();
    try {
      for (Map.Entry<String, Served> route : served.entrySet()) {
        BackendStats stats = BackendStats.read(socket, route.getValue().backend());
        String problem = route.getValue().problem();
        RouteCounters state = RouteCounters.newBuilder().setName(route.getKey()).setProblem(problem)
            .setReason(problem.isEmpty() ? "" : ReasonCode.OTHER.name()).build();
        stats.addTo(counters, state);
      }
      FailedPages.addTo(counters, socket);
      monitor.counted(counters.build());
      return closed || !configured.isDone() ? Optional.empty() : Optional.of(counters.build());
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  private Map<String, CountedRequests> watchedRequests() {
    DoorCounters.Builder counters = DoorCounters.newBuilder();
    try {
      for (Served route : served.values()) {
        if (route.watched()) {
          BackendStats.read(socket, route.backend()).addTo(counters, RouteCounters.getDefaultInstance());
        }
      }
      FailedPages.addTo(counters, socket);
      return counters.getTasksMap();
    } catch (IOException silent) {
      return Map.of();
    }
  }
}
