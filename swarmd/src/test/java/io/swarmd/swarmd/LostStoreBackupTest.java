package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.CAGrpc;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.KeyRotation;
import io.swarmd.api.v1.ListSwarmBackupsRequest;
import io.swarmd.api.v1.RequestSwarmBackupRequest;
import io.swarmd.api.v1.SwarmBackupsGrpc;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.swarmd.flags.InvalidOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only manager loses {@code raft/}, and nobody has ever asked for the key of its automatic backups. */
@Tag("longer")
class LostStoreBackupTest {

  @TempDir
  private Path base;
  private LocalSwarm swarm;
  private String clusterId;
  private String backup;

  @BeforeEach
  void backUpAutomatically() throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1");
    clusterId = awaitClusterId();
    SwarmBackupsGrpc.SwarmBackupsBlockingStub backups = SwarmBackupsGrpc.newBlockingStub(swarm.channel("m1"));
    await().ignoreExceptions().until(() -> backups.requestSwarmBackup(RequestSwarmBackupRequest.getDefaultInstance()) != null);
    String name = await().ignoreExceptions().until(
        () -> backups.listSwarmBackups(ListSwarmBackupsRequest.getDefaultInstance()).getPlaces(0).getBackups(0).getName(),
        found -> !found.isEmpty());
    backup = base.resolve("renamed/backups").resolve(name).toString();
    awaitSavedKey(Optional.empty());
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  @Test
  void managerFromAnEarlierReleaseSavesTheKeyAtItsStart() throws IOException {
    swarm.stop("m1");
    keyFiles().updateKey(file -> file.withoutSecret(KeyFile.RESTORE_KEY));
    swarm.start("m1");
    awaitSavedKey(Optional.empty());
    loseStore();

    swarm.start("m1", "--restore", backup);

    assertThat(awaitClusterId()).isEqualTo(clusterId);
  }

  @Test
  void keyFollowsAutolock() throws IOException {
    setAutolock(true, false);
    setAutolock(false, false);
    UnlockKey first = setAutolock(true, false).orElseThrow();
    UnlockKey rotated = setAutolock(true, true).orElseThrow();
    loseStore();

    assertThatThrownBy(() -> swarm.start("m1", "--restore", backup)).isInstanceOf(InvalidOption.class)
        .hasMessageContaining("is locked");
    assertThatThrownBy(() -> swarm.start("m1", "--restore", backup, "--unlock-key", first.text()))
        .isInstanceOf(InvalidOption.class).hasMessageContaining("is locked");
    assertThatThrownBy(() -> swarm.start("m1", "--restore", Files.copy(Path.of(backup), base.resolve("copy")).toString()))
        .isInstanceOf(InvalidOption.class).hasMessageContaining("no restore key was given");
    swarm.start("m1", "--restore", backup, "--unlock-key", rotated.text());

    assertThat(awaitClusterId()).isEqualTo(clusterId);
  }

  private Optional<UnlockKey> setAutolock(boolean locked, boolean rotate) {
    swarm.updateCluster("m1", request -> request.setRotation(KeyRotation.newBuilder().setManagerUnlockKey(rotate))
        .getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(locked));
    Optional<UnlockKey> lock = !locked ? Optional.empty() : Optional.of(UnlockKey.of(CAGrpc.newBlockingStub(swarm.channel("m1"))
        .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance()).getUnlockKey().toByteArray()));
    awaitSavedKey(lock);
    return lock;
  }

  private void awaitSavedKey(Optional<UnlockKey> lock) {
    CertificateFiles files = keyFiles();
    lock.ifPresent(files::unlockWith);
    await().ignoreExceptions().until(files::readKey, file -> file.lock().equals(lock) && file.restoreKey().isPresent());
  }

  private CertificateFiles keyFiles() {
    return StoredNode.in(base.resolve("m1")).files();
  }

  /** And renames the state directory, as the manual says. */
  private void loseStore() throws IOException {
    swarm.stop("m1");
    Directories.deleteTree(base.resolve("m1/raft"));
    Files.move(base.resolve("m1"), base.resolve("renamed"));
  }

  private String awaitClusterId() {
    return await().ignoreExceptions().until(() -> swarm.cluster("m1").getId(), id -> !id.isEmpty());
  }
}
