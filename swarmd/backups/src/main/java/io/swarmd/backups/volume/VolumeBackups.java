package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.ReplacedData;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.sticky.VolumeHome;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up and restores volumes (docs/services/volume-backups.md). The keys are volume names.
 *
 * <p>A step is stored before it is sent to a node, and the node treats a repeated request as a status query, so a new leader can
 * resume. No service is changed: tasks are asked to stop, and the scheduler holds their replacements while the stored step
 * requires it.
 */
public final class VolumeBackups extends Reconciler<String> {

  private static final Logger log = LoggerFactory.getLogger(VolumeBackups.class);
  /** Tasks are polled during a run only, so that task changes never wake this loop. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofMinutes(1)).retryAfter(RETRY, RETRY);
  private static final Duration QUEUE_TIMEOUT = Duration.ofHours(6);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);
  /** Retention of a run's result that nothing else keeps, and the retry interval for removing old data. */
  private static final Duration HOUR = Duration.ofHours(1);
  private static final int MAX_ERROR_LENGTH = 500;

  private record PendingStep(VolumeRun run, AsyncCall<VolumeStepAnswer> call) {}

  private final BackupNodes nodes;
  private final Map<String, PendingStep> pendingSteps = new HashMap<>();
  private final Map<ReplacedData, AsyncCall<Boolean>> removing = new HashMap<>();
  /** The volume whose backup uses each target. restic removes old backups only while nothing else uses the repository. */
  private final Map<String, String> volumeByTarget = new HashMap<>();

  public VolumeBackups(BackupNodes nodes) {
    this.nodes = nodes;
  }

  @Override
  public String name() {
    return "volume-backups";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.RESOURCE, Table.SECRET, Table.NODE)
        .lookingUp(Table.TASK, Table.EXTENSION, Table.NETWORK, Table.CONFIG, Table.VOLUME);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return !volumesOf(change, after).isEmpty();
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    pendingSteps.values().forEach(step -> step.call.cancel());
    pendingSteps.clear();
    volumeByTarget.clear();
    view.all(Table.SERVICE).forEach(service -> BackupLabels.of(service.getSpec()).keySet().forEach(this::enqueue));
    BackedUpVolumes.resources(view).stream().flatMap(resource -> VolumeBackup.of(resource).stream()).forEach(state -> {
      enqueue(state.getVolume());
      if (usesTarget(state.getRun())) {
        volumeByTarget.put(state.getRun().getPlan().getTarget(), state.getVolume());
      }
    });
  }

  private static boolean usesTarget(VolumeRun run) {
    return run.getStep() != Step.WAIT && !VolumeBackup.isRestore(run);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    volumesOf(change, after).forEach(this::enqueue);
  }

  private static List<String> volumesOf(Change<?> change, StoreView after) {
    Object old = change instanceof Change.Updated<?> updated ? updated.old() : change.object();
    return switch (change.object()) {
      case Service service when change.wasOrIs(Service.class, any -> !BackupLabels.of(any.getSpec()).isEmpty()) ->
          Stream.of((Service) old, service).flatMap(any -> BackupLabels.of(any.getSpec()).keySet().stream()).toList();
      case Resource resource when !Teams.changesPolicy(change) -> VolumeBackup.of(resource)
          .or(() -> VolumeHome.of(resource).flatMap(home -> BackedUpVolumes.state(home.name(), after)))
          .map(VolumeBackupState::getVolume).stream().toList();
      case Resource _ -> all(after);
      case Node node when hasRestic(node) != hasRestic((Node) old) -> all(after);
      case Secret secret when TargetSecrets.is(secret) -> all(after);
      default -> List.of();
    };
  }

  private static boolean hasRestic(Node node) {
    return node.getDescription().getEngine().containsLabels(VolumeBackup.RESTIC_LABEL);
  }

  private static List<String> all(StoreView view) {
    return BackedUpVolumes.resources(view).stream().flatMap(resource -> VolumeBackup.of(resource).stream())
        .map(VolumeBackupState::getVolume).toList();
  }

  @Override
  protected void reconcile(String volume, StoreView view, Instant now) {
    Optional<Resource> stored = Records.get(view, Table.RESOURCE, VolumeBackup.id(volume));
    VolumeBackupState before = stored.flatMap(VolumeBackup::of).orElse(VolumeBackupState.newBuilder().setVolume(volume).build());
    VolumeBackupState.Builder state = before.toBuilder();
    if (!usesTarget(before.getRun())) {
      volumeByTarget.values().remove(volume);
    }
    if (pendingSteps.containsKey(volume) && !pendingSteps.get(volume).run.equals(before.getRun())) {
      pendingSteps.remove(volume).call.cancel();
    }
    List<Unit.Write> writes = new ArrayList<>();
    if (before.hasRun()) {
      writes.addAll(advance(state, view, now));
    } else {
      removeReplaced(state, view, now);
    }
    Runs.plan(state, view, now).ifPresent(next -> enqueueAt(volume, next));
    if (!state.hasPlan() && !state.hasRun() && state.getReplacedCount() == 0) {
      Instant forgotten = Instant.ofEpochSecond(Math.max(state.getLastBackup().getEnded().getSeconds(),
          state.getLastRestore().getEnded().getSeconds())).plus(HOUR);
      if (!now.isBefore(forgotten)) {
        stored.ifPresent(old -> write(volume, new Unit(volume, Records.deleting(view, Table.RESOURCE, old.getId()))));
        return;
      }
      enqueueAt(volume, forgotten);
    }
    if (!state.build().equals(before)) {
      writes.addAll(Records.putting(view, Table.RESOURCE, VolumeBackup.resource(state.build(), stored)));
    }
    if (!writes.isEmpty()) {
      write(volume, new Unit(volume, writes));
    }
  }

  private List<Unit.Write> advance(VolumeBackupState.Builder state, StoreView view, Instant now) {
    String volume = state.getVolume();
    VolumeRun run = state.getRun();
    Optional<Node> home = BackedUpVolumes.home(volume, view);
    Optional<Node> node = run.getStep() == Step.WAIT ? home : view.get(Table.NODE, run.getNodeId());
    if (node.isEmpty() || NodeFitness.down(node.get())) {
      return fail(state, node.map(lost -> "node " + NodeName.of(lost) + " is down").orElse("no node of the swarm has it"), now);
    }
    if (usesTarget(run) && run.getStep() != Step.TIDY && !home.equals(node)) {
      return fail(state, "the volume's home has changed", now);
    }
    if (run.getStep() == Step.WAIT) {
      return waitForTurn(state, node.get(), view, now);
    }
    return run.getStep() == Step.STOP ? stop(state, view, now) : requestStep(state, node.get(), view, now);
  }

  private static List<Unit.Write> fail(VolumeBackupState.Builder state, String error, Instant now) {
    Runs.finish(state, error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)), now);
    return List.of();
  }

  private List<Unit.Write> waitForTurn(VolumeBackupState.Builder state, Node home, StoreView view, Instant now) {
    VolumeBackupPlan plan = state.getRun().getPlan();
    VolumeTasks tasks = VolumeTasks.of(state.getVolume(), home.getId(), view);
    boolean busy = plan.getHow().equals(BackupLabels.STOP) && tasks.areBusy();
    if (!busy && volumeByTarget.putIfAbsent(plan.getTarget(), state.getVolume()) == null) {
      state.getRunBuilder().setNodeId(home.getId());
      Runs.enterStep(state, Step.CHECK, now);
    } else if (now.isAfter(WireTime.instant(state.getRun().getBegan()).plus(QUEUE_TIMEOUT))) {
      return fail(state, "it waited " + QUEUE_TIMEOUT.toHours() + " hours for " + (busy ? "a job or an update" : "others"), now);
    } else {
      enqueueAt(state.getVolume(), now.plus(RETRY));
    }
    return List.of();
  }

  private List<Unit.Write> stop(VolumeBackupState.Builder state, StoreView view, Instant now) {
    VolumeTasks users = VolumeTasks.of(state.getVolume(), state.getRun().getNodeId(), view);
    List<Task> tasks = users.tasks();
    if (tasks.isEmpty()) {
      Runs.enterStep(state, VolumeBackup.isRestore(state.getRun()) ? Step.SWAP : Step.SAVE, now);
      return List.of();
    }
    if (now.isAfter(WireTime.instant(state.getRun().getStepBegan()).plus(STOP_TIMEOUT))) {
      return fail(state, "task " + TaskName.of(tasks.getFirst()) + " did not stop", now);
    }
    enqueueAt(state.getVolume(), now.plus(POLL_INTERVAL));
    return users.stop();
  }

  private List<Unit.Write> requestStep(VolumeBackupState.Builder state, Node node, StoreView view, Instant now) {
    String volume = state.getVolume();
    PendingStep step = pendingSteps.computeIfAbsent(volume, _ -> new PendingStep(state.getRun(), newCall(volume, NODE_CALL)));
    if (step.call.result().orElse(null) instanceof CallResult.Succeeded(VolumeStepAnswer response) && response.getDone()) {
      return response.getError().isEmpty() ? Runs.completeStep(state, view, now) : fail(state, response.getError(), now);
    }
    if (step.call.hasFailedFor(RESPONSE_TIMEOUT, now)) {
      return fail(state, "node " + NodeName.of(node) + " does not answer", now);
    }
    if (step.call.isReady()) {
      String name = step.run.getPlan().getTarget();
      Optional<BackupTarget> target = BackedUpVolumes.target(volume, name, view);
      if (target.isEmpty() && step.run.getStep() != Step.SWAP) {
        return fail(state, BackedUpVolumes.noTarget(volume, name, view), now);
      }
      VolumeStepCall.Builder call = VolumeStepCall.newBuilder().setVolume(volume).setRun(step.run);
      target.ifPresent(call::setTarget);
      VolumeTasks.of(volume, node.getId(), view).forDump().ifPresent(task -> call.setTaskId(task.getId()));
      step.call.start(now, () -> nodes.step(call.build()));
    }
    return List.of();
  }

  private void removeReplaced(VolumeBackupState.Builder state, StoreView view, Instant now) {
    List<ReplacedData> all = List.copyOf(state.getReplacedList());
    state.clearReplaced();
    for (ReplacedData data : all) {
      Optional<Node> node = view.get(Table.NODE, data.getNodeId());
      if (node.isEmpty() || Runs.isReclaimed(data, state.getVolume(), view)) {
        removing.remove(data);
      } else {
        tryRemove(state.getVolume(), data, node.get(), now).ifPresent(state::addReplaced);
      }
    }
  }

  /** Empty once the data is gone. */
  private Optional<ReplacedData> tryRemove(String volume, ReplacedData data, Node node, Instant now) {
    if (now.isBefore(WireTime.instant(data.getUntil()))) {
      enqueueAt(volume, WireTime.instant(data.getUntil()));
      return Optional.of(data);
    }
    if (NodeFitness.down(node) || data.getAway()) {
      // A lost home node that returns may have newer data than the backup.
      removing.remove(data);
      return Optional.of(data.toBuilder().setAway(NodeFitness.down(node))
          .setUntil(WireTime.timestamp(now.plus(NodeFitness.down(node) ? HOUR : Runs.RETENTION))).build());
    }
    if (!removing.containsKey(data)) {
      removing.put(data, newCall(volume, NODE_CALL));
      removing.get(data).start(now, () -> nodes.remove(node.getId(), data.getVolume()));
    }
    if (removing.get(data).isRunning()) {
      return Optional.of(data);
    }
    if (removing.remove(data).result().orElseThrow().fold(removed -> removed, _ -> false)) {
      log.info("removed volume {} on node {}, left over from a restore", data.getVolume(), NodeName.of(node));
      return Optional.empty();
    }
    return Optional.of(data.toBuilder().setUntil(WireTime.timestamp(now.plus(HOUR))).build());
  }
}
