package io.swarmd.simulation.storage;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.Download;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.backups.volume.Repositories;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.RepositoryReview;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The nodes' side of volume backups, and the repositories, without restic. A step takes effect when its time is over. Tags,
 * stamps, reviews and expiry follow the rules that real nodes use.
 */
public final class SimulatedVolumeBackups implements BackupNodes, Repositories {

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

  /** What the step CAPTURE has left on a node. */
  private record Capture(Instant moment, ByteString manifest, Map<String, Data> copies) {}

  private final Environment environment;
  private final EventLoop loop;
  private final Disks disks;
  private final Duration stepTime;
  private final Map<String, SimulatedRepository> repositories = new HashMap<>();
  /** By the ids of the node and the operation. */
  private final Map<List<String>, Capture> captures = new HashMap<>();
  private final Map<StepKey, CompletableFuture<VolumeStepAnswer>> steps = new HashMap<>();
  private final List<VolumeStepCall> started = new ArrayList<>();
  private final Map<Step, String> errors = new EnumMap<>(Step.class);
  private final Map<String, String> errorsByVolume = new HashMap<>();
  private RestoreTestResult testResult = RestoreTestResult.newBuilder().setOutcome(RestoreTestResult.Outcome.STARTED).build();
  private String damage = "";
  private int snapshotCount;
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
    return repository(target).backups();
  }

  @Override
  public ByteString manifest(BackupTarget target, String snapshot) {
    return repository(target).manifest(snapshot);
  }

  private SimulatedRepository repository(BackupTarget target) {
    return repositories.computeIfAbsent(target.getRepository(), _ -> new SimulatedRepository());
  }

  public long content(BackupSnapshot backup) {
    return repositories.values().stream().flatMap(repository -> repository.content(backup.getId(), backup.getPath()).stream())
        .findFirst().orElseThrow();
  }

  /** Stores a backup of one volume, as another swarm may. */
  public void addBackup(BackupTarget target, VolumeStepCall part, Data data) {
    long size = disks.size(data.content());
    BackupSnapshot.Builder snapshot = BackupSnapshot.newBuilder().setHost(DataSnapshots.host(part)).addTags(DataSnapshots.TAG)
        .addAllTags(SnapshotTags.origin(part.getSwarmId(), part.getStack(), "added-" + snapshotCount))
        .addTags(DataSnapshots.dataTag(part, data.stamp(), size, size));
    repository(target).add(dated(snapshot, environment.now()).build(),
        Map.of(DataSnapshots.path(part.getVolume()), data.content()), ByteString.EMPTY);
  }

  /** Stores a snapshot of one volume with this host and these tags, as an earlier release may. */
  public void add(BackupTarget target, BackupSnapshot.Builder snapshot, long content) {
    repository(target).add(dated(snapshot, environment.now()).setSize(disks.size(content)).build(),
        Map.of(DataSnapshots.EARLIER_PATH, content), ByteString.EMPTY);
  }

  /** Removes a snapshot, as a user may with restic. */
  public void forget(BackupTarget target, String snapshot) {
    repository(target).remove(List.of(snapshot));
  }

  private BackupSnapshot.Builder dated(BackupSnapshot.Builder snapshot, Instant time) {
    return snapshot.setId("%08x".formatted(snapshotCount++)).setTime(WireTime.timestamp(time));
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
    Step step = call.getRun().getStep();
    if (errors.containsKey(step)) {
      return Optional.of(errors.get(step));
    }
    // In these steps, parts fail one by one.
    if (call.getPartsCount() > 0 && (step == Step.CHECK || step == Step.CAPTURE || step == Step.TIDY)) {
      return Optional.empty();
    }
    List<VolumeStepCall> parts = call.getPartsCount() > 0 ? call.getPartsList() : List.of(call);
    return parts.stream().flatMap(part -> obstacle(call, part).stream()).findFirst();
  }

  private Optional<String> obstacle(VolumeStepCall call, VolumeStepCall part) {
    VolumeRun run = part.getRun();
    if (errorsByVolume.containsKey(part.getVolume())) {
      return Optional.of(errorsByVolume.get(part.getVolume()));
    }
    if (call.hasImage() || run.getIsTest()) {
      return Optional.empty();
    }
    if (VolumeBackup.holdsTasks(run) && (VolumeBackup.isRestore(run) ? disks.isInUse(run.getNodeId(), localName(part))
        : disks.isWritten(run.getNodeId(), localName(part)))) {
      return Optional.of("a container runs with the volume");
    }
    return switch (run.getStep()) {
      case CHECK, CAPTURE, SAVE -> problem(run.getNodeId(), part.getClaim());
      case SWAP -> problem(run.getNodeId(), run.getUndo().toBuilder().setName(run.getSpare()).build());
      case FETCH -> part.getDownloadsList().stream().allMatch(files -> repository(call.getTarget()).has(files.getSnapshot()))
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
      return test(call);
    }
    return switch (call.getRun().getStep()) {
      case CHECK -> preUpload(call);
      case CAPTURE -> capture(call);
      case SAVE -> save(call);
      case FETCH -> fetch(call);
      case SWAP -> swap(localName(call), call.getRun(), current(call));
      case TIDY -> tidy(call);
      default -> throw new IllegalStateException("no node runs the step " + call.getRun().getStep());
    };
  }

  private Data current(VolumeStepCall part) {
    return disks.read(part.getRun().getNodeId(), localName(part)).orElse(Data.EMPTY);
  }

  private VolumeStepAnswer preUpload(VolumeStepCall call) {
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    call.getPartsList().forEach(part -> obstacle(call, part).ifPresent(why -> answer.putParts(part.getVolume(), failed(why))));
    if (answer.getPartsCount() < call.getPartsCount()) {
      add(call.getTarget(), SnapshotTags.preUpload(call), current(call).content());
    }
    return answer.build();
  }

  private VolumeStepAnswer capture(VolumeStepCall call) {
    Capture capture = new Capture(environment.now(), call.getManifest(), new HashMap<>());
    captures.put(captureKey(call), capture);
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    for (VolumeStepCall part : call.getPartsList()) {
      Optional<String> obstacle = obstacle(call, part);
      if (obstacle.isPresent()) {
        answer.putParts(part.getVolume(), failed(obstacle.get()));
      } else if (BackupLabels.pausesTasks(part.getRun().getPlan())) {
        capture.copies().put(part.getVolume(), current(part));
        answer.putParts(part.getVolume(), VolumeStepAnswer.newBuilder().setVersion("v" + current(part).content()).build());
      }
    }
    return answer.build();
  }

  private static List<String> captureKey(VolumeStepCall call) {
    return List.of(call.getRun().getNodeId(), call.getRun().getId());
  }

  private VolumeStepAnswer save(VolumeStepCall call) {
    if (BackupLabels.isDump(call.getRun().getPlan())) {
      add(call.getTarget(), SnapshotTags.dump(call, current(call).stamp()), current(call).content());
      return saved(call.getTarget());
    }
    if (repository(call.getTarget()).has(call.getUnchangedSince())) {
      return VolumeStepAnswer.getDefaultInstance();
    }
    Capture capture = captures.get(captureKey(call));
    BackupSnapshot.Builder snapshot =
        BackupSnapshot.newBuilder().setHost(DataSnapshots.host(call)).addTags(DataSnapshots.TAG).addAllTags(call.getTagsList());
    Map<String, Long> files = new HashMap<>();
    for (VolumeStepCall part : call.getPartsList()) {
      Data data = capture.copies().getOrDefault(part.getVolume(), current(part));
      long size = disks.size(data.content());
      snapshot.addTags(DataSnapshots.dataTag(part, data.stamp(), size, size));
      files.put(DataSnapshots.path(part.getVolume()), data.content());
    }
    boolean hasCopy = call.getPartsList().stream().anyMatch(part -> !part.getVersion().isEmpty());
    repository(call.getTarget()).add(dated(snapshot, hasCopy ? capture.moment() : environment.now()).build(), files,
        capture.manifest());
    return saved(call.getTarget());
  }

  private VolumeStepAnswer saved(BackupTarget target) {
    List<BackupSnapshot> all = snapshots(target);
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    all.stream().filter(backup -> backup.getId().equals(all.getLast().getId())).forEach(backup ->
        answer.putParts(backup.getHost(), VolumeStepAnswer.newBuilder().setSaved(SnapshotTags.brief(backup)).build()));
    return answer.build();
  }

  private VolumeStepAnswer fetch(VolumeStepCall call) {
    for (VolumeStepCall part : call.getPartsList()) {
      Download files = part.getDownloads(0);
      long content = repository(call.getTarget()).content(files.getSnapshot(), files.getPath()).orElseThrow();
      disks.write(part.getRun().getNodeId(), part.getRun().getSpare(), new Data(content, Optional.empty()));
    }
    return VolumeStepAnswer.getDefaultInstance();
  }

  private VolumeStepAnswer test(VolumeStepCall call) {
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder();
    Set<String> tested = new TreeSet<>();
    for (VolumeStepCall part : call.getPartsList()) {
      RestoreTestResult.Builder result = testResult.toBuilder();
      snapshots(call.getTarget()).reversed().stream().filter(backup -> backup.getHost().equals(part.getVolume())).findFirst()
          .ifPresent(backup -> {
            result.setBackupTime(backup.getTime());
            tested.add(backup.getId());
          });
      answer.putParts(part.getVolume(), VolumeStepAnswer.newBuilder().setTest(result).build());
    }
    RestoreTests.worst(List.of(testResult.getOutcome())).ifPresent(outcome ->
        tested.forEach(id -> add(call.getTarget(), DataSnapshots.testResult(call, id, outcome), 0)));
    return answer.build();
  }

  private VolumeStepAnswer runForImage(VolumeStepCall call) {
    List<String> saved = snapshots(call.getTarget()).stream().filter(snapshot -> snapshot.getHost().equals(call.getVolume()))
        .map(BackupSnapshot::getId).toList();
    if (call.getRun().getStep() == Step.SAVE && saved.isEmpty()) {
      add(call.getTarget(), BackupSnapshot.newBuilder().setHost(call.getVolume()), 1);
    } else if (call.getRun().getStep() == Step.TIDY) {
      repository(call.getTarget()).remove(saved);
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
    RepositoryReview review = new RepositoryReview(call, snapshots(call.getTarget()), environment.now());
    VolumeStepAnswer.Builder answer = review.findings();
    if (call.getCheckRepository()) {
      answer.setChecked(true).setDamage(damage);
    }
    if (answer.getDamage().isEmpty()) {
      repository(call.getTarget()).remove(review.expired());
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
