package io.swarmd.agent.docker.data;

import io.grpc.StatusRuntimeException;
import io.swarmd.agent.dispatch.ManagerRpc;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.image.ImageExchange;
import io.swarmd.agent.docker.image.ImageSnapshots;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.TargetFoldersGrpc;
import io.swarmd.api.v1.UseFolderRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeRun.Step;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.restic.Cancellation;
import io.swarmd.restic.LockOwner;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs backup and restore steps. A step outlives the call that started it, and so survives a leader change. Thread-safe. */
public final class VolumeSteps {

  private static final Logger log = LoggerFactory.getLogger(VolumeSteps.class);
  /** The leader waits longer than this. */
  private static final int RESPONSE_TIMEOUT_SECONDS = 10;
  /** Longer than the manager waits for the node with the directory. */
  private static final int DIRECTORY_SECONDS = 90;
  private static final int MAX_REMEMBERED_STEPS = 200;
  /** The cache must not fill the disk of the node's state. */
  private static final long MIN_FREE_BYTES = 1L << 30;

  private record StepKey(String volume, VolumeRun step) {}

  private record StartedStep(Future<VolumeStepAnswer> answer, Cancellation cancellation, AtomicReference<String> progress,
      long beganNanos) {}

  private final VolumeMoves moves;
  private final ManagerRpc managers;
  private final VolumeUploads uploads;
  private final VolumeRestores restores;
  private final DataSources sources;
  private final NodeBudget budget = new NodeBudget();
  private final LockOwner owner;
  private final Optional<ImageSnapshots> images;
  /** The oldest first. Finished ones stay, so that a late call gets their result. */
  private final Map<StepKey, StartedStep> steps = new LinkedHashMap<>();

  public VolumeSteps(Engine engine, VolumeMoves moves, Optional<MountedDisks> disks, ManagerRpc managers,
      Optional<ImageExchange> images, String nodeId) {
    this.moves = moves;
    this.managers = managers;
    this.sources = new DataSources(engine, moves, disks);
    this.uploads = new VolumeUploads(sources);
    this.restores = new VolumeRestores(engine, moves, disks);
    this.owner = LockOwner.of(nodeId,
        moves.isOpen() ? Optional.of(moves.records().directory().toAbsolutePath().getParent()) : Optional.empty());
    this.images = images.map(ImageSnapshots::new);
  }

  /** Unpauses the containers and deletes the temporary files of a backup that an earlier process has left. Does not block. */
  public void removeLeftovers() {
    Thread.ofPlatform().daemon().name("backup-leftovers").start(() -> {
      try {
        if (moves.isOpen()) {
          moves.backups().removeLeftovers();
        }
      } catch (IOException | RuntimeException failure) {
        log.debug("the next backup removes what an interrupted one has left", failure);
      }
    });
  }

  /** @throws IOException if the outcome is unknown; the leader then asks again */
  public VolumeStepAnswer handle(VolumeStepCall call) throws IOException {
    StartedStep step = startOrFind(call);
    // The leader stores each report, so those of a long step are rare.
    long seconds = Math.clamp(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - step.beganNanos()), 2, RESPONSE_TIMEOUT_SECONDS);
    try {
      return step.answer().get(seconds, TimeUnit.SECONDS).toBuilder().setDone(true).build();
    } catch (TimeoutException stillRunning) {
      return VolumeStepAnswer.newBuilder().setProgress(step.progress().get()).build();
    } catch (ExecutionException failure) {
      throw new IOException(failure.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("it is stopping", interrupted);
    }
  }

  private synchronized StartedStep startOrFind(VolumeStepCall call) {
    StepKey key = new StepKey(call.getVolume(), VolumeBackup.stepOf(call.getRun()));
    Optional<StartedStep> known = Optional.ofNullable(steps.get(key));
    Cancellation cancellation = known.map(StartedStep::cancellation).orElseGet(Cancellation::new);
    if (!call.getRun().getCancelReason().isEmpty()) {
      cancellation.cancel(call.getRun().getCancelReason());
    }
    if (known.isPresent() && known.get().answer().state() != Future.State.FAILED) {
      return known.get();
    }
    if (call.hasDowntimeLeft()) {
      cancellation.cancelAfter(WireTime.duration(call.getDowntimeLeft()), VolumeBackup.downtimeExceeded(call.getRun()));
    }
    if (steps.size() >= MAX_REMEMBERED_STEPS) {
      steps.values().stream().filter(step -> step.answer().isDone()).findFirst().ifPresent(steps.values()::remove);
    }
    cancelOvertaken(call.getRun());
    AtomicReference<String> progress = new AtomicReference<>("");
    FutureTask<VolumeStepAnswer> work = new FutureTask<>(() -> run(call, cancellation, progress));
    steps.put(key, new StartedStep(work, cancellation, progress, System.nanoTime()));
    Thread.ofPlatform().daemon().name("volume-backup").start(work);
    return steps.get(key);
  }

  /** After a deploy, the leader repeats a capture without waiting for its end. The earlier one must not finish later. */
  private void cancelOvertaken(VolumeRun run) {
    steps.forEach((key, started) -> {
      VolumeRun other = key.step();
      if (other.getStep() == Step.CAPTURE && other.getId().equals(run.getId()) && !other.equals(VolumeBackup.stepOf(run))) {
        started.cancellation().cancel("a later step has replaced it");
      }
    });
  }

  private VolumeStepAnswer run(VolumeStepCall call, Cancellation cancellation, AtomicReference<String> progress)
      throws IOException {
    VolumeRun run = call.getRun();
    VolumeStepAnswer answer =
        run.getStep() == Step.SWAP ? restores.swap(call, cancellation) : runRestic(call, cancellation, progress);
    if (!answer.getError().isEmpty()) {
      log.warn("volume {}: {}", call.getVolume().isEmpty() ? "backups" : call.getVolume(), VisibleText.value(
          VolumeBackup.failure(run.toBuilder().setError(VisibleFields.withoutOutput(answer.getError())).build())));
    }
    return answer;
  }

  private VolumeStepAnswer runRestic(VolumeStepCall call, Cancellation cancellation, AtomicReference<String> progress) {
    // The managers require a name, and upkeep has none.
    String subject = call.getVolume().isEmpty() ? call.getRun().getId() : call.getVolume();
    try {
      Restic restic = new Restic(call.getTarget(), Restic.DEFAULT_IDLE_TIMEOUT,
          (target, step) -> useDirectory(
              UseFolderRequest.newBuilder().setVolume(subject).setTarget(target.getName()).setCall(step).build()),
          cache(call.getTarget()), cancellation, owner);
      return run(call, new StepContext(restic, budget, progress));
    } catch (IOException | RuntimeException failure) {
      return failed(failure);
    }
  }

  private VolumeStepAnswer run(VolumeStepCall call, StepContext context) throws IOException {
    Step step = call.getRun().getStep();
    if (call.hasImage()) {
      try (NodeBudget.Admission _ = context.admit(step == Step.FETCH ? NodeBudget.Lane.URGENT : NodeBudget.Lane.BACKGROUND)) {
        return images.orElseThrow(() -> new IOException("its node does not exchange images")).run(call, context.restic());
      }
    }
    if (call.getPartsCount() == 0) {
      throw new IOException("the leader has an earlier release than its node: finish the upgrade of the managers");
    }
    if (call.getRun().getIsTest()) {
      return new RestoreTester(sources, call, context).run();
    }
    return switch (step) {
      case CHECK -> uploads.preUpload(call, context);
      case CAPTURE -> new StackCapture(sources, call, context).run();
      case SAVE -> uploads.save(call, context);
      case FETCH -> {
        restores.fetch(call, context);
        yield VolumeStepAnswer.getDefaultInstance();
      }
      case TIDY -> {
        try (NodeBudget.Admission _ = context.admit(NodeBudget.Lane.BACKGROUND)) {
          yield new RepositoryUpkeep(call, context.restic()).run();
        }
      }
      default -> throw new IOException("its node does not support this step: upgrade its swarmd");
    };
  }

  static VolumeStepAnswer failed(Exception failure) {
    return VolumeStepAnswer.newBuilder().setError(Objects.requireNonNullElse(failure.getMessage(), failure.toString())).build();
  }

  /** One for each target, as a team's server could claim the id of another repository. */
  private Optional<Path> cache(BackupTarget target) {
    if (!moves.isOpen() || !TargetSecrets.isName(target.getName())) {
      return Optional.empty();
    }
    Path cache = moves.records().directory().toAbsolutePath().resolveSibling("restic-cache").resolve(target.getName());
    try {
      if (Files.createDirectories(cache).toFile().getUsableSpace() >= MIN_FREE_BYTES) {
        return Optional.of(cache);
      }
      Directories.deleteTree(cache);
    } catch (IOException unwritable) {
      log.debug("restic runs without a cache", unwritable);
    }
    return Optional.empty();
  }

  private FolderAnswer useDirectory(UseFolderRequest request) throws IOException {
    try {
      return managers.call(manager ->
          TargetFoldersGrpc.newBlockingStub(manager).withDeadlineAfter(DIRECTORY_SECONDS, TimeUnit.SECONDS).useFolder(request));
    } catch (StatusRuntimeException failure) {
      throw new IOException(ManagerRpc.reason(failure.getStatus()), failure);
    }
  }
}
