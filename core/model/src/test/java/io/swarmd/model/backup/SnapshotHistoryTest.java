package io.swarmd.model.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.ListVolumeBackupsResponse;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotHistoryTest {

  /** A Monday. */
  private static final Instant START = Instant.parse("2027-01-04T00:00:00Z");

  /**
   * Each word is a snapshot, whose id is its position: {@code A9} has the identity A and the size 9, {@code old} has no tags, and
   * {@code pre} and {@code state} are a pre-upload and a backup of the swarm. A leading {@code !} marks another swarm, and a
   * trailing {@code +} or {@code -} the result of a test.
   */
  private static SnapshotHistory history(String words, Duration interval) {
    List<BackupSnapshot> all = new ArrayList<>();
    for (String word : words.split(" ", -1)) {
      VolumeStepCall call = call("").setSwarmId(word.startsWith("!") ? "theirs" : "ours").build();
      String kind = word.replace("!", "");
      BackupSnapshot.Builder snapshot = switch (kind) {
        case "old" -> BackupSnapshot.newBuilder().setHost("db").addTags(VolumeBackup.TAG);
        case "pre" -> SnapshotTags.preUpload(call);
        case "state" -> BackupSnapshot.newBuilder().setHost(SnapshotTags.SWARM_HOST + call.getSwarmId());
        default -> BackupSnapshot.newBuilder().setHost("db").addTags(VolumeBackup.TAG)
            .addTags(SnapshotTags.SWARM + call.getSwarmId()).addTags(SnapshotTags.IDENTITY + kind.charAt(0))
            .setSize(Long.parseLong(kind.substring(1, 2)));
      };
      if (kind.endsWith("+") || kind.endsWith("-")) {
        snapshot.addTags(SnapshotTags.TEST + (kind.endsWith("+") ? Outcome.STARTED : Outcome.FAILED));
      }
      all.add(snapshot.setId(String.valueOf(all.size()))
          .setTime(WireTime.timestamp(START.plus(interval.multipliedBy(all.size())))).build());
    }
    return new SnapshotHistory("db", "ours", all);
  }

  private static VolumeStepCall.Builder call(String keep) {
    VolumeStepCall.Builder call = VolumeStepCall.newBuilder().setVolume("db");
    call.getRunBuilder().getPlanBuilder().setHow(BackupLabels.STOP).setKeep(keep);
    return call;
  }

  private static Timestamp day(int number) {
    return WireTime.timestamp(START.plus(Duration.ofDays(number)));
  }

  private static String expired(SnapshotHistory history, VolumeStepCall.Builder part, Instant now) {
    VolumeStepCall call = VolumeStepCall.newBuilder().setSwarmId("ours").addParts(part).build();
    return String.join(" ", new RepositoryReview(call, history.repository(), now).expired());
  }

  private static String ids(List<BackupSnapshot> snapshots) {
    return snapshots.stream().map(BackupSnapshot::getId).collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      A8 A4 A2                | -1 | 0 1 | 2
      !A9 A9 A9 !A9           | -1 | 1   | 2
      !A9 !A9                 | -1 | ''  | 1
      old !A9                 | -1 | ''  | 1
      !A9 !A1                 | -1 | ''  | the data shrank from 9 B to 1 B after backup 0
      A9 !pre pre             | -1 | 2   | 0
      A9 A4 A4 A4             | -1 | ''  | the data shrank from 9 B to 4 B after backup 0
      A9 A4 A9                | -1 | ''  | 2
      A9 A4 A4                | 1  | 0 1 | 2
      A9 A4 A1                | 1  | ''  | the data shrank from 4 B to 1 B after backup 1
      A9 B9 B9                | -1 | ''  | the volume was replaced after backup 0
      A9 old B9               | -1 | ''  | the volume was replaced after backup 0
      A9 A9 B9 B9             | 2  | 2   | 3
      A9 B9 A9                | -1 | ''  | 2
      old old                 | -1 | ''  | 1
      !state old              | -1 | ''  | 1
      !state A9 old           | -1 | ''  | the last backup of volume db may be from another swarm
      old old A9              | -1 | ''  | 2
      state old old A9        | -1 | 1   | 3
      state !state old old A9 | -1 | ''  | 4
      state old old A9 B9     | 4  | ''  | 4
      A9 A9+ A9 A9            | -1 | 0 2 | 3
      A9+ A9 A9-              | -1 | 1   | 0
      A9+ A9- A9              | -1 | ''  | 0
      A9+ A9- A9+             | -1 | 0 1 | 2
      A9 A9-                  | -1 | ''  | 0
      A9-                     | -1 | ''  | the first tested backup of volume db has failed
      """)
  void expiryAndLatest(String snapshots, int accepted, String expired, String latest) {
    SnapshotHistory history = history(snapshots, Duration.ofDays(1));
    assertThat(expired(history, call("1").setAcceptedUntil(day(accepted)), Instant.MAX)).isEqualTo(expired);
    ListVolumeBackupsResponse.Builder list = history.list(BackupReview.newBuilder().setAcceptedUntil(day(accepted)).build());
    assertThat(list.getLatest() + list.getNoLatest()).startsWith(latest);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      7d,4w | PT1H  | ''
      1,3h  | PT30M | 0 1 2 4 6
      3d    | PT12H | 0 1 2 4
      2d,2w | P2D   | 0 1 2 3 4 5
      1d,3w | P2D   | 0 1 2 4 5
      2, 3m | P10D  | 0 1 3 4
      2y    | P100D | 0 1 2 4 5 6
      ''    | P100D | ''
      """)
  void policyKeepsTheLastOfEachPeriod(String keep, Duration interval, String expired) {
    assertThat(ids(history("A9 ".repeat(8).strip(), interval).expired(call(keep).build()))).isEqualTo(expired);
  }

  @Test
  void untaggedBackupsFromBeforeTheHomeStayAndTheLastIsMeasured() {
    SnapshotHistory history = history("old state old old A9", Duration.ofDays(1));
    assertThat(ids(history.expired(call("1").setHomeCreated(day(1)).build()))).isEqualTo("2");
    assertThat(ids(history.unmeasured(call("1").build()))).isEqualTo("3");
  }

  @Test
  void wrongClockHidesNoShrink() {
    SnapshotHistory history = history("A9 A1 A9", Duration.ofDays(1));
    assertThat(expired(history, call("1").setAcceptedUntil(day(2)), WireTime.instant(day(1)))).isEmpty();
  }
}
