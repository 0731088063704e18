package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.RemoveExtensionRequest;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.AddBackupTargetRequest;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.BackupTargetsGrpc;
import io.swarmd.api.v1.GetWebhookRequest;
import io.swarmd.api.v1.ProblemsGrpc;
import io.swarmd.api.v1.SetWebhookRequest;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.store.backup.Drill;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A swarm that was restored as a drill stays one. */
@Tag("longer")
class DrillBackupTest {

  @Test
  void restartedDrillLeavesOtherSystemsAlone(@TempDir Path base) throws IOException {
    try (LocalSwarm swarm = new LocalSwarm(base);
        ServerSocket receiver = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + receiver.getLocalPort() + "/shop";
      SetWebhookRequest webhook = SetWebhookRequest.newBuilder().setSettings(WebhookSettings.newBuilder().setUrl(url)).build();
      swarm.start("m1");
      await().ignoreExceptions().until(() -> ProblemsGrpc.newBlockingStub(swarm.channel("m1")).setWebhook(webhook) != null);
      Path file = base.resolve("swarm.backup");
      String key = swarm.backup("m1", file).getRestoreKey();
      swarm.start("drill", "--restore", file.toString(), "--restore-key", key, "--restore-drill");
      swarm.stop("drill");
      swarm.start("drill");
      await().ignoreExceptions().until(() -> !swarm.cluster("drill").getId().isEmpty());

      assertThatThrownBy(() -> swarm.control("drill").removeExtension(
          RemoveExtensionRequest.newBuilder().setExtensionId(Drill.RECORD.getId()).build()))
          .hasMessageContaining("cannot be changed");

      ProblemsGrpc.ProblemsBlockingStub alerts = ProblemsGrpc.newBlockingStub(swarm.channel("drill"));
      assertThat(alerts.getWebhook(GetWebhookRequest.getDefaultInstance()).getReceiver()).isEmpty();
      assertThatThrownBy(() -> alerts.setWebhook(webhook)).hasMessageContaining("restore drill");

      BackupTarget target = BackupTarget.newBuilder().setName("offsite").setRepository("s3:" + url).setPassword("the-password")
          .setAccessKeyId("the-key").setSecretAccessKey("the-secret").build();
      assertThatThrownBy(() -> BackupTargetsGrpc.newBlockingStub(swarm.channel("drill"))
          .addBackupTarget(AddBackupTargetRequest.newBuilder().setTarget(target).build())).hasMessageContaining("restore drill");

      VolumeSpec.Builder volume = VolumeSpec.newBuilder();
      volume.getAnnotationsBuilder().setName("data");
      volume.getDriverBuilder().setName("disks");
      volume.getAccessModeBuilder().getMountBuilder();
      swarm.control("drill").createVolume(CreateVolumeRequest.newBuilder().setSpec(volume).build());
      await().untilAsserted(() -> assertThat(swarm.control("drill").listVolumes(ListVolumesRequest.getDefaultInstance())
          .getVolumes(0).getMessage()).contains("restore drill"));
    }
  }
}
