package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.controlapi.home.VolumeUses;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class VolumeRestoreCallsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private Node node(String name) {
    Node.Builder node = Node.newBuilder().setId(name);
    node.getStatusBuilder().setState(NodeStatus.State.READY);
    node.getDescriptionBuilder().setHostname(name).getEngineBuilder().putLabels(VolumeBackup.RESTIC_LABEL, "true");
    control.store.commit(node.build());
    return node.build();
  }

  @Test
  void restoreOnANodeThatTheServiceMayNotRunOnIsRefused() {
    ServiceSpec.Builder spec = ControlFixture.spec("db");
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==m1");
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource("data")
        .setTarget("/data");
    control.create(spec);
    control.store.commit(TargetSecrets.secret(BackupTarget.newBuilder().setName("attic").setRepository("node:m1:/srv")
        .setNodeId("m1").build()));
    Node allowed = node("m1");
    Node other = node("m2");

    control.refused(Code.FAILED_PRECONDITION, "service db mounts volume data, and its constraint node.hostname==m1 keeps it off "
        + "node m2: change the constraint first, or choose another node with --node", _ -> VolumeBackupsGrpc
        .newFutureStub(control.channel)
        .restoreVolume(VolumeBackupRequest.newBuilder().setVolume("data").setNodeId("m2").build()));
    VolumeUses uses = new VolumeUses(control.store.view());
    assertThat(uses.constraintAgainst("data", allowed)).isEmpty();
    assertThat(uses.constraintAgainst("unused", other)).isEmpty();
  }
}
