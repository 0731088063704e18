package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.check.RolloutRules;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Canaries and blue-green with the real control API, loops and agents. Images are named by their tag alone. */
@Tag("longer")
class CarefulUpdateTest {

  private static final String IMAGE = "registry.example/app:";
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final TaskBehavior ONLY_BROKEN_FAILS =
      new TaskBehavior(SECOND, SECOND, SECOND, 0, 0, 0, 1, 0, SECOND, SECOND, 0);
  private static final String BLUE_GREEN = "update=blue-green";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final CheckedCluster cluster = new CheckedCluster(environment, 4, LogFaults.NONE);

  @BeforeEach
  void start() {
    cluster.network().conditions(Conditions.GOOD);
    cluster.workers().forEach(worker -> worker.machine().behavior(ONLY_BROKEN_FAILS));
    cluster.start();
    advance(10);
  }

  @Test
  @Tag("automation-25")
  void aCanaryWaitsAndTheSameSpecChangesNothing() {
    create(10, "canary=1");
    deploy("2");
    List<String> tasks = ids();

    assertWaits("1 of 10 tasks runs the new version");
    assertThat(serving()).isEqualTo(Map.of("1", 9L, "2", 1L));

    deploy("2");
    advance(3_600);
    assertWaits("1 of 10 tasks runs the new version");
    assertThat(ids()).isEqualTo(tasks);
  }

  @Test
  @Tag("automation-26")
  void tasksThatDieComeBackWithTheVersionOfTheirSlot() {
    create(8, "canary=25%");
    deploy("2");
    List<String> tasks = ids();

    cluster.workers().forEach(worker -> cluster.crash(worker, true));
    cluster.workers().forEach(cluster::start);
    advance(60);

    assertThat(ids()).doesNotContainAnyElementsOf(tasks);
    assertThat(serving()).isEqualTo(Map.of("1", 6L, "2", 2L));
    assertWaits("2 of 8 tasks run the new version");
  }

  @Test
  @Tag("automation-27")
  void scalingAddsNoCanariesAndARollbackKeepsTheCount() {
    create(4, "canary=50%");
    deploy("2");

    scale(10);
    assertThat(serving()).isEqualTo(Map.of("1", 8L, "2", 2L));
    assertWaits("2 of 10 tasks run the new version");

    List<String> tasks = ids();
    scale(2);
    assertThat(serving()).isEqualTo(Map.of("1", 1L, "2", 1L));
    assertThat(tasks).containsAll(ids());

    rollBack();
    assertThat(serving()).isEqualTo(Map.of("1", 2L));
    assertThat(service().hasPreviousSpec()).isFalse();
  }

  @Test
  @Tag("automation-28")
  void promotionUpdatesAllAndRollbackRestoresOldVersion() {
    create(5, "canary=1");
    deploy("2");

    promote();
    assertThat(serving()).isEqualTo(Map.of("2", 5L));
    assertThat(service().getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
    assertThat(service().getSpec().getAnnotations().getLabelsMap()).doesNotContainKey(RolloutPolicy.PROMOTE);

    scale(6);
    rollBack();
    assertThat(serving()).isEqualTo(Map.of("1", 6L));
    assertThat(service().getUpdateStatus().getState()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
  }

  @Test
  @Tag("automation-30")
  void countersAreReadOnlyDuringTrialAndErrorsRollBack() {
    List<String> read = new ArrayList<>();
    cluster.workers().forEach(worker -> {
      worker.machine().measure(task -> Optional.of(TaskCounters.getDefaultInstance()));
      worker.machine().countRequests(task -> {
        read.add(task.getId());
        double requests = environment.monotonicNanos() / 1e8;
        double share = task.getSpec().getContainer().getImage().endsWith("worse") ? 0.1 : 0.02;
        return CountedRequests.newBuilder().setAll(requests).setBad(requests * share).build();
      });
    });
    create(4, "canary=1", "canary.for=2m");
    change(spec -> label(spec, "canary.errors=80/metrics bad all"));
    assertThat(read).isEmpty();

    deploy("worse");
    advance(120);
    assertThat(serving()).isEqualTo(Map.of("1", 4L));
    assertThat(service().getUpdateStatus().getState()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);

    deploy("2");
    advance(240);
    assertThat(serving()).isEqualTo(Map.of("2", 4L));
    read.clear();
    advance(60);
    assertThat(read).isEmpty();
  }

  @Test
  void newImageRestartsRolloutAndShareGrowsInSteps() {
    create(6, "canary=1");
    deploy("2");

    deploy("3");
    assertThat(serving()).isEqualTo(Map.of("1", 5L, "3", 1L));

    change(spec -> label(spec, "canary=50%"));
    assertThat(serving()).isEqualTo(Map.of("1", 3L, "3", 3L));
    assertWaits("3 of 6 tasks run the new version");

    deploy("1");
    assertThat(serving()).isEqualTo(Map.of("1", 6L));
    assertThat(service().getRollout().hasTrial()).isFalse();
  }

  @Test
  @Tag("automation-29")
  void failedCanaryIsRolledBack() {
    create(4, "canary=1", "canary.for=10s");
    List<String> others = ids().subList(1, 4);

    deploy("broken");

    assertThat(serving()).isEqualTo(Map.of("1", 4L));
    assertThat(ids()).containsAll(others);
    assertThat(service().getUpdateStatus().getMessage())
        .startsWith("rollback completed; update rolled back due to failure or early termination of task");
  }

  @Test
  void aFailureCanPauseTheTrialUntilTheNextImage() {
    create(4, "canary=1", "canary.for=2m", "canary.on-failure=pause");

    deploy("broken");
    advance(300);
    assertThat(service().getUpdateStatus().getMessage()).startsWith("update paused due to failure");
    assertThat(serving()).containsEntry("1", 3L);

    deploy("2");
    assertWaits("1 of 4 tasks runs the new version");
    advance(120);
    assertThat(serving()).isEqualTo(Map.of("2", 4L));
  }

  @Test
  @Tag("automation-31")
  void neitherANewLeaderNorItsClockShortensTheWait() {
    create(4, "canary=1", "canary.for=10m");
    deploy("2");
    advance(400);

    SimulatedManager lost = cluster.leader().orElseThrow();
    cluster.crash(lost);
    cluster.group().elect((lost.member() + 1) % cluster.managers().size());
    advance(400);
    assertWaits("1 of 4 tasks runs the new version");

    cluster.shiftClock(cluster.managers().indexOf(cluster.leader().orElseThrow()), Duration.ofHours(1));
    advance(400);
    assertWaits("1 of 4 tasks runs the new version");

    advance(600);
    assertThat(serving()).isEqualTo(Map.of("2", 4L));
  }

  @Test
  void aGlobalServiceGetsAnotherCanaryWhenItsNodeIsLost() {
    create(spec -> spec.getGlobalBuilder(), "canary=1");
    deploy("2");
    String node = service().getRollout().getTrial().getCanaryNodes(0);
    SimulatedWorker canary = cluster.workers().stream().filter(worker -> worker.nodeId().equals(node)).findFirst().orElseThrow();

    cluster.crash(canary, true);
    advance(120);
    assertThat(serving()).isEqualTo(Map.of("1", 2L, "2", 1L));

    cluster.start(canary);
    advance(60);
    assertThat(serving()).isEqualTo(Map.of("1", 3L, "2", 1L));
    assertWaits("1 of 4 tasks runs the new version");
  }

  @Test
  void aStoppedServiceStartsWithItsCanary() {
    create(4, "canary=1", "canary.for=5m");
    change(spec -> label(spec, "stopped=true"));
    deploy("2");
    advance(600);
    assertThat(service().getUpdateStatus().getMessage()).isEqualTo("stopped");

    change(spec -> label(spec, "stopped=false"));

    assertThat(serving()).isEqualTo(Map.of("1", 3L, "2", 1L));
    assertWaits("1 of 4 tasks runs the new version");
  }

  @Test
  @Tag("automation-32")
  void blueGreenMovesAllTrafficAtOnceAndBack() {
    create(3, BLUE_GREEN);
    deploy("2");
    scale(4);
    List<String> both = ids();
    assertThat(serving()).isEqualTo(Map.of("1", 4L));
    assertThat(running(TaskRole.NEXT)).isEqualTo(Map.of("2", 4L));
    assertWaits("4 of 4 tasks of the next set run the new version");

    send(this::promoting, UpdateServiceRequest.Rollback.NONE);
    for (int step = 0; step < 200; step++) {
      environment.runFor(Duration.ofMillis(5));
      assertThat(serving()).isIn(Map.of("1", 4L), Map.of("2", 4L));
    }
    assertThat(serving()).isEqualTo(Map.of("2", 4L));
    assertThat(running(TaskRole.KEPT)).isEqualTo(Map.of("1", 4L));
    assertThat(service().getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);

    rollBack();
    assertThat(serving()).isEqualTo(Map.of("1", 4L));
    assertThat(ids()).isEqualTo(both);

    advance(600);
    assertThat(ids()).hasSize(4);
  }

  @Test
  void aLateRollbackOfBlueGreenStartsASetAndPromotesIt() {
    create(3, BLUE_GREEN, "keep-old=0", "canary.for=10s");
    deploy("2");
    assertThat(serving()).isEqualTo(Map.of("2", 3L));
    assertThat(ids()).hasSize(3);

    send(spec -> { }, UpdateServiceRequest.Rollback.PREVIOUS);
    for (int step = 0; step < 100; step++) {
      environment.runFor(Duration.ofMillis(100));
      assertThat(serving()).isIn(Map.of("1", 3L), Map.of("2", 3L));
    }

    assertThat(serving()).isEqualTo(Map.of("1", 3L));
    assertThat(service().getUpdateStatus().getState()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
  }

  @Test
  void failedPreviewSetIsRemovedAndServingSetIsKept() {
    create(3, BLUE_GREEN);
    List<String> tasks = ids();

    change(spec -> {
      promoting(spec);
      spec.getTaskBuilder().getContainerBuilder().setImage(IMAGE + "broken");
    });

    assertThat(ids()).isEqualTo(tasks);
    assertThat(service().getUpdateStatus().getState()).isEqualTo(UpdateState.ROLLBACK_COMPLETED);
  }

  private void create(long replicas, String... labels) {
    create(spec -> spec.getReplicatedBuilder().setReplicas(replicas), labels);
  }

  private void create(Consumer<ServiceSpec.Builder> mode, String... labels) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getTaskBuilder().getContainerBuilder().setImage(IMAGE + "1");
    mode.accept(spec);
    List.of(labels).forEach(label -> label(spec, label));
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(done -> { }));
    advance(30);
  }

  private static void label(ServiceSpec.Builder spec, String label) {
    String[] parts = label.split("=", 2);
    spec.getAnnotationsBuilder().putLabels("swarmd." + parts[0], parts[1]);
  }

  private void deploy(String tag) {
    change(spec -> spec.getTaskBuilder().getContainerBuilder().setImage(IMAGE + tag));
  }

  private void scale(long replicas) {
    change(spec -> spec.getReplicatedBuilder().setReplicas(replicas));
  }

  private void promote() {
    change(this::promoting);
  }

  private void promoting(ServiceSpec.Builder spec) {
    label(spec, "promote=true");
    spec.getAnnotationsBuilder().putLabels(RolloutRules.PROMOTED_AT, Long.toString(Table.SERVICE.version(service())));
  }

  private void rollBack() {
    send(spec -> { }, UpdateServiceRequest.Rollback.PREVIOUS);
    advance(60);
  }

  private void change(Consumer<ServiceSpec.Builder> change) {
    send(change, UpdateServiceRequest.Rollback.NONE);
    advance(60);
  }

  private void send(Consumer<ServiceSpec.Builder> change, UpdateServiceRequest.Rollback rollback) {
    ServiceSpec.Builder spec = service().getSpec().toBuilder();
    change.accept(spec);
    control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service().getId()).setRollback(rollback)
        .setServiceVersion(service().getMeta().getVersion()).setSpec(spec).build(), new Answers().then(done -> { }));
  }

  private void assertWaits(String message) {
    assertThat(service().getUpdateStatus().getState() + " " + service().getUpdateStatus().getMessage())
        .isEqualTo("PAUSED " + message);
  }

  /** How many tasks that get traffic run each image. */
  private Map<String, Long> serving() {
    return running(TaskRole.SERVING, TaskRole.CANARY);
  }

  private Map<String, Long> running(TaskRole... roles) {
    return view().all(Table.TASK).stream()
        .filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING)
        .filter(task -> List.of(roles).contains(TaskRole.of(service(), task))).collect(Collectors.groupingBy(
            task -> task.getSpec().getContainer().getImage().substring(IMAGE.length()), Collectors.counting()));
  }

  /** The ids of the tasks that should run, by slot. */
  private List<String> ids() {
    return view().all(Table.TASK).stream().filter(TaskStates::wanted)
        .sorted((one, other) -> Long.compare(one.getSlot(), other.getSlot())).map(Task::getId).toList();
  }

  private void advance(long seconds) {
    environment.runFor(Duration.ofSeconds(seconds));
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
