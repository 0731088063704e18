package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A service is updated, scaled and rolled back, by users and by managers whose update failed, while the leader changes again and
 * again. Its history has all of it. {@code -Dsimulation.seed=7} runs a single seed.
 */
@Tag("longer")
class VersionsAcrossLeadersTest {

  private static final int SEEDS = 20;
  private static final int CHANGES = 9;
  /** Simulated tasks of such images fail at their start. */
  private static final String BROKEN = ":broken";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final TaskBehavior BROKEN_IMAGES_FAIL = new TaskBehavior(Duration.ofSeconds(1), Duration.ofSeconds(1),
      Duration.ofSeconds(2), 0, 0, 0, 1, 0, Duration.ofSeconds(1), Duration.ofSeconds(5), 0);

  /** The images of all versions. */
  private final List<String> expected = new ArrayList<>();
  private final Set<String> takenBack = new HashSet<>();
  private CheckedCluster cluster;
  private SimulatedEnvironment environment;
  private Random random;

  @Test
  @Tag(Seeds.TAG)
  void noVersionIsLost() {
    int failures = 0;
    for (long seed : Seeds.first(SEEDS)) {
      start(seed);
      for (int change = 0; change < CHANGES; change++) {
        change();
      }
      List<ServiceVersion> versions = ServiceHistory.of(service(), view().get(Table.RESOURCE, service().getId()));
      assertThat(versions).as("seed " + seed).extracting(VersionsAcrossLeadersTest::image)
          .containsExactlyElementsOf(expected.subList(expected.size() - versions.size(), expected.size()));
      assertThat(versions).hasSize(Math.min(expected.size(), 11));
      assertThat(versions).filteredOn(version -> takenBack.contains(image(version))).as("seed " + seed)
          .allSatisfy(version -> assertThat(version.getUpdate().getMessage()).startsWith("update rolled back due to failure"));
      failures += takenBack.size();
    }
    if (!Seeds.isSingle()) {
      assertThat(failures).as("versions that failed").isPositive();
    }
  }

  private static String image(ServiceVersion version) {
    return version.getSpec().getTask().getContainer().getImage();
  }

  private void start(long seed) {
    random = new Random(seed);
    expected.clear();
    takenBack.clear();
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 3, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> worker.machine().behavior(BROKEN_IMAGES_FAIL));
    cluster.start();
    advance(Duration.ofSeconds(5));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(3);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:0");
    spec.getUpdateBuilder().setParallelism(1).setFailureAction(FailureAction.ROLLBACK)
        .setMonitor(WireTime.span(Duration.ofSeconds(5)));
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { }));
    expected.add("registry.example/app:0");
    settle();
  }

  private void change() {
    ServiceSpec.Builder spec = service().getSpec().toBuilder();
    String before = spec.getTask().getContainer().getImage();
    List<ServiceVersion> versions = ServiceHistory.of(service(), view().get(Table.RESOURCE, service().getId()));
    ServiceVersion chosen = versions.get(random.nextInt(versions.size()));
    switch (random.nextInt(4)) {
      case 0 -> {
        spec.getReplicatedBuilder().setReplicas(1 + random.nextInt(5));
        update(UpdateServiceRequest.newBuilder().setSpec(spec));
      }
      case 1 -> {
        spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app-" + expected.size() + BROKEN);
        expected.add(spec.getTask().getContainer().getImage());
        update(UpdateServiceRequest.newBuilder().setSpec(spec));
      }
      case 2 -> {
        if (!image(chosen).equals(before) && !image(chosen).contains(BROKEN)) {
          expected.add(image(chosen));
          update(UpdateServiceRequest.newBuilder().setSpec(spec).setRollbackTo(chosen.getNumber()));
        }
      }
      default -> {
        spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:" + expected.size());
        expected.add(spec.getTask().getContainer().getImage());
        update(UpdateServiceRequest.newBuilder().setSpec(spec));
      }
    }
    settle();
    // A new leader considers an update complete if all its tasks were replaced.
    if (!service().getSpec().getTask().getContainer().getImage().equals(expected.getLast())) {
      takenBack.add(expected.getLast());
      expected.add(before);
    }
  }

  private void update(UpdateServiceRequest.Builder request) {
    Answers answers = new Answers();
    control().updateService(request.setServiceId(service().getId())
        .setServiceVersion(service().getMeta().getVersion()).build(), answers.then(done -> { }));
    advance(Duration.ofMillis(500));
    assertThat(answers.good()).isOne();
  }

  /** Changes the leader a few times, and waits until the update is over. */
  private void settle() {
    for (int leaders = random.nextInt(3); leaders > 0; leaders--) {
      advance(Duration.ofMillis(random.nextInt(8_000)));
      cluster.group().elect(cluster.managers().get(random.nextInt(cluster.managers().size())).member());
    }
    long began = environment.monotonicNanos();
    do {
      advance(Duration.ofSeconds(10));
      assertThat(environment.monotonicNanos() - began).as("waiting for the update").isLessThan(TIMEOUT.toNanos());
    } while (isInProgress());
  }

  private boolean isInProgress() {
    UpdateState state = service().getUpdateStatus().getState();
    return state == UpdateState.UPDATING || state == UpdateState.ROLLBACK_STARTED;
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  private ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  private Service service() {
    return view().all(Table.SERVICE).iterator().next();
  }

  private StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }
}
