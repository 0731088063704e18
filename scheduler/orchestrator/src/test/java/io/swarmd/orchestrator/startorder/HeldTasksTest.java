package io.swarmd.orchestrator.startorder;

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
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.task.TaskStates;
import io.swarmd.orchestrator.LoopRig;
import io.swarmd.orchestrator.TaskOrchestrator;
import io.swarmd.orchestrator.TestObjects;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the orchestrator does with tasks while their service waits for others. */
class HeldTasksTest {

  private final LoopRig rig = new LoopRig(new TaskOrchestrator(new SimulatedEnvironment(1)));

  private void givenRunning(Service service, int tasks) {
    rig.given(service, node("n1"));
    for (int slot = 1; slot <= tasks; slot++) {
      rig.given(running(service, "old" + slot, slot, "n1"));
    }
    rig.start().settle();
  }

  private void waits(boolean waits) {
    rig.update(Table.SERVICE, "s", service -> service.toBuilder().setWaitsForOthers(waits).build()).settle();
  }

  private void updateThatWaits(String image) {
    rig.update(Table.SERVICE, "s", service -> withImage(service, image).toBuilder().setWaitsForOthers(true).build()).settle();
  }

  private List<Task> held() {
    return rig.wanted("s").stream().filter(Task::getWaitsForOthers).toList();
  }

  private static String image(Task task) {
    return task.getSpec().getContainer().getImage();
  }

  @Test
  void firstTasksWait() {
    rig.given(node("n1")).start().create(replicated("s", 3).toBuilder().setWaitsForOthers(true).build()).settle();
    assertThat(held()).hasSize(3);
    waits(false);
    assertThat(rig.wanted("s")).hasSize(3).noneMatch(Task::getWaitsForOthers);
  }

  @Test
  void anUpdateWhoseWaitingTaskIsRemovedGetsAnother() {
    givenRunning(replicated("s", 2), 2);
    updateThatWaits("image:2");
    String first = held().getFirst().getId();
    rig.write(tx -> tx.delete(Table.TASK, first)).settle();
    assertThat(held()).singleElement().extracting(Task::getId).isNotEqualTo(first);
  }

  @Test
  void tasksOfJobsWaitToo() {
    rig.given(node("n1")).start()
        .create(TestObjects.replicatedJob("s", 2, 3).toBuilder().setWaitsForOthers(true).build()).settle();
    assertThat(held()).hasSize(2);
    waits(false);
    assertThat(rig.wanted("s")).hasSize(2).noneMatch(Task::getWaitsForOthers);
  }

  @Test
  @Tag("compose-files-39")
  void scalingAndReplacementsDoNotWait() {
    givenRunning(replicated("s", 2), 2);
    rig.update(Table.SERVICE, "s", service -> TestObjects.withReplicas(service, 3)).settle();
    rig.report("old1", TaskState.FAILED).settle();
    assertThat(rig.wanted("s")).hasSize(3).noneMatch(Task::getWaitsForOthers);
  }

  @ParameterizedTest
  @EnumSource(value = UpdateOrder.class, names = {"STOP_FIRST", "START_FIRST"})
  @Tag("compose-files-44")
  void anUpdateWaitsBeforeItStopsOldTasks(UpdateOrder order) {
    Service.Builder service = replicated("s", 2).toBuilder();
    service.getSpecBuilder().setUpdate(UpdateConfig.newBuilder().setParallelism(1).setOrder(order));
    givenRunning(service.build(), 2);
    updateThatWaits("image:2");
    rig.pass(Duration.ofMinutes(10));
    assertThat(held()).extracting(Task::getSlot).containsExactly(1L);
    assertThat(rig.wanted("s")).extracting(Task::getId).contains("old1", "old2").hasSize(3);

    waits(false);
    Task first = rig.wanted("s").stream().filter(task -> image(task).equals("image:2")).findFirst().orElseThrow();
    assertThat(first.getWaitsForOthers()).isFalse();
    assertThat(TaskStates.wanted(rig.task("old1"))).isTrue();
    rig.report(first.getId(), TaskState.READY).settle();
    boolean stopsFirst = order == UpdateOrder.STOP_FIRST;
    assertThat(TaskStates.wanted(rig.task("old1"))).isEqualTo(!stopsFirst);
    assertThat(first.getDesiredState()).isEqualTo(stopsFirst ? TaskState.READY : TaskState.RUNNING);
    if (stopsFirst) {
      rig.report("old1", TaskState.SHUTDOWN).settle();
    }
    rig.report(first.getId(), TaskState.RUNNING).settle();
    assertThat(rig.task(first.getId()).getDesiredState()).isEqualTo(TaskState.RUNNING);
    assertThat(TaskStates.wanted(rig.task("old1"))).isFalse();
    assertThat(rig.wanted("s")).filteredOn(task -> image(task).equals("image:2")).hasSize(2);
  }

  /** The new version may need what is not ready yet. */
  @Test
  @Tag("compose-files-39")
  void whileAnUpdateWaitsCrashedTasksAreReplacedByTheOldVersion() {
    givenRunning(replicated("s", 2), 2);
    updateThatWaits("image:2");
    rig.report("old1", TaskState.FAILED).report("old2", TaskState.FAILED).settle();
    assertThat(rig.wanted("s")).filteredOn(task -> image(task).equals("image:1")).hasSize(2)
        .noneMatch(Task::getWaitsForOthers).allMatch(task -> task.getDesiredState() == TaskState.RUNNING);
    assertThat(held()).hasSize(1);
  }

  @Test
  @Tag("compose-files-46")
  void newLeaderHoldsAndReleasesTasks() {
    givenRunning(replicated("s", 1), 1);
    updateThatWaits("image:2");
    rig.start().pass(Duration.ofMinutes(1));
    assertThat(held()).hasSize(1);
    assertThat(TaskStates.wanted(rig.task("old1"))).isTrue();

    rig.given(rig.service("s").toBuilder().setWaitsForOthers(false).build()).start().settle();
    assertThat(held()).isEmpty();
    rig.wanted("s").stream().filter(TaskStates::unassigned).forEach(task -> rig.report(task.getId(), TaskState.READY).settle());
    assertThat(TaskStates.wanted(rig.task("old1"))).isFalse();
  }

  @Test
  void aNewerUpdateReplacesTheTaskThatWaits() {
    givenRunning(replicated("s", 1), 1);
    updateThatWaits("image:2");
    updateThatWaits("image:3");
    assertThat(rig.wanted("s")).extracting(HeldTasksTest::image).containsExactlyInAnyOrder("image:1", "image:3");
    rig.update(Table.SERVICE, "s", TestObjects::rolledBack).settle();
    rig.update(Table.SERVICE, "s", service -> withImage(service, "image:1")).settle();
    assertThat(rig.wanted("s")).extracting(Task::getId).containsExactly("old1");
  }

  @Test
  void anUpdateOfAServiceThatNeverStartedTakesAllItsSlots() {
    rig.given(node("n1")).start().create(replicated("s", 3).toBuilder().setWaitsForOthers(true).build()).settle();
    updateThatWaits("image:2");
    assertThat(held()).hasSize(3).extracting(HeldTasksTest::image).containsOnly("image:2");
  }

  @Test
  void globalTasksContinueWhenTheirNodeChanges() {
    Service service = TestObjects.global("s");
    rig.given(service, node("n1"), running(service, "old", 0, "n1")).start().settle();
    updateThatWaits("image:2");
    rig.update(Table.NODE, "n1", node -> node.toBuilder()
        .setDescription(node.getDescription().toBuilder().setHostname("x")).build())
        .settle();
    assertThat(rig.wanted("s")).extracting(Task::getId).contains("old").hasSize(2);
    rig.create(node("n2")).settle();
    assertThat(held()).extracting(Task::getNodeId).containsExactly("n1", "n2");
    rig.update(Table.NODE, "n1", node -> node("n1", State.READY, Availability.DRAIN).toBuilder().setMeta(node.getMeta()).build())
        .settle();
    assertThat(rig.wanted("s")).extracting(Task::getNodeId).containsExactly("n2");
  }

  private static Service following(String id, String dependsOn) {
    Service.Builder service = replicated(id, 1).toBuilder();
    service.getSpecBuilder().getAnnotationsBuilder().setName(id).putLabels(StartOrder.LABEL, dependsOn);
    return service.build();
  }

  @Test
  @Tag("compose-files-43")
  void aServiceFollowsTheUpdateOfOneItDependsOn() {
    Service web = following("web", "name-s:restart");
    Service other = following("other", "name-s");
    rig.given(web, running(web, "w", 1, "n1"), other, running(other, "o", 1, "n1"));
    givenRunning(replicated("s", 1), 1);
    rig.tick();
    rig.update(Table.SERVICE, "s", service -> withImage(service, "image:2")).settle();
    rig.report("old1", TaskState.SHUTDOWN).settle();
    assertThat(rig.service("web").getSpec()).isEqualTo(web.getSpec());
    rig.report(rig.wanted("s").getFirst().getId(), TaskState.RUNNING).pass(Duration.ofSeconds(6));

    assertThat(rig.service("s").getUpdateStatus().getState()).isEqualTo(UpdateState.COMPLETED);
    assertThat(rig.service("web").getSpec().getTask().getForceUpdate()).isEqualTo(1);
    assertThat(rig.service("web").getWaitsForOthers()).isTrue();
    assertThat(rig.service("other").getSpec()).isEqualTo(other.getSpec());
    rig.start().pass(Duration.ofMinutes(1));
    assertThat(rig.service("web").getSpec().getTask().getForceUpdate()).isEqualTo(1);
  }

  @Test
  void dependencyCrashRestartsNoDependents() {
    Service web = following("web", "name-s:restart");
    rig.given(web, running(web, "w", 1, "n1"));
    givenRunning(replicated("s", 1), 1);
    rig.report("old1", TaskState.FAILED).pass(Duration.ofMinutes(1));
    assertThat(rig.service("web").getSpec()).isEqualTo(web.getSpec());
  }
}
