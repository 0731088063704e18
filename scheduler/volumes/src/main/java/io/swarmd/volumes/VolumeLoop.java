package io.swarmd.volumes;

import io.grpc.Status;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeInfo;
import io.swarmd.api.csi.ControllerGetCapabilitiesRequest;
import io.swarmd.api.csi.ControllerGrpc;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.csi.ControllerCalls;
import io.swarmd.csi.DriverCapabilities.Controller;
import io.swarmd.model.backup.DrillRules;
import io.swarmd.model.volume.DriverName;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Publishes cluster volumes to the nodes that need them, and unpublishes them from the others
 * (docs/reference/scheduling/nodes.md, 2.8). The keys are volume ids.
 *
 * <p>A volume has at most one call in flight. CSI responses arrive outside the loop and wake it. Each call is first recorded in
 * the store, so a new leader knows which calls to retry.
 */
public final class VolumeLoop extends Reconciler<String> {

  /** How long an unused volume stays for the task that replaces its last user. */
  static final Duration UNUSED_GRACE = Duration.ofSeconds(1);
  /** Longer than the timeout of CSI calls on nodes. */
  private static final CallPolicy CSI_CALL = CallPolicy.withTimeout(Duration.ofMinutes(3));

  private final DriverControllers controllers;
  private final Map<String, VolumeProgress> volumes = new HashMap<>();
  private final DriverLoad drivers = new DriverLoad();
  /** Whether the loop was started before, in the same term. */
  private boolean hasLed;

  public VolumeLoop(DriverControllers controllers) {
    this.controllers = controllers;
  }

  @Override
  public String name() {
    return "volumes";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.VOLUME, Table.TASK, Table.NODE, Table.SECRET).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return !(change.object() instanceof Task task) || task.getVolumesCount() > 0;
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    volumes.values().forEach(volume -> volume.restart(now));
    drivers.restart();
    for (Volume volume : view.all(Table.VOLUME)) {
      if (!hasLed) {
        progress(volume.getId()).inherit(VolumeStep.of(volume, view), now);
      }
      enqueue(volume.getId());
    }
    hasLed = true;
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    switch (change.object()) {
      case Volume volume -> {
        if (change instanceof Change.Updated<?> updated && !volume.getSpec().equals(((Volume) updated.old()).getSpec())) {
          tryAgain(volume);
        }
        enqueue(volume.getId());
      }
      case Task task -> task.getVolumesList().forEach(given -> enqueue(given.getId()));
      case Secret secret -> after.all(Table.VOLUME).stream().filter(volume -> volume.getSpec().getSecretsList().stream()
          .anyMatch(named -> named.getSecret().equals(secret.getId()))).forEach(this::tryAgain);
      case Node node -> nodeChanged(node, change, after);
      default -> { /* not watched */ }
    }
  }

  private void tryAgain(Volume volume) {
    progress(volume.getId()).tryAgain();
    enqueue(volume.getId());
  }

  private VolumeProgress progress(String volumeId) {
    return volumes.computeIfAbsent(volumeId, first -> new VolumeProgress(newCall(volumeId, CSI_CALL)));
  }

  /** A node may add a plugin that volumes wait for, or may have unmounted its volumes permanently. */
  private void nodeChanged(Node node, Change<?> change, StoreView after) {
    Node before = change instanceof Change.Updated<?> updated ? (Node) updated.old() : Node.getDefaultInstance();
    boolean sameDrivers = node.getDescription().getCsiControllersList().equals(before.getDescription().getCsiControllersList())
        && node.getDescription().getCsiInfoList().equals(before.getDescription().getCsiInfoList());
    boolean sameState = !(change instanceof Change.Deleted<?>)
        && node.getStatus().getState() == before.getStatus().getState();
    if (!sameState) {
      after.find(Index.VOLUME_BY_NODE, node.getId()).forEach(volume -> enqueue(volume.getId()));
    }
    Set<String> touched = Stream.of(node, before).flatMap(VolumeLoop::drivers).collect(Collectors.toSet());
    if (touched.isEmpty() || sameDrivers && sameState) {
      return;
    }
    if (!sameDrivers) {
      touched.forEach(drivers::forgetCapabilities);
    }
    after.all(Table.VOLUME).stream().filter(volume -> touched.contains(driverOf(volume))).forEach(this::tryAgain);
  }

  private static Stream<String> drivers(Node node) {
    return Stream.concat(node.getDescription().getCsiControllersList().stream(),
        node.getDescription().getCsiInfoList().stream().map(NodeCSIInfo::getPluginName)).map(DriverName::plain);
  }

  private static String driverOf(Volume volume) {
    return DriverName.plain(volume.getSpec().getDriver().getName());
  }

  /**
   * Records a response, or returns the plugin's error in it.
   *
   * @param call empty for a query of the plugin's capabilities
   */
  private Optional<Throwable> accept(DriverAnswer response, VolumeStep step, Optional<StepCall> call, String driver,
      VolumeProgress progress) {
    try {
      call.ifPresentOrElse(sent -> progress.succeeded(step, sent.result().apply(response)),
          () -> drivers.setCapabilities(driver, capabilities(response)));
      return Optional.empty();
    } catch (RuntimeException error) {
      return Optional.of(error);
    }
  }

  /** A plugin without a controller neither creates nor attaches volumes. */
  private static Controller capabilities(DriverAnswer response) {
    return response.getCode() == Status.Code.UNIMPLEMENTED.value() ? Controller.NONE
        : Controller.of(ControllerCalls.decodeResponse(ControllerGrpc.getControllerGetCapabilitiesMethod(), response));
  }

  @Override
  protected void settled(String volumeId, Outcome outcome, Instant now) {
    progress(volumeId).settled(outcome instanceof Outcome.Committed);
  }

  @Override
  protected void reconcile(String volumeId, StoreView view, Instant now) {
    Optional<Volume> volume = view.get(Table.VOLUME, volumeId);
    if (volume.isPresent()) {
      advance(volume.get(), progress(volumeId), view, now);
    } else if (!progress(volumeId).call().isRunning()) {
      volumes.remove(volumeId);
    }
  }

  private void advance(Volume volume, VolumeProgress progress, StoreView view, Instant now) {
    if (progress.call().isRunning()) {
      // The states stay as they are, so that a new leader would know of the call.
      return;
    }
    Optional<Unit> housekeeping = housekeeping(volume, progress, view, now);
    if (housekeeping.isPresent()) {
      writeAndRequeue(volume, housekeeping.get());
    } else if (progress.result().isPresent()) {
      writeAndRequeue(volume, progress.write().unit(volume));
    } else {
      beginNext(volume, progress, view, now);
    }
  }

  private void writeAndRequeue(Volume volume, Unit unit) {
    write(volume.getId(), unit);
    enqueue(volume.getId());
  }

  /** The changes that need no CSI call. */
  private Optional<Unit> housekeeping(Volume volume, VolumeProgress progress, StoreView view, Instant now) {
    if (volume.getPendingDelete() && !volume.hasVolumeInfo()) {
      // The plugin was never asked to create it.
      return Optional.of(StepResult.delete(volume));
    }
    Volume noted = PublishStatusRules.withNodeInfo(volume, view);
    if (noted != volume) {
      return Optional.of(Unit.of(volume.getId(), new Unit.Update<>(Table.VOLUME, noted)));
    }
    List<String> unused = PublishStatusRules.unusedOn(volume, view);
    progress.unusedOnlyOn(unused);
    for (String node : unused) {
      Instant until = progress.unusedSince(node, now).plus(UNUSED_GRACE);
      if (!until.isAfter(now) || !PublishStatusRules.isExpectedBack(volume, node, view)) {
        return Optional.of(PublishStatusRules.free(volume.getId(), node));
      }
      enqueueAt(volume.getId(), until);
    }
    return Optional.empty();
  }

  private void beginNext(Volume volume, VolumeProgress progress, StoreView view, Instant now) {
    List<VolumeStep> steps = VolumeStep.of(volume, view);
    progress.keepOnly(steps);
    for (VolumeStep step : steps) {
      Optional<Instant> at = progress.mayTryAt(step);
      if (at.filter(due -> !due.isAfter(now)).isPresent()) {
        begin(step, volume, progress, view, now);
        return;
      }
      at.ifPresent(later -> enqueueAt(volume.getId(), later));
    }
  }

  private void begin(VolumeStep step, Volume volume, VolumeProgress progress, StoreView view, Instant now) {
    if (Drill.isDrill(view)) {
      // Also the steps that need no call: with those, a task would mount the original's storage.
      fail(step, volume, progress,
          Status.FAILED_PRECONDITION.withDescription(DrillRules.refusal("use cluster volumes")).asRuntimeException(), now);
      return;
    }
    String driver = driverOf(volume);
    Optional<Controller> capabilities = drivers.capabilities(driver);
    Optional<StepResult> done = capabilities.flatMap(known -> StepCall.withoutCall(step, volume, known));
    if (done.isPresent()) {
      progress.succeeded(step, done.get());
      enqueue(volume.getId());
      return;
    }
    Optional<String> node = ControllerNodes.of(step, volume, progress.failures(step), view);
    if (node.isEmpty()) {
      if (!ControllerNodes.isExpected(driver, view)) {
        fail(step, volume, progress, Status.UNAVAILABLE.withDescription("its controller is not running on any available node")
            .asRuntimeException(), now);
      }
    } else if (capabilities.isPresent() && step instanceof VolumeStep.Create && !volume.hasVolumeInfo()) {
      writeAndRequeue(volume, Unit.of(volume.getId(), new Unit.Update<>(
          Table.VOLUME, volume.toBuilder().setVolumeInfo(VolumeInfo.getDefaultInstance()).build())));
    } else if (drivers.tryAcquire(driver, volume.getId())) {
      call(step, volume, progress, node.get(), view, now);
    }
  }

  private void fail(VolumeStep step, Volume volume, VolumeProgress progress, Throwable failure, Instant now) {
    progress.failed(step, driverOf(volume), failure, now);
    enqueue(volume.getId());
  }

  private void call(VolumeStep step, Volume volume, VolumeProgress progress, String nodeId, StoreView view, Instant now) {
    String driver = driverOf(volume);
    try {
      Optional<StepCall> wanted =
          drivers.capabilities(driver).isEmpty() ? Optional.empty() : Optional.of(StepCall.of(step, volume, view));
      DriverCall call = wanted.map(StepCall::call).orElseGet(() -> ControllerCalls.call(volume.getSpec().getDriver().getName(),
          ControllerGrpc.getControllerGetCapabilitiesMethod(), ControllerGetCapabilitiesRequest.getDefaultInstance()));
      progress.call().start(now, () -> controllers.call(nodeId, call), (result, at) -> {
        drivers.release(driver).ifPresent(this::enqueue);
        result.fold(response -> accept(response, step, wanted, driver, progress), Optional::of)
            .ifPresent(failure -> progress.failed(step, driver, failure, at));
      });
    } catch (RuntimeException missing) {
      drivers.release(driver).ifPresent(this::enqueue);
      fail(step, volume, progress, missing, now);
    }
  }
}
