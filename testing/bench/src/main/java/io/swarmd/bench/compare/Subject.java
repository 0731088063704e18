package io.swarmd.bench.compare;

import io.swarmd.bench.cluster.Commands;
import io.swarmd.bench.cluster.LocalManagers;
import io.swarmd.bench.cluster.Polling;
import io.swarmd.bench.measure.ProcessUse;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/**
 * Rows that are measured with the same managers.
 *
 * @param measure starts managers, runs the requested measurements, and stops the managers
 */
record Subject(Set<Row> rows, Consumer<Trial> measure) {

  static final List<Subject> ALL = List.of(
      new Subject(EnumSet.range(Row.FIRST_SERVICE, Row.MEMORY_BESIDE_ENGINE), Containers::measure),
      new Subject(EnumSet.range(Row.IDLE_MANAGER_CPU, Row.GROW_WITH_COPY), IdleCosts::ofSmallSwarm),
      new Subject(EnumSet.range(Row.DEPLOY_UNCHANGED, Row.DEPLOY_MEMORY), DeployedStack::measure),
      new Subject(EnumSet.of(Row.DEPLOY_REMOTE_10), trial -> DeployedStack.measureRemote(trial, Row.DEPLOY_REMOTE_10, 10)),
      new Subject(EnumSet.of(Row.DEPLOY_REMOTE_100), trial -> DeployedStack.measureRemote(trial, Row.DEPLOY_REMOTE_100, 100)),
      new Subject(EnumSet.of(Row.THIRD_THOUSAND, Row.AFTER_12000), Calls::oneCaller),
      new Subject(EnumSet.of(Row.THREE_MANAGERS), Calls::threeManagers),
      new Subject(EnumSet.of(Row.CALLERS_16, Row.CALLERS_64), Calls::manyCallers),
      new Subject(EnumSet.of(Row.TASKS_1000_COLD), Tasks::newManager),
      new Subject(EnumSet.of(Row.TASKS_1000_WARM, Row.TASKS_10000, Row.UPDATE), Tasks::warmManager),
      new Subject(EnumSet.of(Row.CRASH_LOOP), IdleCosts::ofCrashLoop),
      new Subject(EnumSet.of(Row.JOIN_COLD, Row.JOIN_100, Row.JOIN_1000), Nodes::join),
      new Subject(EnumSet.of(Row.FAILOVER), Nodes::loseLeader),
      new Subject(EnumSet.of(Row.START), Programs::start),
      new Subject(EnumSet.of(Row.MANAGER_MEMORY, Row.WORKER_MEMORY, Row.NODE_LS), Programs::idle),
      new Subject(EnumSet.range(Row.TEAMS_CALLER, Row.TEAMS_LIST), Teams::compareWithNoPolicy),
      new Subject(EnumSet.of(Row.MILLION_UP, Row.MILLION_DOWN, Row.MILLION_LEADS_LOST), Tasks::million));

  /** Real containers on two machines, in one overlay network. */
  private static final class Containers {

    private static final int TIMES = 3;
    private static final int LATER_TIMES = 5;
    private static final int LISTS = 15;
    /** Each machine keeps one container, and so the network. */
    private static final int KEPT = 2;
    private static final String ON_WORKER = "node.role==worker";

    private Containers() {}

    static void measure(Trial trial) {
      for (int time = 1; time < trial.size(TIMES) && trial.wants(Row.FIRST_SERVICE); time++) {
        try (Turns<ContainerSwarm> turns = trial.startMachines()) {
          first(turns);
        }
      }
      try (Turns<ContainerSwarm> turns = trial.startMachines()) {
        first(turns);
        turns.warmUp(swarm -> swarm.create("second", "node.role==manager"));
        turns.repeat(Row.LATER_SERVICE, trial.size(LATER_TIMES), swarm -> {
          double seconds = swarm.create("later", ON_WORKER);
          swarm.remove("later", KEPT);
          return seconds;
        });
        boolean changes = trial.wants(Row.GROW) || trial.wants(Row.REPLACE) || trial.wants(Row.REMOVE);
        int rounds = changes ? trial.size(TIMES) : trial.wants(Row.DOCKER_LISTS) ? 1 : 0;
        for (int round = 0; round < rounds; round++) {
          twenty(trial, turns, round == 0 ? trial.size(LISTS) : 0);
        }
      }
    }

    private static void first(Turns<ContainerSwarm> turns) {
      // Otherwise the last swarm created would be measured while still initializing.
      Programs.settle();
      turns.measure(Row.MEMORY_BESIDE_ENGINE, swarm -> Programs.mib(swarm.worker().nodePid()));
      turns.measure(Row.FIRST_SERVICE, swarm -> swarm.create("first", ON_WORKER));
    }

    private static void twenty(Trial trial, Turns<ContainerSwarm> turns, int lists) {
      int replicas = 1 + trial.size(19);
      turns.warmUp(swarm -> swarm.create("many", "node.platform.os==linux"));
      turns.measure(Row.GROW, swarm -> swarm.scaleUp("many", replicas));
      turns.repeat(Row.DOCKER_LISTS, lists, swarm -> swarm.list("many"));
      if (trial.wants(Row.REPLACE) || trial.wants(Row.REMOVE)) {
        turns.measure(Row.REPLACE, swarm -> swarm.replace("many", replicas));
      }
      turns.measure(Row.REMOVE, swarm -> swarm.remove("many", KEPT));
    }
  }

  /** Creates services without tasks, and removes them between rounds. */
  private static final class Calls {

    private static final int ROUND = 1000;
    private static final int COLD_ROUND = 3;
    private static final int WARM_UP_ROUNDS = 12;
    private static final int WARM_UP = 5000;
    private static final int WARM_UP_CALLERS = 16;
    private static final int WIDE_ROUND = 3000;
    /** Rounds of one caller wait for the disk, and differ by a fifth. */
    private static final int WARM_TIMES = 10;
    private static final int TIMES = 3;

    private Calls() {}

    /** New managers become faster with each call. */
    static void oneCaller(Trial trial) {
      for (int time = 1; time < TIMES && trial.wants(Row.THIRD_THOUSAND); time++) {
        try (Turns<Swarm> turns = trial.start(1)) {
          coldRounds(trial, turns);
        }
      }
      try (Turns<Swarm> turns = trial.start(1)) {
        coldRounds(trial, turns);
        if (trial.wants(Row.AFTER_12000)) {
          warm(trial, turns, COLD_ROUND, Row.AFTER_12000);
        }
      }
    }

    private static void coldRounds(Trial trial, Turns<Swarm> turns) {
      for (int round = 1; round < COLD_ROUND; round++) {
        warmUp(trial, turns);
      }
      turns.measure(Row.THIRD_THOUSAND, swarm -> swarm.create(trial.size(ROUND), 1));
    }

    static void threeManagers(Trial trial) {
      try (Turns<Swarm> turns = trial.start(3)) {
        warm(trial, turns, 0, Row.THREE_MANAGERS);
      }
    }

    /** @param rounds number of earlier rounds */
    private static void warm(Trial trial, Turns<Swarm> turns, int rounds, Row row) {
      for (int round = rounds; round < WARM_UP_ROUNDS; round++) {
        warmUp(trial, turns);
      }
      turns.repeat(row, trial.size(WARM_TIMES), swarm -> swarm.create(trial.size(ROUND), 1));
    }

    private static void warmUp(Trial trial, Turns<Swarm> turns) {
      turns.warmUp(swarm -> swarm.create(trial.size(ROUND), 1));
    }

    static void manyCallers(Trial trial) {
      try (Turns<Swarm> turns = trial.start(1)) {
        turns.warmUp(swarm -> swarm.create(trial.size(WARM_UP), WARM_UP_CALLERS));
        for (int time = 0; time < TIMES; time++) {
          turns.measure(Row.CALLERS_16, swarm -> swarm.create(trial.size(WIDE_ROUND), 16));
          turns.measure(Row.CALLERS_64, swarm -> swarm.create(trial.size(WIDE_ROUND), 64));
        }
      }
    }
  }

  /** Services whose tasks start, are updated, and are removed. */
  private static final class Tasks {

    private static final int WORKERS = 100;
    private static final int TIMES = 3;
    /** The JVMs of {@code swarmd} managers get faster until they have handled some 40,000 tasks. */
    private static final int WARM_UP_ROUNDS = 8;
    /** One garbage collection changes a step of a tenth of a second by a third, so a median needs many of them. */
    private static final int SHORT_TIMES = 20;
    private static final int LONG_TIMES = 6;

    private Tasks() {}

    /** Uses new managers each time. The first pair also warms up this program, and does not count. */
    static void newManager(Trial trial) {
      for (int time = 0; time <= TIMES; time++) {
        try (Turns<Swarm> turns = trial.start(1, WORKERS)) {
          if (time == 0) {
            turns.warmUp(swarm -> swarm.upAndDown(trial.size(1000)));
          } else {
            turns.measure(Row.TASKS_1000_COLD, swarm -> swarm.upAndDown(trial.size(1000)).getFirst());
          }
        }
      }
    }

    static void warmManager(Trial trial) {
      try (Turns<Swarm> turns = trial.start(1, WORKERS)) {
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
          turns.warmUp(swarm -> swarm.upAndDown(trial.size(5000)));
        }
        turns.repeat(Row.TASKS_10000, trial.size(LONG_TIMES), swarm -> swarm.upAndDown(trial.size(10_000)).getFirst());
        turns.repeat(Row.TASKS_1000_WARM, trial.size(SHORT_TIMES), swarm -> swarm.upAndDown(trial.size(1000)).getFirst());
        turns.repeat(Row.UPDATE, trial.size(LONG_TIMES), swarm -> swarm.update(trial.size(1000), trial.size(100)));
      }
    }

    static void million(Trial trial) {
      trial.alone("4g", turns -> {
        turns.warmUp(swarm -> swarm.join(trial.size(1000)));
        turns.each(Set.of(Row.MILLION_UP, Row.MILLION_DOWN, Row.MILLION_LEADS_LOST), swarm -> {
          List<Double> seconds = swarm.upAndDown(trial.size(1_000_000));
          double leadsLost = ((LocalManagers) swarm.managers()).leadsLost();
          return Map.of(Row.MILLION_UP, seconds.getFirst(), Row.MILLION_DOWN, seconds.getLast(),
              Row.MILLION_LEADS_LOST, leadsLost);
        });
      });
    }
  }

  /** A member's calls under a policy, compared with the same calls without one. */
  private static final class Teams {

    private static final int WORKERS = 100;
    private static final int WARM_UP_ROUNDS = 6;
    private static final int TIMES = 10;

    private Teams() {}

    static void compareWithNoPolicy(Trial trial) {
      Map<Row, ToDoubleFunction<Swarm>> steps = new EnumMap<>(Map.of(
          Row.TEAMS_CALLER, swarm -> swarm.create(trial.size(1000), 1),
          Row.TEAMS_CALLERS_16, swarm -> swarm.create(trial.size(3000), 16),
          Row.TEAMS_TASKS, swarm -> swarm.upAndDown(trial.size(1000)).getFirst(),
          Row.TEAMS_LIST, swarm -> swarm.list(trial.size(1000), trial.size(50))));
      steps.keySet().retainAll(trial.wanted());
      try (Turns<Swarm> turns = trial.startWithTeams(WORKERS)) {
        for (int round = 0; round < trial.size(WARM_UP_ROUNDS); round++) {
          steps.values().forEach(step -> turns.warmUp(swarm -> {
            var _ = step.applyAsDouble(swarm);
          }));
        }
        steps.forEach((row, step) -> turns.repeat(row, trial.size(TIMES), step));
      }
    }
  }

  /** Joining workers and failovers. */
  private static final class Nodes {

    private static final int FAILOVERS = 10;
    private static final int TIMES = 3;

    private Nodes() {}

    /** The first pair only warms up this program, which simulates the joining workers. */
    static void join(Trial trial) {
      try (Turns<Swarm> turns = trial.start(1)) {
        turns.warmUp(swarm -> swarm.join(trial.size(200)));
      }
      try (Turns<Swarm> turns = trial.start(1)) {
        turns.measure(Row.JOIN_COLD, swarm -> swarm.join(trial.size(100)));
        if (trial.wants(Row.JOIN_100) || trial.wants(Row.JOIN_1000)) {
          turns.warmUp(swarm -> swarm.join(trial.size(1000)));
          for (int time = 0; time < TIMES; time++) {
            turns.measure(Row.JOIN_100, swarm -> swarm.join(trial.size(100)));
          }
        }
        if (trial.wants(Row.JOIN_1000)) {
          turns.measure(Row.JOIN_1000, swarm -> swarm.join(trial.size(1000)));
        }
      }
    }

    static void loseLeader(Trial trial) {
      try (Turns<Swarm> turns = trial.start(3)) {
        for (int time = 0; time < trial.size(FAILOVERS); time++) {
          if (time == trial.plan().engineFailovers()) {
            turns.leave(Side.ENGINE);
          }
          turns.measure(Row.FAILOVER, Swarm::loseLeader);
        }
      }
    }
  }

  /** The programs themselves: their start, and their memory while idle. */
  static final class Programs {

    private static final int STARTS = 3;
    private static final int LISTS = 7;
    private static final Duration SETTLE_TIME = Duration.ofSeconds(5);
    private static final double KIB_PER_MIB = 1024;

    private Programs() {}

    /** Measures the start of each side's managers. */
    static void start(Trial trial) {
      for (int time = 0; time < STARTS; time++) {
        trial.start(1).close();
      }
    }

    static void idle(Trial trial) {
      try (Turns<Swarm> turns = trial.start(1)) {
        if (trial.wants(Row.MANAGER_MEMORY)) {
          turns.measure(Row.MANAGER_MEMORY, swarm -> idleMib(swarm.managers().pids().getFirst()));
        }
        if (trial.wants(Row.NODE_LS)) {
          turns.warmUp(Programs::listNodes);
          for (int time = 0; time < LISTS; time++) {
            turns.measure(Row.NODE_LS, Programs::listNodes);
          }
        }
        if (trial.wants(Row.WORKER_MEMORY)) {
          turns.measure(Row.WORKER_MEMORY, swarm -> idleMib(swarm.managers().startWorker()));
        }
      }
    }

    private static double listNodes(Swarm swarm) {
      long start = System.nanoTime();
      Commands.run(swarm.managers().nodeList());
      return (System.nanoTime() - start) / 1e9;
    }

    static void settle() {
      Polling.pause(SETTLE_TIME);
    }

    private static double idleMib(long pid) {
      settle();
      return mib(pid);
    }

    static double mib(long pid) {
      return ProcessUse.of(pid).residentKib() / KIB_PER_MIB;
    }
  }
}
