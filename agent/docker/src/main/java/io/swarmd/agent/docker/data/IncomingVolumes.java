package io.swarmd.agent.docker.data;

import io.grpc.Status;
import io.swarmd.agent.data.VolumeGuard;
import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ReadVolumeRequest;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeBegin;
import io.swarmd.api.v1.VolumeRecord;
import io.swarmd.api.v1.VolumeRecord.State;
import io.swarmd.loop.Backoff;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a task's volumes from the node that the task names. Every failure is temporary: the task waits, shows the reason, and
 * never starts without its data. One thread calls at a time, but any thread may cancel.
 */
public final class IncomingVolumes {

  private static final Logger log = LoggerFactory.getLogger(IncomingVolumes.class);
  private static final int MEGABYTE = 1_000_000;
  private static final long FIRST_REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);
  /** Each report causes a write on the managers. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(10));
  private static final long MAX_COOLDOWN_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final Task task;
  private final List<Mount> mounts;
  private final VolumeMoves moves;
  private volatile Consumer<String> progress = text -> { };
  private volatile Optional<InputStream> reading = Optional.empty();
  private volatile Task latest;
  private volatile boolean cancelled;
  private Optional<TemporaryFailure> lastFailure = Optional.empty();
  private Duration retryDelay = BACKOFF.initial();
  private long notBeforeNanos;
  private long reportNanos;
  private long bytes;

  /** @param task with its templates expanded */
  public IncomingVolumes(Task task, VolumeMoves moves) {
    this.task = task;
    this.mounts = task.getSpec().getContainer().getMountsList();
    this.moves = moves;
    this.latest = task;
  }

  public void onProgress(Consumer<String> listener) {
    progress = listener;
  }

  /** Applies a task update: the leader may have cancelled the copy or changed a claim. */
  public void update(Task changed) {
    latest = changed;
  }

  public boolean isWanted() {
    return !latest.getCopyFromNodeId().isEmpty()
        && IntStream.range(0, mounts.size()).anyMatch(at -> SlotVolumes.copies(task, at));
  }

  /**
   * Returns when whole copies of all volumes are on the disk.
   *
   * @throws TemporaryFailure with the reason
   * @throws CancellationException if the copy was cancelled
   */
  public void copy() {
    long began = System.nanoTime();
    if (lastFailure.isPresent() && began - notBeforeNanos < 0) {
      throw lastFailure.get();
    }
    for (int i = 0; i < mounts.size(); i++) {
      int position = i;
      String name = nameOf(mounts.get(i));
      try {
        if (SlotVolumes.copies(task, i)) {
          moves.exclusively(name, () -> copy(position));
        }
      } catch (IOException | RuntimeException failure) {
        checkNotCancelled();
        throw failed(name, failure, began);
      }
    }
  }

  private String nameOf(Mount mount) {
    return VolumeNames.mounted(mount, task.getServiceAnnotations(), task.getSlot()).orElse(mount.getSource());
  }

  private Optional<DataFiles> hostPath(Mount mount) {
    return VolumeNames.hostPath(mount).map(path -> new DataFiles(nameOf(mount), Path.of(path), true));
  }

  /** Pauses for longer after a long attempt, so that a copy that always fails late does not keep disks and network busy. */
  private TemporaryFailure failed(String name, Exception failure, long began) {
    long now = System.nanoTime();
    notBeforeNanos = now + retryDelay.toNanos() + (bytes == 0 ? 0 : Math.min(now - began, MAX_COOLDOWN_NANOS));
    retryDelay = BACKOFF.next(retryDelay);
    String reason = String.valueOf(failure.getMessage());
    boolean isRemote = Status.fromThrowable(failure).getCode() == Status.Code.FAILED_PRECONDITION;
    // Omits the cause: the agent silently retries after a timeout or cancellation.
    lastFailure = Optional.of(reason.toLowerCase(Locale.ROOT).contains("no space left on device") && !isRemote
        ? new TemporaryFailure("no space left on this node for " + VolumeNames.describe(name) + ", after " + bytes / MEGABYTE
            + " MB: free up disk space")
        : new TemporaryFailure("cannot copy " + VolumeNames.describe(name) + ": " + reason));
    return lastFailure.get();
  }

  private void copy(int position) throws IOException {
    bytes = 0;
    Mount mount = mounts.get(position);
    if (mount.getType() == Mount.Type.BIND) {
      copyDirectory(position, hostPath(mount).orElseThrow());
      return;
    }
    Optional<Volume> here = moves.volumes().find(mount.getSource());
    Optional<VolumeRecord> known = here.flatMap(moves::recordOf);
    if (known.filter(this::isCompleteCopy).isPresent()) {
      return;
    }
    if (here.isPresent() && !here.get().isLocal() && hostPath(mount).isEmpty()) {
      throw new IOException("on this node " + EngineVolumes.NOT_LOCAL);
    }
    if (here.isPresent() && known.filter(this::belongsToSlot).isEmpty()) {
      throw new IOException("this node has other data under that name: " + removalHint(mount));
    }
    try (InputStream parts = open(position)) {
      checkNotCancelled();
      // Local data is removed only after the source node starts sending.
      VolumeStream.Reader stream = new VolumeStream.Reader(parts);
      if (stream.begin().getAbsent() && known.filter(IncomingVolumes::hasData).isPresent()) {
        throw new IOException("node " + stream.begin().getNodeName() + " has lost it, and this node has an older copy: "
            + removalHint(mount));
      }
      if (known.filter(record -> hasData(record) && !record.getVolume().getDataId().equals(stream.begin().getDataId()))
          .isPresent()) {
        throw new IOException("this node has data from before the slot was forgotten: " + removalHint(mount));
      }
      if (known.isPresent()) {
        moves.discard(known.get());
      }
      receive(mount, stream);
    } finally {
      reading = Optional.empty();
    }
  }

  private InputStream open(int position) throws IOException {
    InputStream parts =
        moves.remoteVolumes().read(ReadVolumeRequest.newBuilder().setTaskId(task.getId()).setMount(position).build());
    reading = Optional.of(parts);
    return parts;
  }

  private void copyDirectory(int position, DataFiles files) throws IOException {
    if (moves.hostPaths().copies().isReceivedBy(files.path(), task.getId())) {
      return;
    }
    try (InputStream parts = open(position)) {
      checkNotCancelled();
      VolumeStream.Reader stream = new VolumeStream.Reader(parts);
      moves.hostPaths().write(files, stream.begin(), task.getId(), counted(files.name(), stream), stream::listing);
      log.info("directory {} was copied from node {}: {} bytes", files.path(), stream.begin().getNodeName(), bytes);
    } finally {
      reading = Optional.empty();
    }
  }

  /** The Engine would refuse as long as it keeps the containers of old tasks. */
  private String removalHint(Mount mount) {
    return "save it, then run \"swarmctl volume rm " + mount.getSource() + " --node " + task.getNodeId() + "\"";
  }

  private boolean isCompleteCopy(VolumeRecord record) {
    return record.getTaskId().equals(task.getId()) && (record.getState() == State.RECEIVED || record.getState() == State.EMPTY);
  }

  private boolean belongsToSlot(VolumeRecord record) {
    return record.getState() == State.PARTIAL || Home.isDataId(record.getVolume().getDataId())
        || (record.getVolume().getServiceId().equals(task.getServiceId()) && record.getVolume().getSlot() == task.getSlot());
  }

  private static boolean hasData(VolumeRecord record) {
    return record.getState() == State.RECEIVED || record.getState() == State.GIVEN;
  }

  private void receive(Mount mount, VolumeStream.Reader stream) throws IOException {
    VolumeBegin begin = stream.begin();
    VolumeRecord partial = VolumeRecord.newBuilder().setState(State.PARTIAL).setTaskId(task.getId()).setVolume(
        SlotVolume.newBuilder().setName(mount.getSource()).setServiceId(task.getServiceId()).setSlot(task.getSlot())
            .setDataId(begin.getDataId())).build();
    Map<String, String> labels = new TreeMap<>(mount.getVolumeOptions().getLabelsMap());
    labels.putAll(begin.getLabelsMap());
    labels.put(VolumeRecords.LABEL, task.getId());
    moves.saveRecord(partial);
    try {
      Optional<DataFiles> bound = hostPath(mount);
      Volume volume = bound.isEmpty() ? moves.volumes().create(mount.getSource(), labels)
          : moves.volumes().create(mount.getSource(), labels, mount.getVolumeOptions().getDriverConfig().getOptionsMap());
      if (!VolumeRecords.describes(partial, volume)) {
        throw new IOException("another volume with the same name was created during the copy");
      }
      if (bound.isPresent()) {
        moves.hostPaths().write(bound.get(), begin, task.getId(), counted(volume.name(), stream), stream::listing);
      } else if (!begin.getAbsent()) {
        moves.volumes().write(volume, counted(volume.name(), stream), stream::listing);
      }
      if (begin.hasStamp()) {
        moves.stamps().write(volume.name(), VolumeGuard.received(begin.getStamp()));
      }
      moves.saveRecord(partial.toBuilder().setState(begin.getAbsent() ? State.EMPTY : State.RECEIVED).build());
      log.info("volume {} was copied from node {}: {} bytes", volume.name(), begin.getNodeName(), bytes);
    } catch (IOException | RuntimeException failure) {
      // The partial copy is useless and may have filled the disk.
      try {
        moves.discard(partial);
      } catch (IOException | RuntimeException left) {
        failure.addSuppressed(left);
      }
      throw failure;
    }
  }

  private EngineVolumes.Chunks counted(String name, VolumeStream.Reader stream) {
    reportNanos = System.nanoTime() + FIRST_REPORT_NANOS;
    return () -> counted(stream.next(), name, stream.begin());
  }

  private byte[] counted(byte[] chunk, String name, VolumeBegin begin) {
    bytes += chunk.length;
    long now = System.nanoTime();
    if (now - reportNanos >= 0) {
      reportNanos = now + REPORT_NANOS;
      progress.accept(VolumeNames.describe(name) + " from " + begin.getNodeName() + ": " + bytes / MEGABYTE + " MB");
    }
    return chunk;
  }

  private void checkNotCancelled() {
    if (cancelled) {
      throw new CancellationException("the copy was cancelled");
    }
  }

  /** Called for every task, so that none mounts an interrupted copy or recreates a lost volume. */
  public void beforeCreation() {
    forEachVolume(moves::discardPartial);
    moves.guard().beforeCreation(latest);
  }

  /** Called for every task, so that its volumes are no longer treated as copies. */
  public void beforeStart(boolean first, Set<String> knownTasks) {
    // An old copy that is refused keeps its record.
    moves.guard().beforeCreation(latest);
    latest.getVolumeClaimsList().forEach(claim -> requireNoLeftover(claim.getName(), knownTasks));
    if (moves.isOpen()) {
      mounts.stream().flatMap(mount -> hostPath(mount).stream()).forEach(this::requireNotPartial);
    }
    forEachVolume(moves::markInUse);
    moves.guard().beforeStart(latest, first);
  }

  private void requireNotPartial(DataFiles files) {
    try {
      moves.hostPaths().copies().requireNotPartial(files.path());
    } catch (IOException partial) {
      throw TemporaryFailure.wrongData(partial.getMessage());
    }
  }

  /** A machine that has become a new node, as by a restore, may still run the replicas of its former self. */
  private void requireNoLeftover(String volume, Set<String> knownTasks) {
    for (EngineVolumes.User user : moves.volumes().users(volume)) {
      if (user.isRunning() && user.isReplica() && !knownTasks.contains(user.labels().path("com.docker.swarm.task.id").asText())) {
        throw TemporaryFailure.wrongData("a container of an earlier node on its machine uses volume " + volume
            + ": run \"docker stop " + user.name() + "\" there");
      }
    }
  }

  /** See {@link VolumeGuard#whileStopping}. */
  public CompletableFuture<Void> whileStopping(CompletableFuture<Void> stopped) {
    return moves.guard().whileStopping(latest, stopped);
  }

  private interface Step {
    void on(String volume) throws IOException;
  }

  private void forEachVolume(Step step) {
    for (Mount mount : mounts) {
      try {
        if (mount.getType() == Mount.Type.VOLUME) {
          step.on(mount.getSource());
        }
      } catch (IOException | RuntimeException failure) {
        throw new TemporaryFailure("volume " + mount.getSource() + " is not ready: " + failure.getMessage(), failure);
      }
    }
  }

  /** Cancels a running copy and prevents new ones. */
  public void cancel() {
    cancelled = true;
    reading.ifPresent(parts -> {
      try {
        parts.close();
      } catch (IOException closed) {
        log.debug("the volume stream was already closed", closed);
      }
    });
  }
}
