package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Scheduled jobs run while leaders fail, clocks change and nodes stop responding. {@link io.swarmd.simulation.check} detects
 * duplicate runs; this test checks that jobs keep running afterwards. {@code -Dsimulation.seed=7} runs a single seed.
 */
@Tag("longer")
class SchedulesWhileManagersFailTest {

  private static final int SEEDS = 20;
  private static final List<String> SCHEDULES = List.of("* * * * *", "*/20 * * * * *", "@every 45s", "*/2 * * * *");

  private CheckedCluster cluster;
  private SimulatedEnvironment environment;

  @Test
  @Tag("automation-3")
  @Tag(Seeds.TAG)
  void eachScheduledTimeRunsOnceDespiteManagerFaults() {
    List<String> failures = new ArrayList<>();
    for (long seed : Seeds.first(SEEDS)) {
      try {
        run(seed);
      } catch (AssertionError failure) {
        failures.add("seed " + seed + ": " + failure.getMessage());
      }
    }
    assertThat(failures).isEmpty();
  }

  /** Leaders are lost within moments of each planned time: before, while and after they write it. */
  @Test
  @Tag("automation-12")
  void aCommandRunsAtMostOnceForEachTimeWhileLeadersAreLost() {
    Map<Long, Integer> runs = new HashMap<>();
    SimulatedEnvironment time = new SimulatedEnvironment(12);
    Observer counter = new Observer() {
      @Override
      public void commandRuns(String taskId, String job) {
        runs.merge(time.now().getEpochSecond() / 60, 1, Integer::sum);
      }
    };
    NodeDescription.Builder machine = NodeDescription.newBuilder();
    machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker");
    Cluster swarm = new Cluster(time, 3, nodeId -> machine.setHostname(nodeId).build(), LogFaults.WILD, counter);
    swarm.addWorker("w1");
    swarm.start();
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db");
    spec.getReplicatedBuilder().setReplicas(2);
    spec.getTaskBuilder().getContainerBuilder().setImage("db").putLabels("ofelia.enabled", "true")
        .putLabels("ofelia.job-exec.tidy.schedule", "* * * * *").putLabels("ofelia.job-exec.tidy.command", "tidy");
    Random random = new Random(12);
    int minutes = 100;
    for (int minute = 0; minute < minutes; minute++) {
      swarm.leader().flatMap(SimulatedManager::control).filter(control -> runs.isEmpty()).ifPresent(control ->
          control.createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { })));
      time.runFor(Duration.ofMillis(60_000 - time.now().toEpochMilli() % 60_000 - 2 + random.nextInt(1 << random.nextInt(9))));
      SimulatedManager lost = swarm.leader().orElse(swarm.managers().getFirst());
      if (random.nextBoolean()) {
        swarm.crash(lost);
      } else {
        swarm.group().isolate(lost.member());
      }
      swarm.group().elect((lost.member() + 1) % 3);
      time.runFor(Duration.ofSeconds(10));
      swarm.start(lost);
      swarm.group().heal(lost.member());
      time.runFor(Duration.ofSeconds(10));
    }
    assertThat(runs.values()).containsOnly(1);
    assertThat(runs.size()).as("only times whose write was under way are lost").isBetween(minutes / 2, minutes - 3);
  }

  private void run(long seed) {
    Random random = new Random(seed);
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 3, random.nextBoolean() ? LogFaults.NONE : LogFaults.WILD);
    cluster.network().conditions(Conditions.GOOD);
    cluster.start();
    advance(Duration.ofSeconds(5));
    for (String schedule : SCHEDULES) {
      create("job-" + SCHEDULES.indexOf(schedule), schedule, random);
    }
    Chaos chaos = new Chaos(cluster, random);
    for (int faults = 20 + random.nextInt(40); faults > 0; faults--) {
      chaos.act();
      advance(Duration.ofMillis(random.nextInt(20_000)));
    }
    chaos.stop();
    advance(Duration.ofMinutes(5));
    Map<String, Long> before = iterations();
    assertThat(before).isNotEmpty();
    // Where a clock was set back by up to an hour, nothing runs before it has caught up.
    for (int minutes = 0; minutes < 70 && !haveRunSince(before); minutes += 5) {
      advance(Duration.ofMinutes(5));
    }
    assertThat(haveRunSince(before)).as("all run again: " + before + " " + iterations()).isTrue();
  }

  private boolean haveRunSince(Map<String, Long> before) {
    return iterations().entrySet().stream().allMatch(now -> now.getValue() > before.get(now.getKey()));
  }

  private void create(String name, String schedule, Random random) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name).putLabels("swarmd.schedule", schedule)
        .putLabels("swarmd.schedule.overlap", random.nextBoolean() ? "replace" : "skip");
    if (name.endsWith("1")) {
      spec.getAnnotationsBuilder().putLabels("swarmd.timeout", "15s");
    }
    switch (random.nextInt(4)) {
      case 0 -> spec.getReplicatedBuilder().setReplicas(2);
      case 1 -> spec.getGlobalJobBuilder();
      default -> spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1 + random.nextInt(2));
    }
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/job:1");
    cluster.leader().flatMap(SimulatedManager::control).ifPresent(control -> control.createService(
        CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { })));
    advance(Duration.ofSeconds(1));
  }

  private Map<String, Long> iterations() {
    Map<String, Long> iterations = new HashMap<>();
    for (Service service : cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view().all(Table.SERVICE)) {
      iterations.put(service.getId(), service.getJobStatus().getJobIteration().getIndex());
    }
    return iterations;
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }
}
