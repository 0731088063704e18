package io.swarmd.raftstore.consistency;

import io.swarmd.api.v1.StateReport;
import io.swarmd.raftstore.state.Position;
import io.swarmd.raftstore.state.StateKeeper;
import java.io.IOException;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Compares a point of another manager's history with this one. It reads no objects, whose encoding depends on the release. */
record LocalHistory(StateKeeper keeper, RaftLog log) {
  enum Result { EQUAL, DIFFERENT, UNKNOWN }

  StateReport.Builder report() {
    Position applied = keeper.applied();
    return StateReport.newBuilder().setTerm(applied.term()).setIndex(applied.index()).setDigest(applied.digest().toString())
        .setEntryChecksum(entry(applied.index()).map(LocalHistory::checksum).orElse(0))
        .setDurableIndex(Math.min(applied.index(), log.getFlushIndex()));
  }

  /** Usually only the manager that is ahead can tell. */
  Result compare(StateReport other) {
    Position applied = keeper.applied();
    if (LogRules.conflicts(applied, other.getTerm(), other.getIndex())) {
      return Result.DIFFERENT;
    }
    Optional<Position> own = keeper.recentPosition(other.getIndex());
    if (own.isPresent()) {
      boolean equal = own.get().term() == other.getTerm() && own.get().digest().toString().equals(other.getDigest());
      return equal ? Result.EQUAL : Result.DIFFERENT;
    }
    boolean differs = other.getIndex() <= applied.index() && entry(other.getIndex()).filter(at -> differs(at, other)).isPresent();
    return differs ? Result.DIFFERENT : Result.UNKNOWN;
  }

  /** A forgotten vote allows two leaders in one term, so equal terms are not enough. */
  private static boolean differs(LogEntryProto entry, StateReport other) {
    return entry.getTerm() != other.getTerm() || (other.getEntryChecksum() != 0 && other.getEntryChecksum() != checksum(entry));
  }

  /** Whether this very entry is synced. One that a snapshot has replaced counts. */
  boolean hasStored(TermIndex entry) {
    try {
      TermIndex own = log.getTermIndex(entry.getIndex());
      return own == null ? entry.getIndex() <= log.getSnapshotIndex()
          : own.equals(entry) && entry.getIndex() <= log.getFlushIndex();
    } catch (IllegalArgumentException | IllegalStateException closed) {
      return false;
    }
  }

  long lastIndex() {
    return Math.max(log.getNextIndex() - 1, Math.max(log.getSnapshotIndex(), keeper.snapshotIndex()));
  }

  private Optional<LogEntryProto> entry(long index) {
    try {
      return index < 0 ? Optional.empty() : Optional.ofNullable(log.get(index));
    } catch (IOException | IllegalArgumentException | IllegalStateException purgedOrClosed) {
      return Optional.empty();
    }
  }

  private static int checksum(LogEntryProto entry) {
    CRC32C checksum = new CRC32C();
    checksum.update(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    return (int) checksum.getValue();
  }
}
