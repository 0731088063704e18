package io.swarmd.simulation;

import io.swarmd.api.ClusterSpec;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.api.UpdateClusterResponse;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.check.ClusterRules;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A cluster with few events over a long time. Every few days a user changes something, a machine fails and comes back, a
 * manager restarts, or a node is registered but never connects. The root is rotated three times. Certificates and network keys
 * are renewed automatically.
 */
final class QuietCluster {

  /** Counts of what happened. */
  record Result(int outages, int restarts, int changes, int away, int neverCame, int certificates, int roots, int keyChanges,
      int starts, long transactions, int nodesLeft) {}

  private static final int WORKERS = 5;
  private static final int SERVICES = 4;
  private static final int ROTATIONS = 3;
  /**
   * Heartbeats are most of the events in quiet times. A long period makes the run faster, and this test does not check how soon
   * lost nodes are noticed.
   */
  private static final Duration HEARTBEAT = Duration.ofMinutes(5);
  private static final Duration CHECK_INTERVAL = Duration.ofHours(1);
  private static final Duration MAX_OUTAGE = Duration.ofDays(3);
  /** Within this time the cluster must reach the desired state. A node that never connects is removed after an hour. */
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofHours(2);
  /** Network keys change after every twelve hours of a leadership. */
  private static final Duration MAX_KEY_AGE = Duration.ofHours(13);

  private final SimulatedEnvironment environment;
  private final Random random;
  private final CheckedCluster cluster;
  private final ClusterRules rules;
  private final Workload workload;
  private final int days;
  private Duration keysSince = Duration.ZERO;
  private int keyChanges;
  private int outages;
  private int restarts;
  private int changes;
  private int away;

  private QuietCluster(long seed, int days) {
    this.environment = new SimulatedEnvironment(seed);
    this.random = new Random(seed);
    this.cluster = new CheckedCluster(environment, WORKERS, LogFaults.NONE);
    this.rules = cluster.commits().cluster();
    this.workload = new Workload(cluster, random);
    this.days = days;
  }

  /**
   * Runs the cluster for a number of days.
   *
   * @param certificates validity of certificates
   * @throws AssertionError with the first violations found
   */
  static Result runDays(long seed, int days, Duration certificates) {
    QuietCluster times = new QuietCluster(seed, days);
    try {
      times.start(certificates);
      for (int day = 1; day <= days; day++) {
        times.day(day);
      }
      return times.end();
    } catch (RuntimeException | AssertionError failure) {
      throw new AssertionError("seed " + seed + " fails after " + times.now() + ": " + failure.getMessage(), failure);
    }
  }

  private void start(Duration certificates) {
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> worker.machine().behavior(TaskBehavior.CALM));
    cluster.start();
    update(spec -> {
      spec.getDispatcherBuilder().setHeartbeatPeriod(WireTime.span(HEARTBEAT));
      spec.getCaConfigBuilder().setNodeCertExpiry(WireTime.span(certificates));
    });
    while (view().all(Table.SERVICE).size() < SERVICES) {
      workload.act();
      advance(Duration.ofSeconds(1));
    }
    workload.settleNodes();
    awaitConvergence();
  }

  private void update(Consumer<ClusterSpec.Builder> change) {
    io.swarmd.api.Cluster now = view().all(Table.CLUSTER).iterator().next();
    ClusterSpec.Builder spec = now.getSpec().toBuilder();
    change.accept(spec);
    Answer<UpdateClusterResponse> answer = new Answer<>();
    leader().control().orElseThrow().updateCluster(UpdateClusterRequest.newBuilder().setClusterId(now.getId())
        .setClusterVersion(now.getMeta().getVersion()).setSpec(spec).build(), answer);
    advance(Duration.ofSeconds(1));
    answer.get();
  }

  private void day(int day) {
    Duration end = now().plus(Duration.ofDays(1));
    if (day % (days / ROTATIONS) == days / ROTATIONS / 2 + 1) {
      update(spec -> spec.getCaConfigBuilder().setForceRotate(spec.getCaConfig().getForceRotate() + 1));
      if (random.nextBoolean()) {
        outage();
      }
      awaitConvergence();
    } else if (random.nextInt(3) == 0) {
      act();
      awaitConvergence();
    }
    while (now().compareTo(end) < 0) {
      advance(CHECK_INTERVAL);
    }
  }

  private void act() {
    switch (random.nextInt(8)) {
      case 0, 1 -> outage();
      case 2 -> restart();
      case 3 -> {
        cluster.joinWithoutConnecting(leader());
        away++;
      }
      default -> {
        workload.act();
        changes++;
        advance(Duration.ofMinutes(1));
        workload.settleNodes();
        cluster.stopRemoved(); // removed nodes would try to come back as long as they run
      }
    }
  }

  /** Cuts the power of a machine for a while. */
  private void outage() {
    SimulatedWorker worker = cluster.workers().get(random.nextInt(cluster.workers().size()));
    cluster.crash(worker, true);
    advance(Duration.ofMillis(random.nextLong(MAX_OUTAGE.toMillis())));
    cluster.start(worker);
    outages++;
  }

  private void restart() {
    SimulatedManager manager = cluster.managers().get(random.nextInt(cluster.managers().size()));
    boolean led = manager.isLeader();
    cluster.crash(manager);
    cluster.network().breakConnections(manager.place()); // the machine keeps running and closes them
    if (led) {
      cluster.group().elect((manager.member() + 1) % cluster.managers().size());
      keysSince = now();
    }
    advance(Duration.ofMinutes(1 + random.nextInt(60)));
    cluster.start(manager);
    restarts++;
  }

  private void awaitConvergence() {
    Duration limit = now().plus(CONVERGENCE_TIMEOUT);
    Optional<String> missing;
    do {
      advance(Duration.ofMinutes(1));
      missing = cluster.leader().isEmpty() ? Optional.of("there is no leader") : cluster.missing();
    } while (missing.isPresent() && now().compareTo(limit) < 0);
    missing.ifPresent(text -> cluster.violations().add("not at rest after " + CONVERGENCE_TIMEOUT + ": " + text));
    cluster.violations().throwIfAny();
  }

  /** Advances the time and checks the invariants every hour. */
  private void advance(Duration span) {
    Duration end = now().plus(span);
    while (now().compareTo(end) < 0) {
      Duration left = end.minus(now());
      environment.runFor(left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL);
      cluster.workers().stream().filter(worker -> worker.isRunning() && !worker.certificate().isValid(environment.now()))
          .forEach(worker -> cluster.violations().add("the certificate of " + worker.nodeId() + " has expired"));
      if (rules.keyChanges() != keyChanges) {
        keyChanges = rules.keyChanges();
        keysSince = now();
      } else if (now().minus(keysSince).compareTo(MAX_KEY_AGE) > 0) {
        cluster.violations().add("the network keys are those of " + keysSince);
      }
      cluster.violations().throwIfAny();
    }
  }

  private Result end() {
    workload.check(view());
    List<Long> versions = cluster.managers().stream()
        .map(manager -> manager.store().orElseThrow().view().version()).distinct().toList();
    if (versions.size() > 1) {
      cluster.violations().add("managers are at " + versions);
    }
    cluster.violations().throwIfAny();
    return new Result(outages, restarts, changes, away, rules.neverConnected(), rules.certificates(), rules.roots(), keyChanges,
        cluster.ledger().starts(), versions.getFirst(), view().all(Table.NODE).size());
  }

  private SimulatedManager leader() {
    return cluster.leader().orElseThrow();
  }

  private StoreView view() {
    return leader().store().orElseThrow().view();
  }

  private Duration now() {
    return Duration.ofNanos(environment.monotonicNanos());
  }
}
