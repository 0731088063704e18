package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.testtools.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines, links, daemons and tasks fail for long enough to be replaced, while an operator drains, scales and updates. */
class RandomOutagesTest {

  private static final int STEPS = 12;

  @Test
  @Tag("longer")
  @Tag(Seeds.TAG)
  void nothingRunsTwiceAndTheClusterConverges() {
    run(LongStream.of(Seeds.first(30)));
  }

  @Test
  @Tag("soak")
  void manySeeds() {
    long first = Long.getLong("simulation.from", 1_000_000);
    run(LongStream.range(first, first + Integer.getInteger("simulation.seeds", 5_000)));
  }

  private static void run(LongStream seeds) {
    List<String> failures = new ArrayList<>();
    seeds.forEach(seed -> {
      try {
        run(seed);
      } catch (AssertionError failure) {
        failures.add("seed " + seed + ": " + failure.getMessage());
      }
    });
    assertThat(failures).isEmpty();
  }

  private static void run(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    OutageCluster swarm = random.nextBoolean() ? new OutageCluster(seed, 1, 2) : new OutageCluster(seed, 3, random.nextInt(2));
    List<String> services = swarm.createAllKinds();
    List<String> nodes = List.copyOf(swarm.runningByNode().keySet());
    for (int step = 0; step < STEPS; step++) {
      act(swarm, any(nodes, random), any(services, random), random);
      swarm.advance(random.nextInt(any(List.of(3, 20, 20, 80), random)));
    }
    repair(swarm);
    swarm.advance(30);
    nodes.forEach(node -> swarm.setAvailability(node, Availability.ACTIVE));
    swarm.converge();
  }

  private static void act(OutageCluster swarm, String node, String service, RandomGenerator random) {
    SimulatedMachine machine = swarm.node(node).machine();
    switch (random.nextInt(15)) {
      case 0, 1, 2 -> swarm.disconnect(node);
      case 3 -> swarm.reconnect(node);
      case 4 -> swarm.crash(node, false);
      case 5 -> swarm.crash(node, true);
      case 6 -> {
        swarm.crash(node, true);
        swarm.start(node);
      }
      case 7 -> swarm.runningByNode().keySet().forEach(swarm::start);
      case 8, 9 -> machine.running().stream().filter(_ -> random.nextBoolean()).forEach(machine::kill);
      case 10 -> swarm.setAvailability(node, random.nextBoolean() ? Availability.DRAIN : Availability.ACTIVE);
      case 11 -> swarm.update(service, spec -> spec.getTaskBuilder().setForceUpdate(random.nextInt(100)));
      case 12 -> swarm.update(service.equals("global") ? "single" : service,
          spec -> spec.getReplicatedBuilder().setReplicas(random.nextInt(4)));
      default -> repair(swarm);
    }
  }

  private static void repair(OutageCluster swarm) {
    for (String node : swarm.runningByNode().keySet()) {
      swarm.reconnect(node);
      swarm.start(node);
    }
  }

  private static <T> T any(List<T> values, RandomGenerator random) {
    return values.get(random.nextInt(values.size()));
  }
}
