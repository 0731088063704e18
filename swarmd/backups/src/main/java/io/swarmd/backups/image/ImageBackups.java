package io.swarmd.backups.image;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ImageBackup;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.ImageBackupRecord;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.node.NodeFitness;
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
import io.swarmd.store.image.ImageCopies;
import io.swarmd.store.image.UnneededImages;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has nodes upload images to the admins' targets, and download those that the swarm has lost, one at a time. A step is stored
 * before it is sent, which lets its node use a target that is a directory.
 */
public final class ImageBackups extends Reconciler<String> {

  public static final String NAME = "image-backups";

  private static final Logger log = LoggerFactory.getLogger(ImageBackups.class);
  private static final String KEY = ImageBackupRecord.ID;
  private static final Duration FIRST_POLL = Duration.ofMillis(500);
  private static final Duration RETRY = Duration.ofMinutes(10);
  private static final Duration CHECK_INTERVAL = Duration.ofHours(1);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration CALL_DELAY = Duration.ofSeconds(2);
  private static final CallPolicy NODE_CALL = CallPolicy.withTimeout(Duration.ofMinutes(1)).retryAfter(CALL_DELAY, CALL_DELAY);
  private static final int MAX_ERROR_LENGTH = 400;

  private record PendingStep(VolumeRun run, AsyncCall<VolumeStepAnswer> call) {}

  private final BackupNodes nodes;
  private final ImageCopies copies;

  /** The node that has restored each image. The leader learns of that copy only when a task uses it. */
  private final Map<String, String> restoredOn = new HashMap<>();

  private Optional<PendingStep> pending = Optional.empty();
  private Duration pollDelay = FIRST_POLL;

  public ImageBackups(BackupNodes nodes, ImageCopies copies) {
    this.nodes = nodes;
    this.copies = copies;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.RESOURCE, Table.SECRET, Table.NODE, Table.TASK)
        .lookingUp(Table.EXTENSION, Table.CLUSTER);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    if (change.id().equals(BackupPolicies.ID) || change.id().equals(KEY)) {
      return true;
    }
    if (change.object() instanceof Task) {
      return ImageCopies.mayHaveMissedAnImage(change) && isInUse(after);
    }
    Object old = change instanceof Change.Updated<?> updated ? updated.old() : change;
    return isInUse(after) && switch (change.object()) {
      case Service service -> !(old instanceof Service before && references(before).equals(references(service)));
      case Node node -> !(old instanceof Node before && isAble(before) == isAble(node));
      default -> TargetSecrets.is(change.object()) || Teams.changesPolicy(change);
    };
  }

  private static boolean isInUse(StoreView view) {
    return view.get(Table.RESOURCE, BackupPolicies.ID).isPresent() || view.get(Table.RESOURCE, KEY).isPresent();
  }

  private static List<String> references(Service service) {
    return UnneededImages.references(service.getSpec().getTask().getContainer()).toList();
  }

  private static boolean isAble(Node node) {
    return !NodeFitness.down(node) && BackedUpVolumes.inabilityForImages(node).isEmpty();
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    enqueue(KEY);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (change.id().equals(KEY)) {
      enqueue(KEY);
    } else if (isWokenBy(change, after)) {
      pollDelay = FIRST_POLL;
      enqueueAt(KEY, now.plus(FIRST_POLL));
    }
  }

  @Override
  protected void reconcile(String key, StoreView view, Instant now) {
    if (!isInUse(view)) {
      return;
    }
    Optional<Resource> stored = view.get(Table.RESOURCE, KEY);
    List<ImageBackup> before = ImageBackupRecord.read(stored);
    ImageNeeds needs = new ImageNeeds(view, copies);
    List<ImageBackup> all = needs.updated(before, now);
    restoredOn.keySet().retainAll(all.stream().map(backup -> backup.getImage().getReference()).toList());
    restoredOn.values().removeIf(id -> view.get(Table.NODE, id).filter(ImageBackups::isAble).isEmpty());
    Optional<ImageBackup> running = all.stream().filter(ImageBackup::hasRun).findFirst();
    if (running.isPresent()) {
      int at = all.indexOf(running.get());
      advance(running.get(), needs, view, now).ifPresentOrElse(next -> all.set(at, next), () -> all.remove(at));
    } else {
      beginNext(all, needs, now);
    }
    enqueueAt(KEY, now.plus(needs.awaitsNodes() ? pollDelay : CHECK_INTERVAL));
    pollDelay = Collections.min(List.of(pollDelay.plus(pollDelay.dividedBy(2)), RETRY));
    if (!all.equals(before)) {
      write(KEY, new Unit(KEY, all.isEmpty() ? Records.deleting(view, Table.RESOURCE, KEY)
          : Records.putting(view, Table.RESOURCE, ImageBackupRecord.with(all, stored))));
    }
  }

  private void beginNext(List<ImageBackup> all, ImageNeeds needs, Instant now) {
    for (int at = 0; at < all.size(); at++) {
      ImageBackup backup = all.get(at);
      Optional<Step> step = needs.nextStep(backup, now)
          .filter(next -> next != Step.FETCH || !restoredOn.containsKey(backup.getImage().getReference()));
      Instant retry = WireTime.instant(backup.getTriedAt()).plus(RETRY);
      if (step.isPresent() && !backup.getError().isEmpty() && now.isBefore(retry)) {
        enqueueAt(KEY, retry);
      } else if (step.isPresent() && !needs.nodesFor(step.get(), backup).isEmpty()) {
        all.set(at, begin(backup, step.get(), needs.nodesFor(step.get(), backup), now));
        return;
      }
    }
  }

  private static ImageBackup begin(ImageBackup backup, Step step, List<Node> candidates, Instant now) {
    Node node = candidates.stream().filter(ImageBackups::isAble).findFirst().orElse(candidates.getFirst());
    ImageBackup.Builder begun = backup.toBuilder().setTriedAt(WireTime.timestamp(now));
    BackedUpVolumes.inabilityForImages(node).ifPresentOrElse(begun::setError,
        () -> begun.getRunBuilder().setId(now.toString()).setStep(step).setNodeId(node.getId())
            .getPlanBuilder().setTarget(backup.getTarget()));
    return begun.build();
  }

  /** Empty once the backup has expired. */
  private Optional<ImageBackup> advance(ImageBackup backup, ImageNeeds needs, StoreView view, Instant now) {
    VolumeRun run = backup.getRun();
    if (pending.filter(step -> step.run().equals(run)).isEmpty()) {
      pending.ifPresent(step -> step.call().cancel());
      pending = Optional.of(new PendingStep(run, newCall(KEY, NODE_CALL)));
    }
    AsyncCall<VolumeStepAnswer> call = pending.orElseThrow().call();
    if (call.result().orElse(null) instanceof CallResult.Succeeded(VolumeStepAnswer answer) && answer.getDone()) {
      return ended(backup, answer, now);
    }
    if (view.get(Table.NODE, run.getNodeId()).filter(ImageBackups::isAble).isEmpty()) {
      return Optional.of(backup.toBuilder().clearRun().build());
    }
    if (call.hasFailedFor(RESPONSE_TIMEOUT, now)) {
      return Optional.of(backup.toBuilder().clearRun().setError("its node does not respond").build());
    }
    if (call.isReady()) {
      String host = ImageBackupRecord.host(BackedUpVolumes.swarmId(view), backup.getImage().getReference());
      VolumeStepCall request = VolumeStepCall.newBuilder().setVolume(host).setRun(run).setImage(backup.getImage())
          .setTarget(needs.target(backup).orElseThrow()).build();
      call.start(now, () -> nodes.step(request));
    }
    return Optional.of(backup);
  }

  private Optional<ImageBackup> ended(ImageBackup backup, VolumeStepAnswer answer, Instant now) {
    String error = answer.getError();
    ImageBackup.Builder next =
        backup.toBuilder().clearRun().setError(error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)));
    if (answer.getNotFound()) {
      return Optional.of(next.clearSavedAt().setError("no node has the image").build());
    }
    if (!error.isEmpty()) {
      return Optional.of(next.build());
    }
    if (answer.getStillNeeded()) {
      return Optional.of(next.setUnusedSince(WireTime.timestamp(now)).build());
    }
    if (backup.getRun().getStep() == Step.FETCH) {
      log.info("restored image {} from target {}", backup.getImage().getName(), backup.getTarget());
      restoredOn.put(backup.getImage().getReference(), backup.getRun().getNodeId());
    }
    return backup.getRun().getStep() == Step.TIDY ? Optional.empty()
        : Optional.of((backup.hasSavedAt() ? next : next.setSavedAt(WireTime.timestamp(now))).build());
  }
}
