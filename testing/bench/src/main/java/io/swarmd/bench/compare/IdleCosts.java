package io.swarmd.bench.compare;

import io.swarmd.bench.cluster.Polling;
import io.swarmd.bench.measure.ProcessUse;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
    Map<Long, Double> before = new HashMap<>();
    Polling.pause(minute(trial));
    turns.warmUp(swarm -> List.of(swarm.managerPid(), swarm.workerPid()).forEach(pid -> before.put(pid, cpuSeconds(pid))));
    Polling.pause(minute(trial));
    turns.each(EnumSet.range(Row.IDLE_MANAGER_CPU, Row.IDLE_WORKER_MEMORY), swarm -> {
      long manager = swarm.managerPid();
      long worker = swarm.workerPid();
      return Map.of(Row.IDLE_MANAGER_CPU, cpuSeconds(manager) - before.get(manager),
          Row.IDLE_WORKER_CPU, cpuSeconds(worker) - before.get(worker),
          Row.IDLE_MANAGER_MEMORY, Subject.Programs.mib(manager), Row.IDLE_WORKER_MEMORY, Subject.Programs.mib(worker));
    });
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
