package io.swarmd.swarmctl.volume;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.BackupReview;
import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Follows a backup or restore to its end, across leader changes. The run continues if this program exits. */
public final class VolumeRunWatch {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  /** Roughly the number of polls that an election and the leader's start may take. */
  private static final int MAX_FAILED_POLLS = 20;
  /** About half a minute, in which a node finds a new leader. */
  private static final int MAX_POLLS_WITHOUT_NODE = 100;

  private VolumeRunWatch() {}

  /** Waits for a backup, and prints its result. */
  public static void awaitBackup(Invocation in, String volume, VolumeRun begun) {
    VolumeBackupState state = awaitSuccess(in, volume, begun);
    String target = begun.getPlan().getTarget();
    String damage = state.getReviewsOrDefault(target, BackupReview.getDefaultInstance()).getDamage();
    if (!damage.isEmpty()) {
      throw new CommandException("the backup was created, but the repository failed its check: " + damage);
    }
    in.out().println(VolumeNames.describe(volume) + " is backed up to " + target);
    in.warn(VolumeBackup.reviewProblem(state).stream().toList());
  }

  /** Waits for a restore test, and prints its result. */
  public static void awaitTest(Invocation in, String volume, VolumeRun begun) {
    RestoreTestResult result = awaitSuccess(in, volume, begun).getTested();
    String text = VisibleText.value(RestoreTests.describe(result));
    if (result.getOutcome() == RestoreTestResult.Outcome.FAILED || result.getOutcome() == RestoreTestResult.Outcome.SKIPPED) {
      throw new CommandException(text + result.getLog().lines().map(line -> "\n  " + VisibleText.value(line))
          .collect(Collectors.joining()));
    }
    in.out().println(VolumeNames.describe(volume) + ", backup of " + Instant.ofEpochSecond(result.getBackupTime().getSeconds())
        + ": " + text);
  }

  /** Waits for all, and prints those that succeed. Returns the failures. */
  public static List<String> awaitRestores(Invocation in, List<DataRestore> restores) {
    List<String> failures = new ArrayList<>();
    for (DataRestore restore : restores) {
      try {
        awaitSuccess(in, restore.getName(), restore.getRun());
        in.out().println(VolumeNames.describe(restore.getName()) + " on " + restore.getNodeName()
            + (restore.getRun().hasUndo() ? " has its previous files again" : " is restored"));
      } catch (CommandException failure) {
        failures.add(VolumeNames.describe(restore.getName()) + ": " + failure.getMessage());
      }
    }
    return failures;
  }

  /** One line of a plan. */
  public static String describe(DataRestore restore) {
    String backup = restore.hasBackupTime() ? "the backup of " + Instant.ofEpochSecond(restore.getBackupTime().getSeconds())
        : "the restore in progress";
    return VolumeNames.describe(restore.getName()) + " on " + restore.getNodeName() + ": "
        + (restore.getRun().hasUndo() ? "its files from before the last restore" : backup);
  }

  static VolumeBackupState awaitSuccess(Invocation in, String volume, VolumeRun begun) {
    VolumeBackupState state = awaitEnd(in, volume, begun);
    VolumeRun ended = result(state, begun);
    if (!ended.getError().isEmpty()) {
      throw new CommandException(VolumeBackup.failure(ended));
    }
    return state;
  }

  static VolumeRun result(VolumeBackupState state, VolumeRun begun) {
    VolumeRun ended = VolumeBackup.lastLike(begun, state);
    if (!ended.getId().equals(begun.getId())) {
      throw new CommandException("superseded by another backup or restore: see \"swarmctl volume ls\"");
    }
    return ended;
  }

  static VolumeBackupState awaitEnd(Invocation in, String volume, VolumeRun begun) {
    String shown = "";
    for (int withoutNode = 0; ; in.sleep(POLL_INTERVAL)) {
      VolumeBackupState state = poll(in, volume);
      VolumeRun run = state.getRun();
      if (!run.getId().equals(begun.getId())) {
        return state;
      }
      String doing = VolumeBackup.describeStep(run);
      withoutNode = run.hasUnreachableSince() ? withoutNode + 1 : 0;
      if (withoutNode > MAX_POLLS_WITHOUT_NODE) {
        throw new CommandException("the " + VolumeBackup.kind(run) + " " + doing + ". " + (run.getCancelReason().isEmpty()
            ? "It continues when the node returns, unless you run \"swarmctl volume cancel " + volume + "\""
            : "It ends when the node returns or is removed, or when you restore with --node"));
      }
      if (!doing.equals(shown) && in.drawsErrors()) {
        in.err().println(volume + ": " + doing);
      }
      shown = doing;
    }
  }

  private static VolumeBackupState poll(Invocation in, String volume) {
    for (int misses = 0; ; in.sleep(POLL_INTERVAL)) {
      try {
        return in.volumeBackups().getVolumeBackup(VolumeBackupRequest.newBuilder().setVolume(volume).build());
      } catch (StatusRuntimeException failed) {
        if (++misses > MAX_FAILED_POLLS) {
          in.err().println("It may still be running: see \"swarmctl volume ls\".");
          throw failed;
        }
      }
    }
  }
}
