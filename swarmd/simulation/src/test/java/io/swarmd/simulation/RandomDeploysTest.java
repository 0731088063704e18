package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.RollBackStackRequest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two clients send good and bad deploys and rollbacks, while machines and leaders are lost. */
class RandomDeploysTest {

  private static final int STEPS = 8;
  private static final List<Program> SERVERS = List.of(Program.GOOD, Program.GOOD, Program.GOOD, Program.GOOD, Program.GOOD,
      Program.GOOD, Program.SLOW, Program.CRASHES, Program.CRASHES_SOON, Program.CRASHES_LATE, Program.WRONG_PORT);

  @Test
  @Tag("longer")
  @Tag(Seeds.TAG)
  void stackEndsAsOneRevisionAndNoJobIsInterrupted() {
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
        new Run(seed).check();
      } catch (AssertionError failure) {
        failures.add("seed " + seed + ": " + failure.getMessage());
      }
    });
    assertThat(failures).as("%d failed seeds", failures.size()).isEmpty();
  }

  private static final class Run {

    private final RandomGenerator random;
    private final DeployedStack shop;
    private final List<String> nodes;
    private final List<Set<String>> submitted = new ArrayList<>();

    Run(long seed) {
      random = new SplittableRandom(seed);
      shop = new DeployedStack(seed, random.nextBoolean() ? 1 : 3);
      nodes = List.copyOf(shop.swarm.runningByNode().keySet());
    }

    void check() {
      shop.submit(next(List.of(Program.GOOD), List.of(Program.JOB)));
      shop.outcome();
      for (int step = 0; step < STEPS; step++) {
        act();
        // Faults also hit between two transactions of a deploy.
        shop.swarm.environment.runFor(Duration.ofMillis(random.nextInt(100)));
        shop.advance(random.nextInt(any(List.of(1, 8, 20, 60))));
      }
      repair();
      shop.advance(40);
      StackRevision last = shop.outcome();

      Set<String> stored = versions(shop.view().currentSpecs().values().stream());
      assertThat(submitted).as("the stack after %s", last.getFailure()).contains(stored);
      assertThat(stored).isEqualTo(versions(
          shop.view().specs(last.getState() == State.SUCCEEDED ? last.getNumber() : last.getBase()).values().stream()));
      assertThat(shop.view().services()).noneMatch(SlotVersions::differ);
      shop.await(() -> shop.running().equals(List.copyOf(stored)));
    }

    private void act() {
      switch (random.nextInt(12)) {
        case 0, 1, 2, 3 -> deploy();
        case 4 -> {
          deploy();
          deploy();
        }
        case 5 -> shop.<ApplyStackResponse>send((api, observer) ->
            api.rollBackStack(RollBackStackRequest.newBuilder().setStack(DeployedStack.NAME).build(), observer));
        case 6 -> shop.swarm.disconnect(any(nodes));
        case 7 -> shop.swarm.crash(any(nodes), random.nextBoolean());
        case 8, 9 -> shop.swarm.cluster.leader().map(SimulatedManager::place).ifPresent(leader -> {
          shop.swarm.crash(leader, random.nextBoolean());
          shop.swarm.start(leader);
        });
        default -> repair();
      }
    }

    private void deploy() {
      ApplyStackRequest request = next(SERVERS, List.of(Program.JOB, Program.JOB, Program.LONG_JOB, Program.FAILING_JOB)).build();
      shop.<ApplyStackResponse>send((api, observer) -> api.applyStack(request, observer));
    }

    private ApplyStackRequest.Builder next(List<Program> servers, List<Program> jobs) {
      int version = submitted.size() + 1;
      ServiceSpec.Builder[] specs = {shop.spec("db", 1, Program.GOOD), shop.spec("migrate", version, any(jobs), "db"),
          shop.spec("api", version, any(servers), "migrate"), shop.spec("site", version, any(servers), any(List.of("api", "db"))),
          shop.spec(any(List.of("mailer", "worker")), version / 2, Program.WORKER, "db")};
      submitted.add(versions(Stream.of(specs).map(ServiceSpec.Builder::build)));
      return shop.request(specs);
    }

    private static Set<String> versions(Stream<ServiceSpec> specs) {
      return specs.filter(ServiceSpec::hasReplicated).map(spec -> DeployedStack.version(spec.getAnnotations(), spec.getTask()))
          .collect(Collectors.toCollection(TreeSet::new));
    }

    private void repair() {
      nodes.forEach(shop.swarm::reconnect);
      nodes.forEach(shop.swarm::start);
    }

    private <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }
  }
}
