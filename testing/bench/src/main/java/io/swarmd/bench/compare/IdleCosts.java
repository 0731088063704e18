package io.swarmd.bench.compare;

import io.swarmd.bench.cluster.EngineMachine;
import io.swarmd.bench.cluster.Polling;
import io.swarmd.bench.measure.ProcessUse;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What swarms use while little or nothing happens. */
final class IdleCosts {

  private static final int SERVICES = 10;
  private static final int WORKERS = 100;

  private IdleCosts() {}

  static void ofSmallSwarm(Trial trial) {
    try (Turns<ContainerSwarm> turns = trial.startMachines()) {
      turns.warmUp(swarm -> swarm.createWebServers(trial.size(SERVICES)));
      if (!trial.wanted().equals(Set.of(Row.GROW_WITH_COPY))) {
        secondMinute(trial, turns);
      }
      turns.repeat(Row.GROW_WITH_COPY, trial.size(3), swarm -> swarm.scaleUpAfterImports(1 + trial.size(19)));
    }
  }

  /** Both sides idle at the same time. */
  private static void secondMinute(Trial trial, Turns<ContainerSwarm> turns) {
    Map<Long, Counters> before = new HashMap<>();
    Polling.pause(minute(trial));
    turns.warmUp(swarm -> Stream.of(swarm.manager(), swarm.worker())
        .forEach(machine -> before.put(machine.pid(), Counters.of(machine))));
    Polling.pause(minute(trial));
    turns.each(EnumSet.range(Row.IDLE_MANAGER_CPU, Row.IDLE_WORKER_ANONYMOUS), swarm -> {
      Counters manager = Counters.of(swarm.manager()).since(before.get(swarm.manager().pid()));
      Counters worker = Counters.of(swarm.worker()).since(before.get(swarm.worker().pid()));
      long managerPid = swarm.manager().nodePid();
      long workerPid = swarm.worker().nodePid();
      return Map.of(Row.IDLE_MANAGER_CPU, manager.cpuSeconds(), Row.IDLE_WORKER_CPU, worker.cpuSeconds(),
          Row.IDLE_MANAGER_MEMORY, Subject.Programs.mib(managerPid), Row.IDLE_WORKER_MEMORY, Subject.Programs.mib(workerPid),
          Row.IDLE_MANAGER_CPU_RATIO, manager.timesEngine(), Row.IDLE_WORKER_CPU_RATIO, worker.timesEngine(),
          Row.IDLE_MANAGER_WAKE_UPS, manager.wakeUps(), Row.IDLE_WORKER_WAKE_UPS, worker.wakeUps(),
          Row.IDLE_MANAGER_ANONYMOUS, ProcessUse.anonymousMib(managerPid),
          Row.IDLE_WORKER_ANONYMOUS, ProcessUse.anonymousMib(workerPid));
    });
  }

  /** Of a machine's node, and of its Engine. */
  private record Counters(double cpuSeconds, double wakeUps, double engineCpuSeconds) {

    /** The resolution of CPU times. */
    private static final double TICK_SECONDS = 0.01;

    static Counters of(EngineMachine machine) {
      return new Counters(IdleCosts.cpuSeconds(machine.nodePid()), (double) ProcessUse.wakeUps(machine.nodePid()),
          IdleCosts.cpuSeconds(machine.enginePid()));
    }

    Counters since(Counters earlier) {
      return new Counters(cpuSeconds - earlier.cpuSeconds, wakeUps - earlier.wakeUps,
          engineCpuSeconds - earlier.engineCpuSeconds);
    }

    double timesEngine() {
      return cpuSeconds / Math.max(TICK_SECONDS, engineCpuSeconds);
    }
  }

  static void ofCrashLoop(Trial trial) {
    trial.alone("2g", turns -> turns.measure(Row.CRASH_LOOP, swarm -> {
      swarm.join(trial.size(WORKERS));
      // Otherwise the first measurement would mostly be of the JIT compiler.
      swarm.upAndDown(trial.size(40_000));
      swarm.startCrashLoop();
      double small = leaderCpu(trial, swarm, 1000);
      return leaderCpu(trial, swarm, 99_000) / small;
    }));
  }

  private static double leaderCpu(Trial trial, Swarm swarm, int moreTasks) {
    swarm.keepRunning(trial.size(moreTasks));
    Polling.pause(minute(trial).dividedBy(2));
    double before = cpuSeconds(swarm.pids().getFirst());
    Polling.pause(minute(trial));
    return cpuSeconds(swarm.pids().getFirst()) - before;
  }

  private static Duration minute(Trial trial) {
    return Duration.ofSeconds(trial.size(60));
  }

  private static double cpuSeconds(long pid) {
    return ProcessUse.of(pid).cpuSeconds();
  }
}
