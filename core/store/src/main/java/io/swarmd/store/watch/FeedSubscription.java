package io.swarmd.store.watch;

import io.swarmd.loop.EventLoop;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The queue of one watcher. The feed's lock guards the queue; the watcher is called on its loop only. */
final class FeedSubscription implements Subscription {

  private static final Logger log = LoggerFactory.getLogger(FeedSubscription.class);

  private final Feed feed;
  private final EventLoop loop;
  private final Watcher watcher;
  private final int bound;
  private final Kinds kinds;
  /** Kept only while the feed's history has it too: a watch may last for months, and the state holds every object of its time. */
  private Optional<StoreView> start;
  private List<ChangeSet> queue = new ArrayList<>();
  private int queuedChanges;
  private boolean resync;
  private boolean scheduled;
  /** While changes are queued: the state before the first of them. */
  private StoreView reached;
  private volatile boolean closed;

  FeedSubscription(Feed feed, StoreView start, EventLoop loop, Watcher watcher, int bound) {
    this.feed = feed;
    this.start = Optional.of(start);
    this.loop = loop;
    this.watcher = watcher;
    this.bound = bound;
    this.kinds = Kinds.of(watcher.kinds());
  }

  @Override
  public StoreView start() {
    synchronized (feed) {
      return start.orElseGet(this::view);
    }
  }

  /** Called with the feed's lock. */
  void forgetStartBefore(long version) {
    if (start.isPresent() && start.get().version() < version) {
      start = Optional.empty();
    }
  }

  @Override
  public StoreView view() {
    synchronized (feed) {
      return scheduled ? reached : feed.view();
    }
  }

  @Override
  public void close() {
    closed = true;
    feed.unsubscribe(this);
  }

  /**
   * Queues the changes that the watcher follows; returns whether it must be woken. Called with the feed's lock.
   *
   * @param before the state before the first change set
   */
  boolean offer(StoreView before, Feed.Published[] published) {
    boolean waking = false;
    StoreView state = before;
    for (Feed.Published next : published) {
      if (next.kinds().intersects(kinds) && wakes(next.set())) {
        waking |= take(state, next.set());
      }
      state = next.set().after();
    }
    return waking;
  }

  /** A watcher's mistake must not stop the store. The watcher gets the changes then. */
  private boolean wakes(ChangeSet set) {
    try {
      for (Change<?> change : set.changes()) {
        if (kinds.has(change.table()) && watcher.isWokenBy(change, set.after())) {
          return true;
        }
      }
      return false;
    } catch (RuntimeException mistake) {
      log.error("a watcher's change filter failed", mistake);
      return true;
    }
  }

  private boolean take(StoreView before, ChangeSet set) {
    queuedChanges += set.changes().size();
    if (queuedChanges > bound) {
      return resync(before);
    }
    if (resync) {
      return false;
    }
    queue.add(set);
    return schedule(before);
  }

  /** Queues past changes, whatever their size, as the history holds them anyway. Returns the same as {@link #offer}. */
  boolean replay(List<ChangeSet> past) {
    past.stream().filter(set -> Kinds.in(set).intersects(kinds) && wakes(set)).forEach(queue::add);
    return !queue.isEmpty() && schedule(start());
  }

  /** Makes the watcher take a new view. Returns the same as {@link #offer}. */
  boolean resync(StoreView before) {
    queue = new ArrayList<>();
    resync = true;
    return schedule(before);
  }

  private boolean schedule(StoreView before) {
    if (scheduled) {
      return false;
    }
    scheduled = true;
    reached = before;
    return true;
  }

  /** Call once each time the queue stops being empty; from any thread. */
  void wake() {
    loop.execute(this::deliver);
  }

  private void deliver() {
    Optional<StoreView> jump;
    List<ChangeSet> changes;
    synchronized (feed) {
      jump = resync ? Optional.of(feed.view()) : Optional.empty();
      changes = queue;
      queue = new ArrayList<>();
      queuedChanges = 0;
      resync = false;
      scheduled = false;
      reached = null;
    }
    if (!closed) {
      jump.ifPresent(watcher::onResync);
    }
    for (ChangeSet set : changes) {
      if (closed) {
        return;
      }
      watcher.onChanges(kinds.of(set));
    }
  }
}
