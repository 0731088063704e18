package io.swarmd.orchestrator.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Team;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.log.PastTasks;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.orchestrator.TaskOrchestrator;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ControlLoop;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Duration;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Schedules and the orchestrator together. The clock begins at noon. */
class SchedulesTest {

  private static final String JOB = "j";

  final LoopRig rig = new LoopRig(new CombinedLoop(new Schedules(), new TaskOrchestrator(new SimulatedEnvironment(1))));

  /** Two control loops as one. */
  private static final class CombinedLoop implements ControlLoop {

    private final List<ControlLoop> loops;
    private final IdentityHashMap<Unit, ControlLoop> owners = new IdentityHashMap<>();

    CombinedLoop(ControlLoop... loops) {
      this.loops = List.of(loops);
    }

    @Override
    public String name() {
      return "together";
    }

    @Override
    public Interest interest() {
      return Interest.in(Table.NODE, Table.SERVICE, Table.TASK);
    }

    @Override
    public List<Unit> start(StoreView snapshot, Instant now) {
      return all(loop -> loop.start(snapshot, now));
    }

    @Override
    public List<Unit> onCommit(ChangeSet committed, Instant now) {
      return all(loop -> {
        ChangeSet followed = new ChangeSet(committed.version(), committed.changes().stream()
            .filter(change -> loop.interest().follows().contains(change.table())).toList(), committed.after());
        return followed.changes().stream().anyMatch(change -> loop.isWokenBy(change, committed.after()))
            ? loop.onCommit(followed, now) : List.of();
      });
    }

    @Override
    public List<Unit> onTimer(StoreView snapshot, Instant now) {
      return all(loop -> loop.nextWake().filter(wake -> !wake.isAfter(now)).isPresent()
          ? loop.onTimer(snapshot, now) : List.of());
    }

    @Override
    public List<Unit> onOutcome(Unit unit, Outcome outcome, StoreView snapshot, Instant now) {
      return all(loop -> loop == owners.get(unit) ? loop.onOutcome(unit, outcome, snapshot, now) : List.of());
    }

    private List<Unit> all(Function<ControlLoop, List<Unit>> call) {
      return loops.stream().flatMap(loop -> call.apply(loop).stream().peek(unit -> owners.put(unit, loop))).toList();
    }

    @Override
    public Optional<Instant> nextWake() {
      return loops.stream().flatMap(loop -> loop.nextWake().stream()).min(Instant::compareTo);
    }
  }

  private static Service labelled(Service service, String... labels) {
    Service.Builder labelled = service.toBuilder();
    for (int i = 0; i < labels.length; i += 2) {
      labelled.getSpecBuilder().getAnnotationsBuilder().putLabels(labels[i], labels[i + 1]);
    }
    return labelled.build();
  }

  private static Service without(Service service, String label) {
    Service.Builder changed = service.toBuilder();
    changed.getSpecBuilder().getAnnotationsBuilder().removeLabels(label);
    return changed.build();
  }

  private static Service nightly() {
    return labelled(TestObjects.replicatedJob(JOB, 1, 1), "swarmd.schedule", "0 3 * * *");
  }

  private void given(Service service) {
    rig.given(TestObjects.node("n1"), TestObjects.node("n2")).start().create(service).settle();
  }

  private Stream<Task> live() {
    return rig.tasks(JOB).filter(task -> TaskStates.wanted(task) && !TaskStates.terminal(task));
  }

  private void end(TaskState state) {
    live().toList().forEach(task -> rig.report(task.getId(), state));
    rig.settle();
  }

  private Instant lastExecution() {
    return WireTime.instant(rig.service(JOB).getJobStatus().getLastExecution());
  }

  @Test
  @Tag("automation-1")
  void aJobWaitsForItsFirstTimeAndSaysSo() {
    given(nightly());
    rig.pass(Duration.ofHours(14));
    assertThat(rig.tasks(JOB)).isEmpty();
    assertThat(rig.service(JOB).getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
    assertThat(rig.service(JOB).getUpdateStatus().getMessage()).isEqualTo("next run 2026-03-02T03:00Z");
  }

  @Test
  @Tag("automation-2")
  void itRunsOnceAtEachTime() {
    given(nightly());
    for (int night = 2; night < 9; night++) {
      rig.pass(Duration.ofDays(1));
      assertThat(live()).hasSize(1);
      assertThat(lastExecution()).isEqualTo("2026-03-0" + night + "T03:00:00Z");
      end(TaskState.COMPLETE);
    }
    assertThat(rig.tasks(JOB)).as("earlier runs stay as history").hasSize(7).allMatch(TaskStates::completed);
    assertThat(rig.service(JOB).getUpdateStatus().getMessage()).isEqualTo("next run 2026-03-09T03:00Z");
  }

  @Test
  @Tag("automation-3")
  void aLeaderThatIsLostWithItsWriteLeavesOneRun() {
    for (boolean written : new boolean[] {true, false}) {
      LoopRig rig = new LoopRig(new CombinedLoop(new Schedules(), new TaskOrchestrator(new SimulatedEnvironment(1))));
      rig.given(TestObjects.node("n1")).start().create(nightly()).settle();
      rig.pass(Duration.ofHours(15).minusMillis(1));
      rig.tick();
      rig.update(Table.SERVICE, JOB, service -> labelled(service, "a", "b"));
      assertThat(rig.inFlight()).as("the run is decided on").hasSize(1);
      rig.loseOutcome(rig.inFlight().getFirst(), written);
      rig.start().pass(Duration.ofHours(3));
      assertThat(rig.tasks(JOB)).hasSize(1);
      assertThat(rig.service(JOB).getJobStatus().getJobIteration().getIndex()).isEqualTo(1);
    }
  }

  @Test
  @Tag("automation-7")
  void activeRunIsKeptOrReplaced() {
    given(labelled(nightly(), "swarmd.schedule", "@hourly"));
    rig.pass(Duration.ofMinutes(61));
    String first = live().findFirst().orElseThrow().getId();
    rig.pass(Duration.ofHours(5));
    assertThat(live()).extracting(Task::getId).containsExactly(first);
    rig.update(Table.SERVICE, JOB, service -> labelled(service, "swarmd.schedule.overlap", "replace")).settle();
    assertThat(live()).extracting(Task::getId).containsExactly(first);
    rig.pass(Duration.ofHours(1));
    assertThat(live()).hasSize(1).extracting(Task::getId).doesNotContain(first);
    assertThat(rig.task(first).getDesiredState()).isEqualTo(TaskState.SHUTDOWN);
  }

  @Test
  @Tag("automation-13")
  void aDeployChangesTheNextRunOnly() {
    given(TestObjects.withRestart(nightly(), TestObjects.restart(RestartCondition.ON_FAILURE, Duration.ZERO)));
    rig.pass(Duration.ofHours(16));
    rig.update(Table.SERVICE, JOB, service -> TestObjects.withImage(service, "image:2")).settle();
    rig.pass(Duration.ofMinutes(1));
    assertThat(live()).hasSize(1).allMatch(task -> task.getSpec().getContainer().getImage().equals("image:1"));
    end(TaskState.COMPLETE);
    rig.pass(Duration.ofHours(23));
    assertThat(live()).hasSize(1).allMatch(task -> task.getSpec().getContainer().getImage().equals("image:2"));
  }

  private void fix() {
    rig.update(Table.SERVICE, JOB, service -> TestObjects.withImage(service, "image:2")).settle();
  }

  private Stream<String> liveImages() {
    return live().map(task -> task.getSpec().getContainer().getImage());
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aFailingRunIsNotTriedAgainAfterAnUpdate(boolean global, boolean duringTheRestartDelay) {
    Service job = global ? TestObjects.global(JOB) : TestObjects.replicatedJob(JOB, 2, 2);
    given(TestObjects.withRestart(labelled(job, "swarmd.schedule", "@hourly"),
        TestObjects.restart(RestartCondition.ON_FAILURE, Duration.ofSeconds(5))));
    rig.pass(Duration.ofMinutes(61));
    end(TaskState.FAILED);
    rig.pass(Duration.ofSeconds(duringTheRestartDelay ? 1 : 10));
    assertThat(liveImages()).containsExactly("image:1", "image:1");

    fix();
    assertThat(live()).hasSize(duringTheRestartDelay ? 0 : 2);
    end(TaskState.FAILED);
    rig.start().pass(Duration.ofMinutes(10));
    assertThat(live()).isEmpty();

    rig.pass(Duration.ofMinutes(50));
    end(TaskState.FAILED);
    rig.pass(Duration.ofSeconds(10));
    assertThat(liveImages()).as("the new run has its attempts").containsExactly("image:2", "image:2");
  }

  @Test
  void aDeployThatChangesNoTaskLeavesARunItsAttempts() {
    given(nightly());
    rig.pass(Duration.ofHours(16));
    rig.update(Table.SERVICE, JOB, service -> TestObjects.withImage(labelled(service, "a", "b"), "image:1")).settle();
    end(TaskState.FAILED);
    rig.pass(Duration.ofMinutes(1));

    assertThat(live()).hasSize(1);
  }

  @Test
  void stuckRunIsReportedAndReplacedAfterFix() {
    given(labelled(nightly(), "swarmd.schedule", "@hourly"));
    rig.pass(Duration.ofMinutes(61));
    rig.update(Table.TASK, live().findFirst().orElseThrow().getId(), task -> task.toBuilder()
        .setStatus(task.getStatus().toBuilder().setState(TaskState.PENDING).setErr("no suitable node")).build());
    rig.pass(Duration.ofHours(1));
    assertThat(rig.service(JOB).getUpdateStatus().getMessage()).isEqualTo("next run 2026-03-01T15:00Z; skipped "
        + "2026-03-01T14:00Z, as the run started at 2026-03-01T13:00Z had not finished: its tasks fail or cannot start");

    fix();
    rig.pass(Duration.ofHours(1));

    assertThat(liveImages()).containsExactly("image:2");
    assertThat(rig.service(JOB).getUpdateStatus().getMessage()).isEqualTo("next run 2026-03-01T16:00Z");
  }

  @Test
  void tasksNameTheTeamThatMayReadTheirLogsLater() {
    rig.given(Policy.EXTENSION, new Policy(AccessPolicy.newBuilder().addTeams(Team.newBuilder().setName("blue").addStacks("shop"))
        .build()).toResource(Optional.empty()));
    given(labelled(nightly(), Stack.LABEL, "shop"));
    rig.pass(Duration.ofHours(16));
    end(TaskState.FAILED);

    assertThat(rig.tasks(JOB)).extracting(task -> task.getAnnotations().getLabelsOrDefault(PastTasks.TEAM, ""))
        .containsExactly("blue", "blue");
  }

  @Test
  void aForcedUpdateRunsItNow() {
    given(nightly());
    rig.update(Table.SERVICE, JOB, service -> {
      Service.Builder forced = service.toBuilder();
      forced.getSpecBuilder().getTaskBuilder().setForceUpdate(1);
      return forced.build();
    }).settle();
    assertThat(live()).hasSize(1);
    end(TaskState.COMPLETE);
    rig.pass(Duration.ofHours(16));
    assertThat(live()).as("the planned run comes nevertheless").hasSize(1);
  }

  @Test
  void tasksOfOtherServicesEndToo() {
    given(labelled(TestObjects.replicated(JOB, 3), "swarmd.schedule", "@hourly"));
    assertThat(rig.tasks(JOB)).isEmpty();
    rig.pass(Duration.ofMinutes(61));
    assertThat(live()).hasSize(3);
    end(TaskState.FAILED);
    rig.pass(Duration.ofMinutes(30));
    assertThat(live()).isEmpty();
    rig.pass(Duration.ofMinutes(30));
    assertThat(live()).hasSize(3);
  }

  @Test
  void aGlobalServiceRunsOnEveryNode() {
    given(labelled(TestObjects.global(JOB), "swarmd.schedule", "@hourly"));
    assertThat(rig.tasks(JOB)).isEmpty();
    rig.pass(Duration.ofMinutes(61));
    assertThat(live()).extracting(Task::getNodeId).containsExactlyInAnyOrder("n1", "n2");
    end(TaskState.COMPLETE);
    rig.pass(Duration.ofMinutes(30));
    assertThat(live()).isEmpty();
  }

  @Test
  void aServiceMayGetAScheduleAndLoseItAgain() {
    given(TestObjects.replicated(JOB, 2));
    assertThat(live()).hasSize(2);
    rig.update(Table.SERVICE, JOB, service -> labelled(service, "swarmd.schedule", "@hourly")).settle();
    assertThat(live()).isEmpty();
    rig.pass(Duration.ofMinutes(61));
    assertThat(live()).hasSize(2);
    rig.update(Table.SERVICE, JOB, service -> without(service, "swarmd.schedule")).settle();
    assertThat(live()).hasSize(2).noneMatch(Task::hasJobIteration).extracting(Task::getSlot).containsExactly(1L, 2L);
    assertThat(rig.service(JOB).hasScheduledRuns()).isFalse();
  }

  @Test
  @Tag("automation-10")
  void labelsOfSwarmCronjobCount() {
    given(labelled(TestObjects.replicated(JOB, 0), "swarm.cronjob.enable", "true", "swarm.cronjob.schedule", "0 * * * * *",
        "swarm.cronjob.replicas", "2", "swarm.cronjob.skip-running", "true"));
    assertThat(rig.tasks(JOB)).isEmpty();
    rig.pass(Duration.ofSeconds(61));
    assertThat(live()).hasSize(2);
    rig.pass(Duration.ofMinutes(3));
    assertThat(rig.tasks(JOB)).hasSize(2);
  }

  @Test
  @Tag("automation-11")
  void ignoresLabelsWhileSwarmCronjobRuns() {
    Service helper = TestObjects.withImage(TestObjects.replicated("helper", 1), "crazymax/swarm-cronjob:1.14");
    rig.given(helper);
    given(labelled(TestObjects.replicatedJob(JOB, 1, 1), "swarm.cronjob.enable", "true", "swarm.cronjob.schedule", "@hourly"));
    assertThat(live()).as("an ordinary job").hasSize(1);
    end(TaskState.COMPLETE);
    rig.pass(Duration.ofHours(3));
    assertThat(rig.tasks(JOB)).hasSize(1);
    rig.write(tx -> tx.delete(Table.SERVICE, "helper")).pass(Duration.ofMinutes(61));
    assertThat(live()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"swarm-cronjob, DOWN", "ofelia, READY"})
  void ignoresLabelsWhileANodeReportsSwarmCronjob(String laterReport, NodeStatus.State laterState) {
    rig.given(reporting("ofelia,swarm-cronjob", NodeStatus.State.READY));
    given(labelled(TestObjects.replicatedJob(JOB, 1, 1), "swarm.cronjob.enable", "true", "swarm.cronjob.schedule", "@hourly"));
    assertThat(live()).as("an ordinary job").hasSize(1);
    end(TaskState.COMPLETE);
    rig.pass(Duration.ofHours(3));
    assertThat(rig.tasks(JOB)).hasSize(1);
    rig.update(Table.NODE, "other", node -> reporting(laterReport, laterState).toBuilder().setMeta(node.getMeta()).build())
        .pass(Duration.ofMinutes(61));
    assertThat(live()).hasSize(1);
  }

  private static Node reporting(String programs, NodeStatus.State state) {
    Node.Builder node = TestObjects.node("other").toBuilder();
    node.getStatusBuilder().setState(state);
    node.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.controllers", programs);
    return node.build();
  }

  @Test
  @Tag("automation-33")
  void stoppedServiceKeepsUpdatesUntilStarted() {
    given(TestObjects.replicated(JOB, 5));
    rig.update(Table.SERVICE, JOB, service -> labelled(service, "swarmd.stopped", "true")).settle();
    assertThat(live()).isEmpty();
    assertThat(rig.service(JOB).getUpdateStatus().getMessage()).isEqualTo("stopped");
    rig.update(Table.SERVICE, JOB, service -> TestObjects.withImage(service, "image:2")).settle();
    assertThat(live()).isEmpty();
    rig.update(Table.SERVICE, JOB, service -> without(service, "swarmd.stopped")).settle();
    assertThat(live()).hasSize(5).allMatch(task -> task.getSpec().getContainer().getImage().equals("image:2"));
  }

  @Test
  @Tag("automation-34")
  void aGlobalServiceStopsAndStarts() {
    given(TestObjects.global(JOB));
    assertThat(live()).hasSize(2);
    rig.update(Table.SERVICE, JOB, service -> labelled(service, "swarmd.stopped", "true")).settle();
    assertThat(live()).isEmpty();
    rig.create(TestObjects.node("n3")).pass(Duration.ofMinutes(1));
    assertThat(live()).isEmpty();
    rig.update(Table.SERVICE, JOB, service -> without(service, "swarmd.stopped")).settle();
    assertThat(live()).hasSize(3);
  }

  @Test
  void aStoppedServiceWithAScheduleSkipsItsTimes() {
    given(nightly());
    rig.pass(Duration.ofHours(16));
    rig.update(Table.SERVICE, JOB, service -> labelled(service, "swarmd.stopped", "true")).settle();
    assertThat(live()).as("the run ends").isEmpty();
    rig.pass(Duration.ofHours(23).plusMinutes(10));
    rig.update(Table.SERVICE, JOB, service -> without(service, "swarmd.stopped")).settle();
    assertThat(live()).as("what was missed meanwhile is not made up for").isEmpty();
    rig.pass(Duration.ofDays(1));
    assertThat(live()).hasSize(1);
  }
}
