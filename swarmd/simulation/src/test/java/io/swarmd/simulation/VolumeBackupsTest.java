package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.backups.volume.EarlierRuns;
import io.swarmd.backups.volume.VolumeBackupsService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.simulation.storage.SimulatedVolumeBackups;
import io.swarmd.simulation.storage.SimulatedVolumeBackups.Data;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader's backup loop and its calls, with nodes that fail a step if a task runs when it must be stopped. */
@Tag("longer")
class VolumeBackupsTest {

  private static final Duration SETTLE_TIME = Duration.ofMinutes(2);
  private static final Duration STEP = Duration.ofSeconds(20);
  private static final BackupTarget TARGET = BackupTarget.newBuilder().setName("offsite").build();

  private SimulatedEnvironment environment;
  private CheckedCluster cluster;
  private final Answers answers = new Answers();
  private final Map<List<String>, Data> volumes = new HashMap<>();
  private final Set<String> lost = new HashSet<>();
  private SimulatedVolumeBackups nodes;
  private String home;
  private String other;

  @ParameterizedTest
  @EnumSource(names = {"CHECK", "CAPTURE", "STOP", "SAVE", "TIDY"})
  void nextLeaderResumesAndTaskRestarts(Step step) {
    start();
    Service before = service();
    Task first = running().getFirst();
    reach(step);
    loseLeader();
    advance(SETTLE_TIME);

    assertThat(steps()).as("%s", state()).containsExactly(Step.CHECK, Step.CAPTURE, Step.SAVE, Step.TIDY);
    assertThat(nodes.snapshots(TARGET)).as("the pre-upload is removed").extracting(BackupSnapshot::getHost).containsOnly("data");
    assertThat(running()).hasSize(1).noneMatch(task -> task.getId().equals(first.getId()));
    assertThat(service().getSpecVersion()).isEqualTo(before.getSpecVersion());
    assertThat(state().hasSaved()).isTrue();
    assertThat(problem(environment.now())).isEmpty();
    assertThat(problem(environment.now().plus(Duration.ofHours(2))).orElseThrow()).contains("volume data: the backup is overdue");
  }

  @Test
  void failedBackupRemovesNoneAndIsAProblemUntilOneWorks() {
    start();
    nodes.errors().put(Step.SAVE, "no space left");
    reach(Step.SAVE);
    advance(SETTLE_TIME);
    assertThat(steps()).as("%s", state()).containsExactly(Step.CHECK, Step.CAPTURE, Step.SAVE);
    assertThat(running()).hasSize(1);
    assertThat(problem(environment.now())).contains("volume data: the backup failed: no space left");

    nodes.errors().clear();
    reach(Step.TIDY);
    advance(SETTLE_TIME);
    assertThat(problem(environment.now())).isEmpty();
    assertThat(running()).as("the history of the slot does not keep it empty").hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"WAIT", "CHECK", "SAVE"})
  void backupWaitsForRebootingHome(Step step) {
    start();
    if (step == Step.WAIT) {
      advance(Duration.ofMinutes(7));
    } else {
      reach(step);
    }
    lose(home);
    advance(SETTLE_TIME);
    assertThat(status()).startsWith("a backup is waiting for its node");

    bringBack(home);

    assertThat(status()).startsWith("backed up");
    assertThat(running()).as("only a task that the backup stopped ignores its restart policy").hasSize(step == Step.SAVE ? 1 : 0);
  }

  @Test
  void scheduledBackupIsRetried() {
    start(Map.of(BackupLabels.SCHEDULE, "@every 14m"));
    nodes.errors().put(Step.CHECK, "no route to host");
    reach(Step.CHECK);
    advance(SETTLE_TIME);
    Instant planned = WireTime.instant(state().getLastBackup().getBegan());
    nodes.errors().clear();

    reach(Step.SAVE);

    assertThat(environment.now()).isBefore(planned.plus(Duration.ofMinutes(14)));
  }

  @Test
  void downtimeIsLimitedAndNotRepeated() {
    start(Map.of(BackupLabels.MAX_DOWNTIME, "15s"));
    reach(Step.STOP);
    advance(Duration.ofSeconds(18));

    assertThat(status()).contains("the backup failed: it did not finish within the downtime limit of 15s");
    assertThat(state().hasRetryAt()).isFalse();
    assertThat(backups()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"CHECK", "SAVE", "FETCH", "SWAP"})
  void cancelledRunChangesNothing(Step step) {
    startWithBackup();
    call(step == Step.FETCH || step == Step.SWAP ? api()::restoreVolume : api()::backUpVolume, request());
    reach(step);

    complete(api()::cancelVolumeRun, request());

    assertThat(backups()).containsExactly(100L);
    assertThat(data(home)).isEqualTo(data(150, "first", 1));
    assertThat(status()).startsWith("backed up");
    assertThat(running()).hasSize(1);
  }

  @Test
  void removingTheTargetStopsTheNode() {
    startWithBackup();
    call(api()::backUpVolume, request());
    reach(Step.SAVE);
    store().update(tx -> {
      tx.delete(Table.SECRET, TargetSecrets.id("offsite"));
      return true;
    });
    advance(SETTLE_TIME);

    assertThat(nodes.snapshots(TARGET)).filteredOn(snapshot -> snapshot.getHost().equals("data")).hasSize(1);
    assertThat(running()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"false, false, 100", "true, false, 100", "false, true, 150", "true, true, 100"})
  void lostSwapEndsWhenItsNodeReturns(boolean swapped, boolean cancel, long content) {
    startWithBackup();
    loseHomeInSwap(swapped);
    if (cancel) {
      complete(api()::cancelVolumeRun, request());
    }
    assertThat(problem(environment.now()).orElseThrow()).endsWith("the outcome is unknown");
    assertThat(state().getReplacedList()).isEmpty();

    bringBack(home);

    assertThat(data(home).content()).isEqualTo(content);
    assertThat(state().getLastRestore().getError()).isEqualTo(content == 100 ? "" : VolumeBackup.CANCELLED);
    assertThat(state().getReplacedList()).hasSize(content == 100 ? 1 : 0);
    assertThat(claim().getGeneration()).isEqualTo(data(home).stamp().orElseThrow().getGeneration());
    assertThat(running()).hasSize(1);
  }

  @Test
  void restoreElsewhereSupersedesLostSwap() {
    startWithBackup();
    loseHomeInSwap(true);

    complete(api()::restoreVolume, request().setNodeId(other));

    assertThat(data(home)).isEqualTo(data(100, "first", 2));
    assertThat(data(other)).isEqualTo(data(100, "first", 3));
    assertThat(running()).extracting(Task::getNodeId).containsExactly(other);
    assertThat(state().getReplacedList()).extracting(ReplacedData::getVolume).containsExactly("data");
  }

  @Test
  void removingTheNodeEndsLostSwap() {
    startWithBackup();
    loseHomeInSwap(true);
    cluster.leader().orElseThrow().control().orElseThrow()
        .removeNode(RemoveNodeRequest.newBuilder().setNodeId(home).build(), answers.then(_ -> { }));
    advance(STEP);

    assertThat(status()).isEqualTo("the outcome of the restore is unknown: its node was removed");
  }

  private void loseHomeInSwap(boolean swapped) {
    call(api()::restoreVolume, request());
    reach(Step.SWAP);
    if (swapped) {
      nodes.onSuccess(_ -> lost.add(home));
      advance(STEP.multipliedBy(2));
      nodes.onSuccess(_ -> { });
    }
    lose(home);
    advance(SETTLE_TIME);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoPutsFilesAndHomeBackAndCanBeUndone(boolean elsewhere) {
    startWithBackup();
    String node = elsewhere ? other : home;
    assertThatThrownBy(() -> call(api()::undoVolumeRestore, request())).hasMessageContaining("has no restore to undo");
    complete(api()::restoreVolume, request().setNodeId(node));
    assertThat(volumes.values()).containsExactlyInAnyOrder(data(100, "first", 2), data(150, "first", 1));

    complete(api()::undoVolumeRestore, request());
    assertThat(data(home)).isEqualTo(data(150, "first", 3));
    assertThat(running()).extracting(Task::getNodeId).containsExactly(home);

    complete(api()::undoVolumeRestore, request());
    assertThat(data(node)).isEqualTo(data(100, "first", 4));
    assertThat(state().getReplacedList()).hasSize(1);
  }

  @Test
  void failedUndoKeepsTheFilesForAnotherDay() {
    startWithBackup();
    complete(api()::restoreVolume, request());
    nodes.errors().put(Step.SWAP, "no space left");
    call(api()::undoVolumeRestore, request());
    endRetention();
    advance(SETTLE_TIME);

    assertThat(status()).isEqualTo("the undo failed: no space left");
    assertThat(VolumeBackup.canUndo(state())).isTrue();
  }

  @Test
  void undoReachesTheFilesFromBeforeARepeatedRestore() {
    startWithBackup();
    complete(api()::restoreVolume, request());
    String original = state().getLastRestore().getSpare();
    complete(api()::restoreVolume, request());

    assertThatThrownBy(() -> call(api()::undoVolumeRestore, request().setSourceVolume("other"))).hasMessageContaining("has left");
    complete(api()::undoVolumeRestore, request().setSourceVolume(original));
    assertThat(data(home)).isEqualTo(data(150, "first", 4));
  }

  @Test
  void oldHomeIsDeletedAfterADayAndOnlyIfTheNewOneIsSound() {
    startWithBackup();
    call(api()::restoreVolume, request().setNodeId(other));
    reach(Step.SWAP);
    assertThat(running()).isEmpty();
    loseLeader();
    advance(SETTLE_TIME);
    assertThat(running()).extracting(Task::getNodeId).containsExactly(other);
    assertThat(status()).containsPattern("; the copy on .* stays until \\d{4}");
    assertThat(Duration.between(environment.now(), WireTime.instant(state().getReplaced(0).getUntil())).toHours()).isEqualTo(23);

    Data restored = volumes.put(List.of(other, "data"), Data.EMPTY);
    endRetention();
    assertThat(data(home).content()).isEqualTo(150);

    volumes.put(List.of(other, "data"), restored);
    endRetention();
    assertThat(volumes.keySet()).containsExactly(List.of(other, "data"));
    assertThat(state().getReplacedList()).isEmpty();
  }

  private void endRetention() {
    store().update(tx -> {
      VolumeBackupState.Builder due = BackedUpVolumes.state("data", tx).orElseThrow().toBuilder().clearRun();
      due.getReplacedBuilderList().forEach(data -> data.setUntil(WireTime.timestamp(environment.now().plusSeconds(5))));
      return tx.update(Table.RESOURCE, VolumeBackup.resource(due.build(), tx.get(Table.RESOURCE, VolumeBackup.id("data"))));
    });
    advance(STEP);
  }

  @Test
  void restoreUnderAnotherNameGetsANewIdentityAndHoldsOffExpiry() {
    startWithBackup();
    call(api()::backUpVolume, request());
    reach(Step.SAVE);
    advance(STEP.dividedBy(2));

    complete(api()::restoreVolume, request().setVolume("copy").setSourceVolume("data"));

    Data copy = volumes.get(List.of(home, "copy"));
    assertThat(copy.content()).isEqualTo(100);
    assertThat(Homes.named("copy", store().view()).orElseThrow().claim().getIdentity())
        .isEqualTo(copy.stamp().orElseThrow().getIdentity()).isNotEqualTo("first");
    assertThat(volumes.values()).containsExactlyInAnyOrder(copy, data(150, "first", 1));
    assertThat(steps()).endsWith(Step.SWAP, Step.TIDY);
    assertThat(backups()).containsExactly(150L);
  }

  @Test
  void shrinkBlocksExpiryAndLatestUntilAccepted() {
    startWithBackup();
    volumes.put(List.of(home, "data"), data(20, "first", 1));
    complete(api()::backUpVolume, request());
    complete(api()::backUpVolume, request());
    assertThat(backups()).containsExactly(100L, 20L, 20L);
    assertThat(problem(environment.now()).orElseThrow()).contains("shrank from 100 B to 20 B", "swarmctl volume accept data");
    assertThatThrownBy(() -> call(api()::restoreVolume, request())).hasMessageContaining("with --at");

    call(api()::acceptVolumeBackups, request());
    complete(api()::backUpVolume, request());

    assertThat(backups()).containsExactly(20L);
    assertThat(problem(environment.now())).isEmpty();
  }

  @Test
  void recreatedVolumeIsNotBackedUp() {
    startWithBackup();
    volumes.put(List.of(home, "data"), Data.EMPTY);

    complete(api()::backUpVolume, request());

    assertThat(status()).contains("the backup failed: volume data on", "was replaced");
    assertThat(backups()).containsExactly(100L);
  }

  @Test
  void failedRestoreIsAProblemAndBringsTheNextCheckForward() {
    startWithBackup();
    nodes.setDamage("pack 55de does not exist");
    complete(api()::backUpVolume, request());
    assertThat(status()).as("it was checked today").startsWith("backed up");
    nodes.errors().put(Step.FETCH, "no such pack");
    complete(api()::restoreVolume, request());
    assertThat(status()).isEqualTo("the restore failed: no such pack");

    complete(api()::backUpVolume, request());
    assertThat(status()).isEqualTo("the repository failed its check: pack 55de does not exist");
    assertThat(backups()).hasSize(2);

    nodes.setDamage("");
    complete(api()::backUpVolume, request());
    assertThat(status()).startsWith("backed up");
  }

  @ParameterizedTest
  @EnumSource(names = {"FETCH", "SWAP"})
  void restoreOfTheEarlierReleaseEndsOrGoesOn(Step step) {
    startWithBackup();
    cluster.leader().orElseThrow().control().orElseThrow()
        .removeService(RemoveServiceRequest.newBuilder().setServiceId(service().getId()).build(), answers.then(_ -> { }));
    advance(STEP);
    volumes.put(List.of(home, "data-spare"), new Data(100, Optional.empty()));
    VolumeRun.Builder run = VolumeRun.newBuilder().setId("earlier").setStep(step).setNodeId(home).setSnapshot("00000001")
        .setSpare("data-spare").setBegan(WireTime.timestamp(environment.now()))
        .setStamp(data(0, "first", 2).stamp().orElseThrow());
    run.getPlanBuilder().setTarget("offsite");
    store().update(tx -> tx.update(Table.RESOURCE,
        VolumeBackup.resource(state().toBuilder().setRun(run).build(), tx.get(Table.RESOURCE, VolumeBackup.id("data")))));

    advance(Duration.ofSeconds(1));
    List<Unit> migration = step == Step.SWAP ? EarlierRuns.convert(store().view()) : EarlierRuns.end(store().view());
    store().propose(store().leading().orElseThrow(), migration, environment.newLoop("migration"), (_, _) -> { });
    advance(SETTLE_TIME);

    assertThat(data(home)).isEqualTo(step == Step.SWAP ? data(100, "first", 2) : data(150, "first", 1));
    assertThat(state().hasRun()).isFalse();
    assertThat(state().getLastRestore().getError()).isEqualTo(step == Step.SWAP ? "" : VolumeBackup.CANCELLED);
  }

  @Test
  void aNodeThatIsTooOldMakesNoBackup() {
    startWithBackup();
    store().update(tx -> {
      Node.Builder node = tx.get(Table.NODE, home).orElseThrow().toBuilder();
      node.getDescriptionBuilder().setRelease(Release.PREVIOUS.number() - 1);
      return tx.update(Table.NODE, node.build());
    });

    assertThatThrownBy(() -> complete(api()::backUpVolume, request())).hasMessageContaining("needs an upgrade of swarmd");
    assertThat(backups()).containsExactly(100L);
  }

  private static Data data(long content, String identity, long generation) {
    return new Data(content, Optional.of(VolumeStamp.newBuilder().setIdentity(identity).setGeneration(generation).build()));
  }

  private Data data(String nodeId) {
    return volumes.get(List.of(nodeId, "data"));
  }

  private VolumeClaim claim() {
    return Homes.named("data", store().view()).orElseThrow().claim();
  }

  private String status() {
    return BackedUpVolumes.status("data", store().view(), environment.now());
  }

  private List<Step> steps() {
    return nodes.started().stream().map(call -> call.getRun().getStep()).toList();
  }

  private List<Long> backups() {
    return call(api()::listVolumeBackups, request()).getSnapshotsList().stream().map(nodes::content).toList();
  }

  private VolumeBackupsService api() {
    return cluster.leader().orElseThrow().volumeBackups().orElseThrow();
  }

  private static VolumeBackupRequest.Builder request() {
    return VolumeBackupRequest.newBuilder().setVolume("data");
  }

  private <R> R call(BiConsumer<VolumeBackupRequest, StreamObserver<R>> method, VolumeBackupRequest.Builder request) {
    CompletableFuture<R> response = new CompletableFuture<>();
    method.accept(request.build(), new StreamObserver<>() {
      @Override
      public void onNext(R value) {
        response.complete(value);
      }

      @Override
      public void onError(Throwable failure) {
        response.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {}
    });
    advance(Duration.ofSeconds(1));
    return Objects.requireNonNull(response.getNow(null));
  }

  private void complete(BiConsumer<VolumeBackupRequest, StreamObserver<VolumeRun>> method, VolumeBackupRequest.Builder request) {
    call(method, request);
    advance(SETTLE_TIME);
  }

  private void lose(String nodeId) {
    lost.add(nodeId);
    nodes.crash(nodeId);
    cluster.crash(worker(nodeId), true);
  }

  private void bringBack(String nodeId) {
    lost.remove(nodeId);
    cluster.start(worker(nodeId));
    advance(SETTLE_TIME);
  }

  /** The only backup holds 100, and the volume 150. */
  private void startWithBackup() {
    start(Map.of(BackupLabels.SCHEDULE, "@every 9999h", BackupLabels.KEEP, "1"));
    complete(api()::backUpVolume, request());
    volumes.put(List.of(home, "data"), data(150, "first", 1));
  }

  private void start() {
    start(Map.of());
  }

  private void start(Map<String, String> labels) {
    environment = new SimulatedEnvironment(1);
    cluster = new CheckedCluster(environment, 2, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    nodes = new SimulatedVolumeBackups(environment,
        new NumberedVolumes(volumes, lost, nodeId -> !worker(nodeId).machine().running().isEmpty()), STEP);
    cluster.managers().forEach(manager -> manager.setBackupNodes(nodes, nodes));
    for (SimulatedWorker worker : cluster.workers()) {
      worker.machine().behavior(TaskBehavior.CALM);
      NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
      machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "simulated")
          .putLabels(VolumeBackup.RESTIC_LABEL, "true");
      worker.changeHardware(machine.build());
    }
    cluster.start();
    advance(Duration.ofSeconds(10));
    store().update(tx -> tx.create(Table.SECRET, TargetSecrets.secret(TARGET)));
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db");
    spec.getReplicatedBuilder().setReplicas(1);
    // The task must restart regardless of its restart policy.
    spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/db:1").addMountsBuilder().setType(Mount.Type.VOLUME)
        .setSource("data").setTarget("/data").getVolumeOptionsBuilder().putLabels(BackupLabels.SCHEDULE, "@every 10m")
        .putAllLabels(labels);
    SimulatedManager leader = cluster.leader().orElseThrow();
    leader.createHomes(CreateHomesRequest.newBuilder().addGroups(HomeGroup.newBuilder().addNames("data"))
        .build(), answers.then(_ -> leader.control().orElseThrow()
            .createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(_ -> { }))));
    advance(SETTLE_TIME);
    home = running().getFirst().getNodeId();
    other = cluster.workers().stream().map(SimulatedWorker::nodeId).filter(id -> !id.equals(home)).findFirst().orElseThrow();
    volumes.put(List.of(home, "data"), data(100, "first", 1));
    store().update(tx -> tx.update(Table.RESOURCE, Homes.named("data", tx).orElseThrow()
        .confirmed(data(home).stamp().orElseThrow()).resource(tx.get(Table.RESOURCE, Home.id("data")))));
  }

  private void loseLeader() {
    SimulatedManager lost = cluster.leader().orElseThrow();
    cluster.crash(lost);
    cluster.group().elect((lost.member() + 1) % cluster.managers().size());
  }

  private void reach(Step step) {
    Instant end = environment.now().plus(Duration.ofMinutes(15));
    while (VolumeRuns.active(store().view()).stream().noneMatch(operation -> operation.getStep() == step)) {
      assertThat(environment.now()).as("%s", state()).isBefore(end);
      advance(Duration.ofMillis(100));
    }
  }

  private void advance(Duration time) {
    environment.runFor(time);
    cluster.violations().throwIfAny();
  }

  private LocalStore store() {
    return cluster.leader().orElseThrow().store().orElseThrow();
  }

  private VolumeBackupState state() {
    return BackedUpVolumes.state("data", store().view()).orElseThrow();
  }

  private Optional<String> problem(Instant now) {
    return BackupsFeature.withoutStorage().statuses(store().view(), store().view(), now).flatMap(s -> s.getAlertsList().stream())
        .filter(problem -> problem.getId().startsWith("data")).map(each -> each.getName() + ": " + each.getText()).findAny();
  }

  private Service service() {
    return store().view().all(Table.SERVICE).iterator().next();
  }

  private List<Task> running() {
    return store().view().all(Table.TASK).stream()
        .filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING).toList();
  }

  private SimulatedWorker worker(String nodeId) {
    return cluster.workers().stream().filter(worker -> worker.nodeId().equals(nodeId)).findFirst().orElseThrow();
  }
}
