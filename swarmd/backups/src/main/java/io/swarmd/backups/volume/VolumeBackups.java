package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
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
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Backs up and restores volumes (docs/reference/volume-backups.md). The keys are volume names.
 *
 * <p>A step is stored before it is sent to a node, and the node treats a repeated request as a status query, so a new leader can
 * resume. No service is changed: tasks are asked to stop, and the scheduler holds their replacements while the stored step
 * requires it.
 */
public final class VolumeBackups extends Reconciler<String> {

  /** Tasks are polled during a run only, so that task changes never wake this loop. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofMinutes(1)).retryAfter(RETRY, RETRY);
  private static final Duration QUEUE_TIMEOUT = Duration.ofHours(6);
  private static final Duration TASK_START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);
  /** Retention of a run's result that nothing else keeps. */
  private static final Duration HOUR = Duration.ofHours(1);

  private record PendingStep(VolumeRun run, AsyncCall<VolumeStepAnswer> call) {}

  private final BackupNodes nodes;
  private final Map<String, PendingStep> pendingSteps = new HashMap<>();
  private final ReplacedVolumes replaced;
  /** The volume whose backup uses each target. restic removes old backups only while nothing else uses the repository. */
  private final Map<String, String> volumeByTarget = new HashMap<>();

  public VolumeBackups(BackupNodes nodes) {
    this.nodes = nodes;
    this.replaced = new ReplacedVolumes(nodes, volume -> newCall(volume, NODE_CALL));
  }

  @Override
  public String name() {
    return "volume-backups";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.RESOURCE, Table.SECRET, Table.NODE)
        .lookingUp(Table.TASK, Table.EXTENSION, Table.NETWORK, Table.CONFIG, Table.VOLUME, Table.CLUSTER);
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
    all(view).forEach(this::enqueue);
    BackedUpVolumes.states(view).forEach(state -> {
      if (usesTarget(state.getRun())) {
        volumeByTarget.put(state.getRun().getPlan().getTarget(), state.getVolume());
      }
    });
  }

  private static boolean usesTarget(VolumeRun run) {
    return run.getStep() != Step.WAIT && !VolumeBackup.isRestore(run) && !run.hasUnreachableSince();
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    volumesOf(change, after).forEach(this::enqueue);
  }

  private static List<String> volumesOf(Change<?> change, StoreView after) {
    Object old = change instanceof Change.Updated<?> updated ? updated.old() : change.object();
    return switch (change.object()) {
      case Service service when change.wasOrIs(Service.class, any -> !VolumeWriter.mounts(any.getSpec()).isEmpty()) ->
          Stream.of((Service) old, service).flatMap(any -> volumesOf(any, after)).toList();
      case Resource resource when !Teams.changesPolicy(change) && !resource.getId().equals(BackupPolicies.ID) ->
          VolumeBackup.of(resource).map(VolumeBackupState::getVolume).or(() -> Home.of(resource).map(Home::name)
              .filter(name -> BackedUpVolumes.hasPolicy(after) || BackedUpVolumes.state(name, after).isPresent()
                  || BackedUpVolumes.labeledPlan(name, after).isPresent()))
              .stream().toList();
      case Resource _ -> all(after);
      case Node node when !abilities(node).equals(abilities((Node) old))
          || after.get(Table.NODE, node.getId()).isEmpty() -> all(after);
      case Secret secret when TargetSecrets.is(secret) -> all(after);
      default -> List.of();
    };
  }

  private static Stream<String> volumesOf(Service service, StoreView view) {
    Set<String> labeled = BackupLabels.of(service.getSpec()).keySet();
    Stream<String> own = Homes.ownedBy(Table.SERVICE.objectName(service), view).stream().map(Home::name);
    return Stream.concat(labeled.stream(), Stream.concat(VolumeNames.of(service.getSpec()).stream(), own)
        .filter(name -> Homes.named(name, view).isPresent())
        .filter(name -> BackedUpVolumes.hasPolicy(view) || labeled.contains(VolumeNames.local(name))));
  }

  /** All that backups depend on. */
  private static List<Object> abilities(Node node) {
    return List.of(node.getDescription().getEngine().containsLabels(VolumeBackup.RESTIC_LABEL),
        node.getDescription().getRelease(), NodeFitness.down(node));
  }

  private static List<String> all(StoreView view) {
    return Stream.concat(BackedUpVolumes.states(view).stream().map(VolumeBackupState::getVolume),
        Homes.all(view).stream().filter(Home::hasFiles).map(Home::name)
            .filter(name -> BackedUpVolumes.hasPolicy(view) || BackedUpVolumes.labeledPlan(name, view).isPresent())).toList();
  }

  @Override
  protected void reconcile(String volume, StoreView view, Instant now) {
    Optional<Resource> stored = Records.get(view, Table.RESOURCE, VolumeBackup.id(volume));
    VolumeBackupState before = stored.flatMap(VolumeBackup::of).orElse(VolumeBackupState.newBuilder().setVolume(volume).build());
    VolumeBackupState.Builder state = before.toBuilder();
    if (!usesTarget(before.getRun())) {
      volumeByTarget.values().remove(volume);
    }
    if (pendingSteps.containsKey(volume) && !pendingSteps.get(volume).run.equals(withoutReachability(before.getRun()))) {
      pendingSteps.remove(volume).call.cancel();
    }
    List<Unit.Write> writes = new ArrayList<>();
    if (!before.hasRun()) {
      replaced.removeDue(state, view, now).ifPresent(next -> enqueueAt(volume, next));
    } else if (replaced.pause(before)) {
      writes.addAll(advance(state, view, now));
    }
    Reviews.dropRemovedTargets(state, view);
    Runs.plan(state, view, now).ifPresent(next -> enqueueAt(volume, next));
    boolean isProtected = state.hasSaved() && Homes.named(volume, view).isPresent();
    if (!state.hasPlan() && !state.hasRun() && state.getReplacedCount() == 0 && !isProtected) {
      Instant forgotten = Stream.of(state.getLastBackup(), state.getLastRestore(), state.getLastTest())
          .map(run -> WireTime.instant(run.getEnded())).max(Comparator.naturalOrder()).orElseThrow().plus(HOUR);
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

  private static VolumeRun withoutReachability(VolumeRun run) {
    return run.toBuilder().clearUnreachableSince().build();
  }

  private List<Unit.Write> advance(VolumeBackupState.Builder state, StoreView view, Instant now) {
    String volume = state.getVolume();
    VolumeRun run = state.getRun();
    boolean isCancelled = !run.getCancelReason().isEmpty();
    Optional<Node> node = run.getStep() == Step.WAIT ? BackedUpVolumes.home(volume, view) : view.get(Table.NODE, run.getNodeId());
    Runs.deadline(run).filter(now::isBefore).ifPresent(deadline -> enqueueAt(volume, deadline));
    if (node.isEmpty()) {
      Runs.abandon(state, run.getStep() == Step.WAIT ? "no node of the swarm has it" : "its node was removed", now);
    } else if (isCancelled && (run.getStep() == Step.WAIT || run.getStep() == Step.STOP || run.getFetched())) {
      Runs.finish(state, run.getCancelReason(), now);
    } else if (run.getStep() == Step.WAIT) {
      waitForTurn(state, node.get(), view, now);
    } else {
      Optional<String> reason = isCancelled ? Optional.empty() : Runs.reasonToCancel(volume, run, view, now);
      if (reason.isPresent()) {
        state.getRunBuilder().setCancelReason(reason.get());
      } else if (run.getFetched()) {
        awaitOtherDownloads(state, view, now);
      } else {
        return run.getStep() == Step.STOP ? stop(state, node.get(), view, now) : requestStep(state, node.get(), view, now);
      }
    }
    return List.of();
  }

  private static void setUnreachable(VolumeBackupState.Builder state, boolean unreachable, Instant now) {
    if (!unreachable) {
      state.getRunBuilder().clearUnreachableSince();
    } else if (!state.getRun().hasUnreachableSince()) {
      state.getRunBuilder().setUnreachableSince(WireTime.timestamp(now));
    }
  }

  private void waitForTurn(VolumeBackupState.Builder state, Node home, StoreView view, Instant now) {
    setUnreachable(state, NodeFitness.down(home), now);
    if (NodeFitness.down(home)) {
      if (!now.isBefore(Runs.deadline(state.getRun()).orElseThrow())) {
        Runs.finish(state, "node " + NodeName.of(home) + " is down", now);
      }
      return;
    }
    VolumeBackupPlan plan = state.getRun().getPlan();
    boolean busy = mustAwaitTasks(state, home, view, now);
    if (!busy && volumeByTarget.putIfAbsent(plan.getTarget(), state.getVolume()) == null) {
      state.getRunBuilder().setNodeId(home.getId());
      Runs.enterStep(state, Step.CHECK, now);
    } else if (now.isAfter(WireTime.instant(state.getRun().getBegan()).plus(QUEUE_TIMEOUT))) {
      Runs.finish(state, "it waited " + QUEUE_TIMEOUT.toHours() + " hours for " + (busy ? "a job or an update" : "others"), now);
    } else {
      enqueueAt(state.getVolume(), now.plus(RETRY));
    }
  }

  /** A test compares with a running task, so it gives one that is starting some time. */
  private static boolean mustAwaitTasks(VolumeBackupState.Builder state, Node home, StoreView view, Instant now) {
    VolumeRun run = state.getRun();
    if (run.getIsTest()) {
      return now.isBefore(WireTime.instant(run.getBegan()).plus(TASK_START_TIMEOUT))
          && VolumeTasks.of(state.getVolume(), home.getId(), view).areStarting();
    }
    return BackupLabels.stopsTasks(run.getPlan()) && VolumeTasks.of(state.getVolume(), home.getId(), view).areBusy();
  }

  private void awaitOtherDownloads(VolumeBackupState.Builder state, StoreView view, Instant now) {
    if (JointRestores.areFetched(state.getRun(), view)) {
      state.getRunBuilder().clearFetched();
      Runs.enterStep(state, Step.STOP, now);
    } else {
      enqueueAt(state.getVolume(), now.plus(POLL_INTERVAL));
    }
  }

  /** The node has no work in this step, so the leader may end the run. */
  private List<Unit.Write> stop(VolumeBackupState.Builder state, Node node, StoreView view, Instant now) {
    VolumeTasks users = VolumeTasks.of(state.getVolume(), node.getId(), view).stoppedBy(state.getRun());
    if (NodeFitness.down(node)) {
      setUnreachable(state, true, now);
      Runs.finish(state, "node " + NodeName.of(node) + " is down", now);
    } else if (users.tasks().isEmpty() && JointRestores.areStopped(state.getRun(), view)) {
      Runs.tasksStopped(state, view, now);
    } else if (!users.tasks().isEmpty() && now.isAfter(WireTime.instant(state.getRun().getStepBegan()).plus(STOP_TIMEOUT))) {
      Runs.finish(state, "task " + TaskName.of(users.tasks().getFirst()) + " did not stop", now);
    } else {
      enqueueAt(state.getVolume(), now.plus(POLL_INTERVAL));
      return users.stop();
    }
    return List.of();
  }

  private List<Unit.Write> requestStep(VolumeBackupState.Builder state, Node node, StoreView view, Instant now) {
    String volume = state.getVolume();
    VolumeRun run = state.getRun();
    if (!pendingSteps.containsKey(volume) && waitsForPruning(run, view)) {
      enqueueAt(volume, now.plus(RETRY));
      return List.of();
    }
    AsyncCall<VolumeStepAnswer> call =
        pendingSteps.computeIfAbsent(volume, _ -> new PendingStep(withoutReachability(run), newCall(volume, NODE_CALL))).call;
    if (call.result().orElse(null) instanceof CallResult.Succeeded(VolumeStepAnswer response)) {
      if (response.getDone()) {
        return Runs.completeStep(state, response, view, now);
      }
      setUnreachable(state, NodeFitness.down(node), now);
    } else if (NodeFitness.down(node) || call.hasFailedFor(RESPONSE_TIMEOUT, now)) {
      setUnreachable(state, true, now);
    }
    if (state.getRun().hasUnreachableSince() && !run.getCancelReason().isEmpty() && !swapsOnHome(volume, run, view)) {
      Runs.abandon(state, run.getCancelReason(), now);
    } else if (call.isReady() && !NodeFitness.down(node)) {
      VolumeStepCall request = StepRequests.of(state, node, view, now);
      call.start(now, () -> nodes.step(request));
    }
    return List.of();
  }

  /** Tasks must not start there before it is known which files they get. They cannot run while it is lost anyway. */
  private static boolean swapsOnHome(String volume, VolumeRun run, StoreView view) {
    return run.getStep() == Step.SWAP && Runs.claim(volume, view).getNodeId().equals(run.getNodeId());
  }

  private boolean waitsForPruning(VolumeRun run, StoreView view) {
    String target = run.getPlan().getTarget();
    return run.getStep() == Step.FETCH && run.getCancelReason().isEmpty()
        && Optional.ofNullable(volumeByTarget.get(target)).flatMap(other -> BackedUpVolumes.state(other, view))
            .filter(other -> Reviews.isAt(Step.TIDY, target, other.getRun())).isPresent();
  }
}
