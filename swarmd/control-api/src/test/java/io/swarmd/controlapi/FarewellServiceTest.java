package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.FarewellGrpc;
import io.swarmd.api.v1.ReportOwnNodeDownRequest;
import io.swarmd.identity.Caller;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FarewellServiceTest {

  @Test
  void aNodeThatLeavesReleasesOnlyItsOwnAttachments() {
    try (ControlFixture control = new ControlFixture()) {
      control.store.commit(Node.newBuilder().setId("w1").build(), attachment("own", "w1"), attachment("other", "w2"),
          Task.newBuilder().setId("replica").setNodeId("w1").build());
      control.caller = new Caller("w1", Set.of(Caller.WORKER), "cluster", "", Optional.empty());

      var left = FarewellGrpc.newFutureStub(control.channel).reportOwnNodeDown(ReportOwnNodeDownRequest.getDefaultInstance());
      control.environment.runFor(Duration.ofSeconds(1));

      assertThat(left).succeedsWithin(Duration.ZERO);
      assertThat(control.store.view().all(Table.TASK)).extracting(Task::getId).containsExactlyInAnyOrder("other", "replica");
    }
  }

  private static Task attachment(String id, String nodeId) {
    Task.Builder task = Task.newBuilder().setId(id).setNodeId(nodeId);
    task.getSpecBuilder().getAttachmentBuilder().setContainerId(id);
    return task.build();
  }
}
