package io.swarmd.raftstore.state;

import io.swarmd.raftstore.sealing.Sealer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;

/**
 * The snapshots: verified copies of the database, each in a directory named by term and index. Ratis replaces the whole directory
 * when a snapshot is installed.
 */
public final class Snapshots implements StateMachineStorage {

  /** Keeps the newest snapshot and the one before it, which a follower may still be receiving. */
  private static final int KEPT = 2;
  private static final Pattern NAME = Pattern.compile("(\\d+)_(\\d+)");

  private record Snapshot(Path directory, TermIndex at) implements SnapshotInfo {

    @Override
    public TermIndex getTermIndex() {
      return at;
    }

    @Override
    public List<FileInfo> getFiles() {
      try (Stream<Path> files = Files.list(directory)) {
        return files.filter(file -> !file.toString().endsWith(".md5")).sorted()
            .map(file -> new FileInfo(file, null)).toList();
      } catch (IOException gone) {
        throw new UncheckedIOException(gone);
      }
    }
  }

  private final Path directory;
  /** They are not used, but stay until they are replaced: their names show how far the log must reach. */
  private final Set<Snapshot> damaged = ConcurrentHashMap.newKeySet();
  private volatile Optional<Snapshot> latest;
  private volatile Consumer<Duration> took = span -> { };

  /** @param directory may not exist yet */
  public Snapshots(Path directory) throws IOException {
    this.directory = directory;
    this.latest = newest();
  }

  private Optional<Snapshot> newest() throws IOException {
    return all().stream().filter(snapshot -> !damaged.contains(snapshot)).findFirst();
  }

  /** The directories of all snapshots, newest first. */
  public List<Path> newestFirst() throws IOException {
    return all().stream().map(Snapshot::directory).toList();
  }

  /** All snapshots, newest first. */
  private List<Snapshot> all() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.flatMap(entry -> {
        Matcher name = NAME.matcher(entry.getFileName().toString());
        return name.matches() ? Stream.of(new Snapshot(entry,
            TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))) : Stream.empty();
      }).sorted(Comparator.comparingLong((Snapshot snapshot) -> snapshot.at().getIndex()).reversed()).toList();
    }
  }

  /** The directory of the newest intact snapshot if it is ahead of this index. */
  Optional<Path> newerThan(long index, Sealer sealer) throws IOException {
    while (latestIndex() > index && !isIntact(latest.orElseThrow(), sealer)) {
      latest = newest();
    }
    return latest.filter(snapshot -> snapshot.at().getIndex() > index).map(Snapshot::directory);
  }

  /** Reads all snapshots, and returns one that is damaged or missing. The next snapshot replaces all of those. */
  Optional<Path> findDamaged(Sealer sealer) throws IOException {
    for (Snapshot snapshot : Stream.concat(latest.stream(), all().stream()).distinct().toList()) {
      isIntact(snapshot, sealer);
    }
    return damaged.stream().map(Snapshot::directory).findAny();
  }

  /** Replaces hard links by copies in all snapshots. Needs no key, and can be repeated. */
  public void replaceLinks() throws IOException {
    for (Path snapshot : newestFirst()) {
      SnapshotFiles.unlink(snapshot);
    }
  }

  private boolean isIntact(Snapshot snapshot, Sealer sealer) throws IOException {
    try {
      SnapshotFiles.verify(snapshot.directory(), snapshot.at().getIndex(), sealer);
      return true;
    } catch (DamagedState failure) {
      damaged.add(snapshot);
      return false;
    }
  }

  /** The index of the newest snapshot, even if it is damaged; -1 when there is none. */
  public long highestIndex() throws IOException {
    return all().stream().mapToLong(snapshot -> snapshot.at().getIndex()).findFirst().orElse(-1);
  }

  /** Where Ratis collects the chunks of snapshots, in a directory for each transfer. */
  private Path received() {
    return directory.resolveSibling("tmp");
  }

  /** Deletes what interrupted and rejected transfers have left. */
  public void beginTransfer() throws IOException {
    FileTrees.delete(received());
  }

  /** Checks and syncs a received snapshot, before it replaces the others. */
  public void verifyReceived(Sealer sealer) throws IOException {
    for (Path transfer : FileTrees.children(received())) {
      for (Snapshot snapshot : new Snapshots(transfer).all()) {
        SnapshotFiles.verify(snapshot.directory(), snapshot.at().getIndex(), sealer);
      }
      FileTrees.sync(transfer);
    }
  }

  long latestIndex() {
    return latest.map(snapshot -> snapshot.at().getIndex()).orElse(-1L);
  }

  /** Reads the directory again after a snapshot was installed. */
  void refresh() throws IOException {
    damaged.clear();
    latest = newest();
  }

  /** Takes a snapshot of the database and deletes old ones. */
  void take(StateDatabase database, Position position) throws IOException {
    take(database, position, KEPT);
  }

  /** Takes a snapshot of the database and deletes all others. */
  void takeOnly(StateDatabase database, Position position) throws IOException {
    take(database, position, 1);
  }

  private Path place(Position position) {
    return directory.resolve(position.term() + "_" + position.index());
  }

  /** The listener receives the duration of each snapshot. */
  public void time(Consumer<Duration> listener) {
    took = listener;
  }

  private void take(StateDatabase database, Position position, int kept) throws IOException {
    long began = System.nanoTime();
    Path unfinished = directory.resolve(".unfinished");
    FileTrees.delete(unfinished);
    Files.createDirectories(directory);
    try {
      database.checkpoint(unfinished);
    } catch (IOException failure) {
      FileTrees.delete(unfinished);
      throw failure;
    }
    FileTrees.sync(unfinished);
    FileTrees.delete(place(position));
    Files.move(unfinished, place(position));
    for (Snapshot replaced : damaged) {
      if (!replaced.directory().equals(place(position))) {
        FileTrees.delete(replaced.directory());
      }
    }
    refresh();
    for (Snapshot old : all().stream().skip(kept).toList()) {
      FileTrees.delete(old.directory());
    }
    took.accept(Duration.ofNanos(System.nanoTime() - began));
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    return latest.orElse(null);
  }

  @Override
  public void init(RaftStorage storage) throws IOException {
    Path expected = storage.getStorageDir().getStateMachineDir().toPath().toAbsolutePath().normalize();
    if (!expected.equals(directory.toAbsolutePath().normalize())) {
      throw new IOException("Raft keeps snapshots in " + expected + " instead of " + directory);
    }
  }

  /** Nothing to prepare. */
  @Override
  public void format() {}

  /** Old snapshots are deleted when a new one is taken. */
  @Override
  public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}
}
