package io.swarmd.backups.volume;

import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Converts the runs that release 0.7 has stored in the state of each volume. Pure. */
public final class EarlierRuns {

  private EarlierRuns() {}

  /** By their ids, which the runs of one command or schedule share. */
  private static Collection<List<VolumeBackupState>> groups(StoreView view) {
    return BackedUpVolumes.resources(view).stream().flatMap(resource -> VolumeBackup.of(resource).stream())
        .filter(VolumeBackupState::hasRun)
        .collect(Collectors.groupingBy(state -> state.getRun().getId(), TreeMap::new, Collectors.toList())).values();
  }

  /** Once one volume has its restored files, the others have to follow. */
  private static boolean hasSwapBegun(List<VolumeBackupState> group, StoreView view) {
    VolumeRun run = group.getFirst().getRun();
    return group.stream().anyMatch(state -> state.getRun().getStep() == Step.SWAP)
        || run.getTogetherList().stream().flatMap(name -> VolumeRuns.state(name, view).stream())
            .map(VolumeBackupState::getLastRestore)
            .anyMatch(last -> last.getId().equals(run.getId()) && last.getStep() == Step.SWAP);
  }

  /** Ends those that have replaced no files. A backup is repeated if its time allows. */
  public static List<Unit> end(StoreView view) {
    return groups(view).stream().filter(group -> !hasSwapBegun(group, view)).flatMap(List::stream).map(state -> {
      BackupRecords records = new BackupRecords(view, Instant.EPOCH);
      VolumeRun run = state.getRun().toBuilder().setError(VolumeBackup.CANCELLED).setEnded(state.getRun().getStepBegan()).build();
      VolumeBackupState.Builder ended = records.state(state.getVolume()).clearRun();
      if (VolumeBackup.isRestore(run)) {
        ended.setLastRestore(run);
        if (!run.hasUndo()) {
          ended.addReplacedBuilder().setNodeId(run.getNodeId()).setVolume(run.getSpare()).setUntil(run.getEnded())
              .setDisposable(true);
        }
      } else if (!run.getIsTest() && run.getStep() != Step.TIDY) {
        ended.setLastBackup(run).setRetryAt(run.getBegan());
      }
      return new Unit(state.getVolume(), records.writes());
    }).toList();
  }

  /** Turns the others into operations. */
  public static List<Unit> convert(StoreView view) {
    // One at a time, as the first creates the extension of their kind.
    return groups(view).stream().filter(group -> hasSwapBegun(group, view)).limit(1).map(group -> {
      VolumeRun first = group.getFirst().getRun();
      BackupRecords records = new BackupRecords(view, Instant.EPOCH);
      BackupOperation.Builder restore = Operation.create(Kind.RESTORE, first.getId(),
          StackData.of(group.getFirst().getVolume(), view).stack(), WireTime.instant(first.getBegan())).setStep(Step.SWAP);
      for (VolumeBackupState state : group) {
        restore.addPartsBuilder().setName(state.getVolume()).setRun(state.getRun().toBuilder().clearTogether());
        records.state(state.getVolume()).clearRun();
      }
      records.edit(restore.build());
      return new Unit(first.getId(), records.writes());
    }).toList();
  }
}
