package io.swarmd.faults.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.csi.folders.FolderStore.Call;
import java.util.List;
import org.junit.jupiter.api.Test;

class DriverCallsTest {

  private static Call attach(String node, String outcome) {
    return new Call("any", "ControllerPublishVolume", "volume_id: \"data\" node_id: \"" + node
        + "\" volume_capability { access_mode { mode: SINGLE_NODE_WRITER } }", outcome);
  }

  private static Call detach(String node) {
    return new Call("any", "ControllerUnpublishVolume", "volume_id: \"data\" node_id: \"" + node + "\"", "OK");
  }

  private static Call onNode(String method) {
    return new Call("n1", method, "volume_id: \"data\"", "OK");
  }

  @Test
  void aVolumeMayMoveFromNodeToNode() {
    DriverCalls calls = DriverCalls.of(List.of(attach("n1", "OK"), attach("n1", "OK"), onNode("NodeStageVolume"),
        onNode("NodeUnstageVolume"), detach("n1"), attach("n2", "OK")));
    assertThat(calls.violations()).isEmpty();
    assertThat(calls.inUse()).containsExactly("data on n2");
  }

  @Test
  void attachingToTwoNodesIsViolationEvenIfRejected() {
    assertThat(DriverCalls.of(List.of(attach("n1", "OK"), attach("n2", "FAILED_PRECONDITION"))).violations())
        .containsExactly("data on n2 was to be attached while it was on n1");
  }

  @Test
  void itMayNotBeDetachedWhileItIsMounted() {
    assertThat(DriverCalls.of(List.of(attach("n1", "OK"), onNode("NodeStageVolume"), detach("n1"))).violations())
        .containsExactly("data on n1 was to be detached while it was mounted");
  }
}
