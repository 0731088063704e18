package io.swarmd.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.controlapi.ControlFixture;
import io.swarmd.controlapi.data.VolumeUses;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeRestoreCallsTest {

  private final ControlFixture control = new ControlFixture().serving(BackupsFeature.withoutStorage()::services);

  @AfterEach
  void close() {
    control.close();
  }

  private Node node(String name, NodeSpec.Availability availability) {
    Node.Builder node = Node.newBuilder().setId(name);
    node.getSpecBuilder().setAvailability(availability);
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getDescriptionBuilder().setHostname(name).getEngineBuilder().putLabels(VolumeBackup.RESTIC_LABEL, "true");
    control.store.commit(node.build());
    return node.build();
  }

  @ParameterizedTest
  @CsvSource({"PAUSE, paused", "DRAIN, drained"})
  void rejectsRestoreOnUnavailableNode(NodeSpec.Availability availability, String word) {
    node("m1", availability);

    assertRejectedOn("m1",
        "node m1 is " + word + ", so the tasks of volume data could not start there: activate it, or choose another "
        + "node with --node");
  }

  private void assertRejectedOn(String node, String text) {
    control.store.commit(TargetSecrets.secret(BackupTarget.newBuilder().setName("attic").setRepository("node:m1:/srv")
        .setNodeId("m1").build()));
    control.refused(Code.FAILED_PRECONDITION, text, _ -> VolumeBackupsGrpc.newFutureStub(control.channel)
        .restoreVolume(VolumeBackupRequest.newBuilder().setVolume("data").setNodeId(node).build()));
  }

  @Test
  void rejectsRestoreOnNodeExcludedByConstraints() {
    ServiceSpec.Builder spec = ControlFixture.spec("db");
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==m1");
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data")
        .setTarget("/data");
    control.create(spec);
    Node allowed = node("m1", NodeSpec.Availability.ACTIVE);
    Node other = node("m2", NodeSpec.Availability.ACTIVE);

    assertRejectedOn("m2", "service db mounts volume data, and its constraint node.hostname==m1 keeps it off node m2: change the "
        + "constraint first, or choose another node with --node");
    VolumeUses uses = new VolumeUses(control.store.view());
    assertThat(uses.constraintAgainst("data", allowed)).isEmpty();
    assertThat(uses.constraintAgainst("unused", other)).isEmpty();
  }
}
