package io.swarmd.raftstore;

import io.swarmd.raftstore.LoggedEntry.Kind;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.StoredState;
import io.swarmd.store.entry.Interner;
import io.swarmd.store.entry.ReplicatedState;
import io.swarmd.store.state.StateBuilder;
import io.swarmd.store.state.StoreState;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Applies entries as a running manager does. */
final class LogReplay {

  private final Interner interner = new Interner();
  private final Sealer sealer;
  private final String clusterId;
  private final long from;
  private ReplicatedState state;

  LogReplay(StoredState stored, Sealer sealer, String clusterId) {
    this.sealer = sealer;
    this.clusterId = clusterId;
    StateBuilder builder = new StateBuilder(StoreState.EMPTY);
    stored.objects().forEach(object -> builder.put(object.object()));
    from = stored.position().index();
    state = new ReplicatedState(builder.build(stored.position().version()), stored.position().digest());
  }

  ReplicatedState state() {
    return state;
  }

  LoggedEntry read(LogEntryProto entry) {
    if (entry.hasConfigurationEntry()) {
      return entry(entry, Kind.MEMBERS, entry.getConfigurationEntry().getPeersList().stream()
          .map(peer -> peer.getId().toStringUtf8() + "@" + peer.getAddress()).toList());
    }
    if (!entry.hasStateMachineLogEntry()) {
      return entry(entry, Kind.OTHER, List.of());
    }
    return entry.getIndex() <= from ? entry(entry, Kind.EARLIER, List.of()) : applied(entry);
  }

  private LoggedEntry applied(LogEntryProto entry) {
    SealedEntry sealed = SealedEntry.of(entry.getStateMachineLogEntry().getLogData());
    if (sealed.term() != entry.getTerm()) {
      return entry(entry, Kind.SKIPPED, List.of());
    }
    ReplicatedState.Step step = state.apply(sealed.open(sealer, clusterId), interner);
    state = step.after();
    return step.skipped() ? entry(entry, Kind.SKIPPED, List.of())
        : new LoggedEntry(entry.getIndex(), entry.getTerm(), Kind.CHANGES, step.transactions(), List.of());
  }

  private static LoggedEntry entry(LogEntryProto entry, Kind kind, List<String> members) {
    return new LoggedEntry(entry.getIndex(), entry.getTerm(), kind, List.of(), members);
  }
}
