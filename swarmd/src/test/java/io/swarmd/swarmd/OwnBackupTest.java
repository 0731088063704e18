package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.ListSwarmBackupsRequest;
import io.swarmd.api.v1.RequestSwarmBackupRequest;
import io.swarmd.api.v1.SwarmBackupsGrpc;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real leader requests a backup from itself. */
@Tag("longer")
class OwnBackupTest {

  /** After a restore it leads before it serves its socket. Here another socket occupies the path for the first attempt. */
  @Test
  @Timeout(120)
  void leaderWaitsForItsOwnSocket(@TempDir Path base) throws IOException {
    try (LocalSwarm swarm = new LocalSwarm(base)) {
      swarm.start("m1");
      SwarmBackupsGrpc.SwarmBackupsBlockingStub backups = SwarmBackupsGrpc.newBlockingStub(swarm.channel("m1"));
      await().ignoreExceptions().until(() -> backups.listSwarmBackups(ListSwarmBackupsRequest.getDefaultInstance()) != null);
      Path socket = base.resolve("m1.sock");
      Path served = Files.move(socket, base.resolve("served.sock"));
      try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
        other.bind(UnixDomainSocketAddress.of(socket));
        await().ignoreExceptions()
            .until(() -> backups.requestSwarmBackup(RequestSwarmBackupRequest.getDefaultInstance()) != null);
        other.accept().close();
        Files.move(served, socket, StandardCopyOption.ATOMIC_MOVE);
      }

      BackupPlace place = await().ignoreExceptions().until(
          () -> backups.listSwarmBackups(ListSwarmBackupsRequest.getDefaultInstance()).getPlaces(0), BackupPlace::hasTriedAt);
      assertThat(place.getError()).isEmpty();
      assertThat(place.getBackupsList()).hasSize(1);
    }
  }
}
