package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeStatus;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.api.UpdateTaskStatusRequest.TaskStatusUpdate;
import io.swarmd.api.UpdateVolumeStatusRequest;
import io.swarmd.api.UpdateVolumeStatusRequest.VolumeStatusUpdate;
import io.swarmd.dispatcher.stream.Refusal.Reason;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which task reports are accepted, and when they are acknowledged. */
class StatusReportTest {

  private final DispatcherFixture fixture = new DispatcherFixture(
      Samples.node("n1", NodeStatus.State.READY),
      Samples.task("own", "n1", TaskState.STARTING),
      Samples.task("ended", "n1", TaskState.SHUTDOWN),
      Samples.task("foreign", "n2", TaskState.STARTING));
  private String session;

  @BeforeEach
  void register() {
    session = fixture.sessionId("n1");
  }

  @Test
  @Tag("dispatch-18")
  void aReportOnAnothersTaskRefusesTheWholeCall() {
    CompletableFuture<Void> answer = fixture.report("n1", session, Map.of(
        "own", Samples.status(TaskState.RUNNING), "foreign", Samples.status(TaskState.RUNNING)));

    assertThat(DispatcherFixture.refusal(answer)).isEqualTo(Reason.FOREIGN_TASK);
    assertThat(fixture.state("own")).isEqualTo(TaskState.STARTING);
    assertThat(fixture.state("foreign")).isEqualTo(TaskState.STARTING);
  }

  @Test
  @Tag("dispatch-19")
  void aTaskNeverGoesBack() {
    assertThat(fixture.report("n1", session, Map.of("ended", Samples.status(TaskState.RUNNING)))).isCompleted();
    assertThat(fixture.state("ended")).isEqualTo(TaskState.SHUTDOWN);

    TaskStatus withError = Samples.status(TaskState.SHUTDOWN).toBuilder().setErr("killed").build();
    fixture.report("n1", session, Map.of("ended", withError));
    assertThat(fixture.task("ended").getStatus().getErr()).isEqualTo("killed");
  }

  @Test
  @Tag("dispatch-20")
  void unknownTasksAndMissingStatusesArePassedOver() {
    long version = fixture.store.view().version();
    UpdateTaskStatusRequest request = UpdateTaskStatusRequest.newBuilder().setSessionId(session)
        .addUpdates(TaskStatusUpdate.newBuilder().setTaskId("no such").setStatus(Samples.status(TaskState.RUNNING)))
        .addUpdates(TaskStatusUpdate.newBuilder().setTaskId("own"))
        .build();
    CompletableFuture<Void> answer = fixture.dispatcher.updateTaskStatus("n1", request);
    fixture.environment.runDue();

    assertThat(answer).isCompleted();
    assertThat(fixture.store.view().version()).isEqualTo(version);
  }

  @Test
  @Tag("dispatch-21")
  void aStoredReportNamesTheLeaderAndItsTime() {
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));

    TaskStatus stored = fixture.task("own").getStatus();
    assertThat(stored.getState()).isEqualTo(TaskState.RUNNING);
    assertThat(stored.getAppliedBy()).isEqualTo("manager-1");
    assertThat(stored.getAppliedAt().getSeconds()).isEqualTo(fixture.environment.now().getEpochSecond());
  }

  /** The machine may have restarted or the program ended by itself, while no agent was running to report it. */
  @Test
  void aTaskThatIsFoundEndedInANewSessionIsMarked() {
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    fixture.environment.runFor(Duration.ofSeconds(9));
    String next = fixture.sessionId("n1");
    fixture.environment.runFor(Duration.ofSeconds(1));
    fixture.report("n1", next, Map.of("own", Samples.status(TaskState.FAILED)));
    assertThat(fixture.task("own").getStatus().getNodeWasAway()).isTrue();
    long version = fixture.store.view().version();
    fixture.report("n1", next, Map.of("own", Samples.status(TaskState.FAILED)));
    assertThat(fixture.store.view().version()).as("repeated").isEqualTo(version);
  }

  @Test
  void anExitThatIsReportedInTwoStepsIsMarked() {
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    fixture.environment.runFor(Duration.ofSeconds(9));
    String next = fixture.sessionId("n1");
    fixture.report("n1", next,
        Map.of("own", Samples.status(TaskState.RUNNING).toBuilder().setMessage("not serving: exited").build()));
    fixture.report("n1", next, Map.of("own", Samples.status(TaskState.FAILED)));
    assertThat(fixture.task("own").getStatus().getNodeWasAway()).isTrue();
  }

  /** The clock of the next leader may be behind as well. */
  @Test
  void aTaskThatIsFoundEndedIsMarkedAlthoughTheClockWasSetBack() {
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    fixture.environment.runFor(Duration.ofSeconds(9));
    fixture.environment.shiftWallClock(Duration.ofHours(-1));
    fixture.report("n1", fixture.sessionId("n1"), Map.of("own", Samples.status(TaskState.FAILED)));
    assertThat(fixture.task("own").getStatus().getNodeWasAway()).isTrue();
  }

  /** The machine lost power before the start was reported. A task that could not be prepared is at fault itself. */
  @ParameterizedTest
  @CsvSource({"FAILED, true", "REJECTED, false"})
  void aTaskThatWasLastHeardOfAsPreparingIsMarkedIfItHadStarted(TaskState end, boolean marked) {
    fixture.store.commit(Samples.task("early", "n1", TaskState.ASSIGNED));
    fixture.report("n1", session, Map.of("early", Samples.status(TaskState.PREPARING)));
    fixture.environment.runFor(Duration.ofSeconds(9));
    fixture.report("n1", fixture.sessionId("n1"), Map.of("early", Samples.status(end)));
    assertThat(fixture.task("early").getStatus().getNodeWasAway()).isEqualTo(marked);
  }

  /** The node ran the task while there was no leader, and lost power before any report was stored. */
  @Test
  void aTaskThatWasNeverHeardOfIsMarkedIfItHadStarted() {
    fixture.store.commit(Samples.task("early", "n1", TaskState.ASSIGNED));
    fixture.environment.runFor(Duration.ofSeconds(9));
    fixture.report("n1", fixture.sessionId("n1"), Map.of("early", Samples.status(TaskState.FAILED)));
    assertThat(fixture.task("early").getStatus().getNodeWasAway()).isTrue();
  }

  @Test
  void aTaskThatIsAssignedInThisSessionAndFailsAtOnceIsNotMarked() {
    fixture.environment.runFor(Duration.ofSeconds(1));
    fixture.store.commit(Samples.task("late", "n1", TaskState.ASSIGNED));
    fixture.report("n1", session, Map.of("late", Samples.status(TaskState.FAILED)));
    assertThat(fixture.task("late").getStatus().getNodeWasAway()).isFalse();
  }

  @Test
  void aTaskThatEndsWhileItsNodeIsThereIsNotMarked() {
    fixture.environment.runFor(Duration.ofSeconds(1));
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    fixture.environment.runFor(Duration.ofSeconds(1));
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.FAILED)));
    assertThat(fixture.task("own").getStatus().getNodeWasAway()).isFalse();
  }

  @Test
  void aRepeatedReportWritesNothing() {
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    long version = fixture.store.view().version();
    assertThat(fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)))).isCompleted();
    assertThat(fixture.store.view().version()).isEqualTo(version);
  }

  @Test
  void aReportIsAnsweredOnlyOnceStored() {
    fixture.store.group().isolate(0);
    CompletableFuture<Void> answer = fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    assertThat(answer).isNotDone();

    fixture.store.group().heal(0);
    fixture.environment.runDue();
    assertThat(answer).isCompleted();
    assertThat(fixture.state("own")).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void whatComesWhileOneTransactionIsUnderWayGoesIntoTheNextTogether() {
    fixture.store.group().isolate(0);
    fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    long version = fixture.store.view().version();
    CompletableFuture<Void> one =
        fixture.report("n1", session, Map.of("own", Samples.status(TaskState.COMPLETE)));
    CompletableFuture<Void> late = fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    CompletableFuture<Void> other = fixture.report("n1", session,
        Map.of("ended", Samples.status(TaskState.SHUTDOWN).toBuilder().setErr("x").build()));

    fixture.store.group().heal(0);
    fixture.environment.runDue();

    assertThat(one).isCompleted();
    assertThat(late).isCompleted();
    assertThat(other).isCompleted();
    assertThat(fixture.state("own")).isEqualTo(TaskState.COMPLETE);
    assertThat(fixture.store.view().version()).isEqualTo(version + 2);
  }

  @Test
  void aReportWhoseLeadershipIsLostFails() {
    fixture.store.group().isolate(0);
    CompletableFuture<Void> answer = fixture.report("n1", session, Map.of("own", Samples.status(TaskState.RUNNING)));
    fixture.store.group().depose();
    fixture.environment.runDue();
    assertThat(DispatcherFixture.refusal(answer)).isEqualTo(Reason.STOPPED);
  }

  @Test
  void reportsNeedTheSession() {
    assertThat(DispatcherFixture.refusal(fixture.report("n1", "", Map.of()))).isEqualTo(Reason.SESSION_INVALID);
    assertThat(DispatcherFixture.refusal(fixture.report("n2", session, Map.of()))).isEqualTo(Reason.NODE_NOT_REGISTERED);
    assertThat(DispatcherFixture.refusal(fixture.dispatcher.updateVolumeStatus("n1",
        UpdateVolumeStatusRequest.getDefaultInstance()))).isEqualTo(Reason.SESSION_INVALID);
  }

  @Test
  void unknownVolumesArePassedOver() {
    CompletableFuture<Void> answer = fixture.dispatcher.updateVolumeStatus("n1", UpdateVolumeStatusRequest.newBuilder()
        .setSessionId(session).addUpdates(VolumeStatusUpdate.newBuilder().setId("v").setUnpublished(true)).build());
    fixture.environment.runDue();
    assertThat(answer).isCompleted();
  }
}
