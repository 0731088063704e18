package io.swarmd.raftstore.recovery;

import io.swarmd.identity.file.DurableFile;
import io.swarmd.raftstore.inspection.LogInspection.Contents;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.raftstore.transport.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Rewrites Ratis' file with the group's members while Ratis does not run. If this file and the log differ, Ratis uses the one
 * with the higher index.
 */
public final class GroupRecord {

  private final Path file;

  /** @param current the group's {@code current} directory */
  public GroupRecord(Path current) {
    this.file = current.resolve("raft-meta.conf");
  }

  /**
   * Makes one peer the only member. The record overrides every configuration entry in the log, including uncommitted ones.
   * Entries at the end of the log that may not be committed are kept, because they may have been acknowledged.
   *
   * @param self the only member from now on, under a raft id that none of the former members knows
   * @param address host:port at which it is reachable
   * @param log the content of the log
   * @return the former members
   * @throws IOException when this node was none of them, or the file cannot be read or written
   */
  public List<PeerId> leaveOnly(PeerId self, String address, Contents log) throws IOException {
    LogEntryProto known = Stream.of(read(), log.members()).flatMap(Optional::stream)
        .max(Comparator.comparingLong(LogEntryProto::getIndex))
        .orElseThrow(() -> new IOException("this manager has never taken part in its group: nothing in "
            + file.getParent() + " to continue from"));
    List<PeerId> members = members(known);
    if (members.stream().noneMatch(member -> member.nodeId().equals(self.nodeId()))) {
      throw new IOException("this manager had not finished joining and may be missing data: recover from another manager");
    }
    write(entry(self, address, known.getTerm(), known.getIndex() + 1));
    return members;
  }

  /** Writes the file for a new group with this peer as the only member. */
  public void found(PeerId self, String address, long term, long index) throws IOException {
    write(entry(self, address, term, index));
  }

  Path file() {
    return file;
  }

  void write(LogEntryProto entry) throws IOException {
    DurableFile.write(file, entry.toByteArray(), DurableFile.PRIVATE);
  }

  /** Empty if the file is missing or cannot be parsed. */
  public Optional<LogEntryProto> readIfIntact() {
    try {
      return read();
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  /** Whether the node is the only member in this entry. */
  public static boolean namesOnly(LogEntryProto entry, String nodeId) {
    RaftConfigurationProto members = entry.getConfigurationEntry();
    return members.getPeersCount() == 1 && members.getOldPeersCount() == 0
        && members.getPeers(0).getId().toStringUtf8().endsWith("." + nodeId);
  }

  private Optional<LogEntryProto> read() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)));
    } catch (InvalidProtocolBufferException unreadable) {
      throw new DamagedState(file, "it cannot be read", unreadable);
    }
  }

  private static List<PeerId> members(LogEntryProto entry) {
    RaftConfigurationProto configuration = entry.getConfigurationEntry();
    return Stream.concat(configuration.getPeersList().stream(), configuration.getOldPeersList().stream())
        .map(peer -> PeerId.parse(peer.getId().toStringUtf8())).distinct().toList();
  }

  private static LogEntryProto entry(PeerId self, String address, long term, long index) {
    RaftPeer peer = RaftPeer.newBuilder().setId(self.toRatis()).setAddress(address).build();
    return LogEntryProto.newBuilder().setTerm(term).setIndex(index)
        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(peer.getRaftPeerProto())).build();
  }
}
