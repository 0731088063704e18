package io.swarmd.backups.volume;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.time.Instant;
import java.util.Optional;

/** Stores the backups and restores that users ask for. The transactions are not filtered by the caller's rights. */
final class RunRequests {

  /** Each uses the volume's size in disk space for a day. */
  private static final int MAX_REPLACED = 20;

  private RunRequests() {}

  static VolumeRun.Builder newRun(Environment environment) {
    Timestamp now = WireTime.timestamp(environment.now());
    return VolumeRun.newBuilder().setId(ObjectId.next(environment.random())).setBegan(now).setStepBegan(now);
  }

  /** @param mode for a volume without a plan */
  static VolumeRun backUp(Transaction all, VolumeBackupRequest request, String mode, VolumeRun run) {
    String volume = request.getVolume();
    VolumeBackupPlan plan = BackedUpVolumes.plan(volume, all).map(VolumeBackupPlan::toBuilder)
        .orElse(VolumeBackupPlan.newBuilder().setHow(mode)).setTarget(target(request, false, all).getName()).build();
    Optional<String> lostHome =
        BackedUpVolumes.home(volume, all).filter(NodeFitness::down).map(home -> "node " + NodeName.of(home) + " is down");
    BackedUpVolumes.obstacle(volume, plan, all).or(() -> lostHome).ifPresent(why -> {
      throw Refusal.failedPrecondition("cannot back up volume " + volume + ": " + why);
    });
    return begin(all, volume, run.toBuilder().setPlan(plan).build());
  }

  static VolumeRun test(Transaction all, VolumeBackupRequest request, VolumeRun run) {
    String volume = request.getVolume();
    VolumeBackupPlan plan = VolumeBackupPlan.newBuilder().setTarget(target(request, false, all).getName()).build();
    Optional<Node> home = BackedUpVolumes.home(volume, all).filter(node -> !NodeFitness.down(node));
    Optional<String> obstacle = home.isEmpty() ? Optional.of("no node that is up has it")
        : BackedUpVolumes.inability(home.get());
    if (obstacle.isPresent()) {
      throw Refusal.failedPrecondition("cannot test the backup of " + VolumeNames.describe(volume) + ": " + obstacle.get());
    }
    return begin(all, volume, run.toBuilder().setPlan(plan).setIsTest(true).build());
  }

  static String source(VolumeBackupRequest request) {
    return request.getSourceVolume().isEmpty() ? request.getVolume() : request.getSourceVolume();
  }

  /** @param adminReads whether the admins' targets count too. They have the backups from before a team got the volume. */
  static BackupTarget target(VolumeBackupRequest request, boolean adminReads, StoreView view) {
    String volume = request.getVolume();
    String name = !request.getTarget().isEmpty() ? request.getTarget()
        : BackedUpVolumes.plan(source(request), view).map(VolumeBackupPlan::getTarget).orElse("");
    return BackedUpVolumes.target(volume, name, view).or(() -> BackedUpVolumes.targetOf("", name, view).filter(_ -> adminReads))
        .orElseThrow(() -> Refusal.failedPrecondition(BackedUpVolumes.noTarget(volume, name, view)));
  }

  static VolumeBackupState.Builder state(StoreView all, String volume) {
    return Records.get(all, Table.RESOURCE, VolumeBackup.id(volume)).flatMap(VolumeBackup::of).map(VolumeBackupState::toBuilder)
        .orElse(VolumeBackupState.newBuilder().setVolume(volume));
  }

  static VolumeBackupState put(Transaction all, VolumeBackupState.Builder state) {
    Optional<Resource> stored = all.get(Table.RESOURCE, VolumeBackup.id(state.getVolume()));
    Records.put(all, Table.RESOURCE, VolumeBackup.resource(state.build(), stored));
    return state.build();
  }

  static VolumeRun begin(Transaction all, String volume, VolumeRun run) {
    VolumeBackupState.Builder state = state(all, volume);
    if (state.hasRun()) {
      if (!preempts(run, state.getRun())) {
        throw Refusal.failedPrecondition(VolumeNames.describe(volume) + " is busy: "
            + VolumeBackup.status(state.build(), Instant.EPOCH) + ": wait, or run \"swarmctl volume cancel " + volume + "\"");
      }
      Runs.abandon(state, VolumeBackup.CANCELLED, WireTime.instant(run.getBegan()));
    }
    if (run.getStep() == VolumeRun.Step.FETCH && state.getReplacedCount() >= MAX_REPLACED) {
      throw Refusal.failedPrecondition("volume " + volume + " was restored too often within a day");
    }
    return put(all, state.setRun(run)).getRun();
  }

  /** A restore replaces a queued backup, and a run on another node that is lost. A test gives way to both. */
  private static boolean preempts(VolumeRun next, VolumeRun current) {
    if (current.getIsTest()) {
      return !next.getIsTest();
    }
    return VolumeBackup.isRestore(next) && (current.getStep() == VolumeRun.Step.WAIT
        || (current.hasUnreachableSince() && !current.getNodeId().equals(next.getNodeId())));
  }
}
