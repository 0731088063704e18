package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The tasks that run share a load, real agents report it, and all loops of the leader run. */
@Tag("longer")
class ScalingUnderFaultsTest {

  private static final long MIN = 2;
  private static final long MAX = 12;

  private final Map<String, Long> cpuNanos = new HashMap<>();
  private SimulatedEnvironment environment;
  private CheckedCluster cluster;
  /** In CPUs. */
  private double load;

  private void start(long seed, Map<String, String> labels) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 3, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> {
      worker.machine().behavior(TaskBehavior.CALM);
      worker.machine().measure(task ->
          Optional.of(TaskCounters.newBuilder().setCpuNanos(cpuNanos.getOrDefault(task.getId(), 0L)).build()));
    });
    cluster.start();
    environment.runFor(Duration.ofSeconds(5));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web").putAllLabels(labels).putLabels("swarmd.scale.cpu", "70")
        .putLabels("swarmd.scale.min", Long.toString(MIN)).putLabels("swarmd.scale.max", Long.toString(MAX));
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/web:1");
    leader().control().orElseThrow()
        .createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { }));
    advance(60);
  }

  private SimulatedManager leader() {
    return cluster.leader().orElseThrow();
  }

  private Service web() {
    return leader().store().orElseThrow().view().all(Table.SERVICE).iterator().next();
  }

  private long count() {
    return web().getSpec().getReplicated().getReplicas();
  }

  private void advance(int seconds) {
    for (int second = 0; second < seconds; second++) {
      List<String> running = cluster.workers().stream().flatMap(worker -> worker.machine().running().stream()).toList();
      running.forEach(task -> cpuNanos.merge(task, (long) (1e9 * Math.min(1, load / running.size())), Long::sum));
      environment.runFor(Duration.ofSeconds(1));
      cluster.managers().stream().flatMap(manager -> manager.store().stream())
          .flatMap(store -> store.view().all(Table.SERVICE).stream())
          .forEach(service -> assertThat(service.getSpec().getReplicated().getReplicas()).isBetween(MIN, MAX));
    }
    cluster.violations().throwIfAny();
  }

  private void update(UpdateServiceRequest.Builder request) {
    Answers answers = new Answers();
    leader().control().orElseThrow().updateService(
        request.setServiceId(web().getId()).setServiceVersion(web().getMeta().getVersion()).build(), answers.then(done -> { }));
    advance(1);
    assertThat(answers.good()).isOne();
  }

  /** {@code -Dsimulation.seeds=200} runs more. */
  static long[] seeds() {
    return Seeds.first(2);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(Seeds.TAG)
  void itStaysWithinItsBoundsAndSettles(long seed) {
    start(seed, Map.of());
    Random random = new Random(seed);
    Chaos chaos = new Chaos(cluster, random);
    for (int faults = 0; faults < 30; faults++) {
      load = faults % 10 == 0 ? 12 * random.nextDouble() : load;
      chaos.act();
      advance(random.nextInt(60));
    }
    chaos.stop();
    load = 4;
    advance(780);
    long version = web().getMeta().getVersion().getIndex();
    advance(330);

    assertThat(count()).isEqualTo(6);
    assertThat(web().getMeta().getVersion().getIndex()).as("it is not written any more").isEqualTo(version);
    assertThat(cluster.missing()).isEmpty();
  }

  @Test
  void stickySlotsScaleWithLoad() {
    start(1, Map.of("swarmd.sticky", "true"));
    for (double next : List.of(2.0, 0.5, 2.0)) {
      load = next;
      advance(next < 1 ? 400 : 120);
      assertThat(count()).isEqualTo(next < 1 ? MIN : 3);
      assertThat(cluster.missing()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"swarmd.canary, 1, 1", "swarmd.update, blue-green, 6"})
  void unpromotedVersionDoesNotSpreadOnScaleUp(String label, String value, int newTasks) {
    start(1, Map.of(label, value));
    ServiceSpec.Builder next = web().getSpec().toBuilder();
    next.getTaskBuilder().getContainerBuilder().setImage("registry.example/web:2");
    update(UpdateServiceRequest.newBuilder().setSpec(next));
    // Here the second set takes its share, too.
    load = label.equals("swarmd.canary") ? 4 : 8;
    advance(300);

    assertThat(count()).isEqualTo(6);
    assertThat(web().getUpdateStatus().getState()).isEqualTo(UpdateState.PAUSED);
    assertThat(leader().store().orElseThrow().view().all(Table.TASK))
        .filteredOn(task -> TaskStates.wanted(task) && task.getSpec().getContainer().getImage().endsWith(":2"))
        .hasSize(newTasks);
  }

  @Test
  void updateContinuesDuringScaleUpAndRollbackKeepsCount() {
    start(1, Map.of());
    load = 3;
    advance(300);
    long before = count();
    ServiceSpec.Builder next = web().getSpec().toBuilder();
    next.getTaskBuilder().getContainerBuilder().setImage("registry.example/web:2");
    next.getUpdateBuilder().setParallelism(1).getDelayBuilder().setSeconds(90);
    update(UpdateServiceRequest.newBuilder().setSpec(next));
    load = 20;
    advance(120);
    assertThat(count()).isGreaterThan(before);
    assertThat(web().getUpdateStatus().getState()).isEqualTo(UpdateState.UPDATING);
    advance(480);
    assertThat(web().getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);

    update(UpdateServiceRequest.newBuilder().setSpec(web().getSpec()).setRollback(UpdateServiceRequest.Rollback.PREVIOUS));
    assertThat(web().getSpec().getTask().getContainer().getImage()).endsWith("web:1");
    assertThat(count()).isEqualTo(MAX);
  }
}
