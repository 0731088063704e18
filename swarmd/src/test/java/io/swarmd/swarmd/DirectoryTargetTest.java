package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.AddBackupTargetRequest;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.BackupTargetsGrpc;
import io.swarmd.api.v1.RequestSwarmBackupRequest;
import io.swarmd.api.v1.SwarmBackupsGrpc;
import io.swarmd.api.v1.TargetFoldersGrpc;
import io.swarmd.api.v1.UseFolderRequest;
import io.swarmd.restic.Restic;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A backup target in a directory of a worker: real sockets, and the real restic. */
@Timeout(180)
@Tag("longer")
@Needs("restic")
class DirectoryTargetTest {

  @TempDir
  private Path base;

  private static BackupTarget target(String repository) {
    return BackupTarget.newBuilder().setName("attic").setRepository(repository).setPassword("the-password").build();
  }

  private static void add(LocalSwarm swarm, String repository) {
    var _ = BackupTargetsGrpc.newBlockingStub(swarm.channel("m1"))
        .addBackupTarget(AddBackupTargetRequest.newBuilder().setTarget(target(repository)).build());
  }

  @Test
  void plainResticReadsWhatTheManagerHasSent() throws IOException {
    try (LocalSwarm swarm = new LocalSwarm(base)) {
      swarm.start("m1", "--executor", "process");
      await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
      swarm.start("w1", "--executor", "process", "--join-addr", swarm.address("m1"), "--join-token",
          swarm.cluster("m1").getRootCa().getJoinTokens().getWorker());
      await().atMost(WAIT_TIMEOUT).until(() -> swarm.control("m1").listNodes(ListNodesRequest.getDefaultInstance()).getNodesList()
          .stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count() == 2);
      Path directory = base.resolve("my backups");
      Path file = Files.writeString(base.resolve("file"), "");

      assertThatThrownBy(() -> add(swarm, "node:w2:" + directory)).hasMessageContaining("node w2 not found");
      assertThatThrownBy(() -> add(swarm, "node:w1:backups")).hasMessageContaining("repository: write node:NODE:/DIRECTORY");
      assertThatThrownBy(() -> add(swarm, "node:w1:" + base)).hasMessageContaining("node w1: " + base + ": it has other files");
      assertThatThrownBy(() -> add(swarm, "node:w1:" + file)).hasMessageContaining("node w1: " + file + ": Not a directory");
      add(swarm, "node:w1:" + directory);
      var _ = SwarmBackupsGrpc.newBlockingStub(swarm.channel("m1"))
          .requestSwarmBackup(RequestSwarmBackupRequest.getDefaultInstance());

      Restic plain = new Restic(target(directory.toString()), Restic.Directories.NONE);
      await().atMost(WAIT_TIMEOUT).until(() -> !plain.snapshots("--tag=swarm").isEmpty());
      assertThat(plain.run("check", "--no-lock", "--read-data")).contains("no errors were found");
      assertThatThrownBy(() -> TargetFoldersGrpc.newBlockingStub(swarm.channel("m1"))
          .useFolder(UseFolderRequest.newBuilder().setVolume("db").setTarget("attic").build()))
          .hasMessage("PERMISSION_DENIED: no backup or restore with this target runs on the node");
    }
  }
}
