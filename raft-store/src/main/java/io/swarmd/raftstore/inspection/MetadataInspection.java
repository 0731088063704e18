package io.swarmd.raftstore.inspection;

import io.swarmd.raftstore.inspection.DurableMark.Mark;
import io.swarmd.raftstore.inspection.LogInspection.Contents;
import io.swarmd.raftstore.recovery.TermFile;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.raftstore.transport.PeerId;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks two small files before Ratis reads them. One has term and vote: a forgotten vote could be given twice. The other has the
 * group's members: Ratis ignores it when it is unreadable, and a founder would then continue as a group of one.
 */
public final class MetadataInspection {

  /** Far more terms than a manager can pass through without recording one in its mark or its log. */
  private static final long SKIPPED_TERMS = 1000;

  private static final Logger log = LoggerFactory.getLogger(MetadataInspection.class);

  private final Path metadata;
  private final Path members;
  private final Mark mark;
  private final Contents contents;

  /**
   * @param directory the group's {@code current} directory
   * @param contents the content of the log beside them
   */
  public MetadataInspection(Path directory, Mark mark, Contents contents) {
    this.metadata = directory.resolve("raft-meta");
    this.members = directory.resolve("raft-meta.conf");
    this.mark = mark;
    this.contents = contents;
  }

  /**
   * Checks both files.
   *
   * @return whether this manager has ever known a group
   * @throws IOException a {@link DamagedState} naming the file
   */
  public boolean inspect() throws IOException {
    boolean used = !contents.isEmpty() || !mark.equals(Mark.START);
    replaceEmptyFiles(used);
    if (Files.exists(metadata)) {
      checkTerm(read());
    } else if (used || Files.exists(members)) {
      throw new DamagedState(metadata, "it is missing");
    }
    if (Files.exists(members)) {
      checkMembers();
      return true;
    }
    if (used && contents.members().isEmpty() && contents.last() >= 0) {
      throw new DamagedState(members, "it is missing, and the log does not name the group's members");
    }
    return used;
  }

  /**
   * Before 0.7, a write on a full disk left these files empty, often on a majority at once. The lost vote cannot be given twice
   * if this manager never votes in that term again, so it continues in a much later one.
   */
  private void replaceEmptyFiles(boolean used) throws IOException {
    if (isEmpty(metadata)) {
      long term = used ? skippedTerm() : 0;
      new TermFile(metadata.getParent()).write(term);
      log.warn("{} was left empty by a full disk: continuing in term {}; no write is lost", metadata, term);
    }
    if (isEmpty(members) && contents.members().isPresent()) {
      Files.delete(members);
      log.warn("{} was left empty by a full disk: the members are taken from the Raft log", members);
    }
  }

  private long skippedTerm() {
    return Math.max(mark.term(), contents.lastTerm()) + SKIPPED_TERMS;
  }

  private static boolean isEmpty(Path file) throws IOException {
    return Files.exists(file) && Files.size(file) == 0;
  }

  private Properties read() throws IOException {
    Properties values = new Properties();
    try (Reader in = Files.newBufferedReader(metadata)) {
      values.load(in);
      return values;
    } catch (IllegalArgumentException | java.nio.charset.CharacterCodingException unreadable) {
      throw new DamagedState(metadata, "it cannot be read", unreadable);
    }
  }

  private void checkTerm(Properties values) throws IOException {
    long term;
    try {
      term = Long.parseLong(String.valueOf(values.getProperty("term")));
      String vote = values.getProperty("votedFor");
      if (vote == null || !vote.isEmpty() && PeerId.parse(vote).nodeId().isEmpty()) {
        throw new IllegalArgumentException("no vote");
      }
    } catch (IllegalArgumentException unreadable) {
      throw new DamagedState(metadata, "it lacks term and vote", unreadable);
    }
    if (term < mark.term()) {
      throw new DamagedState(metadata, "it says term " + term + ", but this manager has been in term " + mark.term());
    }
    if (term < contents.lastTerm()) {
      // Ratis appends entries that were already on their way when it failed to store their term. None was acknowledged.
      new TermFile(metadata.getParent()).write(skippedTerm());
      log.warn("{} is older than the Raft log: continuing in term {}; no write is lost", metadata, skippedTerm());
    }
  }

  /** After "force new cluster", the group's members are recorded at the index that the leader's first entry gets. */
  private static boolean contradicts(LogEntryProto entry, LogEntryProto known) {
    return entry.getIndex() == known.getIndex()
        && !entry.getConfigurationEntry().equals(known.getConfigurationEntry());
  }

  private void checkMembers() throws IOException {
    try {
      LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(members));
      if (entry.getConfigurationEntry().getPeersCount() == 0) {
        throw new DamagedState(members, "it names no members");
      }
      if (contents.members().filter(known -> contradicts(entry, known)).isPresent()) {
        throw new DamagedState(members, "it does not agree with the Raft log");
      }
      for (RaftPeerProto peer : entry.getConfigurationEntry().getPeersList()) {
        PeerId.parse(peer.getId().toStringUtf8());
      }
    } catch (InvalidProtocolBufferException | IllegalArgumentException unreadable) {
      throw new DamagedState(members, "it cannot be read", unreadable);
    }
  }
}
