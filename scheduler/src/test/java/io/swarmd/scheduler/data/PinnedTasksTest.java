package io.swarmd.scheduler.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.store.state.StoreState;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Waiting tasks of a service that was sticky. */
class PinnedTasksTest {

  private static final Task PLAIN = Task.newBuilder().setId("t").setServiceId("db").setSlot(1).build();

  @Test
  void taskNamesTheNewNodeThatHasTheNameOfItsHome() {
    Node.Builder old = Node.newBuilder().setId("old");
    old.getDescriptionBuilder().setHostname("w1");
    Node again = old.clone().setId("again").build();
    old.getStatusBuilder().setState(NodeStatus.State.DOWN);
    Task.Builder task = Task.newBuilder().setId("t").setServiceId("db-id").setSlot(1);
    task.getServiceAnnotationsBuilder().setName("db");
    Service.Builder db = Service.newBuilder().setId("db-id");
    db.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    db.getSpecBuilder().getAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, "true");
    StoreState state = StoreState.of(old.build(), db.build(), Home.EXTENSION,
        Home.undecided("db.1@").on(old.build()).resource(Optional.empty()));
    String waits = "waits for w1, which has its data: it is down";

    assertThat(Destination.of(task.build(), state)).isEqualTo(absent(waits));
    assertThat(Destination.of(task.build(), state.with(again))).isEqualTo(absent(
        waits + "; another node has that name now: if it has the data, run \"swarmctl service home db.1 w1\""));
  }

  @Test
  void withoutTheLabelATaskNeedsNoNodeThatCopies() {
    assertThat(PinnedTasks.asOrdinary(Sticky.MOVE.in(PLAIN), StoreState.of(Service.newBuilder().setId("db").build())))
        .map(task -> Sticky.of(task.getServiceAnnotations())).contains(Sticky.OFF);
  }

  @Test
  void afterTheRemovalOfTheServiceNoSecondWriterStarts() {
    assertThat(PinnedTasks.asOrdinary(Sticky.STAY.in(PLAIN), StoreState.EMPTY)).isEmpty();
    assertThat(PinnedTasks.asOrdinary(PLAIN, StoreState.EMPTY)).contains(PLAIN);
  }

  private static Destination absent(String error) {
    return new Destination.Absent("old", new TaskReason(ReasonCode.WAITING, error).blockedByNode("w1"));
  }
}
