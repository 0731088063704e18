package io.swarmd.scheduler.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.MovedTask;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.data.Home;
import io.swarmd.store.state.StoreState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class DrainPreviewTest {

  private final List<Message> objects = new ArrayList<>();

  private void node(String id, long memory) {
    Node.Builder node = Node.newBuilder().setId(id);
    node.getStatusBuilder().setState(State.READY);
    node.getDescriptionBuilder().setHostname(id).getResourcesBuilder().setNanoCpus(1_000_000_000L).setMemoryBytes(memory);
    objects.add(node.build());
  }

  private void service(String id, Consumer<Service.Builder> more) {
    Service.Builder service = Service.newBuilder().setId(id);
    more.accept(service);
    objects.add(service.build());
  }

  private void runs(String id, String service, String node, long memory, Consumer<Task.Builder> more) {
    Task.Builder task = Task.newBuilder().setId(id).setServiceId(service).setNodeId(node).setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(TaskState.RUNNING);
    task.getSpecBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(memory);
    more.accept(task);
    objects.add(task.build());
  }

  private PreviewDrainResponse preview(String node) {
    return DrainPreview.of(StoreState.of(objects.toArray(Message[]::new)), node);
  }

  @Test
  void tasksMoveWhereThereIsRoomAndTheRestWouldWait() {
    node("w1", 100);
    node("w2", 100);
    service("s", service -> service.getSpecBuilder().getReplicatedBuilder().setReplicas(4));
    for (int number = 1; number <= 3; number++) {
      runs("a" + number, "s", "w1", 30, task -> { });
    }
    runs("b", "s", "w2", 30, task -> { });

    PreviewDrainResponse preview = preview("w1");
    assertThat(preview.getMovedList()).hasSize(2).extracting(MovedTask::getNodeId).containsOnly("w2");
    assertThat(preview.getWaitingList()).hasSize(1).first().extracting(WaitingTask::getText).isEqualTo(
        "30 B of memory: no suitable node (1 node not available for new tasks: w1; insufficient resources on 1 node: w2)");
    assertThat(preview.getEndingTaskIdsList()).isEmpty();
  }

  @Test
  void globalAndNonRestartingTasksStop() {
    node("w1", 100);
    node("w2", 100);
    service("everywhere", service -> service.getSpecBuilder().getGlobalBuilder());
    service("once", service -> service.getSpecBuilder().getReplicatedBuilder().setReplicas(1));
    runs("a", "everywhere", "w1", 1, task -> { });
    runs("b", "once", "w1", 1, task -> task.getSpecBuilder().getRestartBuilder().setCondition(RestartCondition.NONE));
    runs("ended", "once", "w1", 1, task -> task.getStatusBuilder().setState(TaskState.COMPLETE));

    PreviewDrainResponse preview = preview("w1");
    assertThat(preview.getEndingTaskIdsList()).containsExactlyInAnyOrder("a", "b");
    assertThat(preview.getMovedCount() + preview.getWaitingCount()).isZero();
  }

  @Test
  void stickySlotsWaitOrMoveToNodesWithSwarmd() {
    node("engine", 100);
    for (String id : List.of("w1", "w2")) {
      node(id, 100);
      Node.Builder node = ((Node) objects.removeLast()).toBuilder();
      node.getDescriptionBuilder().getEngineBuilder().putLabels("executor", "process");
      objects.add(node.build());
    }
    for (String label : List.of("true", "move")) {
      service(label, service -> {
        service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
        service.getSpecBuilder().getAnnotationsBuilder().setName(label).putLabels("swarmd.sticky", label);
      });
      runs("task-" + label, label, "w1", 1, task -> task.setSlot(1).getServiceAnnotationsBuilder().setName(label));
      objects.add(Home.undecided(label + ".1@").on("w1", "w1").resource(Optional.empty()));
    }
    objects.add(Home.EXTENSION);

    PreviewDrainResponse preview = preview("w1");

    assertThat(preview.getMovedList()).containsExactly(MovedTask.newBuilder().setTaskId("task-move").setNodeId("w2").build());
    assertThat(preview.getWaitingList()).extracting(WaitingTask::getText)
        .containsExactly("waits for w1, which has its data: it is drained");
  }

  @Test
  void thePreviewOfAnUnknownNodeIsEmpty() {
    assertThat(preview("w9")).isEqualTo(PreviewDrainResponse.getDefaultInstance());
  }
}
