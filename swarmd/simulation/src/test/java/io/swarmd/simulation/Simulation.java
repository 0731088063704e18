package io.swarmd.simulation;

import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.check.Convergence;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.simulation.storage.StorageBehavior;
import io.swarmd.store.StateDigest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Simulates a whole cluster from one seed. Users make changes while faults happen. Then everything is repaired, and the cluster
 * must reach the desired state and stay there. The same seed gives the same run.
 */
public final class Simulation {

  private static final int WORKERS = 5;
  private static final int LONGEST_TURMOIL = 120;
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(6);
  /** Within this time after the last fault, the cluster must reach the desired state. */
  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final Duration LOOK = Duration.ofSeconds(5);
  /** Within this time a new leader knows which nodes are up. */
  private static final Duration LEADER_CHANGE = Duration.ofMinutes(1);
  private static final Duration SILENCE = Duration.ofMinutes(10);
  /** How often users request the final set of nodes, because a request may collide with another change. */
  private static final int SETTLING = 2;

  /**
   * The result of a run.
   *
   * @param span simulated time
   * @param untilRest time from the last fault until the desired state was reached
   * @param version number of committed transactions
   * @param digest of the committed entries; equal for equal runs
   * @param starts number of started tasks
   * @param acknowledged number of acknowledged writes of users
   * @param certificates number of issued certificates
   * @param roots number of completed root rotations
   * @param returns number of sticky tasks that found their data on the same node
   * @param moves the same, on another node
   */
  public record Result(
      Duration span, Duration untilRest, long version, StateDigest digest, int starts, int acknowledged,
      int certificates, int roots, int returns, int moves) {}

  private final SimulatedEnvironment environment;
  private final Random random;
  private final CheckedCluster cluster;
  private final Workload workload;
  private final Chaos chaos;
  /** Whether users only change services with rollouts. Trials seldom get far among all other requests. */
  private final boolean careful;

  private Simulation(long seed) {
    environment = new SimulatedEnvironment(seed);
    random = new Random(seed);
    careful = seed % 5 == 0 || Boolean.getBoolean("simulation.careful");
    cluster = new CheckedCluster(
        environment, 1 + random.nextInt(WORKERS), random.nextInt(3) == 0 ? LogFaults.NONE : LogFaults.WILD);
    workload = new Workload(cluster, random);
    chaos = new Chaos(cluster, random);
    cluster.network().conditions(random.nextInt(3) == 0 ? Conditions.GOOD : Conditions.BAD);
    cluster.disks().behavior(random.nextInt(3) == 0 ? StorageBehavior.GOOD : StorageBehavior.ROUGH);
  }

  /** @throws AssertionError with the first violations found */
  public static Result run(long seed) {
    Simulation simulation = new Simulation(seed);
    try {
      return simulation.run();
    } catch (RuntimeException | AssertionError failure) {
      throw new AssertionError("seed " + seed + " fails after "
          + Duration.ofNanos(simulation.environment.monotonicNanos()) + " (alone: -Dsimulation.seed=" + seed + "): "
          + failure.getMessage(), failure);
    }
  }

  private Result run() {
    cluster.start();
    int steps = random.nextInt(LONGEST_TURMOIL);
    int calmness = 1 + random.nextInt(4);
    for (int step = 0; step < steps; step++) {
      if (random.nextInt(calmness) == 0) {
        chaos.act();
      } else if (careful) {
        workload.actCarefully();
      } else {
        workload.act();
      }
      pause();
    }
    chaos.stop();
    Duration rest = comeToRest();
    changeLeader();
    stayStill();
    LocalStore store = agreement();
    removeAll();
    return new Result(sinceStart(), rest, store.view().version(), store.replicated().digest(),
        cluster.ledger().starts(), workload.acknowledged(), cluster.commits().cluster().certificates(),
        cluster.commits().cluster().roots(), cluster.commits().sticky().returns(), cluster.commits().sticky().moves());
  }

  /** Advances the time. Sometimes only a few events are processed, so that the next fault interrupts an operation. */
  private void pause() {
    if (random.nextInt(4) == 0) {
      for (int turns = random.nextInt(60); turns > 0 && isBusy(); turns--) {
        environment.step();
      }
      cluster.violations().throwIfAny();
    } else {
      pass(Duration.ofMillis(random.nextLong(LONGEST_PAUSE.toMillis())));
    }
  }

  private boolean isBusy() {
    Duration next = environment.untilNext();
    return next != null && next.compareTo(LONGEST_PAUSE) < 0;
  }

  private void pass(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  private Duration comeToRest() {
    Duration mended = sinceStart();
    pass(LOOK);
    while (cluster.leader().isEmpty()) {
      pass(LOOK);
    }
    for (int tries = 0; tries < SETTLING; tries++) {
      workload.settleNodes();
      workload.settleVolumes();
      pass(LOOK);
    }
    awaitRest("the last fault", cluster::missing);
    return sinceStart().minus(mended);
  }

  private void awaitRest(String event, Supplier<Optional<String>> goal) {
    Duration since = sinceStart();
    Optional<String> missing = goal.get();
    while (missing.isPresent() && sinceStart().minus(since).compareTo(PATIENCE) < 0) {
      pass(LOOK);
      missing = goal.get();
    }
    missing.ifPresent(text -> cluster.violations().add("not at rest " + PATIENCE + " after " + event + ": " + text));
    cluster.violations().throwIfAny();
  }

  /** Checks that a new leader without any memory finds nothing to do, or only what its predecessor had given up. */
  private void changeLeader() {
    int led = cluster.leader().orElseThrow().member();
    cluster.group().elect((led + 1) % cluster.managers().size());
    pass(LEADER_CHANGE);
    while (cluster.leader().isEmpty()) {
      pass(LOOK);
    }
    awaitRest("a change of leaders", () -> cluster.missing().or(this::uneven));
  }

  private Optional<String> uneven() {
    return new Convergence(view(), cluster.commits().claims()).uneven();
  }

  private StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }

  private void stayStill() {
    // An update that waits for a blocked task fails after 10 minutes, and may roll back.
    if (view().all(Table.SERVICE).stream().anyMatch(service -> service.getUpdateStatus().getState() == UpdateState.UPDATING)) {
      pass(Duration.ofMinutes(10));
      awaitRest("the failure of stalled updates", () -> cluster.missing().or(this::uneven));
    }
    // A renewal that failed during the faults is repeated after its back-off, even if the rotation that caused it was undone.
    awaitRest("the last renewals", () -> cluster.workers().stream().filter(worker -> worker.certificate().isRetrying())
        .findFirst().map(worker -> worker.nodeId() + " has not renewed its certificate"));
    pass(Duration.ofMinutes(2));
    long version = view().version();
    pass(SILENCE);
    if (view().version() != version) {
      cluster.violations().add("not still: " + (view().version() - version) + " transactions in " + SILENCE);
    }
    cluster.missing().or(this::uneven)
        .ifPresent(text -> cluster.violations().add("did not stay as asked for: " + text));
    cluster.violations().throwIfAny();
  }

  /** Removes everything and checks that all addresses, ports and resources are released. */
  private void removeAll() {
    for (int tries = 0; tries < 24 && !isEmpty(view()); tries++) {
      workload.removeAll();
      pass(LOOK);
    }
    if (!isEmpty(view())) {
      cluster.violations().add("not all is gone: " + view().all(Table.TASK));
    }
    if (!cluster.commits().claims().heldByTasksAndServices().isEmpty()) {
      cluster.violations().add("still held: " + cluster.commits().claims().heldByTasksAndServices());
    }
    if (!cluster.disks().names().isEmpty()) {
      cluster.violations().add("disks of removed volumes are left: " + cluster.disks().names());
    }
    cluster.violations().throwIfAny();
  }

  private static boolean isEmpty(StoreView view) {
    return view.all(Table.SERVICE).isEmpty() && view.all(Table.TASK).isEmpty() && view.all(Table.NETWORK).size() == 1
        && view.all(Table.VOLUME).isEmpty();
  }

  /** Checks that all managers have the same state, including all acknowledged writes. */
  private LocalStore agreement() {
    LocalStore first = cluster.managers().getFirst().store().orElseThrow();
    cluster.managers().stream().flatMap(manager -> manager.store().stream())
        .filter(store -> store.view().version() != first.view().version()
            || !store.replicated().digest().equals(first.replicated().digest()))
        .forEach(store -> cluster.violations().add("two managers differ"));
    workload.check(first.view());
    cluster.violations().throwIfAny();
    return first;
  }

  private Duration sinceStart() {
    return Duration.ofNanos(environment.monotonicNanos());
  }
}
