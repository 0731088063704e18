package io.swarmd.simulation;

import static io.swarmd.simulation.OutageCluster.label;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.service.NodeLoss;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to the tasks of a node that goes down (docs/reference/orchestration/lost-nodes.md, 25). */
@Tag("longer")
class LostNodesTest {

  private final OutageCluster swarm = new OutageCluster(1, 1, 2);
  private final String manager = swarm.cluster.places().getFirst();

  /** Creates a service whose task runs on w1, and may move anywhere. */
  private String startOnFirstWorker(Consumer<ServiceSpec.Builder> settings) {
    Stream.of(manager, "w2").forEach(node -> swarm.setAvailability(node, Availability.PAUSE));
    swarm.advance(1);
    swarm.create("app", settings);
    swarm.advance(5);
    Stream.of(manager, "w2").forEach(node -> swarm.setAvailability(node, Availability.ACTIVE));
    swarm.advance(5);
    return List.copyOf(swarm.node("w1").machine().running()).getFirst();
  }

  private void interrupt(String node, int seconds) {
    swarm.disconnect(node);
    swarm.advance(seconds);
    swarm.reconnect(node);
    swarm.advance(40);
  }

  private String errorOfReplacement() {
    return swarm.tasks("app").stream().filter(TaskStates::wanted).findFirst().orElseThrow().getStatus().getErr();
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 11, 13, 15, 20, 100})
  void nothingRestartsWhenTheOnlyManagerReturns(int seconds) {
    swarm.create("web", spec -> spec.getReplicatedBuilder().setReplicas(3));
    swarm.create("global", ServiceSpec.Builder::getGlobalBuilder);
    swarm.converge();
    Map<String, Set<String>> before = swarm.runningByNode();
    interrupt(manager, seconds);
    swarm.converge();
    assertThat(swarm.runningByNode()).isEqualTo(before);
    assertThat(swarm.tasks("web")).hasSize(3);
  }

  @Test
  void aJobGoesOnWhileTheOnlyManagerIsCutOff() {
    Duration second = Duration.ofSeconds(1);
    swarm.node("w1").machine().behavior(new TaskBehavior(second, second, second, 0, 0, 0, 0, 0, second, Duration.ofDays(99), 0));
    String original = startOnFirstWorker(spec -> spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1));
    interrupt(manager, 30);
    assertThat(swarm.running("app")).extracting(Task::getId).containsExactly(original);
  }

  @Test
  void theHoldEndsAfterTwoMinutesAlsoIfTheManagerRestarts() {
    startOnFirstWorker(_ -> { });
    swarm.crash("w1", true);
    swarm.crash("w2", true);
    swarm.advance(60);
    swarm.crash(manager, false);
    swarm.start(manager);
    swarm.advance(60);
    assertThat(errorOfReplacement()).startsWith("waits for node w1, which is down: most nodes were lost at once");
    swarm.advance(20);
    assertThat(swarm.running("app")).extracting(Task::getNodeId).containsExactly(manager);
  }

  @Test
  void aLostTaskIsReplacedWithoutTheRestartDelayAndSaysWhy() {
    String original = startOnFirstWorker(spec -> spec.getTaskBuilder().getRestartBuilder()
        .setCondition(RestartPolicy.RestartCondition.ANY).setDelay(WireTime.span(Duration.ofHours(1))));
    interrupt("w1", 20);
    assertThat(swarm.running("app")).extracting(Task::getId).hasSize(1).doesNotContain(original);
    assertThat(ShownTask.error(swarm.view().get(Table.TASK, original).orElseThrow(), _ -> false, Instant.EPOCH))
        .isEqualTo("replaced while its node was down");
  }

  static Stream<Consumer<ServiceSpec.Builder>> pinned() {
    return Stream.of(label(Sticky.LABEL, "true"), label(NodeLoss.LABEL, "wait"), ServiceSpec.Builder::getGlobalBuilder,
        spec -> spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==w1"),
        spec -> spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE));
  }

  @ParameterizedTest
  @MethodSource("pinned")
  void aTaskThatWasNotReplacedIsKept(Consumer<ServiceSpec.Builder> settings) {
    String original = startOnFirstWorker(settings);
    interrupt("w1", 300);
    swarm.converge();
    assertThat(swarm.node("w1").machine().running()).containsExactly(original);
  }

  @ParameterizedTest
  @MethodSource("pinned")
  void aReplacementWaitsForTheTaskThatItsReturningNodeStillHasToStop(Consumer<ServiceSpec.Builder> settings) {
    Duration second = Duration.ofSeconds(1);
    swarm.node("w1").machine().behavior(new TaskBehavior(second, second, Duration.ofDays(99), 0, 0, 0, 0, 0, second, second, 0));
    String original = startOnFirstWorker(settings);
    swarm.disconnect("w1");
    swarm.advance(20);
    for (Availability availability : List.of(Availability.DRAIN, Availability.ACTIVE)) {
      swarm.setAvailability("w1", availability);
      swarm.advance(2);
    }
    swarm.reconnect("w1");
    swarm.advance(40);
    assertThat(swarm.node("w1").machine().running()).containsExactly(original);
  }

  @ParameterizedTest
  @ValueSource(strings = {"wait", "at-most-one"})
  void scalingToZeroAndBackStartsNoSecondCopy(String policy) {
    String original = startOnFirstWorker(label(NodeLoss.LABEL, policy));
    swarm.disconnect("w1");
    swarm.advance(17);
    for (int count : List.of(0, 1)) {
      swarm.update("app", spec -> spec.getReplicatedBuilder().setReplicas(count));
      swarm.advance(3);
    }
    assertThat(swarm.running("app")).extracting(Task::getId).containsExactly(original);
  }

  @Test
  void aRestartWaitsForAReplicaThatWasScaledAwayOnALostNode() {
    startOnFirstWorker(label(NodeLoss.LABEL, "at-most-one"));
    swarm.update("app", spec -> spec.getReplicatedBuilder().setReplicas(2));
    swarm.converge();
    swarm.disconnect("w1");
    swarm.advance(17);
    swarm.update("app", spec -> spec.getReplicatedBuilder().setReplicas(1));
    swarm.advance(1);
    swarm.running("app").stream().filter(TaskStates::wanted)
        .forEach(task -> swarm.node(task.getNodeId()).machine().kill(task.getId()));
    swarm.advance(10);
    assertThat(errorOfReplacement()).startsWith("waits for node w1");
    swarm.advance(40);
    assertThat(swarm.running("app")).hasSize(1);
  }

  @Test
  void aTaskThatTheWatchdogKilledSaysWhy() {
    String original = startOnFirstWorker(label(NodeLoss.LABEL, "at-most-one"));
    swarm.crash("w1", false);
    swarm.advance(42);
    swarm.start("w1");
    swarm.advance(5);
    assertThat(swarm.view().get(Table.TASK, original).orElseThrow().getStatus().getErr())
        .contains("(137): killed because its node lost contact with the managers");
  }

  @Test
  void noTaskRunsWithoutItsWatchdog() {
    startOnFirstWorker(label(NodeLoss.LABEL, "at-most-one"));
    swarm.cluster.workers().forEach(worker -> worker.machine().breakWatchdog());
    swarm.advance(10);
    for (int second = 0; second < 30; second++) {
      assertThat(swarm.running("app")).isEmpty();
      swarm.advance(1);
    }
    assertThat(swarm.view().all(Table.TASK).stream().map(task -> task.getStatus().getErr()).filter(error -> !error.isEmpty()))
        .hasSizeGreaterThan(1).containsOnly("its watchdog cannot be set (swarmd.on-node-loss=at-most-one): cannot fork");
  }

  @Test
  void removingAtMostOneStillWaitsForTheLostTask() {
    String original = startOnFirstWorker(label(NodeLoss.LABEL, "at-most-one"));
    swarm.disconnect("w1");
    swarm.advance(17);
    swarm.update("app", spec -> spec.getAnnotationsBuilder().clearLabels());
    swarm.advance(5);
    assertThat(swarm.running("app")).extracting(Task::getId).containsExactly(original);
  }

  @Test
  void aKeptTaskHasUsedNoRestartAttempt() {
    String original = startOnFirstWorker(label(NodeLoss.LABEL, "wait").andThen(spec ->
        spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.ANY).setMaxAttempts(1)));
    interrupt("w1", 30);
    swarm.node("w1").machine().kill(original);
    swarm.advance(10);
    assertThat(swarm.running("app")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplacementThatStillPullsGivesWayUnlessTheNodeRebooted(boolean rebooted) {
    String original = startOnFirstWorker(_ -> { });
    Duration second = Duration.ofSeconds(1);
    Stream.of(manager, "w2").forEach(node -> swarm.node(node).machine()
        .behavior(new TaskBehavior(Duration.ofDays(99), second, second, 0, 0, 0, 0, 0, second, second, 0)));
    swarm.crash("w1", rebooted);
    swarm.advance(20);
    String replacement = swarm.tasks("app").stream().filter(TaskStates::wanted).findFirst().orElseThrow().getId();
    swarm.start("w1");
    swarm.advance(20);
    assertThat(swarm.tasks("app")).filteredOn(TaskStates::wanted).extracting(Task::getId)
        .containsExactly(rebooted ? replacement : original);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitingEndsWithADrainOrWithoutTheLabel(boolean drain) {
    startOnFirstWorker(label(NodeLoss.LABEL, "wait"));
    swarm.crash("w1", true);
    swarm.advance(300);
    assertThat(errorOfReplacement()).contains("swarmd.on-node-loss=wait");
    if (drain) {
      swarm.setAvailability("w1", Availability.DRAIN);
    } else {
      swarm.update("app", spec -> spec.getAnnotationsBuilder().clearLabels());
    }
    swarm.advance(5);
    assertThat(swarm.running("app")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAtMostOneTaskStopsBeforeItsReplacementStarts(boolean daemonDies) {
    String original = startOnFirstWorker(label(NodeLoss.LABEL, "at-most-one"));
    swarm.disconnect("w1");
    if (daemonDies) {
      swarm.crash("w1", false);
    }
    swarm.advance(20);
    assertThat(swarm.running("app")).extracting(Task::getId).containsExactly(original);
    swarm.advance(daemonDies ? 22 : 14);
    assertThat(swarm.running("app")).isEmpty();
    swarm.advance(26);
    assertThat(swarm.running("app")).extracting(Task::getNodeId).hasSize(1).doesNotContain("w1");
  }

  @Test
  void anAtMostOneTaskSurvivesRestartsOfDaemons() {
    String original = startOnFirstWorker(label(NodeLoss.LABEL, "at-most-one"));
    for (String node : List.of("w1", manager)) {
      swarm.crash(node, false);
      swarm.advance(5);
      swarm.start(node);
      swarm.advance(60);
    }
    assertThat(swarm.running("app")).extracting(Task::getId).containsExactly(original);
  }
}
