package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.api.v1.UsageOf;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Four tasks use half a CPU each, and real agents report it. */
class UsageAcrossLeadersTest {

  private static final int TASKS = 4;

  private SimulatedEnvironment environment;
  private CheckedCluster cluster;

  private void start(long seed) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 3, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> {
      worker.machine().behavior(TaskBehavior.CALM);
      worker.machine().measure(task ->
          Optional.of(TaskCounters.newBuilder().setCpuNanos(environment.monotonicNanos() / 2).setMemoryBytes(100).build()));
    });
    cluster.start();
    advance(Duration.ofSeconds(5));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(TASKS);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/web:1");
    leader().control().orElseThrow()
        .createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { }));
    advance(Duration.ofMinutes(1));
  }

  private SimulatedManager leader() {
    return cluster.leader().orElseThrow();
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  private List<UsageOf> services() {
    CompletableFuture<ListUsageResponse> answer = leader().usage().orElseThrow().list(ListUsageRequest.getDefaultInstance());
    environment.runDue();
    return answer.resultNow().getServicesList();
  }

  private void allAreMeasured() {
    assertThat(services()).singleElement().satisfies(web -> {
      assertThat(web.getTasks()).isEqualTo(TASKS);
      assertThat(web.getUse().getCpus()).isEqualTo(TASKS * 0.5);
      assertThat(web.getUse().getMemoryBytes()).isEqualTo(TASKS * 100);
    });
  }

  @Test
  @Tag("automation-47")
  void metricsAreNeverStored() {
    start(1);
    long before = leader().store().orElseThrow().view().version();
    advance(Duration.ofMinutes(20));
    allAreMeasured();
    assertThat(leader().store().orElseThrow().view().version()).isEqualTo(before);
  }

  @Test
  void aNewLeaderHasRatesAfterTwoReports() {
    start(2);
    SimulatedManager lost = leader();
    cluster.crash(lost);
    cluster.group().elect((lost.member() + 1) % cluster.managers().size());
    advance(Duration.ofSeconds(40));
    allAreMeasured();
  }

  static long[] seeds() {
    return Seeds.first(5);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(Seeds.TAG)
  void metricsRecoverAfterFaults(long seed) {
    start(seed);
    Random random = new Random(seed);
    Chaos chaos = new Chaos(cluster, random);
    for (int faults = 0; faults < 30; faults++) {
      chaos.act();
      advance(Duration.ofMillis(random.nextInt(20_000)));
    }
    chaos.stop();
    advance(Duration.ofMinutes(5));
    allAreMeasured();
  }
}
