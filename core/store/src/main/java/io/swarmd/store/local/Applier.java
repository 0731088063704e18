package io.swarmd.store.local;

import com.google.protobuf.Message;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.StateDigest;
import io.swarmd.store.entry.Interner;
import io.swarmd.store.entry.ReplicatedState;
import io.swarmd.store.local.HeadEntry.EntryOutcome;
import io.swarmd.store.state.StoreState;
import io.swarmd.store.watch.Feed;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies committed entries on the log's thread. If the head built the entry from exactly the committed state, its result is
 * taken over; every other entry is applied from its bytes. Both give the same state (design notes, C4).
 */
final class Applier implements ReplicatedLog.Listener {

  /** Passes events to the store's loop; called on the log's thread, so it must only hand them over. */
  interface Listener {

    void settled(HeadEntry entry, EntryOutcome outcome);

    /** The committed state changed by an entry that the current head did not build. */
    void stateChanged();

    void leading(long term);

    void following();

    void failed(Throwable cause);
  }

  private final Feed feed;
  private final Interner interner;
  private final Listener listener;
  private final CommitListener commits;
  private volatile ReplicatedState state = ReplicatedState.EMPTY;

  Applier(Feed feed, Interner interner, Listener listener, CommitListener commits) {
    this.commits = commits;
    this.feed = feed;
    this.interner = interner;
    this.listener = listener;
  }

  ReplicatedState state() {
    return state;
  }

  @Override
  public void installed(long version, StateDigest digest, Iterable<ReplicatedLog.Stored> objects) {
    List<Message> shared = new ArrayList<>();
    objects.forEach(stored -> shared.add(interner.share(stored.object())));
    state = new ReplicatedState(StoreState.load(version, shared), digest);
    commits.installed(state.objects());
    feed.reset(state.objects());
    listener.stateChanged();
  }

  @Override
  public ReplicatedLog.Applied committed(long term, long index, byte[] bytes, Object decoded) {
    SentEntry own = decoded instanceof SentEntry sent ? sent : null;
    boolean adoptable = own != null && own.builtOn(state);
    ReplicatedState.Step step =
        adoptable ? state.adopt(own.after(), own.entry().transactions()) : state.apply(bytes, interner);
    state = step.after();
    if (!step.skipped()) {
      step.transactions().forEach(commits::committed);
      feed.publish(state.objects(), step.transactions(), () -> notifyWriters(own));
      if (!adoptable) {
        listener.stateChanged();
      }
    }
    if (own != null) {
      listener.settled(own.entry(), step.skipped() ? EntryOutcome.NOT_WRITTEN : EntryOutcome.COMMITTED);
    }
    return new ReplicatedLog.Applied(state.objects().version(), state.digest(), changes(step.transactions()));
  }

  private static void notifyWriters(SentEntry own) {
    if (own != null) {
      own.entry().writers().forEach(HeadEntry.Completion::committed);
    }
  }

  private static List<Change<?>> changes(List<ChangeSet> transactions) {
    if (transactions.size() == 1) {
      return transactions.getFirst().changes();
    }
    List<Change<?>> all = new ArrayList<>();
    transactions.forEach(set -> all.addAll(set.changes()));
    return all;
  }

  @Override
  public void leading(long term) {
    listener.leading(term);
  }

  @Override
  public void following() {
    listener.following();
  }

  @Override
  public void failed(Throwable cause) {
    listener.failed(cause);
  }
}
