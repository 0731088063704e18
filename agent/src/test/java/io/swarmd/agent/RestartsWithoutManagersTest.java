package io.swarmd.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.exec.ExitFailure;
import io.swarmd.agent.session.FakeDispatcher;
import io.swarmd.agent.session.FakeDispatcher.Mood;
import io.swarmd.agent.worker.ScriptedExecutor;
import io.swarmd.api.Assignment;
import io.swarmd.api.AssignmentChange;
import io.swarmd.api.Config;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.csi.NodeStorage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** docs/reference/dispatch/restarts-without-managers.md */
class RestartsWithoutManagersTest {

  private static final String EXIT = "task: non-zero exit (1)";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeDispatcher dispatcher = new FakeDispatcher(environment);
  private final ScriptedExecutor executor = new ScriptedExecutor();
  private final MemoryTaskDatabase database = new MemoryTaskDatabase();
  private final Task.Builder task = TestTasks.command("a", "serve").toBuilder();
  private CompletableFuture<Void> run = executor.answer("awaitEnd a");
  private Agent agent;
  private boolean removed;

  private void start(AssignmentChange... dependencies) {
    executor.canRestart = true;
    dispatcher.first = TestTasks.complete("1", task.build()).toBuilder().addAllChanges(List.of(dependencies)).build();
    startAgent();
  }

  private void startAgent() {
    NodeFeatures features = new NodeFeatures(dispatcher);
    features.onNetworks(executor);
    agent = new Agent(environment, AgentSettings.defaults(), features, executor, NodeStorage.NONE, database, new AgentListener() {
      @Override
      public boolean isRemoved() {
        return removed;
      }
    });
    var _ = agent.start();
    pass(0);
  }

  private void pass(int seconds) {
    environment.runFor(Duration.ofSeconds(seconds));
  }

  private void loseManagers() {
    dispatcher.sessionMood = Mood.FAILS;
    dispatcher.breakSession();
    pass(10);
  }

  private void returnManagers() {
    dispatcher.sessionMood = Mood.ANSWERS;
    pass(10);
  }

  private void crash() {
    run.completeExceptionally(new ExitFailure(ContainerStatus.newBuilder().setExitCode(1).build()));
    run = executor.answer("awaitEnd a");
    pass(0);
  }

  private void losePowerFor(Duration downtime) {
    agent.crash();
    environment.runFor(downtime);
    startAgent();
    crash();
  }

  private RestartPolicy.Builder policy(RestartCondition condition, int delaySeconds) {
    return task.getSpecBuilder().getRestartBuilder().setCondition(condition)
        .setDelay(WireTime.span(Duration.ofSeconds(delaySeconds)));
  }

  private int restarts() {
    return Collections.frequency(executor.calls, "restart a");
  }

  private TaskStatus reported() {
    return dispatcher.reported.getLast().getStatus();
  }

  private void assertRestartsAfter(int seconds) {
    int before = restarts();
    pass(seconds - 1);
    assertThat(restarts()).isEqualTo(before);
    pass(1);
    assertThat(restarts()).isEqualTo(before + 1);
  }

  private void assertStaysDown(TaskState state) {
    int before = restarts();
    pass(120);
    assertThat(restarts()).isEqualTo(before);
    returnManagers();
    assertThat(reported().getState()).isEqualTo(state);
  }

  @Test
  void exitWithManagersIsFinalAtOnce() {
    policy(RestartCondition.ANY, 0);
    start();
    crash();
    assertThat(reported()).extracting(TaskStatus::getState, TaskStatus::getMessage, TaskStatus::getErr)
        .containsExactly(TaskState.FAILED, "started", EXIT);
    assertThat(reported().getContainer().getExitCode()).isEqualTo(1);
    assertStaysDown(TaskState.FAILED);
  }

  @Test
  void restartsAfterDelayAndReportsLater() {
    policy(RestartCondition.ANY, 2);
    start();
    loseManagers();
    crash();
    assertRestartsAfter(2);
    crash();
    assertRestartsAfter(2);
    returnManagers();
    assertThat(reported().getState()).isEqualTo(TaskState.RUNNING);
    assertThat(ShownTask.error(task.setStatus(reported()).build(), _ -> false, environment.now()))
        .isEqualTo("restarts without a manager: 2, last cause: " + EXIT);
  }

  @Test
  void unacknowledgedExitIsNotFinal() {
    start();
    dispatcher.losesAcknowledgements = true;
    crash();
    assertRestartsAfter(5);
    assertThat(dispatcher.reported).allMatch(update -> update.getStatus().getState() == TaskState.RUNNING);
  }

  @Test
  void unacknowledgedFinalStatusIsFinal() {
    start();
    dispatcher.reportAnswer = request -> {
      dispatcher.losesAcknowledgements = request.getUpdates(0).getStatus().getState() == TaskState.FAILED;
      return Status.OK;
    };
    crash();
    loseManagers();
    losePowerFor(Duration.ZERO);
    assertStaysDown(TaskState.FAILED);
    assertThat(restarts()).isZero();
  }

  @Test
  void sessionBeforeRestartMakesExitFinal() {
    policy(RestartCondition.ANY, 60);
    start();
    loseManagers();
    crash();
    returnManagers();
    assertStaysDown(TaskState.FAILED);
  }

  @Test
  void successIsFinalWithOnFailure() {
    policy(RestartCondition.ON_FAILURE, 1);
    start();
    loseManagers();
    run.complete(null);
    assertStaysDown(TaskState.COMPLETE);
  }

  @Test
  void attemptsIncludeThoseOfManagersAndEarlierAgents() {
    policy(RestartCondition.ANY, 1).setMaxAttempts(2);
    task.getRestartsBuilder().setCount(1);
    start();
    loseManagers();
    crash();
    assertRestartsAfter(1);
    losePowerFor(Duration.ZERO);
    assertStaysDown(TaskState.FAILED);
  }

  @Test
  void attemptsCountWithinWindow() {
    policy(RestartCondition.ANY, 1).setMaxAttempts(1).setWindow(WireTime.span(Duration.ofSeconds(20)));
    start();
    loseManagers();
    crash();
    pass(30);
    crash();
    assertRestartsAfter(1);
    crash();
    assertStaysDown(TaskState.FAILED);
  }

  @Test
  void failedRestartIsRepeatedAndDoesNotServeUntilHealthy() {
    start();
    loseManagers();
    executor.fail("restart a", new IllegalStateException("no volume"));
    crash();
    assertRestartsAfter(5);
    CompletableFuture<Void> healthy = executor.answer("restart a");
    assertRestartsAfter(5);
    returnManagers();
    assertThat(reported().getMessage()).startsWith("not serving: restarting").endsWith("2, last cause: no volume");
    healthy.complete(null);
    pass(0);
    assertThat(reported().getMessage()).startsWith("started");
  }

  @ParameterizedTest
  @ValueSource(strings = {"job", "at most one", "condition none", "older executor", "removed node"})
  void neverRestarts(String kind) {
    switch (kind) {
      case "job" -> task.getJobIterationBuilder().setIndex(1);
      case "at most one" -> task.getServiceAnnotationsBuilder().putLabels(NodeLoss.LABEL, "at-most-one");
      case "condition none" -> policy(RestartCondition.NONE, 1);
      default -> removed = kind.equals("removed node");
    }
    start();
    executor.canRestart = !kind.equals("older executor");
    loseManagers();
    crash();
    assertStaysDown(TaskState.FAILED);
  }

  @Test
  void deadProcessIsReportedBeforeItsExitCodeIsKnown() {
    start();
    executor.serving.get("a").accept(false);
    pass(0);
    assertThat(reported().getMessage()).isEqualTo("not serving: stopping");
    executor.serving.get("a").accept(true);
    pass(0);
    assertThat(reported().getMessage()).isEqualTo("started");
  }

  @Test
  void restartsAfterPowerLossWithNetworksAndConfigs() {
    task.getSpecBuilder().getContainerBuilder().addConfigsBuilder().setConfigId("c");
    Config config = Config.newBuilder().setId("c").build();
    start(update(config));
    pass(2 * 3600);
    loseManagers();
    losePowerFor(Duration.ofHours(23));
    assertRestartsAfter(30);
    assertThat(executor.calls).containsSubsequence("restoreNetworks", "restart a");
    assertThat(executor.dependencies.get("a").config("c")).isEqualTo(config);

    dispatcher.first = TestTasks.complete("2");
    returnManagers();
    assertThat(database.configs()).isEmpty();
  }

  private static AssignmentChange update(Config config) {
    return TestTasks.change(AssignmentChange.AssignmentAction.UPDATE, Assignment.newBuilder().setConfig(config).build());
  }

  @Test
  void secretsLastUntilReboot() {
    task.getSpecBuilder().getContainerBuilder().addSecretsBuilder().setSecretId("s");
    Config.Builder template = Config.newBuilder().setId("c");
    template.getSpecBuilder().setData(ByteString.copyFromUtf8("{{secret `s`}}")).getTemplatingBuilder().setName("golang");
    start(TestTasks.update(Secret.newBuilder().setId("s").build()), update(template.build()));
    loseManagers();
    crash();
    assertRestartsAfter(5);
    losePowerFor(Duration.ZERO);
    assertStaysDown(TaskState.FAILED);
    assertThat(database.configs()).isEmpty();
  }

  @Test
  void startsNothingAfterADayWithoutContact() {
    start();
    loseManagers();
    losePowerFor(Duration.ofHours(24));
    assertStaysDown(TaskState.FAILED);
    assertThat(executor.calls).doesNotContain("restoreNetworks");
  }

  private void rebootCleanly() {
    CompletableFuture<Void> stopped = agent.stop(Duration.ofSeconds(2));
    pass(10);
    assertThat(stopped).isCompleted();
    dispatcher.sessionMood = Mood.FAILS;
    startAgent();
  }

  @Test
  void restartsAfterCleanRebootThatNoManagerAcknowledged() {
    policy(RestartCondition.ON_FAILURE, 1);
    start();
    dispatcher.losesAcknowledgements = true;
    rebootCleanly();
    assertRestartsAfter(30);
    assertThat(restarts()).isOne();
  }

  @Test
  void staysDownAfterCleanRebootThatAManagerAcknowledged() {
    start();
    rebootCleanly();
    assertThat(reported().getErr()).isEqualTo("the node was stopped");
    assertStaysDown(TaskState.FAILED);
  }

  @Test
  void cloneStartsNoTasksOfTheOriginal() {
    start();
    assertThat(dispatcher.lastBeat.getTime()).isEqualTo(WireTime.timestamp(environment.now()));
    dispatcher.send(dispatcher.message.toBuilder().setProbe(7).build());
    pass(0);
    assertThat(dispatcher.lastBeat.getProbe()).isEqualTo(7);

    dispatcher.sessionMood = Mood.FAILS;
    dispatcher.reason = "NODE_CLONED";
    losePowerFor(Duration.ofSeconds(1));
    pass(10);

    assertThat(agent.rejectionAsClone()).contains("away");
    assertThat(dispatcher.sessions.getLast().getRejectedAsClone()).isTrue();
    assertThat(dispatcher.sessions.getLast().getInstanceId()).isNotEqualTo(dispatcher.sessions.getFirst().getInstanceId());
    assertStaysDown(TaskState.FAILED);
    assertThat(agent.rejectionAsClone()).isEmpty();
  }
}
