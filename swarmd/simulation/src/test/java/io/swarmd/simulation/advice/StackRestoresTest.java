package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.swarmd.api.Task;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.Download;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.Problem;
import io.swarmd.api.v1.ReplaceLostNodesResponse;
import io.swarmd.api.v1.RestoreLostDataResponse;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.store.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores and tests of a stack with two volumes, and the backups of its images. */
class StackRestoresTest extends AdvisedSwarm {

  private static final String MEDIA = "shop_media";
  private static final String BUILT = "built:1";
  private static final BackupTarget TARGET = BackupTarget.newBuilder().setName("offsite").setRepository("offsite").build();
  private static final int HOUR = 3600;
  private static final int DAY = 24 * HOUR;

  @BeforeEach
  void backUp() {
    var _ = store().update(tx -> tx.create(Table.SECRET, TargetSecrets.secret(TARGET)));
    update("db", "--label-add " + Stack.LABEL + "=shop");
    node("w1").machine().data().put(MEDIA, ROWS);
    swarmctl("volume home --force " + MEDIA + " w1");
    create("web", "--label " + Stack.LABEL + "=shop --mount type=volume,source=" + MEDIA + ",target=/files");
    swarmctl("backup enable --schedule @yearly");
    swarmctl("stack backup shop");
    advance(60);
  }

  private List<VolumeStepCall> steps(Step step) {
    return backups.started().stream().filter(call -> call.getRun().getStep() == step).toList();
  }

  private List<VolumeStepCall> tests() {
    return backups.started().stream().filter(call -> call.getRun().getIsTest()).toList();
  }

  private List<String> runsOfRestoredBackups() {
    return steps(Step.FETCH).stream().flatMap(call -> call.getPartsList().stream())
        .flatMap(part -> backups.snapshots(TARGET).stream().filter(backup -> backup.getHost().equals(part.getVolume())
            && backup.getId().equals(part.getDownloads(0).getSnapshot()))).map(SnapshotTags::run).toList();
  }

  @Test
  void noFilesAreReplacedWhileATaskHasOldOnes() {
    List<Boolean> inUse = new ArrayList<>();
    backups.onSuccess(call -> {
      if (call.getRun().getStep() == Step.SWAP && inUse.isEmpty()) {
        inUse.add(node("w1").machine().uses(VOLUME) || node("w1").machine().uses(MEDIA));
      }
    });

    assertThat(swarmctl("stack restore --force shop")).contains("shop_data on w1 is restored", "shop_media on w1 is restored");

    assertThat(inUse).containsExactly(false);
    assertThat(swarmctl("stack restore --force --undo shop")).contains("shop_media on w1 has its previous files again");
    assertThat(steps(Step.SWAP)).hasSize(4);
  }

  @Test
  void repeatedRestoreNamesTheOriginalFiles() {
    assertThat(swarmctl("stack restore --force shop")).doesNotContain("restored already");

    assertThat(swarmctl("stack restore --force shop")).contains("volume shop_data was restored already",
        "swarmctl volume restore shop_data --undo --from " + steps(Step.SWAP).getFirst().getRun().getSpare()
            .replace(MEDIA, VOLUME));
  }

  @Test
  void undoDoesNotReverseAMove() {
    swarmctl("stack restore --force shop");
    advance(30);
    swarmctl("node drain w1 --move-data");
    swarmctl("node activate w1");

    assertThatThrownBy(() -> swarmctl("stack restore --force --undo shop")).hasMessageContaining("shop_data has moved to");

    assertThat(steps(Step.SWAP)).hasSize(2);
  }

  @Test
  void failedDownloadStopsAndReplacesNothing() {
    List<Task> before = liveTasks("db");
    backups.errorsByVolume().put(MEDIA, "no space left");

    assertThatThrownBy(() -> swarmctl("stack restore --force shop")).hasMessageContaining("the restore failed: no space left");

    assertThat(steps(Step.SWAP)).isEmpty();
    assertThat(liveTasks("db")).isEqualTo(before);
    backups.errorsByVolume().clear();
    swarmctl("stack restore --force shop");
  }

  @Test
  void failedSwapPutsTheOtherFilesBack() {
    node("w1").machine().data().put(VOLUME, 5 * ROWS);
    backups.onSuccess(call -> {
      if (call.getRun().getStep() == Step.SWAP) {
        backups.errorsByVolume().put(MEDIA, "input/output error");
      }
    });

    assertThatThrownBy(() -> swarmctl("stack restore --force shop")).hasMessageContaining("input/output error");

    assertThat(steps(Step.SWAP)).extracting(VolumeStepCall::getVolume).containsExactly(VOLUME, MEDIA, VOLUME);
    assertThat(node("w1").machine().data().all().get(VOLUME)).isGreaterThanOrEqualTo(5 * ROWS);
    backups.onSuccess(_ -> { });
    backups.errorsByVolume().clear();
    advance(30);
    swarmctl("stack restore --force shop");
  }

  @Test
  void unchangedStackIsUploadedOnlyIfTheTargetHasLostIt() {
    String first = backups.snapshots(TARGET).getFirst().getId();

    swarmctl("stack backup shop");
    assertThat(backups.snapshots(TARGET)).extracting(BackupSnapshot::getId).containsOnly(first);

    backups.forget(TARGET, first);
    swarmctl("stack backup shop");
    assertThat(backups.snapshots(TARGET)).extracting(BackupSnapshot::getHost).containsExactlyInAnyOrder(VOLUME, MEDIA);
  }

  @Test
  void incompleteRunIsPassedOver() {
    String complete = steps(Step.SAVE).getFirst().getRun().getId();
    backups.errorsByVolume().put(MEDIA, "the node has failed");
    assertThatThrownBy(() -> swarmctl("stack backup shop")).hasMessageContaining("the node has failed");
    backups.errorsByVolume().clear();

    assertThat(swarmctl("stack restore --force shop")).contains("volume shop_data has a later backup");

    assertThat(runsOfRestoredBackups()).containsExactly(complete, complete);
    swarmctl("stack backup shop");
  }

  @Test
  void timeSelectsAnEarlierRun() {
    String first = steps(Step.SAVE).getFirst().getRun().getId();
    Instant between = environment.now();
    advance(10);
    swarmctl("stack backup shop");

    swarmctl("stack restore --force --at " + between + " shop");

    assertThat(runsOfRestoredBackups()).containsExactly(first, first);
  }

  @Test
  void removedStackReturns() {
    swarmctl("service rm db web");
    advance(20);

    assertThat(swarmctl("stack restore --force shop")).contains("shop_media on w1 is restored", "services: those of the backup");

    assertThat(liveTasks("web")).hasSize(1);
  }

  @Test
  void lostNodeIsReplaced() {
    swarmctl("node update --label-add disk=ssd w1");
    update("db", "--constraint-add node.labels.disk==ssd");
    cluster.crash(node("w1"), true);
    advance(60);
    LostNodesRequest request = LostNodesRequest.newBuilder().addNodeIds("manager-2").setTarget("offsite").build();

    assertThat(this.<RestoreLostDataResponse>call(done -> stackBackups().restoreLostData(request, done)).getProblemsList())
        .singleElement().asString().contains("node.labels.disk");
    assertThat(steps(Step.FETCH)).isEmpty();
    this.<ReplaceLostNodesResponse>call(done -> stackBackups().replaceLostNodes(request, done));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(this.<RestoreLostDataResponse>call(done -> stackBackups().restoreLostData(request, done)).getRestoresList())
          .extracting(DataRestore::getName, DataRestore::getNodeName)
          .containsExactly(tuple(VOLUME, "manager-2"), tuple(MEDIA, "manager-2"));
    }
    advance(60);

    assertThat(this.<RestoreLostDataResponse>call(done -> stackBackups().restoreLostData(request, done)))
        .isEqualTo(RestoreLostDataResponse.getDefaultInstance());
    assertThat(steps(Step.SWAP)).hasSize(2);
    swarmctl("node rm w1");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"--at 2001-01-01 shop | has no backup up to 2001-01-01", "shpo | stack shpo has no backup",
      "--at yesterday shop | --at: write a time", "--as shop shop | stack shop exists", "--as a/b shop | copy_name: a name has",
      "--undo shop | has no restore to undo", "--undo --node w1 shop | cannot be combined", "--target x shop | has no target x"})
  void mistakeChangesNothing(String arguments, String error) {
    assertThatThrownBy(() -> swarmctl("stack restore --force " + arguments)).hasMessageContaining(error);

    assertThat(steps(Step.FETCH)).isEmpty();
  }

  @Test
  void testsFollowOneScheduledBackupAWeek() {
    swarmctl("backup enable --schedule @daily");
    advance(7 * DAY);
    assertThat(tests()).hasSize(1).flatMap(VolumeStepCall::getPartsList).extracting(VolumeStepCall::getVolume)
        .containsExactlyInAnyOrder(VOLUME, MEDIA);
    assertThat(swarmctl("backup ls")).containsPattern("shop_data .* ago +started");

    advance(DAY);
    assertThat(tests()).hasSize(2);
  }

  @Test
  void testsCanBeTurnedOff() {
    swarmctl("backup enable --schedule @hourly --tests never");
    advance(2 * HOUR);

    assertThat(steps(Step.SAVE)).hasSizeGreaterThan(2);
    assertThat(tests()).isEmpty();
  }

  @Test
  void failedTestIsAnAlertUntilOnePasses() {
    backups.setTestOutcome(Outcome.FAILED, "the service exited with code 1");
    assertThatThrownBy(() -> swarmctl("backup test shop")).hasMessageContaining("shop_data: failed: the service exited");
    backups.setTestOutcome(Outcome.SKIPPED, "no disk space");
    assertThatThrownBy(() -> swarmctl("backup test shop")).hasMessageContaining("no disk space");
    swarmctl("stack backup shop");

    assertThat(statuses()).flatMap(ObjectStatus::getAlertsList).extracting(Problem::getText)
        .contains("the restore test failed: the service exited with code 1");
    backups.setTestOutcome(Outcome.FILES_CHECKED, "it needs others");
    assertThat(follow(NextStep.RETEST_BACKUP, "shop")).contains("files checked: it needs others").doesNotContain("started");
  }

  @Test
  void imageOutlivesItsNodesAndExpiresAfterItsService() {
    Set<String> holders = cluster.images().holders(BUILT);
    holders.add("w1");
    backups.onSuccess(call -> {
      if (call.hasImage() && call.getRun().getStep() == Step.FETCH) {
        holders.add(call.getRun().getNodeId());
      }
    });
    swarmctl("service create --name app --label " + Stack.LABEL + "=shop --image " + BUILT);
    advance(30);
    assertThat(swarmctl("stack backup shop")).contains("image built:1 is backed up to offsite").doesNotContain("registry");

    List<String> lost = List.copyOf(holders);
    holders.clear();
    lost.forEach(id -> cluster.crash(node(id), true));
    advance(180);
    assertThat(holders).isNotEmpty().doesNotContainAnyElementsOf(lost);
    lost.forEach(id -> cluster.start(node(id)));
    advance(60);

    swarmctl("service rm app");
    advance(30 * DAY);
    assertThat(backups.snapshots(TARGET)).anyMatch(snapshot -> ImageBackupRecord.isHost(snapshot.getHost()));
    advance(2 * DAY);
    assertThat(backups.snapshots(TARGET)).noneMatch(snapshot -> ImageBackupRecord.isHost(snapshot.getHost()));
  }

  @Test
  void laterBackupsOfOneVolumeHideNoOtherData() {
    swarmctl("volume backup " + VOLUME);
    node("w1").machine().data().put(VOLUME, 2 * ROWS);
    swarmctl("volume backup " + VOLUME);
    swarmctl("service rm db web");
    advance(20);

    assertThat(swarmctl("backup ls")).contains(VOLUME, MEDIA);
    assertThatThrownBy(() -> swarmctl("backup ls shop")).hasMessageContaining("swarmctl stack backups");
    assertThat(swarmctl("stack restore --force shop")).contains("shop_data on w1 is restored", "shop_media on w1 is restored");
  }

  @Test
  void stackThatIsRemovedDuringItsBackupIsSaved() {
    node("w1").machine().data().put(VOLUME, 2 * ROWS);
    backups.onSuccess(call -> {
      if (call.getRun().getStep() == Step.CAPTURE) {
        store().view().all(Table.SERVICE).forEach(service -> delete(Table.SERVICE, service.getId()));
      }
    });

    assertThat(swarmctl("stack backup shop")).contains("volume shop_data is backed up", "volume shop_media is backed up");

    swarmctl("stack restore --force shop");
  }

  @Test
  void failedUploadEndsTheWholeRunAtOnce() {
    int uploads = steps(Step.SAVE).size();
    backups.errors().put(Step.SAVE, "target offsite did not respond for 120 s");

    assertThatThrownBy(() -> swarmctl("stack backup shop")).hasMessageContaining("volume shop_data, volume shop_media: ");

    assertThat(steps(Step.SAVE)).hasSize(uploads + 1);
    backups.errors().clear();
    follow(NextStep.RETRY_STACK_BACKUP, "shop");
    assertThat(swarmctl("stack backups shop")).doesNotContain("lacks");
    advance(HOUR);
    assertThat(steps(Step.TIDY).getLast().getHasLeftovers()).as("it prunes what the failed run has left").isTrue();
  }

  private void createWithDirectory(String service, String stack, String node, String directory, String flags) {
    node(node).machine().data().put(directory, ROWS);
    create(service, "--label " + Stack.LABEL + "=" + stack + " --constraint node.hostname==" + node
        + " --mount type=bind,source=" + directory + ",target=/files" + flags);
  }

  @Test
  void twoStacksAreNotRestoredIntoOneDirectory() {
    createWithDirectory("first", "a", "manager-1", "/srv/data", "");
    createWithDirectory("second", "b", "manager-2", "/srv/data", "");
    swarmctl("stack backup a");

    assertThatThrownBy(() -> swarmctl("stack restore --force --node manager-2 a")).hasMessageContaining("has directory");
  }

  @Test
  void directoryWithinALiveOneGetsItsOwnBackup() {
    createWithDirectory("site", "a", "w1", "/srv/shop", " --label " + BackupLabels.LIVE_MOUNTS + "=/files");
    createWithDirectory("pg", "a", "w1", "/srv/shop/pg", "");
    swarmctl("stack backup a");

    swarmctl("stack restore --force a");

    assertThat(steps(Step.FETCH).getLast().getPartsList()).singleElement()
        .satisfies(part -> assertThat(part.getDownloadsList()).extracting(Download::getWithin).containsExactly("", "pg"));
  }

  @Test
  void laterBackupsOfSingleVolumesHideNoUnfinishedDeploy() {
    update("web", "--replicas 2");
    update("web", "--detach --force --update-delay 1h --update-parallelism 1");
    swarmctl("stack backup shop");
    advance(2 * HOUR);
    for (String volume : List.of(VOLUME, MEDIA)) {
      node("w1").machine().data().put(volume, 2 * ROWS);
      swarmctl("volume backup " + volume);
    }

    assertThatThrownBy(() -> swarmctl("stack restore --force shop")).hasMessageContaining("during an unfinished deploy");
  }
}
