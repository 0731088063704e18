package io.swarmd.simulation.data;

import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.simulation.machine.MachineVolumes;
import io.swarmd.simulation.storage.SimulatedVolumeBackups;
import io.swarmd.simulation.storage.SimulatedVolumeBackups.Data;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Backs up the machines' volumes, and checks that the last good backup of all data exists. */
final class BackupLedger extends MachineVolumes {
  static final BackupTarget TARGET = BackupTarget.newBuilder().setName("offsite").build();
  private static final String VOLUME = App.DATABASE.volume();

  private final DataSwarm swarm;
  private final Set<Protection> disabled;
  private final SimulatedVolumeBackups steps;
  /** The ids of snapshots, by the identity of the data, or by the id of another swarm's backup. */
  private final Map<String, String> lastGood = new HashMap<>();
  private final Set<String> shrunken = new HashSet<>();

  BackupLedger(Environment environment, DataSwarm swarm, Set<Protection> disabled, Consumer<VolumeRun> afterStep) {
    super(swarm::node);
    this.swarm = swarm;
    this.disabled = disabled;
    this.steps = new SimulatedVolumeBackups(environment, this, Duration.ofSeconds(2));
    steps.onSuccess(call -> {
      if (call.getRun().getStep() == Step.SAVE) {
        saved(steps.snapshots(TARGET).reversed().stream().filter(backup -> backup.getHost().equals(VOLUME))
            .filter(backup -> SnapshotTags.run(backup).equals(call.getRun().getId())).findFirst());
      }
      afterStep.accept(call.getRun());
    });
    BackupNodes nodes = disabled.contains(Protection.NODE_ENDS_RUN) ? new SilenceIsFailure(steps) : steps;
    swarm.cluster().managers().forEach(manager -> manager.setBackupNodes(nodes, steps));
  }

  private record SilenceIsFailure(BackupNodes nodes) implements BackupNodes {
    @Override
    public CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call) {
      return nodes.step(call).exceptionally(_ -> VolumeStepAnswer.newBuilder().setDone(true).setError("no response").build());
    }

    @Override
    public CompletableFuture<Optional<VolumeCopy>> find(String nodeId, String volume) {
      return nodes.find(nodeId, volume);
    }

    @Override
    public CompletableFuture<Boolean> remove(String nodeId, String volume) {
      return nodes.remove(nodeId, volume);
    }
  }

  SimulatedVolumeBackups steps() {
    return steps;
  }

  /** @param backup empty if the target had the same files already */
  private void saved(Optional<BackupSnapshot> backup) {
    if (backup.isEmpty()) {
      return;
    }
    String identity = SnapshotTags.identity(backup.get());
    if (steps.content(backup.get()) > 0) {
      lastGood.put(identity, backup.get().getId());
      shrunken.remove(identity);
    } else {
      shrunken.add(identity);
    }
  }

  void acceptShrinking() {
    lastGood.keySet().removeAll(shrunken);
  }

  /** Another swarm, filled from this one's backups, backs up to the same repository. */
  void backUpStaging() {
    String swarmId = disabled.contains(Protection.RETENTION_SCOPE) ? BackedUpVolumes.swarmId(swarm.view()) : "staging";
    VolumeStamp stamp = VolumeStamp.newBuilder()
        .setIdentity(Homes.named(VOLUME, swarm.view()).orElseThrow().data().identity()).build();
    steps.addBackup(TARGET, VolumeStepCall.newBuilder().setVolume(VOLUME).setSwarmId(swarmId).build(),
        new Data(Integer.MAX_VALUE, Optional.of(stamp)));
    BackupSnapshot added = steps.snapshots(TARGET).getLast();
    lastGood.put(added.getId(), added.getId());
  }

  void check() {
    if (!steps.snapshots(TARGET).stream().map(BackupSnapshot::getId).toList().containsAll(lastGood.values())) {
      throw new AssertionError("the last good backup is gone");
    }
  }

  @Override
  public boolean isUp(String nodeId) {
    return swarm.isReachable(nodeId);
  }

  @Override
  public long size(long content) {
    return content > 0 || disabled.contains(Protection.SHRINK_GUARD) ? 1000 : 20;
  }
}
