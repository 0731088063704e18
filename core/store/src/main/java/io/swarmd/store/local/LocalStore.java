package io.swarmd.store.local;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.store.Outcome;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.Store;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreException.Reason;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Transaction;
import io.swarmd.store.Unit;
import io.swarmd.store.entry.Interner;
import io.swarmd.store.entry.ReplicatedState;
import io.swarmd.store.group.MemberRemovedException;
import io.swarmd.store.local.HeadEntry.EntryOutcome;
import io.swarmd.store.state.StoreState;
import io.swarmd.store.watch.Feed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store of this manager, on top of its replicated log. */
public final class LocalStore implements Store, AutoCloseable {

  private static final Set<Reason> LOG_IS_LOST = EnumSet.of(Reason.NOT_LEADER, Reason.OUTCOME_UNKNOWN, Reason.STOPPED);
  private static final Logger log = LoggerFactory.getLogger(LocalStore.class);
  /** The queue for all closures; each proposing loop has its own queue. */
  private static final Object UPDATES = "updates";

  private final Environment environment;
  private final Metrics metrics;
  private final ReplicatedLog replicated;
  private final StoreLimits limits;
  private final EventLoop loop;
  /** Completes callers' futures, so that their callbacks never block the store. */
  private final EventLoop replies;
  private final FairQueue<Work> queue = new FairQueue<>();
  private final Feed feed;
  private final Applier applier;
  private final Head head;
  private final EntryAppender proposer;
  private final LeadershipActivation activation;
  private final LeadershipState leadership = new LeadershipState();
  private final AtomicBoolean pumpScheduled = new AtomicBoolean();
  private volatile boolean stopped;
  /** Why the log accepts no more entries, such as a full disk; empty while it works. */
  private volatile Optional<String> failure = Optional.empty();

  private LocalStore(Environment environment, ReplicatedLog replicated, Metrics metrics, StoreLimits limits,
      CommitListener commits) {
    this.environment = environment;
    this.metrics = metrics;
    this.replicated = replicated;
    this.limits = limits;
    this.loop = environment.newLoop("store");
    this.replies = environment.newLoop("store-replies");
    this.feed = new Feed(StoreState.EMPTY, limits.watcherChanges(), limits.historyBytes());
    this.applier = new Applier(feed, new Interner(), new FromLog(), commits);
    this.proposer = new EntryAppender(replicated, this::settleLater);
    this.activation = new LeadershipActivation(new Barrier(loop, proposer::barrier), this::lead);
    HeadRunner runner = new HeadRunner(environment, queue, limits, metrics);
    Barrier barrier = new Barrier(loop, proposer::barrier);
    this.head = new Head(environment, limits, queue, runner, proposer, barrier, applier::state, metrics);
  }

  /** Starts a store over a log, and the log with it. The caller must close the log. */
  public static LocalStore start(Environment environment, ReplicatedLog log, Metrics metrics) {
    return start(environment, log, metrics, StoreLimits.DEFAULT);
  }

  /** As above, with other limits. */
  public static LocalStore start(Environment environment, ReplicatedLog log, Metrics metrics, StoreLimits limits) {
    return start(environment, log, metrics, limits, CommitListener.NONE);
  }

  /** As above, with a listener for all that is applied. */
  public static LocalStore start(Environment environment, ReplicatedLog log, Metrics metrics, StoreLimits limits,
      CommitListener commits) {
    LocalStore store = new LocalStore(environment, log, metrics, limits, commits);
    log.start(store.applier);
    return store;
  }

  @Override
  public StoreView view() {
    return feed.view();
  }

  /** If this manager leads, it appends an entry that changes nothing, but that every manager has to read. */
  public void appendEmptyEntry() {
    loop.execute(() -> leadership.leading().ifPresent(proposer::barrier));
  }

  /** The committed state with its digest, by which managers are compared. */
  public ReplicatedState replicated() {
    return applier.state();
  }

  @Override
  public <R> CompletableFuture<R> update(Function<Transaction, R> closure) {
    return update(closure, replies);
  }

  @Override
  public <R> CompletableFuture<R> update(Function<Transaction, R> closure, Executor answers) {
    CompletableFuture<R> result = new CompletableFuture<>() {
      @Override
      public boolean completeExceptionally(Throwable refusal) {
        return super.completeExceptionally(withLogFailure(refusal));
      }
    };
    enqueue(UPDATES, List.of(new Work.Update<>(closure, result, answers)), limits.queuedUpdates());
    time("swarm_store_write_tx_latency_seconds", result);
    return result;
  }

  @Override
  public void propose(long term, List<Unit> units, EventLoop proposing, BiConsumer<Unit, Outcome> onOutcome) {
    List<Work> work = units.stream().<Work>map(unit -> new Work.Proposed(term, unit, proposing, onOutcome)).toList();
    enqueue(proposing, work, limits.queuedUnits());
  }

  /** When the log has failed, callers get that reason and not "lost leader status". */
  private Throwable withLogFailure(Throwable refusal) {
    return refusal instanceof StoreException known && LOG_IS_LOST.contains(known.reason())
        ? failure.<Throwable>map(why -> new StoreException(known.reason(), why)).orElse(known) : refusal;
  }

  /** Measures successful calls only. */
  private void time(String metric, CompletableFuture<?> answer) {
    if (metrics != Metrics.NONE) {
      long began = environment.monotonicNanos();
      answer.thenRun(() -> metrics.time(metric, Duration.ofNanos(environment.monotonicNanos() - began)));
    }
  }

  private void enqueue(Object source, List<Work> work, int bound) {
    if (work.isEmpty()) {
      return;
    }
    if (stopped) {
      refuse(work, Reason.STOPPED);
    } else if (!queue.offer(source, work, bound)) {
      refuse(work, Reason.BUSY);
    } else if (stopped) {
      refuse(queue.drain(), Reason.STOPPED);
    } else if (pumpScheduled.compareAndSet(false, true)) {
      loop.execute(() -> {
        pumpScheduled.set(false);
        head.pump();
      });
    }
  }

  private static void refuse(List<Work> work, Reason reason) {
    work.forEach(refused -> refused.fail(new StoreException(reason)));
  }

  private void settleLater(HeadEntry entry, EntryOutcome outcome) {
    loop.execute(() -> head.settle(entry, outcome));
  }

  private void lead(long term) {
    // In this order, so that the head sees every change of the state after it started.
    leadership.post(Optional.of(term));
    head.lead(term);
  }

  @Override
  public Subscription watch(EventLoop watching, Subscription.Watcher watcher) {
    return feed.watch(watching, watcher);
  }

  @Override
  public Optional<Subscription> watchFrom(long version, EventLoop watching, Subscription.Watcher watcher) {
    return feed.watchFrom(version, watching, watcher);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    CompletableFuture<Void> reached = replicated.readBarrier();
    time("swarm_store_read_tx_latency_seconds", reached);
    return reached.exceptionallyCompose(refused -> CompletableFuture.failedFuture(
        withLogFailure(refused instanceof StoreException known ? known : new StoreException(Reason.NOT_LEADER))));
  }

  @Override
  public Optional<Long> leading() {
    return leadership.leading();
  }

  @Override
  public void onLeadership(EventLoop listening, Consumer<Optional<Long>> listener) {
    leadership.listen(listening, listener);
  }

  /**
   * Stops the store: waiting work is refused, and the outcome of entries in flight is unknown. Close the log first, so that it
   * delivers nothing more.
   */
  @Override
  public void close() {
    stopped = true;
    loop.execute(() -> {
      stop();
      replies.execute(() -> {
        replies.close();
        loop.close();
      });
    });
  }

  private void stop() {
    stopped = true;
    activation.following();
    leadership.post(Optional.empty());
    head.stop();
  }

  /** Passes events of the log to the store's loop. */
  private final class FromLog implements Applier.Listener {

    @Override
    public void settled(HeadEntry entry, EntryOutcome outcome) {
      settleLater(entry, outcome);
    }

    @Override
    public void stateChanged() {
      if (leadership.leading().isPresent()) {
        loop.execute(head::onStateChanged);
      }
    }

    @Override
    public void leading(long term) {
      loop.execute(() -> {
        if (!stopped) {
          activation.leading(term);
        }
      });
    }

    @Override
    public void following() {
      loop.execute(() -> {
        activation.following();
        leadership.post(Optional.empty());
        head.follow();
      });
    }

    @Override
    public void failed(Throwable cause) {
      if (cause instanceof MemberRemovedException) {
        log.info("the log accepts no more entries: {}", cause.getMessage());
      } else {
        failure = Optional.ofNullable(cause.getMessage());
        log.error("the log accepts no more entries: this manager stops writing", cause);
      }
      stopped = true;
      loop.execute(LocalStore.this::stop);
    }
  }

  /**
   * Decides when this manager may start to lead after its log reports leadership. For a new term that is at once, because the log
   * has applied all earlier terms. When the log reports the same term again after a false loss of leadership, entries from before
   * may still be in flight. A loop started without them would decide again on resources that they assign, and its units check
   * only the versions of their own objects; so this waits for a barrier first.
   *
   * <p>Used on the store's loop only.
   */
  private static final class LeadershipActivation {

    private final Barrier barrier;
    private final LongConsumer lead;
    /** The term in which the log reports leadership. */
    private Optional<Long> reportedTerm = Optional.empty();
    private long latestLed = Long.MIN_VALUE;

    /** @param lead called on the loop when this manager may lead in a term */
    LeadershipActivation(Barrier barrier, LongConsumer lead) {
      this.barrier = barrier;
      this.lead = lead;
    }

    /** The log reports leadership in the term; may be repeated. */
    void leading(long term) {
      if (reportedTerm.equals(Optional.of(term))) {
        return;
      }
      reportedTerm = Optional.of(term);
      if (term > latestLed) {
        barrier.drop();
        latestLed = term;
        lead.accept(term);
      } else {
        barrier.await(term, () -> lead.accept(term));
      }
    }

    /** The log reports that this manager does not lead, or the log has ended. */
    void following() {
      reportedTerm = Optional.empty();
      barrier.drop();
    }
  }

  /** Holds whether this manager leads, and notifies listeners when that changes. Any thread may call. */
  private static final class LeadershipState {

    private record Listener(EventLoop loop, Consumer<Optional<Long>> consumer) {
      void post(Optional<Long> term) {
        loop.execute(() -> consumer.accept(term));
      }
    }

    private final List<Listener> listeners = new ArrayList<>();
    private volatile Optional<Long> leading = Optional.empty();

    Optional<Long> leading() {
      return leading;
    }

    synchronized void post(Optional<Long> term) {
      if (!leading.equals(term)) {
        leading = term;
        listeners.forEach(listener -> listener.post(term));
      }
    }

    synchronized void listen(EventLoop loop, Consumer<Optional<Long>> consumer) {
      Listener listener = new Listener(loop, consumer);
      listeners.add(listener);
      listener.post(leading);
    }
  }
}
