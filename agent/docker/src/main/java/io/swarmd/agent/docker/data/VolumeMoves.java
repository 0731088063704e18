package io.swarmd.agent.docker.data;

import com.google.protobuf.ByteString;
import io.swarmd.agent.data.OfferedVolumes;
import io.swarmd.agent.data.RemoteVolumes;
import io.swarmd.agent.data.VolumeGuard;
import io.swarmd.agent.data.VolumeStamps;
import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.SlotVolume;
import io.swarmd.api.v1.VolumeBegin;
import io.swarmd.api.v1.VolumeCall;
import io.swarmd.api.v1.VolumeListing;
import io.swarmd.api.v1.VolumeRecord;
import io.swarmd.api.v1.VolumeRecord.State;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends volumes to other nodes, records copies, and deletes old ones. An incoming copy, a deletion and the start of a task never
 * overlap on one volume. Thread-safe.
 */
public final class VolumeMoves implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(VolumeMoves.class);
  private static final Duration DEFAULT_RETENTION = Duration.ofDays(1);
  /** More would only compete for the disk and tie up the relaying managers. */
  private static final int MAX_CONCURRENT_SENDS = 2;
  private static final int PERMIT_TIMEOUT_SECONDS = 60;
  private static final int SWEEP_HOURS = 6;

  private final Engine engine;
  private final EngineVolumes volumes;
  private final Duration retention;
  private final BackupDirectory backups;
  private final VolumeStamps stamps = new StampFiles(this);
  private final VolumeGuard guard = new VolumeGuard(stamps, () -> UUID.randomUUID().toString());
  private final Semaphore sendPermits = new Semaphore(MAX_CONCURRENT_SENDS, true);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("old-volumes").factory());
  /** Volumes that are being written or deleted. */
  private final Set<String> claimed = new HashSet<>();
  /** The volume of each copy that is being sent and is still valid. */
  private final Map<Object, String> sending = new HashMap<>();
  private final Map<String, Future<?>> deletions = new HashMap<>();
  private volatile Optional<VolumeRecords> records = Optional.empty();
  private final IncomingMoves incoming = new IncomingMoves(this);
  private volatile Optional<AnonymousVolumes> anonymous = Optional.empty();
  private volatile Optional<MountedDisks> disks = Optional.empty();
  private volatile Optional<RemoteVolumes> remoteVolumes = Optional.empty();

  public VolumeMoves(Engine engine) {
    this(engine, DEFAULT_RETENTION);
  }

  /** @param retention retention of an old copy, from its creation or the start of this process */
  public VolumeMoves(Engine engine, Duration retention) {
    this.engine = engine;
    this.volumes = new EngineVolumes(engine);
    this.retention = retention;
    this.backups = new BackupDirectory(engine, this);
  }

  /** Reads the records. No volume moves without them, nor with an Engine of another machine. */
  public void open(Path directory, Optional<MountedDisks> mountedDisks) {
    disks = mountedDisks;
    if (engine.isOnThisMachine()) {
      records = Optional.of(new VolumeRecords(directory));
      records().all().forEach(this::deleteLater);
      AnonymousVolumes kept = new AnonymousVolumes(this, directory);
      anonymous = Optional.of(kept);
      var _ = timer.scheduleWithFixedDelay(() -> kept.deleteUnused(Instant.now()), 1, SWEEP_HOURS, TimeUnit.HOURS);
    }
  }

  public void setRemoteVolumes(RemoteVolumes given) {
    remoteVolumes = Optional.of(given);
  }

  public Optional<OfferedVolumes> offered() {
    return records.map(any -> this::send);
  }

  /** Removes helper containers left by an earlier process. */
  public void removeLeftovers() {
    if (records.isPresent()) {
      volumes.removeHelpers();
    }
  }

  /** Empty with an Engine of another machine. */
  public Optional<AnonymousVolumes> anonymous() {
    return anonymous;
  }

  /** The files that deploys send into a directory, or into a volume on the Engine's own disk. */
  public SentFiles sentFiles(String name) throws IOException {
    Optional<DataFiles> hostPath = DataFiles.ofHostPath(name, Map.of());
    Path directory = hostPath.isPresent() ? hostPaths().paths().followLinks(hostPath.get())
        : Path.of(new VolumeDirectories(engine, volumes).existing(name).directory());
    return new SentFiles(directory, sentRecord(name));
  }

  Path sentRecord(String name) {
    return records().directory().resolve("sent-" + Sha256.hex(name));
  }

  IncomingMoves incoming() {
    return incoming;
  }

  EngineVolumes volumes() {
    return volumes;
  }

  HostPathMoves hostPaths() {
    return new HostPathMoves(engine, volumes, new WritablePaths(engine, disks), new CopiedPaths(records().directory()));
  }

  BackupDirectory backups() {
    return backups;
  }

  PausedContainers pausedContainers() {
    return new PausedContainers(engine, records().directory().resolveSibling("paused-containers"));
  }

  VolumeStamps stamps() {
    return stamps;
  }

  VolumeGuard guard() {
    return guard;
  }

  public boolean isOpen() {
    return records.isPresent();
  }

  VolumeRecords records() {
    return records.orElseThrow(() -> new IllegalStateException("the Engine of this node is on another machine"));
  }

  RemoteVolumes remoteVolumes() {
    return remoteVolumes.orElseThrow(() -> new IllegalStateException("this node knows no manager"));
  }

  /** Work on one volume. */
  interface Work {
    void run() throws IOException;
  }

  /** Runs work that writes or deletes a volume, unless other such work runs. */
  void exclusively(String name, Work work) throws IOException {
    synchronized (this) {
      requireUnclaimed(name);
      claimed.add(name);
      sending.values().removeIf(name::equals);
    }
    try {
      work.run();
    } finally {
      synchronized (this) {
        claimed.remove(name);
      }
    }
  }

  private void requireUnclaimed(String name) throws IOException {
    if (claimed.contains(name)) {
      throw new IOException("this node is writing or deleting a copy of it");
    }
  }

  /** The record of an existing volume; empty if it has none. */
  Optional<VolumeRecord> recordOf(Volume volume) {
    return records().find(volume.name()).filter(record -> VolumeRecords.describes(record, volume));
  }

  /** Writes a record and starts its volume's retention period. */
  void saveRecord(VolumeRecord record) throws IOException {
    records().put(record);
    deleteLater(record);
  }

  /** Removes a volume if its record is about it, and the record. The caller has claimed it. */
  void discard(VolumeRecord record) throws IOException {
    String name = record.getVolume().getName();
    if (volumes.find(name).filter(found -> VolumeRecords.describes(record, found)).isPresent()) {
      volumes.remove(name, EngineVolumes.User::isTask, "the old copy");
    }
    forget(name);
  }

  synchronized void forget(String name) throws IOException {
    records().remove(name);
    Optional.ofNullable(deletions.remove(name)).ifPresent(deletion -> deletion.cancel(false));
  }

  /** Removes an interrupted copy, so that no task mistakes it for its data. */
  void discardPartial(String name) throws IOException {
    if (partial(name).isPresent()) {
      exclusively(name, () -> {
        Optional<VolumeRecord> record = partial(name);
        if (record.isPresent()) {
          discard(record.get());
        }
      });
    }
  }

  private Optional<VolumeRecord> partial(String name) {
    return records.flatMap(all -> all.find(name)).filter(record -> record.getState() == State.PARTIAL);
  }

  /** Called before a task starts: the volume is no longer a copy, and outgoing transfers become stale. */
  synchronized void markInUse(String name) throws IOException {
    if (records.isPresent()) {
      requireUnclaimed(name);
      if (partial(name).isPresent()) {
        throw new IOException("this node has only a partial copy");
      }
      sending.values().removeIf(name::equals);
      forget(name);
    }
  }

  private void send(VolumeCall call, OutputStream parts) throws IOException {
    try {
      if (!sendPermits.tryAcquire(PERMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("it is busy sending other volumes");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("it is stopping", interrupted);
    }
    Object copy = new Object();
    try {
      synchronized (this) {
        requireUnclaimed(call.getVolume().getName());
        sending.put(copy, call.getVolume().getName());
      }
      send(call, parts, copy);
    } finally {
      sendPermits.release();
      synchronized (this) {
        sending.remove(copy);
      }
    }
  }

  private void send(VolumeCall call, OutputStream parts, Object copy) throws IOException {
    SlotVolume wanted = call.getVolume();
    VolumeBegin.Builder begin = VolumeBegin.newBuilder().setNodeName(call.getNodeName()).setDataId(wanted.getDataId());
    if (call.hasClaim()) {
      guard.require(call.getClaim());
    }
    stamps.read(wanted.getName()).ifPresent(begin::setStamp);
    if (Files.exists(sentRecord(wanted.getName()))) {
      begin.setSentFiles(ByteString.copyFrom(Files.readAllBytes(sentRecord(wanted.getName()))));
    }
    if (VolumeNames.isDirectory(wanted.getName())) {
      sendDirectory(call, begin, parts);
      return;
    }
    Optional<Volume> found = volumes.find(wanted.getName());
    if (found.isEmpty()) {
      new VolumeStream.Writer(parts, begin.setAbsent(true).build()).end(Optional.empty());
      return;
    }
    Volume volume = found.get();
    Optional<DataFiles> bound = DataFiles.ofHostPath(volume.name(), volume.options());
    if (!volume.isLocal() && bound.isEmpty()) {
      throw new IOException(EngineVolumes.NOT_LOCAL);
    }
    if (recordOf(volume).filter(record -> record.getState() == State.PARTIAL).isPresent()) {
      throw new IOException("it has only a part of the volume");
    }
    requireUnused(volume);
    if (bound.isPresent()) {
      hostPaths().describe(bound.get(), begin.putAllOptions(volume.options()));
    }
    if (begin.getAbsent()) {
      throw new IOException("it has lost the directory " + bound.orElseThrow().path());
    }
    VolumeStream.Writer stream = new VolumeStream.Writer(parts, begin.putAllLabels(volume.labels()).build());
    Optional<VolumeListing> listing =
        bound.isPresent() ? Optional.of(hostPaths().read(bound.get(), stream)) : volumes.read(volume, stream);
    requireUnused(volume);
    createdAt(volume);
    synchronized (this) {
      if (!sending.containsKey(copy)) {
        throw new IOException("a task used the volume during the copy");
      }
      // Before the end mark: once the other node has that, the slot may come back and need the record.
      try {
        // The stamp first: writing it changes the time that newer Engines report.
        guard.markSent(call);
        saveRecord(VolumeRecord.newBuilder().setVolume(wanted).setState(State.GIVEN).setTaskId(call.getTaskId())
            .setCreatedAt(createdAt(volume)).setUnproven(listing.isEmpty()).build());
      } catch (IOException unwritten) {
        log.warn("volume {} stays until a user removes it, as its record was not written: {}", volume.name(),
            unwritten.getMessage());
      }
    }
    stream.end(listing);
    if (listing.isEmpty()) {
      log.warn("volume {} was read by the Engine, which skips what it cannot read: its old copy stays on this node",
          volume.name());
    }
    log.info("volume {} was sent to node {}", volume.name(), call.getReceiverName());
  }

  private void sendDirectory(VolumeCall call, VolumeBegin.Builder begin, OutputStream parts) throws IOException {
    DataFiles files = DataFiles.ofHostPath(call.getVolume().getName(), Map.of()).orElseThrow();
    hostPaths().describe(files, begin);
    VolumeStream.Writer stream = new VolumeStream.Writer(parts, begin.build());
    Optional<VolumeListing> listing = begin.getAbsent() ? Optional.empty() : Optional.of(hostPaths().read(files, stream));
    guard.markSent(call);
    stream.end(listing);
    log.info("directory {} was sent to another node", files.path());
  }

  /** @throws IOException if the volume no longer exists */
  private String createdAt(Volume volume) throws IOException {
    return volumes.find(volume.name()).orElseThrow(() -> new IOException("the volume was removed")).createdAt();
  }

  void requireUnused(Volume volume) throws IOException {
    for (EngineVolumes.User user : volumes.users(volume.name())) {
      if (user.isRunning()) {
        throw new IOException("container " + user.name() + " runs with the volume: stop it");
      }
    }
  }

  private synchronized void deleteLater(VolumeRecord record) {
    if (!timer.isShutdown() && isCurrent(record)) {
      Optional.ofNullable(deletions.put(record.getVolume().getName(),
          timer.schedule(() -> deleteIfOld(record), retention.toMillis(), TimeUnit.MILLISECONDS)))
          .ifPresent(earlier -> earlier.cancel(false));
    }
  }

  private boolean isCurrent(VolumeRecord record) {
    return records().find(record.getVolume().getName()).equals(Optional.of(record));
  }

  private void deleteIfOld(VolumeRecord record) {
    String name = record.getVolume().getName();
    try {
      if (volumes.find(name).isEmpty() || (!record.getUnproven() && remoteVolumes().isStoredElsewhere(record.getVolume()))) {
        exclusively(name, () -> {
          // A task may have started, or another copy arrived, during the request to the managers.
          if (isCurrent(record)) {
            discard(record);
            log.info("this node no longer keeps an old copy of volume {}", name);
          }
        });
      }
    } catch (IOException | RuntimeException failure) {
      log.warn("cannot remove the old copy of volume {} yet: {}", name, failure.getMessage());
    }
    deleteLater(record);
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
    incoming.cancelAll();
    if (isOpen()) {
      pausedContainers().tryUnpause();
    }
    backups.close();
  }
}
