package io.swarmd.store.local;

import io.swarmd.loop.Environment;
import io.swarmd.loop.Metrics;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreException.Reason;
import io.swarmd.store.entry.ReplicatedState;
import io.swarmd.store.local.HeadEntry.EntryOutcome;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The committed state plus the entries in flight; updates run on it. While entries are in flight, further updates are collected
 * into the next entry. When an entry fails or is skipped, the head is based on a state that may never exist: it accepts no more
 * updates, waits until everything in flight is settled, and starts again from the committed state (design notes, A3). An entry
 * with an unknown outcome may be committed later, between others; those then name a state other than the committed one and change
 * nothing. Loops learn the outcome of their units once it is decided ({@link UncertainEntries}).
 *
 * <p>Used on the store's loop only.
 */
final class Head {

  private static final Logger log = LoggerFactory.getLogger(Head.class);

  private final Environment environment;
  private final StoreLimits limits;
  private final FairQueue<Work> queue;
  private final HeadRunner runner;
  private final EntryAppender appender;
  private final UncertainEntries uncertain;
  private final Supplier<ReplicatedState> committed;
  private final Metrics metrics;
  /** Entries of this term and of earlier ones. Every caller waiting for one of them gets an answer in the end. */
  private final Set<HeadEntry> unsettled = new LinkedHashSet<>();
  private Optional<LeaderTerm> leaderTerm = Optional.empty();
  private Reason refusal = Reason.NOT_LEADER;

  Head(Environment environment, StoreLimits limits, FairQueue<Work> queue, HeadRunner runner, EntryAppender appender,
      Barrier barrier, Supplier<ReplicatedState> committed, Metrics metrics) {
    this.environment = environment;
    this.limits = limits;
    this.queue = queue;
    this.runner = runner;
    this.appender = appender;
    this.uncertain = new UncertainEntries(barrier, this::pump);
    this.committed = committed;
    this.metrics = metrics;
  }

  /** This manager leads in the term, and the committed state has all entries of earlier terms. */
  void lead(long term) {
    end();
    leaderTerm = Optional.of(new LeaderTerm(term, committed.get()));
    pump();
  }

  /** This manager no longer leads: waiting updates were not written; the log reports the outcome of entries in flight. */
  void follow() {
    end();
    refuseAll();
  }

  /** The store stops, or its log failed: nothing more will be written. */
  void stop() {
    refusal = Reason.STOPPED;
    end();
    List.copyOf(unsettled).forEach(entry -> settle(entry, EntryOutcome.UNKNOWN));
    refuseAll();
  }

  private void end() {
    leaderTerm.ifPresent(ending -> {
      ending.end();
      drop(ending.takeCarried());
    });
    leaderTerm = Optional.empty();
    uncertain.end();
  }

  private void refuseAll() {
    queue.drain().forEach(work -> work.fail(new StoreException(refusal)));
  }

  /** Sends waiting updates as long as the in-flight limit allows. */
  void pump() {
    if (leaderTerm.isEmpty()) {
      refuseAll();
      return;
    }
    LeaderTerm current = leaderTerm.get();
    restartIfStale(current);
    while (maySend(current) && (queue.size() > 0 || current.carries())) {
      send(current);
    }
  }

  private boolean maySend(LeaderTerm current) {
    return !current.stale() && current.inFlight().size() < limits.entriesInFlight()
        && uncertain.size() < limits.entriesInFlight();
  }

  private void send(LeaderTerm current) {
    EntryBuilder gathered = runner.gather(current);
    if (gathered.isEmpty()) {
      completeWithLastEntry(current, gathered.completions());
      return;
    }
    HeadEntry entry = gathered.build(environment.monotonicNanos());
    current.sent(entry);
    unsettled.add(entry);
    metrics.count("swarm_store_entries_total", 1);
    metrics.count("swarm_store_transactions_total", entry.transactions().size());
    appender.send(entry);
  }

  /** Transactions that wrote nothing still read the head; they complete once the entries they saw are committed. */
  private static void completeWithLastEntry(LeaderTerm current, List<HeadEntry.Completion> completions) {
    HeadEntry last = current.inFlight().peekLast();
    if (last == null) {
      completions.forEach(completion -> completion.settled(EntryOutcome.COMMITTED));
    } else {
      last.completions().addAll(completions);
    }
  }

  /** Handles the outcome that the log reports for an entry. */
  void settle(HeadEntry entry, EntryOutcome outcome) {
    if (unsettled.remove(entry)) {
      settleFirst(entry, outcome);
    } else if (uncertain.resolve(entry, outcome) && outcome == EntryOutcome.COMMITTED) {
      // The head has started again without this entry.
      leaderTerm.ifPresent(LeaderTerm::markStale);
    }
    pump();
  }

  private void settleFirst(HeadEntry entry, EntryOutcome outcome) {
    LeaderTerm owner = entry.leaderTerm();
    owner.inFlight().remove(entry);
    Duration took = Duration.ofNanos(environment.monotonicNanos() - entry.madeAtNanos());
    metrics.time("swarm_raft_transaction_latency_seconds", took);
    if (entry.transactions().size() > 1) {
      metrics.time("swarm_store_batch_latency_seconds", took);
    }
    if (outcome != EntryOutcome.COMMITTED) {
      owner.markStale();
      metrics.count("swarm_store_entries_lost_total", 1, "fate", outcome.name().toLowerCase(Locale.ROOT));
      log.info("the entry on version {} of term {} is {}", entry.parent().version(), owner.term(), outcome);
    }
    entry.report(outcome);
    if (outcome == EntryOutcome.UNKNOWN) {
      trackUncertain(entry);
    }
  }

  private void trackUncertain(HeadEntry entry) {
    if (entry.leaderTerm().over()) {
      entry.report(EntryOutcome.DECIDED);
    } else {
      uncertain.add(entry);
    }
  }

  /** The committed state changed by an entry that the head did not build. */
  void onStateChanged() {
    leaderTerm.ifPresent(LeaderTerm::markStale);
    pump();
  }

  private void restartIfStale(LeaderTerm current) {
    if (current.stale()) {
      drop(current.takeCarried());
      if (current.inFlight().isEmpty()) {
        current.restart(committed.get());
      }
    }
  }

  private static void drop(Optional<HeadTransaction> carried) {
    carried.ifPresent(lost -> lost.completions().forEach(completion -> completion.settled(EntryOutcome.NOT_WRITTEN)));
  }

  /**
   * Entries of this term whose append failed; each may still be committed. The outcome is known when the log delivers the entry
   * after all, when a {@link Barrier} appended after it is applied, or when the term ends. A loop that learned of the failure
   * earlier would see a view without these entries and assign the same resources again. Used on the store's loop only.
   */
  private static final class UncertainEntries {

    private final Barrier barrier;
    private final Runnable onResolved;
    private final Set<HeadEntry> entries = new LinkedHashSet<>();
    private boolean awaiting;

    /** @param onResolved called when a barrier has settled some entries */
    UncertainEntries(Barrier barrier, Runnable onResolved) {
      this.barrier = barrier;
      this.onResolved = onResolved;
    }

    int size() {
      return entries.size();
    }

    /** Adds an entry of this term whose append failed. */
    void add(HeadEntry entry) {
      entries.add(entry);
      if (!awaiting) {
        awaitBarrier(entry.leaderTerm().term());
      }
    }

    /** Handles the log's late report on an entry; returns false when the entry was not uncertain. */
    boolean resolve(HeadEntry entry, EntryOutcome outcome) {
      boolean known = entries.remove(entry);
      if (known) {
        entry.report(outcome);
      }
      return known;
    }

    /** The term has ended: no loop decides anything in it any more. */
    void end() {
      barrier.drop();
      awaiting = false;
      markDecided(List.copyOf(entries));
    }

    private void awaitBarrier(long term) {
      List<HeadEntry> before = List.copyOf(entries);
      awaiting = true;
      barrier.await(term, () -> {
        awaiting = false;
        markDecided(before);
        if (!entries.isEmpty()) {
          awaitBarrier(term);
        }
        onResolved.run();
      });
    }

    private void markDecided(List<HeadEntry> decided) {
      decided.forEach(entry -> resolve(entry, EntryOutcome.DECIDED));
    }
  }
}
