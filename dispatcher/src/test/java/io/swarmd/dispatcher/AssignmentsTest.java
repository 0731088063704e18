package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Assignment;
import io.swarmd.api.AssignmentChange;
import io.swarmd.api.AssignmentChange.AssignmentAction;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ResourceReference;
import io.swarmd.api.ResourceType;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TasksMessage;
import io.swarmd.dispatcher.stream.Refusal.Reason;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which tasks are sent to a node, and when. */
class AssignmentsTest {

  private static final Duration QUIET = Duration.ofMillis(250);
  private static final int IN_A_ROW = DispatcherSettings.standard().assignments().inARow();

  private final DispatcherFixture fixture = new DispatcherFixture(Samples.node("n1", NodeStatus.State.READY),
      Samples.secret("s1"), Samples.secret("s2"), Samples.config("c1"));
  private String session;
  private RecordingOutlet<AssignmentsMessage> ofOne;

  @BeforeEach
  void register() {
    session = fixture.sessionId("n1");
  }

  /** The contents of a message, for example {@code UPDATE task t1}. */
  private static List<String> contents(AssignmentsMessage message) {
    return message.getChangesList().stream().map(AssignmentsTest::contents).toList();
  }

  private static String contents(AssignmentChange change) {
    Assignment object = change.getAssignment();
    return change.getAction() + " " + switch (object.getItemCase()) {
      case TASK -> "task " + object.getTask().getId();
      case SECRET -> "secret " + object.getSecret().getId();
      case CONFIG -> "config " + object.getConfig().getId();
      default -> throw new AssertionError(object);
    };
  }

  private RecordingOutlet<AssignmentsMessage> opened() {
    RecordingOutlet<AssignmentsMessage> outlet = fixture.assignments("n1", session);
    assertThat(outlet.take()).hasSize(1);
    fixture.environment.runFor(QUIET);
    return outlet;
  }

  private List<String> saidWithin(RecordingOutlet<AssignmentsMessage> outlet) {
    fixture.environment.runFor(QUIET);
    return outlet.take().stream().flatMap(message -> contents(message).stream()).toList();
  }

  private static Task task(String id, TaskState state) {
    return Samples.task(id, "n1", state);
  }

  @Test
  @Tag("dispatch-24")
  void theFirstMessageIsCompleteEvenWhenEmpty() {
    assertThat(fixture.assignments("n1", session).messages()).containsExactly(AssignmentsMessage.newBuilder()
        .setType(AssignmentsMessage.Type.COMPLETE).setResultsIn("1").build());
  }

  @Test
  @Tag("dispatch-25")
  void allAssignedTasksAreListedAndDependenciesOfThoseStillAlive() {
    fixture.commit(
        task("new", TaskState.NEW), task("pending", TaskState.PENDING), task("assigned", TaskState.ASSIGNED),
        Samples.using(task("running", TaskState.RUNNING), List.of("s1"), List.of()),
        Samples.using(task("failed", TaskState.FAILED), List.of("s2"), List.of("c1")),
        Samples.task("elsewhere", "n2", TaskState.RUNNING));

    assertThat(contents(fixture.assignments("n1", session).last())).containsExactlyInAnyOrder(
        "UPDATE task assigned", "UPDATE task running", "UPDATE secret s1", "UPDATE task failed");
  }

  @Test
  @Tag("dispatch-26")
  void aChangeOfStatusAloneIsNotSent() {
    fixture.commit(task("t1", TaskState.RUNNING));
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(task("t1", TaskState.FAILED));
    assertThat(saidWithin(outlet)).isEmpty();
  }

  /** If a task changes while an Engine prepares it, the Engine stops and may reject the task. */
  @Test
  void aDockerEngineIsToldToStartOnceItHasPrepared() {
    assertThat(toldWhilePreparing(NodeDescription.getDefaultInstance())).containsExactly(TaskState.READY);
    fixture.commit(wanting(TaskState.RUNNING, TaskState.READY));
    assertThat(desired()).containsExactly(TaskState.RUNNING);
  }

  @Test
  void aNodeOfOursIsToldToStartAtOnce() {
    NodeDescription.Builder ours = NodeDescription.newBuilder();
    ours.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "process");
    assertThat(toldWhilePreparing(ours.build())).containsExactly(TaskState.READY, TaskState.RUNNING);
  }

  @Test
  void aDockerEngineIsToldToStopWhileItPrepares() {
    toldWhilePreparing(NodeDescription.getDefaultInstance());
    fixture.commit(wanting(TaskState.SHUTDOWN, TaskState.PREPARING));
    assertThat(desired()).containsExactly(TaskState.SHUTDOWN);
  }

  private static Task wanting(TaskState desired, TaskState state) {
    return task("t1", state).toBuilder().setDesiredState(desired).build();
  }

  private List<TaskState> toldWhilePreparing(NodeDescription description) {
    fixture.commit(fixture.node("n1").toBuilder().setDescription(description).build());
    ofOne = opened();
    fixture.commit(wanting(TaskState.READY, TaskState.ASSIGNED));
    List<TaskState> states = new ArrayList<>(desired());
    fixture.commit(wanting(TaskState.READY, TaskState.PREPARING));
    fixture.commit(wanting(TaskState.RUNNING, TaskState.PREPARING));
    states.addAll(desired());
    return states;
  }

  /** The desired states that the node received. */
  private List<TaskState> desired() {
    fixture.environment.runFor(QUIET);
    return ofOne.take().stream().flatMap(message -> message.getChangesList().stream())
        .map(change -> change.getAssignment().getTask().getDesiredState()).toList();
  }

  @Test
  @Tag("dispatch-27")
  void theLastUserOfASecretTakesItAway() {
    Task user = Samples.using(task("t1", TaskState.RUNNING), List.of("s1"), List.of());
    fixture.commit(user);
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(Samples.in(user, TaskState.FAILED));
    assertThat(saidWithin(outlet)).containsExactly("REMOVE secret s1");
  }

  @Test
  void aTerminalStateReleasesDependenciesAlsoWhenMoreChangedWithIt() {
    Task user = Samples.using(task("t1", TaskState.RUNNING), List.of("s1"), List.of());
    fixture.commit(user);
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(Samples.in(user, TaskState.SHUTDOWN).toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
    assertThat(saidWithin(outlet)).containsExactlyInAnyOrder("REMOVE secret s1", "UPDATE task t1");
  }

  @Test
  @Tag("dispatch-28")
  void aConfigGoesWithItsLastUser() {
    Task one = Samples.using(task("t1", TaskState.RUNNING), List.of(), List.of("c1"));
    Task two = Samples.using(task("t2", TaskState.RUNNING), List.of(), List.of("c1"));
    fixture.commit(one, two);
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(Samples.in(one, TaskState.FAILED));
    assertThat(saidWithin(outlet)).isEmpty();
    fixture.commit(Samples.in(two, TaskState.FAILED));
    assertThat(saidWithin(outlet)).containsExactly("REMOVE config c1");
  }

  @Test
  @Tag("dispatch-29")
  void aSecretReferredToBothWaysIsSentOnceAndBeforeItsTask() {
    Task.Builder both = Samples.using(task("t1", TaskState.ASSIGNED), List.of("s1"), List.of()).toBuilder();
    both.getSpecBuilder().addResourceReferences(ResourceReference.newBuilder()
        .setResourceId("s1").setResourceType(ResourceType.SECRET));
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(both.build());
    assertThat(saidWithin(outlet)).containsExactly("UPDATE secret s1", "UPDATE task t1");
  }

  @Test
  @Tag("dispatch-30")
  void aMissingSecretIsLeftOutAndTakenAwayAllTheSame() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(Samples.using(task("t1", TaskState.ASSIGNED), List.of("missing"), List.of()));
    assertThat(saidWithin(outlet)).containsExactly("UPDATE task t1");
    fixture.store.delete(Table.TASK, "t1");
    assertThat(saidWithin(outlet)).containsExactlyInAnyOrder("REMOVE task t1", "REMOVE secret missing");
  }

  @Test
  @Tag("dispatch-31")
  void changesOfSecretsAreNotSent() {
    fixture.commit(Samples.using(task("t1", TaskState.RUNNING), List.of("s1"), List.of()));
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(Samples.secret("s1").toBuilder().setInternal(true).build());
    fixture.store.delete(Table.SECRET, "s1");
    assertThat(saidWithin(outlet)).isEmpty();
  }

  @Test
  @Tag("dispatch-32")
  void anAssignedTaskIsSentAgainWheneverItIsTouched() {
    fixture.commit(task("t1", TaskState.ASSIGNED));
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(task("t1", TaskState.ASSIGNED));
    assertThat(saidWithin(outlet)).containsExactly("UPDATE task t1");
  }

  @Test
  @Tag("dispatch-33")
  void fewChangesAreSentAtOnceAndABurstInFewMessages() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    for (int few = 0; few < IN_A_ROW; few++) {
      fixture.commit(task("few" + few, TaskState.ASSIGNED));
      assertThat(outlet.take()).hasSize(1);
    }

    IntStream.range(0, 250).forEach(i -> fixture.commit(task("t" + i, TaskState.ASSIGNED)));
    fixture.environment.runFor(QUIET);
    List<AssignmentsMessage> burst = outlet.take();
    assertThat(burst).extracting(AssignmentsMessage::getChangesCount).containsExactly(100, 100, 50);
    assertThat(burst).extracting(AssignmentsMessage::getAppliesTo).containsExactly("9", "10", "11");
    assertThat(burst).extracting(AssignmentsMessage::getResultsIn).containsExactly("10", "11", "12");
    assertThat(burst).allMatch(message -> message.getType() == AssignmentsMessage.Type.INCREMENTAL);
  }

  @Test
  void changesInOneTransactionComeInMessagesOfAtMostAHundred() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(IntStream.range(0, 250).mapToObj(i -> task("t" + i, TaskState.ASSIGNED)).toArray(Task[]::new));
    assertThat(outlet.take()).extracting(AssignmentsMessage::getChangesCount).containsExactly(100, 100, 50);
  }

  @Test
  @Tag("dispatch-34")
  void whatIsCreatedAndDeletedWithinThePauseIsOneRemoval() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    IntStream.range(0, IN_A_ROW).forEach(before -> fixture.commit(task("before" + before, TaskState.ASSIGNED)));
    outlet.take();

    fixture.commit(task("t1", TaskState.ASSIGNED));
    fixture.commit(task("t1", TaskState.ACCEPTED));
    fixture.store.delete(Table.TASK, "t1");
    fixture.environment.runFor(QUIET);

    assertThat(outlet.take()).singleElement().satisfies(message -> {
      assertThat(contents(message)).containsExactly("REMOVE task t1");
      assertThat(message.getChanges(0).getAssignment().getTask()).isEqualTo(Task.newBuilder().setId("t1").build());
      assertThat(message.getChanges(0).getAction()).isEqualTo(AssignmentAction.REMOVE);
    });
  }

  @Test
  @Tag("dispatch-38")
  void oldAgentsGetWholeLists() {
    RecordingOutlet<TasksMessage> outlet = new RecordingOutlet<>();
    fixture.dispatcher.openTasks("n1", session, outlet);
    fixture.environment.runFor(QUIET);
    assertThat(outlet.take()).containsExactly(TasksMessage.getDefaultInstance());

    fixture.commit(task("t1", TaskState.RUNNING), task("t2", TaskState.RUNNING));
    fixture.environment.runFor(QUIET);
    assertThat(outlet.take()).extracting(TasksMessage::getTasksCount).containsExactly(2);

    fixture.commit(task("t1", TaskState.RUNNING).toBuilder().setDesiredState(TaskState.SHUTDOWN).build());
    fixture.environment.runFor(QUIET);
    assertThat(outlet.take()).extracting(TasksMessage::getTasksCount).containsExactly(2);

    fixture.commit(task("t2", TaskState.FAILED));
    fixture.environment.runFor(QUIET);
    assertThat(outlet.take()).isEmpty();

    fixture.store.delete(Table.TASK, "t1");
    fixture.environment.runFor(QUIET);
    assertThat(outlet.take()).extracting(TasksMessage::getTasksCount).containsExactly(1);
  }

  @Test
  @Tag("dispatch-39")
  void taskStreamsNeedTheSession() {
    assertThat(fixture.assignments("n1", "other").ended()).contains(Reason.SESSION_INVALID);
    RecordingOutlet<TasksMessage> tasks = new RecordingOutlet<>();
    fixture.dispatcher.openTasks("n1", "", tasks);
    fixture.environment.runDue();
    assertThat(tasks.ended()).contains(Reason.SESSION_INVALID);
  }

  @Test
  void whileTheTransportIsFullChangesCollapse() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    outlet.blocked(true);
    for (int i = 0; i < 10; i++) {
      fixture.commit(task("t1", TaskState.ASSIGNED));
    }
    assertThat(saidWithin(outlet)).isEmpty();

    outlet.blocked(false);
    fixture.streams.getLast().ready();
    assertThat(saidWithin(outlet)).containsExactly("UPDATE task t1");
  }

  @Test
  void aCancelledStreamIsForgotten() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.streams.getLast().cancel();
    fixture.commit(task("t1", TaskState.ASSIGNED));
    assertThat(saidWithin(outlet)).isEmpty();
  }

  @Test
  void aNewSessionEndsTheStreamsOfTheOld() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.sessionId("n1");
    assertThat(outlet.ended()).contains(Reason.SESSION_INVALID);
  }

  @Test
  @Tag("longer")
  void aThousandNodesOfFiftyTasksAreEachToldOnlyTheirOwn() {
    List<RecordingOutlet<AssignmentsMessage>> outlets = new ArrayList<>();
    for (int node = 0; node < 1_000; node++) {
      fixture.commit(Samples.node("m" + node, NodeStatus.State.UNKNOWN));
      outlets.add(fixture.assignments("m" + node, fixture.sessionId("m" + node)));
    }
    outlets.forEach(RecordingOutlet::take);
    fixture.environment.runFor(QUIET);
    for (int round = 0; round < 50; round++) {
      int slot = round;
      fixture.commit(IntStream.range(0, 1_000).mapToObj(
          node -> Samples.task("t" + node + "-" + slot, "m" + node, TaskState.ASSIGNED)).toArray(Task[]::new));
    }
    fixture.environment.runFor(QUIET);
    assertThat(outlets).allSatisfy(outlet -> {
      assertThat(outlet.messages()).hasSizeLessThanOrEqualTo(IN_A_ROW + 1);
      assertThat(outlet.messages().stream().mapToInt(AssignmentsMessage::getChangesCount).sum()).isEqualTo(50);
    });
  }
}
