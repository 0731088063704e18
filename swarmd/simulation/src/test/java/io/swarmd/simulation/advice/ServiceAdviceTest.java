package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Task;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.schedule.TimeLimit;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.store.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceAdviceTest extends AdvisedSwarm {
  private static final String BAD = "--image registry.example/app:bad";
  private static final String GOOD = "--image registry.example/app:2";
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void crashingDependency() {
    create("cache", BAD + " --restart-condition none");
    create("web", "--label " + StartOrder.LABEL + "=cache:service_healthy");
    awaitAdvice(NextStep.CHECK_DEPENDENCY, "cache");
    awaitAdvice(NextStep.READ_LOGS, "cache");
    update("cache", GOOD);
  }

  @Test
  void missingImage() {
    setBehavior(new TaskBehavior(SECOND, SECOND, SECOND, 1, 0, 0, 0, 0, SECOND, SECOND, 0));
    create("web", "--constraint node.hostname==w1");
    awaitAdvice(NextStep.CHECK_IMAGE, "w1");
    setBehavior(TaskBehavior.CALM);
  }

  @Test
  void reservationThatFitsNowhere() {
    create("web", "--reserve-memory 5g");
    awaitAdvice(NextStep.LOWER_RESERVATIONS);
    update("web", "--reserve-memory 1g");
  }

  @Test
  void constraintThatNoNodeMeets() {
    create("web", "--constraint node.labels.zone==a");
    awaitAdvice(NextStep.CHANGE_CONSTRAINTS);
    update("web", "--constraint-rm node.labels.zone==a");
  }

  /** Only a constraint keeps it with its data. */
  private void createQueue() {
    swarmctl("node update w1 --label-add queue=yes");
    node("w1").machine().data().put("spool", ROWS);
    create("queue", "--constraint node.labels.queue==yes --reserve-memory 3g --mount type=volume,source=spool,target=/spool");
  }

  @Test
  void nodeWithDataLosesItsLabel() {
    createQueue();
    swarmctl("node update w1 --label-rm queue");
    awaitAdvice(NextStep.MATCH_NODE_WITH_DATA, "w1");
    swarmctl("node update w1 --label-add queue=yes");
    advance(30);
    assertHasData("spool");
  }

  @Test
  void nodeWithDataHasNoRoom() {
    createQueue();
    NodeDescription.Builder smaller = describe("w1").toBuilder();
    smaller.getResourcesBuilder().setMemoryBytes(2L << 30);
    node("w1").changeHardware(smaller.build());
    awaitAdvice(NextStep.MAKE_ROOM_FOR_DATA, "w1");
    update("queue", "--reserve-memory 1g");
    assertHasData("spool");
  }

  @Test
  void allNodesAreDrainedAfterAnUpdate() {
    create("web", "");
    update("web", "--image registry.example/app:2");
    cluster.workers().forEach(worker -> swarmctl("node update --availability drain " + worker.nodeId()));
    advance(10);

    assertThat(status("db").getNextStep()).isEqualTo(NextStep.ACTIVATE_NODE.text("w1"));
    follow(NextStep.ACTIVATE_NODE, "manager-1");
    follow(NextStep.ACTIVATE_NODE, "w1");
  }

  @Test
  void nodeWithDataIsDrained() {
    createQueue();
    // As "docker node update" does; swarmctl would refuse.
    Node.Builder drained = store().view().get(Table.NODE, "w1").orElseThrow().toBuilder();
    drained.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);
    var _ = store().update(tx -> tx.update(Table.NODE, drained.build()));
    advance(60);
    assertThat(status("queue").getNextStep()).isEqualTo(status("db").getNextStep());
    follow(NextStep.ACTIVATE_NODE, "w1");
    advance(30);
    assertHasData("spool");
  }

  @Test
  void replicasExceedTheLimitPerNode() {
    create("web", "--replicas 5 --replicas-max-per-node 1");
    Task pending = liveTasks("web").stream().filter(TaskStates::unassigned).findFirst().orElseThrow();
    assertThat(follow(NextStep.INSPECT_TASK, pending.getId())).contains("max replicas per node");
    update("web", "--replicas 4");
  }

  @Test
  void stoppedService() {
    swarmctl("service stop db");
    advance(20);
    follow(NextStep.START_SERVICE, "db");
  }

  @Test
  void taskThatIsNotReplaced() {
    create("web", "--restart-condition none --constraint node.role==manager");
    swarmctl("node drain " + liveTasks("web").getFirst().getNodeId());
    follow(NextStep.RESTART_SERVICE, "web");
  }

  @Test
  void failingScheduledCommand() {
    String labels = "--label ofelia.enabled=true"
        + " --label ofelia.job-exec.vacuum.schedule=@every~1m --label ofelia.job-exec.vacuum.command=";
    update("db", labels + "false");
    assertThat(follow(NextStep.INSPECT_RUNS, "db")).contains("vacuum");
    update("db", labels + "true");
  }

  @Test
  void slowJob() {
    cluster.workers().forEach(worker ->
        worker.machine().exitWhen(_ -> Optional.of(new SimulatedMachine.Exit(Duration.ofSeconds(40), 0))));
    create("import", "--mode replicated-job --label " + TimeLimit.LABEL + "=10s");
    awaitAdvice(NextStep.RAISE_TIME_LIMIT, TimeLimit.LABEL);
    update("import", "--label " + TimeLimit.LABEL + "=5m");
  }

  @Test
  void canary() {
    create("web", "--replicas 3 --label " + RolloutPolicy.CANARY + "=1");
    update("web", GOOD);
    follow(NextStep.PROMOTE, "web");
  }

  @Test
  void badUpdate() {
    update("db", BAD);
    follow(NextStep.ROLL_BACK, "db");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--force", "--env A=1"})
  void badUpdateAndAnotherChange(String change) {
    update("db", BAD);
    advance(700);
    update("db", change);
    update("db", "--force");
    follow(NextStep.ROLL_BACK_TO, 1, "db");
  }

  @Test
  void restartDoesNotBlameAnOldUpdate() {
    update("db", GOOD);
    advance(700);
    crashWhen(_ -> true);
    update("db", "--force");
    assertThat(status("db").getNextStep()).isEqualTo(NextStep.READ_LOGS.text("db"));
    crashWhen(_ -> false);
    update("db", "--force");
  }

  @Test
  void failedRollbackWithoutAGoodVersion() {
    crashWhen(_ -> true);
    create("web", "");
    update("web", GOOD + " --update-failure-action rollback");
    crashWhen(_ -> false);
    awaitAdvice(NextStep.DEPLOY_FIX);
    update("web", GOOD);
  }

  @Test
  void restoredDeploy(@TempDir Path directory) throws IOException {
    deployBadVersion(directory, "");
    follow(NextStep.CONFIRM_RESTORE, "blog");
  }

  @Test
  void failedDeployWithoutVerification(@TempDir Path directory) throws IOException {
    deployBadVersion(directory, "--verify=false ");
    follow(NextStep.ROLL_BACK_STACK, "blog");
  }

  private void deployBadVersion(Path directory, String flags) throws IOException {
    for (String tag : List.of("1", "bad")) {
      Path file =
          Files.writeString(directory.resolve("compose.yaml"), "services: {web: {image: 'registry.example/app:" + tag + "'}}");
      swarmctl("stack deploy -d --resolve-image never " + flags + "-c " + file + " blog");
      advance(60);
    }
  }
}
