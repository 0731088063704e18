package io.swarmd.backups.volume;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.OperationPartOrBuilder;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The transitions of a restore or an undo. It replaces all of its data, or puts back what it has replaced. Pure. */
record RestoreSteps(Operation operation) implements Steps {

  /** How long data replaced by a restore is retained. Configurable for tests. */
  static final Duration RETENTION = Duration.parse(System.getProperty("swarmd.backup.retention", "P1D"));

  @Override
  public void begin() {
    operation.enter(Step.FETCH, part -> !part.getRun().hasUndo());
  }

  @Override
  public void request(Job job, VolumeStepCall.Builder call) {
    if (operation.step() == Step.FETCH) {
      return;
    }
    VolumeStepCall part = call.getParts(0);
    call.clearParts().clearTarget().setClaim(part.getClaim()).putAllVolumeOptions(part.getVolumeOptionsMap())
        .setRun(operation.step() == Step.SWAP ? part.getRun() : reversal(job.first()));
  }

  /** The undo of a part that has swapped. A node's journal tells the two apart by their ids. */
  private VolumeRun reversal(OperationPartOrBuilder part) {
    VolumeClaim undo = operation.state(part).getUndo();
    VolumeRun.Builder run = operation.run(part).toBuilder().setId(operation.data().getId() + "-back").setStep(Step.SWAP)
        .clearCancelReason().setUndo(undo).setNodeId(undo.getNodeId()).setSpare(undo.getName());
    run.getStampBuilder().setIdentity(undo.getIdentity().isEmpty() ? run.getId() : undo.getIdentity())
        .setGeneration(BackedUpVolumes.claim(part.getName(), operation.view()).getGeneration() + 1);
    return run.build();
  }

  @Override
  public void record(OperationPart.Builder part, VolumeStepAnswer answer) {
    if (operation.step() == Step.SWAP) {
      recordSwap(operation.state(part), part.getRun(), answer);
      part.setSwapped(true);
      // The cancellation came too late, and the other data has to follow.
      operation.data().clearCancelReason();
    } else if (operation.step() == Step.SWAP_BACK) {
      recordSwap(operation.state(part), reversal(part), answer);
      operation.fail(part.setSwapped(false), operation.data().getError());
    }
  }

  /** Why the parts that have not failed must not go on. */
  Optional<String> failure() {
    return operation.parts().stream().filter(BackupOperations::hasFailed).findFirst()
        .map(part -> operation.isCancelled() ? operation.data().getCancelReason()
            : "nothing was replaced, as the restore of " + VolumeNames.describe(part.getName()) + " has failed");
  }

  @Override
  public void next() {
    switch (operation.step()) {
      case FETCH -> operation.enter(Step.STOP, _ -> true);
      case STOP -> {
        // A volume may have moved during the download, which raises its generation.
        operation.parts().forEach(part -> part.getRunBuilder().getStampBuilder().setGeneration(Math.max(
            part.getRun().getStamp().getGeneration(), BackedUpVolumes.claim(part.getName(), operation.view()).getGeneration()
                + 1)));
        operation.enter(Step.SWAP, _ -> true);
      }
      case SWAP -> {
        if (operation.data().hasServices()) {
          operation.enter(Step.APPLY, _ -> false);
        } else {
          operation.end();
        }
      }
      default -> endUnswapped();
    }
  }

  /** Call this while no node works on a step. */
  void giveUp(String reason) {
    operation.data().setError(Operation.shortened(reason)).clearCancelReason();
    if (operation.live().stream().anyMatch(this::canSwapBack)) {
      operation.enter(Step.SWAP_BACK, this::canSwapBack);
    } else {
      endUnswapped();
    }
  }

  private boolean canSwapBack(OperationPartOrBuilder part) {
    VolumeBackupState state = operation.state(part).build();
    return part.getSwapped() && VolumeBackup.canUndo(state)
        && operation.view().get(Table.NODE, state.getUndo().getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent();
  }

  /** A part that had no files before, or whose node was lost, stays restored. */
  private void endUnswapped() {
    for (OperationPart.Builder part : operation.live()) {
      if (!part.getSwapped()) {
        part.getRunBuilder().setError(operation.data().getError()).setStep(Step.FETCH);
      }
    }
    operation.end();
  }

  /** For a restore that another one replaces. */
  void supersede() {
    if (operation.step() != Step.VERIFY) {
      Job.of(operation).forEach(job -> job.parts().forEach(part -> operation.abandon(part, VolumeBackup.CANCELLED)));
      operation.data().setError(VolumeBackup.CANCELLED);
    }
    endUnswapped();
  }

  void recordEnd() {
    for (OperationPart.Builder part : operation.parts()) {
      VolumeRun run = operation.run(part);
      VolumeBackupState.Builder state = operation.state(part).setLastRestore(run);
      if (run.getStep() != Step.SWAP && run.getStep() != Step.SWAP_BACK && !run.hasUndo()) {
        // Until then the spare holds only a download.
        state.addReplacedBuilder().setNodeId(run.getNodeId()).setVolume(run.getSpare()).setUntil(run.getEnded())
            .setDisposable(true);
      } else if (run.getOutcomeUnknown()) {
        dropReplaced(state, run.getNodeId(), run.getSpare());
      } else if (run.hasUndo() && !run.getError().isEmpty()) {
        // The user wants these files, and needs time for another attempt.
        state.getReplacedBuilderList().stream().filter(data -> data.getVolume().equals(run.getSpare()))
            .forEach(data -> data.setUntil(retainedUntil()));
      }
    }
  }

  private Timestamp retainedUntil() {
    return WireTime.timestamp(operation.now().plus(RETENTION));
  }

  private void recordSwap(VolumeBackupState.Builder state, VolumeRun run, VolumeStepAnswer answer) {
    StoreView view = operation.view();
    String volume = state.getVolume();
    String spare = run.getSpare();
    Node node = view.get(Table.NODE, run.getNodeId()).orElseThrow();
    Optional<Resource> stored = view.get(Table.RESOURCE, Home.id(volume));
    Home before = stored.flatMap(Home::of).orElse(Home.undecided(volume));
    VolumeClaim.Builder undo = before.with(before.data().verified()).claim().toBuilder();
    dropReplaced(state, node.getId(), spare);
    dropReplaced(state, node.getId(), volume);
    if (!spare.equals(volume)) {
      state.addReplacedBuilder().setNodeId(node.getId()).setVolume(spare).setDisposable(answer.getReplacedNothing())
          .setUntil(answer.getReplacedNothing() ? WireTime.timestamp(operation.now()) : retainedUntil());
    }
    if (before.isForgotten() || before.nodeId().equals(node.getId())) {
      undo.setName(spare).setNodeId(node.getId()).setNodeName(NodeName.of(node));
    } else if (!StackData.of(volume, view).isHostPath()) {
      // Files outside the Engine's directory are never deleted.
      view.get(Table.NODE, before.nodeId()).ifPresent(old -> state.addReplacedBuilder().setNodeId(old.getId()).setVolume(volume)
          .setUntil(retainedUntil()).setAway(NodeFitness.down(old)));
    }
    state.setUndo(undo);
    // The data was replaced, so a copy left by a move must not count as an older version of it.
    Home home = stored.map(before::forgotten).orElse(before).on(node).withToCreate(false).withUnused(false);
    operation.records().put(answer.hasStamp() ? home.confirmed(answer.getStamp()) : home);
  }

  private static void dropReplaced(VolumeBackupState.Builder state, String nodeId, String volume) {
    List<ReplacedData> others = state.getReplacedList().stream()
        .filter(data -> !data.getNodeId().equals(nodeId) || !data.getVolume().equals(volume)).toList();
    state.clearReplaced().addAllReplaced(others);
  }
}
