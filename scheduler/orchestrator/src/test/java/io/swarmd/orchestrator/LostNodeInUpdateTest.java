package io.swarmd.orchestrator;

import static io.swarmd.orchestrator.TestObjects.global;
import static io.swarmd.orchestrator.TestObjects.node;
import static io.swarmd.orchestrator.TestObjects.replicated;
import static io.swarmd.orchestrator.TestObjects.running;
import static io.swarmd.orchestrator.TestObjects.withImage;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An update continues when its new task ends with its node or is stopped by managers, because that is no fault of the new
 * version.
 */
class LostNodeInUpdateTest {

  private static final String NEW = "image:2";

  /** What happens to the node or to the task there. */
  enum NodeFault { REMOVED, DOWN, DRAINED, UNFIT, LEAVES, INTERRUPTED }

  private static final Set<NodeFault> NODE_LOSS_FAULTS = EnumSet.of(NodeFault.REMOVED, NodeFault.DOWN, NodeFault.DRAINED);

  private final LoopRig rig = new LoopRig(new TaskOrchestrator(new SimulatedEnvironment(1)));

  static Stream<Arguments> fates() {
    return Stream.of(NodeFault.values()).flatMap(fate -> Stream.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST)
        .flatMap(order -> Stream.of(TaskState.PREPARING, TaskState.RUNNING).flatMap(reached ->
            Stream.of(true, false).map(everyNode -> Arguments.of(fate, order, reached, everyNode)))));
  }

  @ParameterizedTest
  @MethodSource("fates")
  void updateContinuesAndReschedulesTasks(NodeFault fate, UpdateOrder order, TaskState reached, boolean everyNode) {
    given(order, everyNode);
    bringFirstNewTaskTo(reached);
    injectFault(fate, firstNew().getNodeId());
    for (int rounds = 0; rounds < 60; rounds++) {
      act(TaskState.RUNNING);
      rig.pass(Duration.ofSeconds(1));
    }
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
    assertThat(rig.wanted("s")).hasSize(everyNode && NODE_LOSS_FAULTS.contains(fate) ? 2 : 3)
        .allSatisfy(task -> assertThat(image(task)).isEqualTo(NEW))
        .allSatisfy(task -> assertThat(task.getStatus().getState()).isEqualTo(TaskState.RUNNING));
  }

  /** The replacement of the lost task is monitored instead. */
  @ParameterizedTest
  @MethodSource("fates")
  void aBadVersionIsStillDetected(NodeFault fate, UpdateOrder order, TaskState reached, boolean everyNode) {
    given(order, everyNode);
    bringFirstNewTaskTo(reached);
    injectFault(fate, firstNew().getNodeId());
    for (int rounds = 0; rounds < 60; rounds++) {
      act(TaskState.FAILED);
      rig.pass(Duration.ofSeconds(1));
    }
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.PAUSED);
    assertThat(rig.wanted("s")).anyMatch(task -> !image(task).equals(NEW));
  }

  @ParameterizedTest
  @EnumSource(value = TaskState.class, names = {"PREPARING", "RUNNING"})
  void theFailureOfTheReplacementItselfCounts(TaskState reached) {
    given(UpdateOrder.STOP_FIRST, false);
    bringFirstNewTaskTo(reached);
    Task lost = firstNew();
    // A replacement is recognized by its later creation time.
    rig.pass(Duration.ofSeconds(1));
    injectFault(NodeFault.DRAINED, lost.getNodeId());
    rig.pass(Duration.ofSeconds(1));
    if (reached == TaskState.PREPARING) {
      assertThat(rig.wanted("s")).as("the next slots wait").filteredOn(task -> image(task).equals(NEW)).hasSize(1);
    }

    Task replacement = rig.wanted("s").stream().filter(task -> task.getSlot() == lost.getSlot() && image(task).equals(NEW))
        .findFirst().orElseThrow();
    assertThat(replacement.getId()).isNotEqualTo(lost.getId());
    rig.report(replacement.getId(), TaskState.FAILED).settle();
    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.PAUSED);
  }

  private void given(UpdateOrder order, boolean everyNode) {
    Service.Builder service = (everyNode ? global("s") : replicated("s", 3)).toBuilder();
    service.getSpecBuilder().setUpdate(
        UpdateConfig.newBuilder().setParallelism(1).setOrder(order).setFailureAction(FailureAction.PAUSE));
    rig.given(service.build());
    for (int number = 1; number <= 3; number++) {
      rig.given(node("n" + number), running(service.build(), "t" + number, everyNode ? 0 : number, "n" + number));
    }
    rig.start().settle();
    rig.pass(Duration.ofSeconds(1));
    rig.update(Table.SERVICE, "s", stored -> withImage(stored, NEW)).settle();
  }

  private void bringFirstNewTaskTo(TaskState reached) {
    for (int rounds = 0; rounds < 9 && TaskStates.observed(firstNew()) < reached.getNumber(); rounds++) {
      act(reached);
    }
    assertThat(firstNew().getStatus().getState()).isEqualTo(reached);
  }

  private Task firstNew() {
    return rig.wanted("s").stream().filter(task -> image(task).equals(NEW)).findFirst().orElseThrow();
  }

  private static String image(Task task) {
    return task.getSpec().getContainer().getImage();
  }

  /** Acts as scheduler and agents: tasks get a node, old ones stop, and new ones reach the given state. */
  private void act(TaskState newTasksGetTo) {
    for (Task task : rig.tasks("s").toList()) {
      if (TaskStates.terminal(task) || !task.getNodeId().isEmpty() && rig.view().get(Table.NODE, task.getNodeId())
          .filter(node -> !NodeFitness.down(node)).isEmpty()) {
        continue;
      }
      if (!TaskStates.wanted(task)) {
        rig.report(task.getId(), TaskState.SHUTDOWN).settle();
      } else if (task.getNodeId().isEmpty()) {
        String place = rig.view().all(Table.NODE).stream().filter(NodeFitness::takesTasks).findFirst().orElseThrow()
            .getId();
        rig.update(Table.TASK, task.getId(), found -> TestObjects.observed(
            found.toBuilder().setNodeId(place).build(), TaskState.ASSIGNED)).settle();
      } else if (task.getDesiredState() == TaskState.RUNNING && TaskStates.observed(task) < newTasksGetTo.getNumber()
          && image(task).equals(NEW)) {
        rig.report(task.getId(), newTasksGetTo).settle();
      } else if (task.getDesiredState() == TaskState.READY) {
        rig.report(task.getId(), newTasksGetTo == TaskState.PREPARING ? newTasksGetTo : TaskState.READY).settle();
      }
    }
  }

  private void injectFault(NodeFault fate, String nodeId) {
    switch (fate) {
      case REMOVED -> rig.write(tx -> {
        rig.tasks("s").filter(task -> task.getNodeId().equals(nodeId) && !TaskStates.terminal(task))
            .forEach(task -> tx.update(Table.TASK, TestObjects.observed(task, TaskState.ORPHANED)));
        tx.delete(Table.NODE, nodeId);
      });
      case DOWN -> change(nodeId, State.DOWN, Availability.ACTIVE);
      case DRAINED -> change(nodeId, State.READY, Availability.DRAIN);
      case UNFIT -> rig.update(Table.TASK, firstNew().getId(), task -> task.toBuilder().setStatus(
          task.getStatus().toBuilder().setState(TaskState.REJECTED).setMessage("task rejected by constraint enforcer"))
          .build());
      case INTERRUPTED -> rig.update(Table.TASK, firstNew().getId(), task -> task.toBuilder().setStatus(
          task.getStatus().toBuilder().setState(TaskState.REJECTED)
              .setErr("node is missing network attachments, ip addresses may be exhausted")).build());
      case LEAVES -> rig.report(firstNew().getId(), TaskState.SHUTDOWN);
    }
    rig.settle();
  }

  private void change(String nodeId, State state, Availability availability) {
    rig.update(Table.NODE, nodeId, stored -> node(nodeId, state, availability).toBuilder().setMeta(stored.getMeta())
        .build());
  }
}
