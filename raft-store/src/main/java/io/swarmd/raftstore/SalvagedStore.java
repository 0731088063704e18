package io.swarmd.raftstore;

import io.swarmd.api.Node;
import io.swarmd.raftstore.consistency.Epochs;
import io.swarmd.raftstore.consistency.SupersededFile;
import io.swarmd.raftstore.inspection.DurableMark;
import io.swarmd.raftstore.inspection.LogEntries;
import io.swarmd.raftstore.recovery.GroupRecord;
import io.swarmd.raftstore.recovery.TermFile;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.raftstore.state.Position;
import io.swarmd.raftstore.state.Snapshots;
import io.swarmd.raftstore.state.StoredState;
import io.swarmd.raftstore.transport.PeerId;
import io.swarmd.store.Index;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.Table;
import io.swarmd.store.entry.ReplicatedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What can still be read of a damaged Raft directory: the newest intact state, and the entries that follow it without a gap. */
public final class SalvagedStore {
  private static final Logger log = LoggerFactory.getLogger(SalvagedStore.class);

  private final Path root;
  private final Path current;
  private final String clusterId;
  private final KeyRing keys;
  private final LogReplay replay;
  private final boolean complete;
  private final long lastKnownIndex;
  private long index;
  private long term;
  private Optional<LogEntryProto> loggedMembers = Optional.empty();

  /** Reads the directory without changing it. */
  public SalvagedStore(Path root, String clusterId, KeyRing keys) throws IOException {
    this.root = root;
    this.current = RaftNode.snapshotDirectory(root, clusterId).resolveSibling("current");
    this.clusterId = clusterId;
    this.keys = keys;
    Snapshots snapshots = new Snapshots(RaftNode.snapshotDirectory(root, clusterId));
    StoredState start = newestState(snapshots);
    replay = new LogReplay(start, new Sealer(keys), clusterId);
    index = start.position().index();
    term = Math.max(start.position().term(), new TermFile(current).read());
    LogEntries.Extent extent = LogEntries.readIntact(current, this::read);
    Optional<DurableMark.Mark> mark = readMark();
    lastKnownIndex = Math.max(Math.max(extent.lastIndex(), snapshots.highestIndex()),
        mark.map(DurableMark.Mark::index).orElse(-1L));
    term = Math.max(term, mark.map(DurableMark.Mark::term).orElse(0L));
    complete = index >= lastKnownIndex && (mark.isPresent() || extent.endsIntact());
  }

  private StoredState newestState(Snapshots snapshots) throws IOException {
    StoredState newest = new StoredState(Position.START, List.of());
    for (Path directory : Stream.concat(Stream.of(root.resolve("state")), snapshots.newestFirst().stream()).toList()) {
      try {
        StoredState state = StoredState.read(directory, new Sealer(keys));
        newest = state.position().index() > newest.position().index() ? state : newest;
      } catch (DamagedState damaged) {
        log.debug("{}", damaged.getMessage());
      }
    }
    return newest;
  }

  private void read(LogEntryProto entry) {
    term = Math.max(term, entry.getTerm());
    if (entry.hasConfigurationEntry()) {
      loggedMembers = Optional.of(entry);
    }
    if (entry.getIndex() == index + 1) {
      replay.read(entry);
      index++;
    }
  }

  private Optional<DurableMark.Mark> readMark() throws IOException {
    try (DurableMark mark = DurableMark.open(root.resolve("durable"))) {
      return Optional.of(mark.mark());
    } catch (DamagedState damaged) {
      return Optional.empty();
    }
  }

  /** Whether there is a swarm to continue. */
  public boolean hasCluster() {
    return !replay.state().objects().all(Table.CLUSTER).isEmpty();
  }

  /** The acknowledged entries that cannot be read, for messages; empty if nothing is missing. */
  public Optional<String> loss() {
    if (complete) {
      return Optional.empty();
    }
    return Optional.of(index < lastKnownIndex ? "entries " + (index + 1) + " to " + lastKnownIndex + " of the Raft log"
        : "any entries of the Raft log after " + index);
  }

  /**
   * Whether the node is the only manager. The objects are enough, as a node has the role before it joins and until it has left.
   * But managers that a forced new cluster has dropped keep theirs.
   */
  public boolean isSoleManager(String nodeId) {
    boolean byFile = new GroupRecord(current).readIfIntact().filter(entry -> GroupRecord.namesOnly(entry, nodeId)).isPresent();
    boolean byLog = loggedMembers.filter(entry -> GroupRecord.namesOnly(entry, nodeId)).isPresent();
    boolean byNodes = replay.state().objects().find(Index.NODE_BY_ROLE, Index.MANAGERS).stream().map(Node::getId).toList()
        .equals(List.of(nodeId));
    return byNodes || (byFile && byLog);
  }

  /**
   * Writes a new Raft directory with these objects.
   *
   * @param newEpoch whether other managers may exist, which have to stop
   */
  public void rebuild(Path target, PeerId self, String address, boolean newEpoch) throws IOException {
    ReplicatedState state = replay.state();
    List<ReplicatedLog.Stored> objects = new ArrayList<>();
    for (Table<?> table : Table.ALL) {
      state.objects().all(table).forEach(object -> objects.add(new ReplicatedLog.Stored(table, object)));
    }
    long next = newEpoch ? Epochs.nextTerm(Math.max(term, new SupersededFile(root).term())) : term + 1;
    RaftSettings settings = RaftSettings.of(clusterId, self.nodeId(), address, new RaftSettings.Start.Join());
    Position position = new Position(next, Math.max(index, lastKnownIndex) + 1, state.objects().version(), state.digest());
    new RestoredLog(settings, self, keys).create(target, position, objects);
  }
}
