package io.swarmd.store.watch;

import io.swarmd.loop.EventLoop;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Publishes the committed state: readers get the current view, watchers get each change set in order. Publishing never waits for
 * a watcher; a watcher whose queue is full has to take a new view.
 *
 * <p>Any thread may call; only one may publish at a time.
 */
public final class Feed {

  /** A change set and the kinds it changes, computed once for all watchers. */
  record Published(ChangeSet set, Kinds kinds) {}

  private final int queuedChangesPerWatcher;
  private final History history;
  private final List<FeedSubscription> subscriptions = new ArrayList<>();
  private volatile StoreView view;

  /**
   * A feed that starts from a view.
   *
   * @param queuedChangesPerWatcher how many changes may wait for one watcher before it has to take a new view
   * @param historyBytes the size of the recent changes kept for {@link #watchFrom}
   */
  public Feed(StoreView start, int queuedChangesPerWatcher, long historyBytes) {
    this.view = start;
    this.queuedChangesPerWatcher = queuedChangesPerWatcher;
    this.history = new History(start, historyBytes);
  }

  public StoreView view() {
    return view;
  }

  /** Publishes the change sets that lead from the current view to the given one. */
  public void publish(StoreView now, List<ChangeSet> changes) {
    publish(now, changes, () -> { });
  }

  /**
   * As above, with a callback that runs first.
   *
   * @param readable called when readers have the view and before watchers are woken, so that the writer gets its answer first
   */
  public void publish(StoreView now, List<ChangeSet> changes, Runnable readable) {
    List<FeedSubscription> waking = show(now, changes);
    readable.run();
    waking.forEach(FeedSubscription::wake);
  }

  /** Updates the view and returns the watchers to wake. */
  private synchronized List<FeedSubscription> show(StoreView now, List<ChangeSet> changes) {
    StoreView before = view;
    view = now;
    changes.forEach(history::add);
    forgetOldStarts();
    // Loops over an array, because this runs for each watcher of each write.
    Published[] published = new Published[changes.size()];
    for (int at = 0; at < published.length; at++) {
      published[at] = new Published(changes.get(at), Kinds.in(changes.get(at)));
    }
    List<FeedSubscription> waking = new ArrayList<>();
    for (FeedSubscription subscription : subscriptions) {
      if (subscription.offer(before, published)) {
        waking.add(subscription);
      }
    }
    return waking;
  }

  /** The state was replaced: watchers get this view, and the history is dropped. */
  public synchronized void reset(StoreView now) {
    StoreView before = view;
    view = now;
    history.reset(now);
    forgetOldStarts();
    subscriptions.stream().filter(subscription -> subscription.resync(before)).forEach(FeedSubscription::wake);
  }

  private void forgetOldStarts() {
    subscriptions.forEach(subscription -> subscription.forgetStartBefore(history.start.version()));
  }

  public synchronized Subscription watch(EventLoop loop, Subscription.Watcher watcher) {
    return subscribe(new FeedSubscription(this, view, loop, watcher, queuedChangesPerWatcher));
  }

  /** Empty when the changes after the version are no longer kept, or it is not reached yet. */
  public synchronized Optional<Subscription> watchFrom(long version, EventLoop loop, Subscription.Watcher watcher) {
    return history.since(version).map(past -> {
      FeedSubscription subscription =
          new FeedSubscription(this, past.start(), loop, watcher, queuedChangesPerWatcher);
      if (subscription.replay(past.changes())) {
        subscription.wake();
      }
      return subscribe(subscription);
    });
  }

  private Subscription subscribe(FeedSubscription subscription) {
    subscriptions.add(subscription);
    return subscription;
  }

  synchronized void unsubscribe(FeedSubscription subscription) {
    subscriptions.remove(subscription);
  }

  /**
   * The most recent change sets, limited by their size in bytes. Watches are resumed from here; the log cannot serve them, as its
   * entries are sealed and purged (design notes, B3). For one thread at a time.
   */
  private static final class History {

    /** The memory of a change beside its object: the change itself, and table nodes that only its view still holds. */
    private static final int CHANGE_OVERHEAD_BYTES = 1024;

    /** The changes after a state. */
    record Past(StoreView start, List<ChangeSet> changes) {}

    private final long boundBytes;
    private final Deque<ChangeSet> sets = new ArrayDeque<>();
    private StoreView start;
    private long bytes;

    History(StoreView start, long boundBytes) {
      this.start = start;
      this.boundBytes = boundBytes;
    }

    void add(ChangeSet set) {
      sets.addLast(set);
      bytes += size(set);
      while (bytes > boundBytes && !sets.isEmpty()) {
        ChangeSet oldest = sets.removeFirst();
        bytes -= size(oldest);
        start = oldest.after();
      }
    }

    void reset(StoreView newStart) {
      sets.clear();
      bytes = 0;
      start = newStart;
    }

    /** The changes after the version, if they are still kept and the version is reached. */
    Optional<Past> since(long version) {
      if (version == start.version()) {
        return Optional.of(new Past(start, List.copyOf(sets)));
      }
      if (version < start.version() || sets.isEmpty() || version > sets.getLast().version()) {
        return Optional.empty();
      }
      List<ChangeSet> after = sets.stream().filter(set -> set.version() > version).toList();
      StoreView at = sets.stream().filter(set -> set.version() == version).findFirst().orElseThrow().after();
      return Optional.of(new Past(at, after));
    }

    private static long size(ChangeSet set) {
      long size = 0;
      for (Change<?> change : set.changes()) {
        size += CHANGE_OVERHEAD_BYTES + change.object().getSerializedSize();
      }
      return size;
    }
  }
}
