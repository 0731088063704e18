package io.swarmd.dispatcher.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.model.data.Home;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.store.state.StoreState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VolumeMovesServiceTest {

  private static final Node OLD = node("old", NodeStatus.State.READY);
  private static final Node NEW = node("new", NodeStatus.State.READY);
  private static final Home MOVING = Home.undecided("db.2@data").on(OLD).movingTo("new").copiedBy("move-1");
  private static final ReadVolumeRequest READ = ReadVolumeRequest.newBuilder().setHome("db.2@data").setMoveId("move-1").build();

  private static Node node(String id, NodeStatus.State state) {
    Node.Builder node = Node.newBuilder().setId(id).setStatus(NodeStatus.newBuilder().setState(state));
    node.getDescriptionBuilder().setHostname("host-" + id).getEngineBuilder()
        .putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    return node.build();
  }

  private static StoreState with(Home home) {
    return StoreState.of(OLD, NEW, Home.EXTENSION, home.resource(Optional.empty()));
  }

  private static SlotVolume sent() {
    return VolumeMovesService.callFor(READ, "new", with(MOVING)).getVolume();
  }

  private static boolean isOld(String nodeId, StoreState state) {
    return VolumeMovesService.homeElsewhere(sent(), nodeId, state).isPresent();
  }

  @Test
  void onlyTheTargetOfTheCurrentMoveGetsTheData() {
    assertThat(sent().getName()).isEqualTo("data");
    assertThatThrownBy(() -> VolumeMovesService.callFor(READ, "third", with(MOVING))).hasMessageContaining("no such move");
    for (Home other : List.of(MOVING.on(OLD), MOVING.movingTo("new"), MOVING.copiedBy("move-2"))) {
      assertThatThrownBy(() -> VolumeMovesService.callFor(READ, "new", with(other))).hasMessageContaining("no such move");
    }
    assertThatThrownBy(() -> VolumeMovesService.callFor(READ, "new", with(MOVING).with(node("old", NodeStatus.State.DOWN))))
        .hasMessageContaining("host-old, which has it, is down");
  }

  @Test
  void copyIsOldOnlyWhileAnotherNodeIsUpWithTheData() {
    StoreState moved = with(MOVING.movedTo(NEW));
    Task.Builder user = Task.newBuilder().setId("user").setServiceId("any").setNodeId("old");
    user.getSpecBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data");

    assertThat(isOld("old", moved)).isTrue();
    assertThat(isOld("new", moved)).isFalse();
    assertThat(isOld("new", with(MOVING))).as("its copy is about to count").isFalse();
    assertThat(isOld("old", moved.with(user.build()))).isFalse();
    assertThat(isOld("old", moved.with(node("new", NodeStatus.State.DOWN)))).isFalse();
    assertThat(isOld("old", StoreState.of(OLD, NEW))).as("it has no home").isFalse();
  }

  @Test
  void copyFromBeforeTheHomeWasForgottenIsNeverOld() {
    assertThat(isOld("old", with(MOVING.forgotten(MOVING.resource(Optional.empty())).on(NEW)))).isFalse();
  }
}
