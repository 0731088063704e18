package io.swarmd.bench.compare;

import io.swarmd.bench.cluster.Engines;
import io.swarmd.bench.cluster.LocalManagers;
import io.swarmd.bench.measure.OtherPrograms.Usage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One run of a subject, with its settings and results.
 *
 * @param wanted the requested rows of the subject
 */
record Trial(Plan plan, Set<Row> wanted, Results results) {

  boolean wants(Row row) {
    return wanted.contains(row);
  }

  /** The number of calls, tasks or workers, which is smaller in a trial run. */
  int size(int full) {
    return Math.max(1, full / plan.divisor());
  }

  /** Starts new managers for both sides, to be measured in turn. */
  Turns<Swarm> start(int managers) {
    return start(managers, 0);
  }

  /** Like {@link #start(int)}, with workers that have joined. */
  Turns<Swarm> start(int managers, int workers) {
    Turns<Swarm> turns = new Turns<>(this);
    turns.enter(Side.SWARMD, () -> Swarm.start(() -> LocalManagers.start(plan.measured(), managers)));
    plan.release().ifPresent(other -> turns.enter(Side.RELEASE, () -> Swarm.start(() -> LocalManagers.start(other, managers))));
    if (plan.withEngines()) {
      turns.enter(Side.ENGINE, () -> Swarm.start(() -> Engines.start(plan.root(), managers)));
    }
    if (workers > 0) {
      turns.warmUp(swarm -> swarm.join(size(workers)));
    }
    return turns;
  }

  /** Starts two machines with Engines for each side. */
  Turns<ContainerSwarm> startMachines() {
    Turns<ContainerSwarm> turns = new Turns<>(this);
    turns.enter(Side.SWARMD, () -> ContainerSwarm.start(plan.root(), Optional.of(plan.measured())));
    turns.enter(plan.other(Row.GROW), () -> ContainerSwarm.start(plan.root(), plan.release()));
    return turns;
  }

  /** Starts a manager with a policy of 20 teams and one without, each with workers. */
  Turns<Swarm> startWithTeams(int workers) {
    Turns<Swarm> turns = new Turns<>(this);
    for (Side side : List.of(Side.SWARMD, Side.NO_POLICY)) {
      String directory = side == Side.SWARMD ? "hollow" : "hollow-no-policy";
      turns.enter(side, () -> Swarm.start(() -> LocalManagers.startIn(directory, plan.measured(), 1, "")));
    }
    turns.warmUp(swarm -> swarm.join(size(workers)));
    turns.prepare((side, swarm) -> swarm.useTeams(side == Side.SWARMD));
    return turns;
  }

  /** Starts one new manager of this project only, with the given heap size. */
  void alone(String heap, Consumer<Turns<Swarm>> measure) {
    try (Turns<Swarm> turns = new Turns<>(this)) {
      turns.enter(Side.SWARMD, () -> Swarm.start(() -> LocalManagers.start(plan.measured(), 1, "-Xmx" + heap)));
      measure.accept(turns);
    }
  }

  void recordResults(Side side, Map<Row, Double> samples, Usage usedByOthers) {
    samples.forEach((row, figure) -> {
      if (wants(row)) {
        results.add(row, side, figure, usedByOthers);
      }
    });
  }

  /** Records that the current and remaining rows have missing results. */
  void failed(Side side, Set<Row> measured, RuntimeException failure) {
    String reason = failure.getMessage() == null ? failure.toString() : failure.getMessage();
    wanted.stream().filter(row -> measured.contains(row) || !results.has(row, side))
        .forEach(row -> results.failed(row, side, reason));
  }
}
