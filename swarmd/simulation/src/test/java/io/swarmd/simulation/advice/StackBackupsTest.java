package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Task;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup policy, and what status says is protected. */
class StackBackupsTest extends AdvisedSwarm {

  private static final String MEDIA = "shop_media";
  private static final int HOUR = 3600;

  @BeforeEach
  void addTarget() {
    add(BackupTarget.newBuilder().setName("offsite"));
    update("db", "--label-add " + Stack.LABEL + "=shop");
  }

  private void add(BackupTarget.Builder target) {
    var _ = store().update(tx -> tx.create(Table.SECRET, TargetSecrets.secret(target.setRepository(target.getName()).build())));
    advance(1);
  }

  private void createInShop(String service, String volume, String flags) {
    node("w1").machine().data().put(volume, ROWS);
    swarmctl("volume home --force " + volume + " w1");
    create(service, "--label " + Stack.LABEL + "=shop --mount type=volume,source=" + volume + ",target=/files" + flags);
  }

  private List<VolumeStepCall> saves() {
    return backups.started().stream().filter(call -> call.getRun().getStep() == VolumeRun.Step.SAVE).toList();
  }

  @Test
  void nothingIsBackedUpUntilSomeoneAsks() {
    advance(2 * HOUR);

    assertThat(backups.started()).isEmpty();
    assertThat(swarmctl("backup ls")).containsPattern("shop_data +w1 +backups are off");
    assertThat(swarmctl("status")).contains("No problems", "data without a backup: shop_data");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " shop"})
  void oneSettingCoversNewVolumesAtOneMomentAndStopsNoTask(String stack) {
    List<Task> before = liveTasks("db");
    assertThat(swarmctl("backup enable --schedule @hourly" + stack)).contains("shop_data: pause mode", "briefly pauses db");
    createInShop("web", MEDIA, "");
    createInShop("cache", "shop_cache", " --label " + BackupLabels.EXCLUDED_MOUNTS + "=/files");
    advance(HOUR);

    assertThat(saves()).hasSize(1).flatMap(VolumeStepCall::getPartsList).extracting(VolumeStepCall::getVolume)
        .containsExactlyInAnyOrder(VOLUME, MEDIA);
    assertThat(liveTasks("db")).isEqualTo(before);
    assertThat(swarmctl("backup ls shop")).containsPattern("shop_media +w1 +@hourly +pause +offsite +.* ago")
        .containsPattern("shop_cache +w1 +excluded by the label");
    assertThat(swarmctl("status")).contains("data to restore from a backup, at most an hour old: shop_data, shop_media");
  }

  @Test
  void labelsKeepTheirMeaningAndStopNoReader() {
    createInShop("web", MEDIA, ",volume-label=" + BackupLabels.SCHEDULE + "=@yearly");
    createInShop("proxy", MEDIA, ",readonly=true");
    List<Task> reader = liveTasks("proxy");
    String writer = liveTasks("web").getFirst().getId();
    swarmctl("backup enable");

    assertThat(swarmctl("stack backup shop")).contains("volume shop_data is backed up", "volume shop_media is backed up");

    assertThat(swarmctl("backup ls")).containsPattern("shop_media +w1 +@yearly +stop .* stops web\n");
    assertThat(liveTasks("proxy")).isEqualTo(reader);
    assertThat(liveTasks("web")).extracting(Task::getId).doesNotContain(writer);
  }

  @Test
  void stackCanOptOutAndASecondTargetStopsNothing() {
    swarmctl("backup enable --schedule @hourly");
    add(BackupTarget.newBuilder().setName("other"));
    advance(HOUR);
    assertThat(saves()).hasSize(1);

    swarmctl("backup disable shop");
    advance(2 * HOUR);

    assertThat(saves()).hasSize(1);
    assertThat(swarmctl("status")).containsPattern("at most [34] hours old: shop_data");
    swarmctl("backup disable");
    assertThat(store().view().get(Table.RESOURCE, BackupPolicies.ID)).isEmpty();
  }

  @Test
  void backupCountsOnlyWhileItOutlivesTheNode() {
    add(BackupTarget.newBuilder().setName("attic").setNodeId("w1"));
    assertThat(swarmctl("backup enable --target attic")).contains("target attic is on the same node");
    swarmctl("stack backup shop");
    assertThat(swarmctl("status")).contains("data without a backup: shop_data");

    swarmctl("stack backup shop --target offsite");
    assertThat(swarmctl("status")).contains("data to restore from a backup");

    delete(Table.SECRET, TargetSecrets.id("offsite"));
    advance(90);
    assertThat(swarmctl("status")).contains("data without a backup: shop_data");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"backup enable --schedule nightly | schedule: ", "backup enable --keep all | keep: write",
      "backup enable --target nowhere | has no target nowhere", "backup enable shpo | stack shpo not found",
      "stack backup shpo | stack shpo not found", "volume backup ./data | write a directory as STACK:PATH",
      "volume restore --force shop:/etc | has no backup", "volume backup shop:/srv/../etc | is not a directory with"})
  void mistakeChangesNothing(String command, String error) {
    assertThatThrownBy(() -> swarmctl(command)).hasMessageContaining(error);

    assertThat(store().view().get(Table.RESOURCE, BackupPolicies.ID)).isEmpty();
    assertThat(backups.started()).isEmpty();
  }

  @Test
  void teamGetsNeitherTheAdminsTargetNorOtherPaths(@TempDir Path directory) throws IOException {
    swarmctl("backup enable --schedule @hourly");
    swarmctl("access apply " + Files.writeString(directory.resolve("policy.yaml"),
        "teams: {shop: {members: [ann], stacks: [shop], allow: {mounts: [/srv/shop]}}}"));
    advance(HOUR);
    assertThat(backups.started()).isEmpty();

    user = User.newBuilder().setName("ann").setWay(User.Way.CERTIFICATE).build();
    assertThatThrownBy(() -> swarmctl("backup disable")).hasMessageContaining("change the backups of the whole swarm");
    assertThatThrownBy(() -> swarmctl("backup enable shop --target offsite")).hasMessageContaining("team shop has no target");
    assertThatThrownBy(() -> swarmctl("volume backup shop:/srv/other")).hasMessageContaining("not in allow.mounts");
    add(BackupTarget.newBuilder().setName("shop_own"));
    advance(HOUR);

    assertThat(saves()).extracting(call -> call.getTarget().getName()).containsExactly("shop_own");
    user = null;
  }
}
