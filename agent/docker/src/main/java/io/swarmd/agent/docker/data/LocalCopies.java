package io.swarmd.agent.docker.data;

import com.google.protobuf.Timestamp;
import io.swarmd.agent.docker.capture.FileCapture;
import io.swarmd.agent.docker.capture.TooLargeException;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.isolated.IsolatedContainer;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the copies that backups in pause mode upload. The first backup of a stack's data copies that of the others too, so that
 * all are of one moment. Calls block and are thread-safe.
 */
final class LocalCopies {

  private static final Logger log = LoggerFactory.getLogger(LocalCopies.class);
  /** In the Engine's directory, whose disk is meant for data. */
  private static final String DIRECTORY = "swarmd-backups";
  /** No backup waits longer for its turn. */
  private static final Duration RETENTION = Duration.ofHours(6);

  /** Checks a volume before and after it is copied. */
  interface Source {
    DataFiles files(VolumeStepCall call) throws IOException;
  }

  /** @param directory contains {@code _data} */
  record Copy(Path directory, Instant moment, Optional<VolumeStamp> stamp) {}

  private record Key(String volume, Timestamp runBegan) {

    static Key of(VolumeStepCall call) {
      return new Key(call.getVolume(), call.getRun().getBegan());
    }
  }

  private record Part(VolumeStepCall call, DataFiles files, Path directory, FileCapture capture) {}

  private final Engine engine;
  private final VolumeMoves moves;
  private final Source source;
  private final Map<Key, Copy> copies = new ConcurrentHashMap<>();
  /** Two backups must not pause and unpause the same containers. */
  private final Lock lock = new ReentrantLock();
  private boolean hasLeftovers = true;

  LocalCopies(Engine engine, VolumeMoves moves, Source source) {
    this.engine = engine;
    this.moves = moves;
    this.source = source;
  }

  /** Unpauses and deletes what an earlier process has left. */
  void removeLeftovers() throws IOException {
    lock.lock();
    try {
      if (hasLeftovers) {
        moves.pausedContainers().unpause();
        IsolatedContainer.removeAll(engine);
        Directories.deleteTree(Path.of(engine.json("/info").path("DockerRootDir").asText(), DIRECTORY));
        hasLeftovers = false;
      }
    } finally {
      lock.unlock();
    }
  }

  /** A directory that only root can enter, as copies may have set-ID files. */
  Path root() throws IOException {
    removeLeftovers();
    return Files.createDirectories(new VolumeDirectories(engine, moves.volumes()).engineRoot().resolve(DIRECTORY),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  /** Returns the run's copy, and creates it if there is none. */
  Copy of(VolumeStepCall call, Cancellation cancellation) throws IOException {
    lock.lock();
    try {
      if (!copies.containsKey(Key.of(call))) {
        create(call, cancellation);
      }
      return copies.get(Key.of(call));
    } catch (TooLargeException tooLarge) {
      throw new IOException(tooLarge.getMessage() + ": " + BackupLabels.LIVE_HINT, tooLarge);
    } finally {
      lock.unlock();
    }
  }

  private void create(VolumeStepCall call, Cancellation cancellation) throws IOException {
    List<Part> parts = new ArrayList<>();
    Map<Part, PostgresOnlineCopy> databases = new HashMap<>();
    try {
      parts.add(begin(call));
      call.getTogetherList().stream().filter(other -> !copies.containsKey(Key.of(other)))
          .forEach(other -> tryBegin(other, cancellation).ifPresent(parts::add));
      for (Part part : parts) {
        PostgresOnlineCopy.of(engine, part.files(), part.capture(), cancellation).ifPresent(copy -> databases.put(part, copy));
      }
      Instant moment = pauseFor(parts).run(cancellation);
      for (PostgresOnlineCopy database : databases.values()) {
        database.requireWholeLog(cancellation);
      }
      for (Part part : parts) {
        finish(part, moment, Optional.ofNullable(databases.get(part)));
      }
    } finally {
      databases.values().forEach(PostgresOnlineCopy::close);
      parts.stream().filter(part -> !copies.containsKey(Key.of(part.call()))).forEach(part -> delete(part.directory()));
    }
  }

  private Part begin(VolumeStepCall call) throws IOException {
    DataFiles files = source.files(call);
    Path directory = root().resolve(UUID.randomUUID().toString());
    return new Part(call, files, directory, new FileCapture(files.path(), directory));
  }

  /** A volume that is lost or too large must not prevent the backups of the others. Its own backup reports why. */
  private Optional<Part> tryBegin(VolumeStepCall call, Cancellation cancellation) {
    Optional<Part> part = Optional.empty();
    try {
      part = Optional.of(begin(call));
      part.get().capture().livePass(cancellation);
      return part;
    } catch (IOException failure) {
      log.debug("volume {} is not copied with the others", call.getVolume(), failure);
      part.ifPresent(begun -> delete(begun.directory()));
      return Optional.empty();
    }
  }

  private WriterPause pauseFor(List<Part> parts) {
    Map<DataFiles, FileCapture> captures = new LinkedHashMap<>();
    parts.forEach(part -> captures.put(part.files(), part.capture()));
    VolumeStepCall strictest = parts.stream().map(Part::call)
        .min(Comparator.comparing(call -> BackupLabels.maxDowntime(call.getRun().getPlan()))).orElseThrow();
    return new WriterPause(engine, moves.pausedContainers(), captures,
        BackupLabels.maxDowntime(strictest.getRun().getPlan()), VolumeBackup.downtimeExceeded(strictest.getRun()));
  }

  private void finish(Part part, Instant moment, Optional<PostgresOnlineCopy> database) throws IOException {
    source.files(part.call());
    Path data = part.directory().resolve(EngineVolumes.DATA);
    part.capture().build(part.capture().isFile() ? Files.createDirectory(data).resolve(DataFiles.SINGLE_FILE) : data);
    if (database.isPresent()) {
      database.get().addLabel(data);
    }
    Key key = Key.of(part.call());
    copies.put(key, new Copy(part.directory(), moment, moves.stamps().read(key.volume())));
    copies.keySet().stream().filter(other -> other.volume().equals(key.volume()) && !other.equals(key)).forEach(this::discard);
    CompletableFuture.delayedExecutor(RETENTION.toSeconds(), TimeUnit.SECONDS).execute(() -> discard(key));
  }

  void discard(VolumeStepCall call) {
    discard(Key.of(call));
  }

  private void discard(Key key) {
    Optional.ofNullable(copies.remove(key)).ifPresent(copy -> delete(copy.directory()));
  }

  private static void delete(Path directory) {
    try {
      Directories.deleteTree(directory);
    } catch (IOException failure) {
      log.warn("cannot delete the local copy of a backup in {}: {}", directory, failure.getMessage());
    }
  }
}
