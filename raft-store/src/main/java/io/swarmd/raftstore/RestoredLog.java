package io.swarmd.raftstore;

import io.swarmd.raftstore.inspection.DurableMark;
import io.swarmd.raftstore.recovery.GroupRecord;
import io.swarmd.raftstore.recovery.TermFile;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.FileTrees;
import io.swarmd.raftstore.state.Position;
import io.swarmd.raftstore.state.SeededState;
import io.swarmd.raftstore.state.StateDirectory;
import io.swarmd.raftstore.transport.PeerId;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.StateDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Creates the directory of a single-member group that starts with given objects. They are stored as a snapshot at the log's first
 * entry, so that managers that join later receive them as one.
 *
 * @param settings of the manager; how it starts does not matter
 * @param self the group's only member
 * @param keys encrypt the written data
 */
public record RestoredLog(RaftSettings settings, PeerId self, KeyRing keys) {

  private static final long TERM = 1;
  private static final long INDEX = 0;

  /**
   * Creates the directory. It counts as valid only once everything in it is durable; if it cannot be created, nothing is left.
   *
   * @param path must not exist
   * @param origin makes the state's digest differ from that of any other state with this version, so that the log of the cluster
   *     the objects come from does not fit
   * @throws IOException when it cannot be written
   */
  public void create(Path path, long version, byte[] origin, List<Stored> objects) throws IOException {
    create(path, new Position(TERM, INDEX, version, StateDigest.FOUNDING.after(origin)), objects);
  }

  void create(Path path, Position position, List<Stored> objects) throws IOException {
    if (Files.exists(path)) {
      throw new IOException(path + " exists already");
    }
    try (StateDirectory directory = StateDirectory.open(path)) {
      new MemberFile(settings.clusterId(), self, true).save(directory.memberFile());
      DurableMark.create(directory.durableMark());
      Path snapshots = RaftNode.snapshotDirectory(path, settings.clusterId());
      SeededState.write(directory, snapshots, new Sealer(keys), objects, position);
      Path current = Files.createDirectories(snapshots.resolveSibling("current"));
      new TermFile(current).write(position.term());
      new GroupRecord(current).found(self, settings.address(), position.term(), position.index());
      FileTrees.sync(path);
    } catch (IOException | RuntimeException failed) {
      FileTrees.delete(path);
      throw failed;
    }
  }
}
