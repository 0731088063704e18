package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.Sticky;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The CLI output for sticky slots (docs/reference/control/swarmctl.md, 18.1 and 18.2). */
class StickySlotsTest {

  private static final String WAITS = "waits for a, which has its data: it is down";

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  private void swarm(String label) {
    for (String name : List.of("a", "b")) {
      Node.Builder node = Node.newBuilder().setId(name + "-id");
      node.getDescriptionBuilder().setHostname(name);
      line.control.nodes.add(node.build());
    }
    Service.Builder service = Service.newBuilder().setId("db-id");
    service.getSpecBuilder().getAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, label);
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    line.control.services.add(service.build());
    home("a");
    task("a-id", "", TaskState.RUNNING, "");
  }

  private void home(String node) {
    line.control.resources.clear();
    line.control.resources.add(new SlotHome("db-id", 1, node + "-id", node).resource(Optional.empty()));
  }

  private void task(String node, String source, TaskState state, String error) {
    Task.Builder task = Task.newBuilder().setId("task-id").setServiceId("db-id").setSlot(1).setNodeId(node)
        .setCopyFromNodeId(source).setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(state).setErr(error).setMessage("preparing");
    line.control.tasks.clear();
    line.control.tasks.add(task.build());
  }

  /** Runs one step after each poll of the command. The first poll precedes the drain. */
  private void afterPolls(Runnable... steps) {
    Queue<Runnable> next = new ArrayDeque<>(List.of(steps));
    line.control.onListNodes = () -> {
      if (line.control.questions.reversed().stream().skip(1).limit(1).anyMatch(ListTasksRequest.class::isInstance)) {
        Optional.ofNullable(next.poll()).ifPresent(Runnable::run);
      }
      if (!line.control.changes.isEmpty()) {
        Node.Builder node = line.control.nodes.getFirst().toBuilder();
        node.getSpecBuilder().setAvailability(Availability.DRAIN);
        line.control.nodes.set(0, node.build());
      }
    };
  }

  @Test
  void slotIsGivenToTheMachineThatJoinedAgain() {
    swarm("true");
    task("", "", TaskState.PENDING, WAITS);
    Node.Builder old = line.control.nodes.removeFirst().toBuilder();
    line.control.nodes.add(old.clone().setId("again-id").build());
    old.getStatusBuilder().setState(NodeStatus.State.DOWN);
    line.control.nodes.add(old.build());

    assertThat(line.shows("service", "home", "-f", "db.1", "a")).isEqualTo("db.1 is now pinned to a\n");
    assertThat(((UpdateResourceRequest) line.control.changes.getLast()).getAnnotations().getLabelsMap())
        .containsEntry("node", "again-id").containsKey("forgotten-at");
  }

  @Test
  void onlySlotsWithoutTaskOnTheirNodeAreForgotten() {
    swarm("true");
    assertThat(line.shows("service", "status", "db")).containsPattern("db.1 +a +in use");
    assertThat(line.run("service", "forget", "-f", "db.1")).isNotZero();
    assertThat(line.err).contains("db.1 has a task on a");

    task("", "", TaskState.PENDING, WAITS);
    assertThat(line.shows("service", "status", "db")).contains(WAITS);
    assertThat(line.run("service", "forget", "db.1")).isNotZero();
    assertThat(line.err).contains("Its data stays on a. Continue?", "nothing was forgotten");
    assertThat(line.run("service", "forget", "-f", "db.2")).isNotZero();
    assertThat(line.run("service", "forget", "-f", "db")).isNotZero();
    assertThat(line.control.changes).isEmpty();

    assertThat(line.shows("service", "forget", "-f", "db.1")).isEqualTo("db.1 is forgotten; its data stays on a\n");
    assertThat(((UpdateResourceRequest) line.control.changes.getLast()).getAnnotations().getLabelsMap())
        .containsEntry("node", "");
  }

  @Test
  void drainReportsWaitingSlots() {
    swarm("true");
    assertThat(line.shows("node", "drain", "a")).isEqualTo("db.1 waits for a, which has its data\n");
  }

  @Test
  void drainFollowsMoves() {
    swarm("move");
    afterPolls(() -> { }, () -> task("b-id", "a-id", TaskState.PREPARING, ""), () -> home("b"));
    assertThat(line.shows("node", "drain", "a")).isEqualTo("""
        db.1 is stopping so that its data can be moved
        db.1 moves to b: preparing
        db.1 has its data on b now
        """);
  }

  @Test
  void drainFailsWhenDataCannotMove() {
    swarm("move");
    afterPolls(() -> task("", "", TaskState.PENDING, "no suitable node"));
    assertThat(line.run("node", "drain", "a")).isNotZero();
    assertThat(line.out).isEqualTo("db.1 waits: no suitable node\n");
    assertThat(line.err).contains("still has the data of db.1");
  }
}
