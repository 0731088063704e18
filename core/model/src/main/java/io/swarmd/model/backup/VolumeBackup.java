package io.swarmd.model.backup;

import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupSummary;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.Durations;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads and interprets the resource with one volume's backups and restores. Pure. */
public final class VolumeBackup {

  public static final String KIND = "swarmd.volume-backup";
  public static final Extension EXTENSION = InternalResources.extension(KIND, "Backups of volumes, kept by managers");
  /** The engine label of a node that has restic. */
  public static final String RESTIC_LABEL = "swarmd.restic";
  /** Each backup of a volume has this tag, and the volume's name as its host: see {@link DataSnapshots#expand}. */
  public static final String TAG = "swarmd-volume";
  /** The additional tag of a dump, and its file name. */
  public static final String DUMP = "dump";
  /** Followed by a timestamp, names the volume that keeps the data a restore replaced. */
  public static final String BEFORE = ".before-";
  /** The reason and the error of a run that a user has cancelled. */
  public static final String CANCELLED = "it was cancelled";

  /** Exit codes of an Engine or a shell. */
  private static final List<Integer> CANNOT_RUN = List.of(126, 127);
  private static final String HIDDEN = "details are visible only to its owners";
  private static final int SHORT_ID = 8;
  private static final Duration OVERDUE = Duration.ofHours(1);
  /** The first backup of a large volume takes long. */
  private static final Duration OVERDUE_WHILE_BUSY = Duration.ofHours(12);

  private VolumeBackup() {}

  public static String id(String volume) {
    return KIND + Home.id(volume).substring(Home.KIND.length());
  }

  /** The volume that a restore fills. That of a directory begins with the stack's name too, and so has the same owner. */
  public static String spareName(String volume, String timestamp) {
    if (!VolumeNames.isDirectory(volume)) {
      return VolumeNames.local(volume) + Replica.in(volume).map(replica -> "." + replica).orElse("") + BEFORE + timestamp;
    }
    String stack = Stack.of(VolumeNames.owner(volume));
    return (stack.isEmpty() ? "" : stack + "_") + "directory-" + SlotVolumes.hash(volume) + BEFORE + timestamp;
  }

  /** The id of a snapshot, as restic lists it. */
  public static String shortId(String snapshot) {
    return snapshot.substring(0, Math.min(SHORT_ID, snapshot.length()));
  }

  /** Empty for other resources and for unreadable ones, which lists skip. */
  public static Optional<VolumeBackupState> of(Resource resource) {
    return !resource.getKind().equals(KIND) ? Optional.empty() : UnreadableRecordException
        .skipping(() -> InternalResources.read(Optional.of(resource), VolumeBackupState.getDefaultInstance()))
        .filter(state -> id(state.getVolume()).equals(resource.getId()));
  }

  /** The resource to store, with the version of the one that it replaces. */
  public static Resource resource(VolumeBackupState state, Optional<Resource> stored) {
    String id = id(state.getVolume());
    return InternalResources.with(KIND, id, id, state, stored);
  }

  /** Without the errors, as they may hold what a dump command wrote. */
  public static VolumeBackupState forViewers(VolumeBackupState state) {
    VolumeBackupState.Builder shown = state.toBuilder();
    if (hasFailed(state.getLastRestore())) {
      shown.getLastRestoreBuilder().setError(HIDDEN);
    }
    state.getReviewsMap().forEach((target, review) ->
        shown.putReviews(target, review.getDamage().isEmpty() ? review : review.toBuilder().setDamage(HIDDEN).build()));
    if (hasFailed(state.getLastBackup())) {
      shown.getLastBackupBuilder().setError(HIDDEN);
    }
    if (hasFailed(state.getLastTest())) {
      shown.getLastTestBuilder().setError(HIDDEN);
    }
    if (!state.getTested().getReason().isEmpty()) {
      shown.getTestedBuilder().setReason(HIDDEN).clearLog();
    }
    return shown.build();
  }

  public static boolean isRestore(VolumeRun run) {
    return !run.getSnapshot().isEmpty();
  }

  public static boolean hasFailed(VolumeRun run) {
    return !run.getError().isEmpty() && !run.getError().equals(CANCELLED);
  }

  /** Whether the files that the last restore replaced are still kept. */
  public static boolean canUndo(VolumeBackupState state) {
    return state.getReplacedList().stream().anyMatch(data -> !data.getDisposable()
        && data.getNodeId().equals(state.getUndo().getNodeId()) && data.getVolume().equals(state.getUndo().getName()));
  }

  /** Identifies a step: the run without what the leader may change during it. */
  public static VolumeRun stepOf(VolumeRun run) {
    return run.toBuilder().clearCancelReason().clearUnreachableSince().build();
  }

  /**
   * The stamp that a node gives to restored files. A leader before 0.5 asks for none.
   *
   * @param present that of the files which are replaced
   */
  public static Optional<VolumeStamp> restoredStamp(VolumeRun run, Optional<VolumeStamp> present) {
    long generation = Math.max(run.getStamp().getGeneration(), present.map(VolumeStamp::getGeneration).orElse(0L) + 1);
    return (run.hasStamp() ? Optional.of(run.getStamp()) : present)
        .map(stamp -> VolumeStamp.newBuilder().setIdentity(stamp.getIdentity()).setGeneration(generation).build());
  }

  public static String downtimeExceeded(VolumeRun run) {
    return "it did not finish within the downtime limit of " + Durations.format(BackupLabels.maxDowntime(run.getPlan()))
        + " (label " + BackupLabels.MAX_DOWNTIME + ")";
  }

  /** Whether the volume's tasks are stopped in the run's step. */
  public static boolean holdsTasks(VolumeRun run) {
    return run.getStep() == Step.STOP || run.getStep() == Step.SWAP
        || run.getStep() == Step.SAVE && BackupLabels.stopsTasks(run.getPlan());
  }

  /** The status message of a task held by a run. */
  public static TaskReason heldReason(String volume, VolumeRun run) {
    ReasonCode code = isRestore(run) ? ReasonCode.HELD_BY_RESTORE : ReasonCode.HELD_BY_BACKUP;
    return new TaskReason(code, code + volume).blockedByVolume(volume);
  }

  /** The problem with a volume's backups, if any. The text is stable while the problem lasts. */
  public static Optional<String> problem(VolumeBackupState state, Instant now) {
    return Optional.of(String.join("; ", problems(state, now).values())).filter(text -> !text.isEmpty());
  }

  /** Each has an id of its own, so that an open alert hides no other. Volume names contain no space. */
  public static Map<String, String> problems(VolumeBackupState state, Instant now) {
    String id = state.getVolume();
    if (isRestore(state.getRun()) && state.getRun().hasUnreachableSince()) {
      return Map.of(id + " restore", "a restore " + describeStep(state.getRun()));
    }
    Map<String, String> all = new LinkedHashMap<>();
    restoreProblem(state).ifPresent(text -> all.put(id + " restore", text));
    scheduleProblem(state, now).ifPresent(text -> all.put(id, text));
    boolean damaged = state.getReviewsMap().values().stream().anyMatch(review -> !review.getDamage().isEmpty());
    reviewProblem(state).ifPresent(text -> all.put(id + (damaged ? " repository" : " contents"), text));
    if (RestoreTests.hasFailed(state)) {
      all.put(id + " test", "the restore test " + RestoreTests.describe(state.getTested()));
    }
    if (!state.getTracingProblem().isEmpty()) {
      all.put(id + " tracing", state.getTracingProblem());
    }
    return all;
  }

  /** The next backup replaces this problem with the result of a check. */
  private static Optional<String> restoreProblem(VolumeBackupState state) {
    return Optional.of(state.getLastRestore())
        .filter(run -> hasFailed(run) && WireTime.instant(run.getEnded()).isAfter(WireTime.instant(state.getSaved())))
        .map(VolumeBackup::failure);
  }

  /** Why backups that were created may not restore the volume's data. */
  public static Optional<String> reviewProblem(VolumeBackupState state) {
    return new TreeMap<>(state.getReviewsMap()).values().stream()
        .filter(review -> !review.getDamage().isEmpty() || review.hasAnomaly()).findFirst()
        .map(review -> !review.getDamage().isEmpty() ? "the repository failed its check: " + review.getDamage()
            : BackupAnomalies.describe(review.getAnomaly()) + ": no backup expires until you run \"swarmctl volume accept "
                + state.getVolume() + "\"");
  }

  private static Optional<String> scheduleProblem(VolumeBackupState state, Instant now) {
    if (!state.hasPlan()) {
      return Optional.empty();
    }
    if (!state.getObstacle().isEmpty()) {
      return Optional.of("cannot back up: " + state.getObstacle());
    }
    if (hasFailed(state.getLastBackup())) {
      return Optional.of(failure(state.getLastBackup()));
    }
    Instant dueSince = WireTime.instant(state.getOwed());
    return state.hasOwed() && now.isAfter(dueSince.plus(state.hasRun() ? OVERDUE_WHILE_BUSY : OVERDUE))
        ? Optional.of("the backup is overdue since " + dueSince) : Optional.empty();
  }

  /**
   * Names the program, but no argument: the text up to the exit code leaves the swarm.
   *
   * @param errors what the command wrote to standard error
   */
  public static String dumpFailure(List<String> command, int exitCode, String errors) {
    // The first word may be PGPASSWORD=..., or a whole command in quotes.
    String program = VisibleText.value(command.getFirst().replaceFirst("(?s)([=\\s]).*", "$1..."));
    return "program " + program + (!CANNOT_RUN.contains(exitCode) ? ""
        : ", or one that it calls, was not found or cannot run (the other values of " + BackupLabels.HOW + " are "
            + BackupLabels.PAUSE + ", " + BackupLabels.STOP + " and " + BackupLabels.LIVE + ")")
        + ": " + ReasonCode.DUMP_FAILED + exitCode + (errors.isBlank() ? "" : ": " + errors.strip().replaceAll("\\s+", " "));
  }

  /** For a run with an error. */
  public static String failure(VolumeRun run) {
    if (run.getOutcomeUnknown()) {
      return "the outcome of the " + kind(run) + " is unknown: " + run.getError();
    }
    return (isRestore(run) || run.getIsTest() ? "the " + kind(run) + " failed: "
        : run.getStep() == Step.TIDY ? "the backup was created, but old ones were not removed: " : "the backup failed: ")
        + run.getError();
  }

  public static String kind(VolumeRun run) {
    if (run.hasUndo()) {
      return "undo";
    }
    if (run.getIsTest()) {
      return "restore test";
    }
    return isRestore(run) ? "restore" : "backup";
  }

  /** Describes a run's current step. */
  public static String describeStep(VolumeRun run) {
    if (run.hasUnreachableSince()) {
      return "is waiting for its node, which does not respond" + (run.getStep() == Step.WAIT ? "" : "; the outcome is unknown");
    }
    if (!run.getCancelReason().isEmpty()) {
      return "is being cancelled";
    }
    if (run.getIsTest() && run.getStep() == Step.CHECK) {
      return "is running";
    }
    return switch (run.getStep()) {
      case WAIT -> "is waiting for other backups, jobs or updates";
      case CHECK -> "is uploading, before the tasks stop, to " + run.getPlan().getTarget();
      case CAPTURE -> "is copying the files";
      case FETCH -> "is downloading from " + run.getPlan().getTarget();
      case APPLY -> "is restoring the services";
      case VERIFY -> "is checking the services";
      case SWAP_BACK -> "is putting the previous files back";
      case STOP -> "is stopping the tasks";
      case SAVE -> "is uploading to " + run.getPlan().getTarget();
      case SWAP -> "is replacing the files";
      case TIDY, UNRECOGNIZED -> "is checking the repository and pruning old snapshots";
    };
  }

  /** For {@code volume ls}; empty if there is nothing to report. */
  public static String status(VolumeBackupState state, Instant now) {
    return state.hasRun() ? (state.getRun().hasUndo() ? "a restore" : "a " + kind(state.getRun())) + " "
        + describeStep(state.getRun())
        : problem(state, now).orElse(state.hasSaved()
            ? "backed up " + WireTime.instant(state.getSaved()).truncatedTo(ChronoUnit.SECONDS)
            : state.hasPlan() ? "no backup yet" : "");
  }

  public static BackupSummary summary(VolumeBackupState state, Instant now) {
    VolumeBackupPlan plan = state.getPlan();
    BackupSummary.Builder summary = BackupSummary.newBuilder().setSchedule(plan.getSchedule())
        .setTarget(plan.getTarget().isEmpty() ? state.getLastBackup().getPlan().getTarget() : plan.getTarget())
        .setRunning(state.hasRun() ? status(state, now) : "");
    if (state.hasPlan()) {
      PlannedTimes.of(state.getTimes(), BackupLabels.schedule(plan), now).next().map(WireTime::timestamp)
          .ifPresent(summary::setNext);
    }
    if (state.hasTested()) {
      summary.setTest(RestoreTests.outcome(state.getTested())).setTestedAt(state.getTested().getTestedAt());
    }
    return (state.hasSaved() ? summary.setLast(state.getSaved()) : summary).build();
  }
}
