package io.swarmd.orchestrator.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Service;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.service.Stack;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service with two tasks and an hourly command. The clock begins at noon. */
@Tag("automation-12")
class ExecJobsTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final List<String> sent = new ArrayList<>();
  private final List<CompletableFuture<CommandEnd>> ends = new ArrayList<>();
  private final TaskCommands tasks = (taskId, job, command) -> {
    sent.add(taskId + " " + command.getUser() + " " + command.getWordsList());
    ends.add(new CompletableFuture<>());
    return ends.getLast();
  };
  private LoopRig rig = new LoopRig(new ExecJobs(tasks));

  private static Node node(String id, String executor) {
    Node.Builder node = TestObjects.node(id).toBuilder();
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, executor);
    return node.build();
  }

  private static Service labelled(Service service, String label, String value) {
    Service.Builder changed = service.toBuilder();
    changed.getSpecBuilder().getAnnotationsBuilder().putLabels(label, value);
    return changed.build();
  }

  private void given(Node first, Node second) {
    Service.Builder db = TestObjects.replicated("db", 2).toBuilder();
    db.getSpecBuilder().getTaskBuilder().getContainerBuilder().putLabels("ofelia.enabled", "true")
        .putLabels("ofelia.job-exec.tidy.schedule", "@hourly").putLabels("ofelia.job-exec.tidy.command", "rm 'a b'");
    rig.given(first, second, TestObjects.running(db.build(), "t1", 1, first.getId()),
        TestObjects.running(db.build(), "t2", 2, second.getId())).start().create(db.build()).settle();
  }

  private void given() {
    given(node("n1", "docker"), node("n2", "process"));
  }

  private void label(String label, String value) {
    rig.update(Table.SERVICE, "db", service -> labelled(service, label, value)).settle();
  }

  private ScheduledCommand stored() {
    return ExecRuns.of("tidy", rig.view().get(Table.RESOURCE, ExecRuns.resourceId("db")));
  }

  /** A new leader has a new loop, and the state. */
  private void changeLeader(Duration later) {
    LoopRig next = new LoopRig(new ExecJobs(tasks));
    next.pass(Duration.between(next.now(), rig.now()).plus(later));
    Table.ALL.forEach(table -> rig.view().all(table).forEach(next::given));
    rig = next.start();
  }

  @Test
  void itRunsAtItsTimeInOneTaskAndLeavesTheServiceAlone() {
    given();
    Service before = rig.service("db");
    rig.pass(HOUR.minusSeconds(1));
    assertThat(sent).isEmpty();
    rig.pass(Duration.ofSeconds(1));
    assertThat(sent).containsExactly("t1 root [rm, a b]");
    assertThat(stored().hasEnd()).isFalse();
    CommandEnd failed = CommandEnd.newBuilder().setExitCode(3).setOutput("no such file").build();
    ends.getFirst().complete(failed);
    rig.wake().settle();
    assertThat(stored().getEnd()).isEqualTo(failed);
    assertThat(rig.service("db")).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 1"})
  void aLeaderThatDiesWhileItWritesTheTimeCausesNoSecondRun(boolean written, int runs) {
    given();
    changeLeader(HOUR);
    assertThat(sent).as("nothing is sent before the time is stored").isEmpty();
    rig.loseOutcome(rig.inFlight().getFirst(), written);
    changeLeader(Duration.ZERO);
    rig.pass(Duration.ofMinutes(59));
    assertThat(sent).hasSize(runs);
    assertThat(stored().getEnd().getError()).isEqualTo(written ? "not known: the leader was interrupted" : "");
  }

  @Test
  @Tag("teams-17")
  void aMembersCommandDoesNotRunInATaskThatTheTeamMayNotHave() {
    Service.Builder admins = labelled(TestObjects.replicated("db", 1), Stack.LABEL, "shop").toBuilder();
    admins.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("db:1").putLabels("ofelia.enabled", "true")
        .putLabels("ofelia.job-exec.tidy.schedule", "@hourly").putLabels("ofelia.job-exec.tidy.command", "id")
        .addMountsBuilder().setSource("/").setTarget("/machine");
    rig.given(node("n1", "docker"), TestObjects.running(admins.build(), "t1", 1, "n1"), Policy.EXTENSION,
        new Policy(AccessPolicy.newBuilder().addTeams(Team.newBuilder().setName("shop").addStacks("shop")).build())
            .toResource(Optional.empty())).start().create(admins.build()).settle().pass(HOUR);
    assertThat(sent).as("only an admin can have written this spec").hasSize(1);

    rig.update(Table.SERVICE, "db", service -> {
      Service.Builder members = service.toBuilder();
      members.getSpecBuilder().getTaskBuilder().getContainerBuilder().clearMounts();
      return members.build();
    }).settle().pass(HOUR);
    assertThat(sent).hasSize(1);
    assertThat(stored().getEnd().getError())
        .startsWith("not run in a task of an earlier version: team shop may not mount / of the machine");
  }

  @Test
  void catchesUpOnceAfterMissedRuns() {
    given();
    changeLeader(HOUR.multipliedBy(200).plusMinutes(5));
    rig.pass(Duration.ofMinutes(50));
    assertThat(sent).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 10"})
  void commandsThatHangAreBounded(String noOverlap, int most) {
    given();
    label("ofelia.job-exec.tidy.no-overlap", noOverlap);
    // As after a jump of the clock.
    rig.pass(HOUR.multipliedBy(6)).start().pass(HOUR.multipliedBy(6));
    assertThat(sent).hasSize(most);
    ends.getFirst().complete(CommandEnd.newBuilder().setExitCode(0).build());
    rig.wake().pass(HOUR.multipliedBy(2));
    assertThat(sent).hasSize(most + 1);
  }

  @Test
  void skipsStockEngineTasksAndKeepsProcessUser() {
    given(TestObjects.node("engine"), node("n2", "process"));
    rig.pass(HOUR);
    assertThat(sent).containsExactly("t2  [rm, a b]");
    rig.report("t2", TaskState.FAILED).pass(HOUR);
    assertThat(stored().getEnd().getError()).contains("stock Docker Engines");
    assertThat(sent).hasSize(1);
  }

  @Test
  void withoutARunningTaskTheResultSaysSo() {
    given(TestObjects.node("n1", State.DOWN, Availability.ACTIVE), node("n2", "docker"));
    rig.report("t2", TaskState.FAILED).pass(HOUR);
    assertThat(sent).isEmpty();
    assertThat(stored().getEnd().getError()).isEqualTo("not run: no task was running");
  }

  private static Node withOfelia(String id) {
    Node.Builder node = node(id, "docker").toBuilder();
    node.getDescriptionBuilder().getEngineBuilder().putLabels("swarmd.controllers", "ofelia");
    return node.build();
  }

  @Test
  void standaloneOfeliaKeepsOnlyTheJobsOfItsNode() {
    rig.given(withOfelia("without tasks"));
    given(node("n1", "docker"), withOfelia("n2"));
    rig.pass(HOUR);
    assertThat(sent).isEmpty();
    assertThat(stored().getEnd().getError()).startsWith("left to the ofelia container on ");
    rig.write(tx -> tx.delete(Table.TASK, "t2")).pass(HOUR);
    assertThat(sent).hasSize(1);
  }

  @Test
  void aServiceOfOfeliaKeepsOnlyTheJobsOfItsNode() {
    Service ofelia = TestObjects.withImage(TestObjects.replicated("helper", 1), "mcuadros/ofelia");
    rig.given(ofelia, TestObjects.running(ofelia, "h1", 1, "n2"));
    given(node("n1", "docker"), node("n2", "docker"));
    rig.pass(HOUR);
    assertThat(sent).isEmpty();
    rig.write(tx -> tx.delete(Table.TASK, "t2")).pass(HOUR);
    assertThat(sent).hasSize(1);
  }

  @Test
  void ignoresLabelsWhileServiceIsStopped() {
    given();
    label("swarmd.stopped", "true");
    rig.pass(HOUR);
    label("swarmd.stopped", "false");
    assertThat(sent).isEmpty();
    rig.pass(HOUR);
    assertThat(sent).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void recordIsDeletedWithService(boolean leaderChanges) {
    given();
    assertThat(rig.view().all(Table.RESOURCE)).hasSize(1);
    rig.write(tx -> tx.delete(Table.SERVICE, "db"));
    if (leaderChanges) {
      changeLeader(Duration.ZERO);
    }
    assertThat(rig.settle().view().all(Table.RESOURCE)).isEmpty();
  }
}
