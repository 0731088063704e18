package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateNodeRequest;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Updates of one and of several nodes with flags (control sheet, 18.1). */
class NodeCommandsTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @BeforeEach
  void nodes() {
    for (String name : new String[] {"a", "b"}) {
      Node.Builder node = Node.newBuilder().setId(name + "-id");
      node.getDescriptionBuilder().setHostname(name);
      node.getSpecBuilder().getAnnotationsBuilder().putLabels("zone", "1").putLabels("old", "");
      line.control.nodes.add(node.build());
    }
  }

  private NodeSpec updated(String... flags) {
    String[] whole = {"node", "update", "a"};
    String[] typed = Arrays.copyOf(whole, whole.length + flags.length);
    System.arraycopy(flags, 0, typed, whole.length, flags.length);
    assertThat(line.shows(typed)).isEmpty();
    return ((UpdateNodeRequest) line.control.changes.getLast()).getSpec();
  }

  @Test
  void updateCommandChangesAllSettings() {
    NodeSpec spec = updated("--availability", "drain", "--role", "Manager", "--label-add", "disk=ssd", "--label-add",
        "zone=2,3", "--label-rm", "old");
    assertThat(spec.getAvailability()).isEqualTo(Availability.DRAIN);
    assertThat(spec.getDesiredRole()).isEqualTo(NodeRole.MANAGER);
    assertThat(spec.getAnnotations().getLabelsMap()).containsOnlyKeys("disk", "zone").containsEntry("zone", "2,3");
  }

  @Test
  void onlyAnotherChangeOfTheSpecIsAConflict() {
    line.control.concurrentNodeWrites.add(node -> node.toBuilder().setVXLANUDPPort(1).build());
    assertThat(updated("--availability=pause").getAvailability()).isEqualTo(Availability.PAUSE);

    line.control.concurrentNodeWrites.add(node -> node.toBuilder().clearSpec().build());
    line.fails("update out of sequence: somebody changed it at the same time; inspect it again, then repeat your change",
        "node", "drain", "a");
  }

  @Test
  void otherSettingsStay() {
    assertThat(updated("--availability=pause").getAnnotations().getLabelsMap()).hasSize(2);
    assertThat(updated("--label", "new=1").getAnnotations().getLabelsMap()).containsOnlyKeys("new");
    line.fails("No change for node a", "node", "update", "a", "--availability", "active", "--label-rm", "nothing");
    line.fails("invalid argument \"off\" for \"--availability\" flag: must be active, pause or drain",
        "node", "update", "a", "--availability", "off");
  }

  @Test
  void commandsAcceptSeveralNodes() {
    assertThat(line.run("node", "drain", "a", "nobody", "b")).isEqualTo(255);
    assertThat(line.err).isEqualTo("Error: node nobody not found\n");
    assertThat(line.control.changes).extracting(change -> ((UpdateNodeRequest) change).getNodeId())
        .containsExactly("a-id", "b-id");
  }

  @Test
  void theTasksOfANodeAreListedWithTheirErrors() {
    for (String node : new String[] {"a-id", "b-id"}) {
      Task.Builder task = Task.newBuilder().setId("on-" + node).setNodeId(node).setSlot(1);
      task.getServiceAnnotationsBuilder().setName("web");
      task.getStatusBuilder().setState(TaskState.FAILED).setErr("gone").setTimestamp(line.ago(Duration.ofSeconds(5)));
      line.control.tasks.add(task.build());
    }
    assertThat(line.shows("node", "ps", "b", "--format", "{{.ID}} {{.Name}} {{.CurrentState}} {{.Error}}"))
        .isEqualTo("on-b-id web.1 Failed 5 seconds ago \"gone\"\n");
    line.fails("node ID missing", "node", "ps");
  }
}
