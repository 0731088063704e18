package io.swarmd.raftstore;

import io.swarmd.raftstore.inspection.LogEntries;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.Position;
import io.swarmd.raftstore.state.Snapshots;
import io.swarmd.raftstore.state.StoredState;
import io.swarmd.store.state.StoreState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reads the data of a stopped manager, or a copy of it, without changing anything. Includes the end of the log, which may never
 * have been committed.
 */
public final class StoppedManager {

  private final Path root;
  private final String clusterId;
  private final Sealer sealer;

  private StoppedManager(Path root, String clusterId, Sealer sealer) {
    this.root = root;
    this.clusterId = clusterId;
    this.sealer = sealer;
  }

  /**
   * Opens a manager's directory for reading.
   *
   * @throws IOException with one line when there is no manager's data
   */
  public static StoppedManager in(Path root, KeyRing keys) throws IOException {
    MemberFile member = MemberFile.load(root.resolve("member"))
        .orElseThrow(() -> new IOException("there is no manager's data in " + root));
    return new StoppedManager(root, member.clusterId(), new Sealer(keys));
  }

  private Path group() {
    return root.resolve("log").resolve(RaftNode.groupId(clusterId).getUuid().toString());
  }

  /** The newest snapshot. */
  public StoredState snapshot() throws IOException {
    List<Path> snapshots = snapshots();
    if (snapshots.isEmpty()) {
      throw new IOException("no snapshot found in " + group());
    }
    return StoredState.read(snapshots.getFirst(), sealer);
  }

  private List<Path> snapshots() throws IOException {
    return new Snapshots(group().resolve("sm")).newestFirst();
  }

  /** The objects after the whole log is applied. */
  public StoreState objects() throws IOException {
    LogReplay replay = new LogReplay(latest(), sealer, clusterId);
    LogEntries.read(group().resolve("current"), replay::read);
    return replay.state().objects();
  }

  /** The live state, or the newest snapshot when that is ahead: it was installed just before the process ended. */
  private StoredState latest() throws IOException {
    StoredState live = StoredState.read(root.resolve("state"), sealer);
    if (snapshots().isEmpty()) {
      return live;
    }
    StoredState snapshot = snapshot();
    return snapshot.position().index() > live.position().index() ? snapshot : live;
  }

  /** Passes the entries of the log to the reader, in order. */
  public void log(Consumer<LoggedEntry> reader) throws IOException {
    LogReplay replay = new LogReplay(beginning(), sealer, clusterId);
    LogEntries.read(group().resolve("current"), entry -> reader.accept(replay.read(entry)));
  }

  /** The earliest state on disk: changes that were built on earlier ones cannot be determined. */
  private StoredState beginning() throws IOException {
    OptionalLong first = LogEntries.first(group().resolve("current"));
    List<Path> snapshots = snapshots();
    return first.orElse(0) == 0 || snapshots.isEmpty()
        ? new StoredState(Position.START, List.of()) : StoredState.read(snapshots.getLast(), sealer);
  }
}
