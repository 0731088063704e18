package io.swarmd.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.AssignmentChange;
import io.swarmd.api.AssignmentsMessage;
import io.swarmd.api.Driver;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.dispatcher.secret.ProvidedSecret;
import io.swarmd.dispatcher.secret.SecretProvider;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Secrets whose values come from a driver. */
class DriverSecretsTest {

  private static final Duration QUIET = Duration.ofMillis(250);

  /** A request to the driver, which the test answers. */
  private record Question(Secret secret, Task task, CompletableFuture<ProvidedSecret> answer) {}

  private final List<Question> questions = new ArrayList<>();
  private final SecretProvider driver = (secret, task) -> {
    Question question = new Question(secret, task, new CompletableFuture<>());
    questions.add(question);
    return question.answer();
  };
  private final DispatcherFixture fixture = new DispatcherFixture(driver, Samples.node("n1", NodeStatus.State.READY),
      Samples.secret("plain"), driven("vaulted"));
  private String session;

  private static Secret driven(String id) {
    Secret.Builder secret = Samples.secret(id).toBuilder();
    secret.getSpecBuilder().clearData().setDriver(Driver.newBuilder().setName("vault"));
    return secret.build();
  }

  @BeforeEach
  void register() {
    session = fixture.sessionId("n1");
  }

  private static Task user(String id, TaskState state) {
    return Samples.using(Samples.task(id, "n1", state), List.of("vaulted", "plain"), List.of());
  }

  private RecordingOutlet<AssignmentsMessage> opened() {
    RecordingOutlet<AssignmentsMessage> outlet = fixture.assignments("n1", session);
    fixture.environment.runFor(QUIET);
    outlet.take();
    return outlet;
  }

  private void answer(int question, ProvidedSecret answer) {
    questions.get(question).answer().complete(answer);
    fixture.environment.runFor(QUIET);
  }

  private static ProvidedSecret value(String text, boolean forOneTask) {
    return new ProvidedSecret(ByteString.copyFromUtf8(text), forOneTask);
  }

  private List<AssignmentChange> changes(RecordingOutlet<AssignmentsMessage> outlet) {
    fixture.environment.runFor(QUIET);
    return outlet.take().stream().flatMap(message -> message.getChangesList().stream()).toList();
  }

  private static List<String> contents(List<AssignmentChange> changes) {
    return changes.stream().map(change -> change.getAction() + " "
        + (change.getAssignment().hasSecret()
            ? "secret " + change.getAssignment().getSecret().getId()
            : "task " + change.getAssignment().getTask().getId())).toList();
  }

  @Test
  @Tag("dispatch-35")
  void aSecretForOneTaskTravelsAndGoesUnderTheTasksName() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(user("t1", TaskState.ASSIGNED), user("t2", TaskState.ASSIGNED));
    assertThat(contents(changes(outlet))).isEmpty();
    answer(0, value("one", true));
    answer(1, value("two", true));

    List<AssignmentChange> sent = changes(outlet);
    assertThat(contents(sent)).containsExactly(
        "UPDATE secret vaulted.t1", "UPDATE secret plain", "UPDATE task t1",
        "UPDATE secret vaulted.t2", "UPDATE task t2");
    Secret first = sent.getFirst().getAssignment().getSecret();
    assertThat(first.getInternal()).isTrue();
    assertThat(first.getSpec().getData().toStringUtf8()).isEqualTo("one");

    fixture.commit(Samples.in(user("t1", TaskState.ASSIGNED), TaskState.FAILED));
    List<AssignmentChange> ended = changes(outlet);
    assertThat(contents(ended)).containsExactly("REMOVE secret vaulted.t1");
    assertThat(ended.getFirst().getAssignment().getSecret())
        .isEqualTo(Secret.newBuilder().setId("vaulted.t1").build());
  }

  @Test
  void aNewTaskGetsTheNewValueAlsoIfTheOldMayBeReused() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(user("t1", TaskState.ASSIGNED));
    answer(0, value("old", false));
    changes(outlet);
    fixture.commit(user("t2", TaskState.ASSIGNED));
    answer(1, value("new", false));
    List<AssignmentChange> sent = changes(outlet);
    assertThat(contents(sent)).containsExactly("UPDATE secret vaulted.t2", "UPDATE task t2");
    assertThat(sent.getFirst().getAssignment().getSecret().getSpec().getData().toStringUtf8()).isEqualTo("new");
  }

  @Test
  @Tag("dispatch-36")
  void aDriverThatFailsRejectsItsTaskAlone() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(user("t1", TaskState.ASSIGNED), Samples.task("t2", "n1", TaskState.ASSIGNED));
    assertThat(contents(changes(outlet))).containsExactly("UPDATE task t2");
    questions.getFirst().answer().completeExceptionally(new IllegalStateException("the vault is sealed"));
    assertThat(contents(changes(outlet))).containsExactly("UPDATE task t1");
    assertThat(fixture.task("t1").getStatus().getErr()).isEqualTo("secret vaulted is missing: the vault is sealed");
    assertThat(fixture.task("t1").getStatus().getState()).isEqualTo(TaskState.REJECTED);
    assertThat(questions).hasSize(1);
  }

  @Test
  void aDriverThatDoesNotAnswerIsShownAndThenGivenUp() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(user("t1", TaskState.ASSIGNED));
    fixture.environment.runFor(Duration.ofSeconds(29));
    assertThat(changes(outlet)).isEmpty();
    assertThat(fixture.task("t1").getStatus().getErr()).isEqualTo("waits for secret vaulted from secret driver \"vault\"");
    fixture.environment.runFor(Duration.ofSeconds(2));
    assertThat(fixture.task("t1").getStatus().getErr())
        .isEqualTo("secret vaulted is missing: secret driver \"vault\" has not responded within 30 s");
    assertThat(questions.getFirst().answer()).as("the call is ended").isDone();
  }

  @Test
  void aStreamOpensAtOnceAndValuesFollow() {
    fixture.commit(user("runs", TaskState.RUNNING), user("ready", TaskState.PREPARING), user("new", TaskState.ASSIGNED));
    RecordingOutlet<AssignmentsMessage> outlet = fixture.assignments("n1", session);
    assertThat(contents(changes(outlet)))
        .containsExactlyInAnyOrder("UPDATE secret plain", "UPDATE task runs", "UPDATE task ready");
    assertThat(questions).extracting(question -> question.task().getId()).containsExactlyInAnyOrder("ready", "new");
    answer(0, value("v", true));
    answer(1, value("w", true));
    assertThat(contents(changes(outlet)))
        .containsExactlyInAnyOrder("UPDATE secret vaulted.ready", "UPDATE secret vaulted.new", "UPDATE task new");
    fixture.assignments("n1", session);
    assertThat(questions).hasSize(2);
  }

  @Test
  void aTaskThatGoesWhileItsSecretsAreFetchedIsNotTold() {
    RecordingOutlet<AssignmentsMessage> outlet = opened();
    fixture.commit(user("t1", TaskState.ASSIGNED));
    fixture.store.delete(Table.TASK, "t1");
    answer(0, value("v", false));
    assertThat(contents(changes(outlet))).isEmpty();
  }

  @Test
  void withoutAnyDriverTheReasonIsToldToo() {
    DispatcherFixture plain = new DispatcherFixture(
        Samples.node("n1", NodeStatus.State.READY), Samples.secret("plain"), driven("vaulted"));
    RecordingOutlet<AssignmentsMessage> outlet = plain.assignments("n1", plain.sessionId("n1"));
    plain.commit(user("t1", TaskState.ASSIGNED));
    plain.environment.runFor(QUIET);
    assertThat(outlet.messages()).isNotEmpty();
    assertThat(plain.task("t1").getStatus().getErr())
        .isEqualTo("secret vaulted is missing: there is no secret driver \"vault\" on this manager");
  }
}
