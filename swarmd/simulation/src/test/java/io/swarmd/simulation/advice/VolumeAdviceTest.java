package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.status.NextStep;
import io.swarmd.simulation.storage.Disks;
import io.swarmd.simulation.storage.StorageBehavior;
import io.swarmd.store.Table;
import io.swarmd.store.backup.SafeBackup;
import io.swarmd.store.data.Homes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeAdviceTest extends AdvisedSwarm {
  @BeforeEach
  void backUp() {
    var _ = store().update(tx ->
        tx.create(Table.SECRET, TargetSecrets.secret(BackupTarget.newBuilder().setName("offsite").build())));
    advance(1);
    swarmctl("volume backup " + VOLUME);
    advance(20);
  }

  @Test
  void severalCopies() {
    create("files", "--mount type=volume,source=loose,target=/data");
    String nodeId = liveTasks("files").getFirst().getNodeId();
    Home contested = Home.undecided("files.1@loose").on(nodeId, nodeId).withContested(true);
    store().update(tx -> {
      tx.delete(Table.RESOURCE, Home.id("loose"));
      return tx.create(Table.RESOURCE, contested.resource(Optional.empty()));
    });

    // These managers cannot ask the node for the volume, so the command would ask the user.
    swarmctl(awaitAdvice(NextStep.CHOOSE_DATA, "loose", "NODE").replaceFirst(".*swarmctl ", "").replace("NODE", nodeId)
        + " --force");

    advance(5);
    assertThat(Homes.named("loose", store().view()).orElseThrow().nodeId()).isEqualTo(nodeId);
    assertThat(Homes.named(contested.name(), store().view())).isEmpty();
    assertThat(status("loose").getNextStep()).isEmpty();
  }

  @Test
  void lostHome() {
    Instant time = SafeBackup.of(VOLUME, store().view()).orElseThrow().time().truncatedTo(ChronoUnit.SECONDS);
    cluster.crash(node("w1"), true);
    String advice = awaitAdvice(NextStep.RESTORE_BACKUP, "w1", time, VOLUME, "offsite");

    swarmctl(advice.replaceFirst(".*swarmctl ", "").replace("NODE", "manager-2 --force"));
    swarmctl("node rm w1");
  }

  @Test
  void lostHomeWithoutAKnownBackup() {
    delete(Table.RESOURCE, VolumeBackup.id(VOLUME));
    cluster.crash(node("w1"), true);
    awaitAdvice(NextStep.RESTORE_ELSEWHERE, "w1");
    swarmctl("volume restore --force --node manager-2 " + VOLUME);
    swarmctl("node rm w1");
  }

  @Test
  void deletedVolume() {
    cluster.crash(node("w1"), true);
    node("w1").machine().data().remove(VOLUME);
    cluster.start(node("w1"));
    assertThat(follow(NextStep.FIND_COPIES)).contains(VOLUME);
    swarmctl("volume restore --force " + VOLUME);
  }

  @Test
  void failedBackup() {
    backups.errors().put(VolumeRun.Step.SAVE, "no space left");
    update("db",
        "--mount-add type=volume,source=" + VOLUME + ",target=/data,volume-label=" + BackupLabels.SCHEDULE + "=@every~5m");
    awaitAdvice(NextStep.RETRY_BACKUP, VOLUME);
    backups.errors().clear();
    follow(NextStep.RETRY_BACKUP, VOLUME);
  }

  @Test
  void failedBackupOfTheSwarm() {
    cluster.backups().enable();
    cluster.backups().failing().add("offsite");
    cluster.crash(cluster.managers().getLast());
    cluster.start(cluster.managers().getLast());
    cluster.group().elect(cluster.managers().getLast().member());
    advance(10);
    awaitAdvice(NextStep.CHECK_DESTINATION);
    cluster.backups().failing().clear();
  }

  @Test
  void failingPlugin() {
    cluster.disks().behavior(new StorageBehavior(Duration.ofSeconds(1), 0, Duration.ZERO, 1, 0));
    swarmctl("volume create --driver " + Disks.DRIVER + " shared");
    awaitAdvice(NextStep.CHECK_PLUGIN, Disks.DRIVER);
    cluster.disks().behavior(StorageBehavior.GOOD);
  }

  @Test
  void damagedRecord() {
    String id = Home.id(VOLUME);
    Resource.Builder home = store().view().get(Table.RESOURCE, id).orElseThrow().toBuilder().clearPayload();
    home.getAnnotationsBuilder().clearLabels();
    var _ = store().update(tx -> tx.update(Table.RESOURCE, home.build()));
    awaitAdvice(NextStep.REPLACE_RECORD);
    swarmctl("volume home --force " + VOLUME + " w1");
    update("db", "--force");
  }

  @Test
  void policyWarnsOfStoppedBackupsAndAdminsCanStillRestore(@TempDir Path directory) throws IOException {
    Path policy = Files.writeString(directory.resolve("policy.yaml"), "teams: {shop: {members: [ann], stacks: [shop]}}");
    assertThat(swarmctl("access apply " + policy))
        .contains("volume shop_data gets no backups until it has a target of team shop");
    assertThatThrownBy(() -> swarmctl("volume backup " + VOLUME)).hasMessageContaining("team shop has no target");
    user = User.newBuilder().setName("ann").setWay(User.Way.CERTIFICATE).build();
    assertThatThrownBy(() -> swarmctl("volume restore --force --target offsite " + VOLUME))
        .hasMessageContaining("team shop has no target");
    user = null;
    node("w1").machine().data().put(VOLUME, 0);
    swarmctl("volume restore --force " + VOLUME);
  }
}
