package io.swarmd.raftstore.consistency;

import io.swarmd.raftstore.state.Position;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** What Raft guarantees about two logs, unless a disk has gone back. Pure. */
final class LogRules {
  private LogRules() {}

  /** Whether no log can hold both entries: an index has one term, and terms never decrease. */
  static boolean conflicts(Position applied, long term, long index) {
    if (index < 0 || applied.index() < 0) {
      return false;
    }
    if (index == applied.index()) {
      return term != applied.term();
    }
    return index < applied.index() ? term > applied.term() : term < applied.term();
  }

  /** Whether the leader's log lacks an entry that is applied here. */
  static boolean conflicts(Position applied, AppendEntriesRequestProto request) {
    for (LogEntryProto entry : request.getEntriesList()) {
      if (conflicts(applied, entry.getTerm(), entry.getIndex())) {
        return true;
      }
    }
    return request.hasPreviousLog()
        && conflicts(applied, request.getPreviousLog().getTerm(), request.getPreviousLog().getIndex());
  }
}
