package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.HomeGroup;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Table;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader's backup loop, with nodes that run each step once and check that no task runs when it must be stopped. */
@Tag("longer")
class VolumeBackupsTest {

  private static final Duration SETTLE_TIME = Duration.ofMinutes(2);
  private static final Duration STEP = Duration.ofSeconds(20);
  private static final BackupTarget TARGET = BackupTarget.newBuilder().setName("offsite").build();

  private SimulatedEnvironment environment;
  private CheckedCluster cluster;
  private final Answers answers = new Answers();
  private final Nodes nodes = new Nodes();

  private final class Nodes implements BackupNodes {

    final Map<VolumeRun, Instant> begun = new LinkedHashMap<>();
    final Map<Step, String> errors = new HashMap<>();
    final List<String> removed = new ArrayList<>();
    final Set<String> ranMeanwhile = new TreeSet<>();

    @Override
    public CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call) {
      VolumeRun run = call.getRun();
      Instant end = begun.computeIfAbsent(run, _ -> environment.now()).plus(STEP);
      if (VolumeBackup.holdsTasks(run) && environment.now().isBefore(end)) {
        ranMeanwhile.addAll(worker(run.getNodeId()).machine().running());
      }
      CompletableFuture<VolumeStepAnswer> answer = new CompletableFuture<>();
      environment.newLoop("node").schedule(Duration.ofSeconds(1), () -> answer.complete(VolumeStepAnswer.newBuilder()
          .setDone(environment.now().isAfter(end)).setError(errors.getOrDefault(run.getStep(), "")).build()));
      return answer;
    }

    @Override
    public CompletableFuture<Boolean> remove(String nodeId, String volume) {
      removed.add(volume + " on " + nodeId);
      return CompletableFuture.completedFuture(true);
    }

    List<Step> steps() {
      return begun.keySet().stream().map(VolumeRun::getStep).toList();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CHECK", "STOP", "SAVE", "TIDY"})
  void nextLeaderResumesAndTaskRestarts(Step step) {
    start();
    Service before = service();
    Task first = running().getFirst();
    reach(step);
    loseLeader();
    advance(SETTLE_TIME);

    assertThat(nodes.steps()).as("%s", state()).containsExactly(Step.CHECK, Step.SAVE, Step.TIDY);
    assertThat(nodes.ranMeanwhile).isEmpty();
    assertThat(running()).hasSize(1).noneMatch(task -> task.getId().equals(first.getId()));
    assertThat(service().getSpecVersion()).isEqualTo(before.getSpecVersion());
    assertThat(state().hasSaved()).isTrue();
    assertThat(problem(environment.now())).isEmpty();
    assertThat(problem(environment.now().plus(Duration.ofHours(2))).orElseThrow()).contains("volume data: the backup is overdue");
  }

  @Test
  void failedBackupRemovesNoneAndIsAProblemUntilOneWorks() {
    start();
    nodes.errors.put(Step.SAVE, "no space left");
    reach(Step.SAVE);
    advance(SETTLE_TIME);
    assertThat(nodes.steps()).as("%s", state()).containsExactly(Step.CHECK, Step.SAVE);
    assertThat(running()).hasSize(1);
    assertThat(problem(environment.now())).contains("volume data: the backup failed: no space left");

    nodes.errors.clear();
    reach(Step.TIDY);
    advance(SETTLE_TIME);
    assertThat(problem(environment.now())).isEmpty();
    assertThat(running()).as("the history of the slot does not keep it empty").hasSize(1);
  }

  @Test
  void homeThatLosesPowerHalfwayGetsItsTaskBack() {
    start();
    SimulatedWorker home = worker(running().getFirst().getNodeId());
    reach(Step.SAVE);
    cluster.crash(home, true);
    advance(SETTLE_TIME);
    cluster.start(home);
    advance(SETTLE_TIME);
    assertThat(state().hasRun()).isFalse();
    assertThat(running()).extracting(Task::getNodeId).containsExactly(home.nodeId());
  }

  @Test
  void restoreMovesHomeAndRemovesOldDataAfterADay() {
    start();
    String old = running().getFirst().getNodeId();
    String next = cluster.workers().stream().map(SimulatedWorker::nodeId).filter(id -> !id.equals(old)).findFirst().orElseThrow();
    VolumeBackupState restoring = state().toBuilder()
        .setRun(VolumeRun.newBuilder().setId("r").setStep(Step.FETCH).setSnapshot("s")
        .setSpare("data.before-1").setNodeId(next).setPlan(VolumeBackupPlan.newBuilder().setTarget("offsite"))).build();
    store().update(tx ->
        tx.update(Table.RESOURCE, VolumeBackup.resource(restoring, tx.get(Table.RESOURCE, VolumeBackup.id("data")))));
    reach(Step.SWAP);
    assertThat(running()).isEmpty();
    loseLeader();
    advance(SETTLE_TIME);
    assertThat(nodes.steps()).as("%s", state()).containsExactly(Step.FETCH, Step.SWAP);
    assertThat(running()).extracting(Task::getNodeId).containsExactly(next);
    assertThat(state().getReplacedList()).hasSize(2)
        .allMatch(data -> Duration.between(environment.now(), WireTime.instant(data.getUntil())).toHours() == 23);
    assertThat(nodes.removed).isEmpty();
    assertThat(BackedUpVolumes.status("data.before-1", store().view(), environment.now())).startsWith("left by a restore, stays");

    cluster.leader().orElseThrow().store().orElseThrow().update(tx -> {
      VolumeBackupState.Builder due = BackedUpVolumes.state("data", tx).orElseThrow().toBuilder();
      due.getReplacedBuilderList().forEach(data -> data.setUntil(WireTime.timestamp(environment.now().plusSeconds(60))));
      return tx.update(Table.RESOURCE, VolumeBackup.resource(due.build(), tx.get(Table.RESOURCE, VolumeBackup.id("data"))));
    });
    advance(SETTLE_TIME);
    assertThat(nodes.removed).containsExactlyInAnyOrder("data.before-1 on " + next, "data on " + old);
    assertThat(state().getReplacedList()).isEmpty();
  }

  private void start() {
    environment = new SimulatedEnvironment(1);
    cluster = new CheckedCluster(environment, 2, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    cluster.managers().forEach(manager -> manager.setBackupNodes(nodes));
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
        .setSource("data").setTarget("/data").getVolumeOptionsBuilder().putLabels(BackupLabels.SCHEDULE, "@every 10m");
    SimulatedManager leader = cluster.leader().orElseThrow();
    leader.homes().orElseThrow().createHomes(CreateHomesRequest.newBuilder().addGroups(HomeGroup.newBuilder().addNames("data"))
        .build(), answers.then(_ -> leader.control().orElseThrow()
            .createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(_ -> { }))));
    advance(SETTLE_TIME);
  }

  private void loseLeader() {
    SimulatedManager lost = cluster.leader().orElseThrow();
    cluster.crash(lost);
    cluster.group().elect((lost.member() + 1) % cluster.managers().size());
  }

  private void reach(Step step) {
    Instant end = environment.now().plus(Duration.ofMinutes(15));
    while (state().getRun().getStep() != step) {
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
    return BackupsFeature.withoutStorage().problems(store().view(), store().view(), now)
        .filter(problem -> problem.getId().equals("data")).map(problem -> problem.getName() + ": " + problem.getText()).findAny();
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
