package io.swarmd.backups.volume;

import io.swarmd.api.v1.DataRestore;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the restores of a stack's data in step: no task stops until all is downloaded, and no files are replaced until all tasks
 * have stopped. So no task with old data runs next to one with restored data. Pure.
 */
final class JointRestores {

  private JointRestores() {}

  static VolumeRun joined(VolumeRun run, VolumeBackupRequest own, List<VolumeBackupRequest> all) {
    return run.toBuilder()
        .addAllTogether(all.stream().filter(other -> !other.equals(own)).map(VolumeBackupRequest::getVolume).toList()).build();
  }

  static DataRestore.Builder describe(String volume, VolumeRun run, StoreView view) {
    return DataRestore.newBuilder().setName(volume).setRun(run)
        .setNodeName(NodeName.of(view.get(Table.NODE, run.getNodeId()), run.getNodeId()));
  }

  /** The partner's run, in progress or ended; empty if a later one has replaced it. */
  private static Optional<VolumeRun> partner(String volume, VolumeRun run, StoreView view) {
    return BackedUpVolumes.state(volume, view).stream().flatMap(state -> Stream.of(state.getRun(), state.getLastRestore()))
        .filter(its -> its.getId().equals(run.getId())).findFirst();
  }

  private static Stream<VolumeRun> partners(VolumeRun run, StoreView view) {
    return run.getTogetherList().stream().flatMap(volume -> partner(volume, run, view).stream());
  }

  /** Why the run ends with its files unchanged. Once one volume is being replaced, the others follow. */
  static Optional<String> reasonToGiveUp(VolumeRun run, StoreView view) {
    if (hasSwapBegun(run, view)) {
      return Optional.empty();
    }
    return run.getTogetherList().stream().filter(volume -> partner(volume, run, view).map(VolumeRun::hasEnded).orElse(true))
        .findFirst().map(volume -> "nothing was replaced, as the restore of " + VolumeNames.describe(volume) + " has failed");
  }

  private static boolean hasSwapBegun(VolumeRun run, StoreView view) {
    return run.getStep() == Step.SWAP || partners(run, view).anyMatch(its -> its.getStep() == Step.SWAP);
  }

  static boolean areFetched(VolumeRun run, StoreView view) {
    return partners(run, view).noneMatch(its -> its.getStep() == Step.FETCH && !its.getFetched());
  }

  static boolean areStopped(VolumeRun run, StoreView view) {
    return hasSwapBegun(run, view) || run.getTogetherList().stream().allMatch(volume -> partner(volume, run, view)
        .filter(its -> its.getStep() == Step.STOP && VolumeTasks.of(volume, its.getNodeId(), view).tasks().isEmpty())
        .isPresent());
  }
}
