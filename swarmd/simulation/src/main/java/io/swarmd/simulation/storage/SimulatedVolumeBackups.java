package io.swarmd.simulation.storage;

import io.grpc.Status;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.backups.volume.SnapshotLister;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.SnapshotHistory;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The nodes' side of volume backups, and the repositories, without restic. A step takes effect when its time is over. Tags,
 * stamps, reviews and expiry follow the rules that real nodes use.
 */
public final class SimulatedVolumeBackups implements BackupNodes, SnapshotLister {

  private static final Duration RESPONSE_TIME = Duration.ofSeconds(1);

  /** A volume on one node. */
  public record Data(long content, Optional<VolumeStamp> stamp) {

    public static final Data EMPTY = new Data(0, Optional.empty());
  }

  /** The volumes of all nodes. */
  public interface Disks {

    Optional<Data> read(String nodeId, String volume);

    void write(String nodeId, String volume, Data data);

    void remove(String nodeId, String volume);

    /** Whether a task runs with the volume. */
    boolean isInUse(String nodeId, String volume);

    /** Whether such a task may write to it. */
    default boolean isWritten(String nodeId, String volume) {
      return isInUse(nodeId, volume);
    }

    /** Whether the node runs. If not, it neither responds nor completes a step. */
    boolean isUp(String nodeId);

    /** The size of a backup with this content. */
    long size(long content);
  }

  private record StepKey(String volume, VolumeRun step) {}

  private final Environment environment;
  private final EventLoop loop;
  private final Disks disks;
  private final Duration stepTime;
  private final Map<String, List<BackupSnapshot>> repositories = new HashMap<>();
  private final Map<String, Long> contents = new HashMap<>();
  private final Map<StepKey, CompletableFuture<VolumeStepAnswer>> steps = new HashMap<>();
  private final List<VolumeStepCall> started = new ArrayList<>();
  private final Map<Step, String> errors = new EnumMap<>(Step.class);
  private final Map<String, String> errorsByVolume = new HashMap<>();
  private RestoreTestResult testResult = RestoreTestResult.newBuilder().setOutcome(RestoreTestResult.Outcome.STARTED).build();
  private String damage = "";
  private Consumer<VolumeStepCall> onSuccess = _ -> { };

  public SimulatedVolumeBackups(Environment environment, Disks disks, Duration stepTime) {
    this.environment = environment;
    this.loop = environment.newLoop("volume-steps");
    this.disks = disks;
    this.stepTime = stepTime;
  }

  /** The first call of each step that a node has started. */
  public List<VolumeStepCall> started() {
    return List.copyOf(started);
  }

  /** The mutable errors with which steps fail. */
  public Map<Step, String> errors() {
    return errors;
  }

  /** The mutable errors with which all steps of a volume fail. */
  public Map<String, String> errorsByVolume() {
    return errorsByVolume;
  }

  public void setTestOutcome(RestoreTestResult.Outcome outcome, String reason) {
    testResult = RestoreTestResult.newBuilder().setOutcome(outcome).setReason(reason).build();
  }

  /** @param found what checks of a repository report; empty for none */
  public void setDamage(String found) {
    damage = found;
  }

  /** The listener runs when a step has taken effect, before the leader can know. */
  public void onSuccess(Consumer<VolumeStepCall> listener) {
    onSuccess = listener;
  }

  /** Call this when a node crashes. Only the results of swaps are on its disk. */
  public void crash(String nodeId) {
    steps.entrySet().removeIf(entry -> entry.getKey().step().getNodeId().equals(nodeId)
        && !(entry.getKey().step().getStep() == Step.SWAP && entry.getValue().isDone()));
  }

  @Override
  public List<BackupSnapshot> snapshots(BackupTarget target) {
    return List.copyOf(repository(target));
  }

  private List<BackupSnapshot> repository(BackupTarget target) {
    return repositories.computeIfAbsent(target.getRepository(), _ -> new ArrayList<>());
  }

  public long content(BackupSnapshot snapshot) {
    return contents.get(snapshot.getId());
  }

  /** Stores a snapshot with this host and these tags, as another swarm may. */
  public void add(BackupTarget target, BackupSnapshot.Builder snapshot, long content) {
    snapshot.setId("%08x".formatted(contents.size())).setTime(WireTime.timestamp(environment.now())).setSize(disks.size(content));
    contents.put(snapshot.getId(), content);
    repository(target).add(snapshot.build());
  }

  @Override
  public CompletableFuture<VolumeStepAnswer> step(VolumeStepCall call) {
    return onNode(call.getRun().getNodeId(), () -> {
      StepKey key = new StepKey(call.getVolume(), VolumeBackup.stepOf(call.getRun()));
      CompletableFuture<VolumeStepAnswer> result = steps.computeIfAbsent(key, _ -> start(key, call));
      if (!call.getRun().getCancelReason().isEmpty()) {
        result.complete(failed(call.getRun().getCancelReason()));
      }
      return result.isDone() ? result.join().toBuilder().setDone(true).build() : VolumeStepAnswer.getDefaultInstance();
    });
  }

  private CompletableFuture<VolumeStepAnswer> start(StepKey key, VolumeStepCall call) {
    started.add(call);
    CompletableFuture<VolumeStepAnswer> result = new CompletableFuture<>();
    if (call.hasDowntimeLeft()) {
      loop.schedule(WireTime.duration(call.getDowntimeLeft()),
          () -> result.complete(failed(VolumeBackup.downtimeExceeded(call.getRun()))));
    }
    loop.schedule(stepTime, () -> {
      if (result.isDone() || steps.get(key) != result) {
        return;
      }
      if (!disks.isUp(call.getRun().getNodeId())) {
        steps.remove(key);
        return;
      }
      result.complete(obstacle(call).map(SimulatedVolumeBackups::failed).orElseGet(() -> run(call)));
      if (result.join().getError().isEmpty()) {
        onSuccess.accept(call);
      }
    });
    return result;
  }

  private static VolumeStepAnswer failed(String error) {
    return VolumeStepAnswer.newBuilder().setError(error).build();
  }

  private Optional<String> obstacle(VolumeStepCall call) {
    VolumeRun run = call.getRun();
    if (errors.containsKey(run.getStep())) {
      return Optional.of(errors.get(run.getStep()));
    }
    if (errorsByVolume.containsKey(call.getVolume())) {
      return Optional.of(errorsByVolume.get(call.getVolume()));
    }
    if (call.hasImage() || run.getIsTest()) {
      return Optional.empty();
    }
    if (VolumeBackup.holdsTasks(run) && (VolumeBackup.isRestore(run) ? disks.isInUse(run.getNodeId(), localName(call))
        : disks.isWritten(run.getNodeId(), localName(call)))) {
      return Optional.of("a container runs with the volume");
    }
    return switch (run.getStep()) {
      case CHECK, SAVE -> problem(run.getNodeId(), call.getClaim());
      case SWAP -> problem(run.getNodeId(), run.getUndo().toBuilder().setName(run.getSpare()).build());
      case FETCH -> repository(call.getTarget()).stream().anyMatch(snapshot -> snapshot.getId().equals(run.getSnapshot()))
          ? Optional.empty() : Optional.of("the snapshot was removed");
      default -> Optional.empty();
    };
  }

  private Optional<String> problem(String nodeId, VolumeClaim claim) {
    Optional<VolumeCopy> copy = copy(nodeId, claim.getName());
    return VolumeChecks.problem(claim, copy)
        .or(() -> copy.isPresent() ? Optional.empty() : Optional.of("its node has no volume " + claim.getName()));
  }

  private VolumeStepAnswer run(VolumeStepCall call) {
    if (call.hasImage()) {
      return runForImage(call);
    }
    if (call.getRun().getIsTest()) {
      return VolumeStepAnswer.newBuilder().setTest(testResult).build();
    }
    VolumeRun run = call.getRun();
    Data data = disks.read(run.getNodeId(), localName(call)).orElse(Data.EMPTY);
    switch (run.getStep()) {
      case CHECK -> {
        if (BackupLabels.stopsTasks(run.getPlan())) {
          add(call.getTarget(), SnapshotTags.preUpload(call), data.content());
        }
      }
      case SAVE -> add(call.getTarget(), SnapshotTags.backup(call, data.stamp()), data.content());
      case FETCH -> disks.write(run.getNodeId(), run.getSpare(), new Data(contents.get(run.getSnapshot()), Optional.empty()));
      case SWAP -> {
        return swap(localName(call), run, data);
      }
      case TIDY -> {
        return tidy(call);
      }
      default -> throw new IllegalStateException("no node runs the step " + run.getStep());
    }
    return VolumeStepAnswer.getDefaultInstance();
  }

  private VolumeStepAnswer runForImage(VolumeStepCall call) {
    List<BackupSnapshot> saved =
        repository(call.getTarget()).stream().filter(snapshot -> snapshot.getHost().equals(call.getVolume())).toList();
    if (call.getRun().getStep() == Step.SAVE && saved.isEmpty()) {
      add(call.getTarget(), BackupSnapshot.newBuilder().setHost(call.getVolume()), 1);
    } else if (call.getRun().getStep() == Step.TIDY) {
      repository(call.getTarget()).removeAll(saved);
    }
    return VolumeStepAnswer.newBuilder().setNotFound(call.getRun().getStep() == Step.FETCH && saved.isEmpty()).build();
  }

  private VolumeStepAnswer swap(String volume, VolumeRun run, Data old) {
    Data restored = new Data(disks.read(run.getNodeId(), run.getSpare()).orElseThrow().content(),
        VolumeBackup.restoredStamp(run, old.stamp()));
    disks.write(run.getNodeId(), run.getSpare(), old);
    disks.write(run.getNodeId(), volume, restored);
    return VolumeStepAnswer.newBuilder().setStamp(restored.stamp().orElseThrow()).setReplacedNothing(old.equals(Data.EMPTY))
        .build();
  }

  private VolumeStepAnswer tidy(VolumeStepCall call) {
    SnapshotHistory history = new SnapshotHistory(call.getVolume(), call.getSwarmId(), snapshots(call.getTarget()));
    VolumeStepAnswer.Builder answer = history.review(call);
    if (!call.getReviewOnly() && call.getCheckRepository()) {
      answer.setChecked(true).setDamage(damage);
    }
    if (!call.getReviewOnly() && answer.getDamage().isEmpty()) {
      repository(call.getTarget()).removeAll(history.expired(call));
    }
    return answer.build();
  }

  @Override
  public CompletableFuture<Optional<VolumeCopy>> find(String nodeId, String volume) {
    return onNode(nodeId, () -> copy(nodeId, volume));
  }

  private Optional<VolumeCopy> copy(String nodeId, String volume) {
    return disks.read(nodeId, volume).map(data -> {
      VolumeCopy.Builder copy = VolumeCopy.newBuilder().setName(volume);
      data.stamp().ifPresent(copy::setStamp);
      return copy.build();
    });
  }

  @Override
  public CompletableFuture<Boolean> remove(String nodeId, String volume) {
    return onNode(nodeId, () -> {
      if (!disks.isInUse(nodeId, volume)) {
        disks.remove(nodeId, volume);
      }
      return disks.read(nodeId, volume).isEmpty();
    });
  }

  private <T> CompletableFuture<T> onNode(String nodeId, Supplier<T> work) {
    CompletableFuture<T> response = new CompletableFuture<>();
    loop.schedule(RESPONSE_TIME, () -> {
      if (disks.isUp(nodeId)) {
        response.complete(work.get());
      } else {
        response.completeExceptionally(Status.UNAVAILABLE.asRuntimeException());
      }
    });
    return response;
  }

  private static String localName(VolumeStepCall call) {
    return VolumeNames.local(call.getVolume());
  }
}
