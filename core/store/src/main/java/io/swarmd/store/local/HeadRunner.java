package io.swarmd.store.local;

import io.swarmd.loop.Environment;
import io.swarmd.loop.Metrics;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Outcome;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreException.Reason;
import io.swarmd.store.Unit;
import io.swarmd.store.entry.EntryWriter;
import io.swarmd.store.local.HeadEntry.Completion;
import io.swarmd.store.local.HeadEntry.EntryOutcome;
import io.swarmd.store.state.StateTransaction;
import io.swarmd.store.state.StoreState;
import io.swarmd.store.state.UnitWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs waiting work on the head and collects the writes into the next entry. */
final class HeadRunner {

  private final Environment environment;
  private final FairQueue<Work> queue;
  private final StoreLimits limits;
  private final Metrics metrics;

  HeadRunner(Environment environment, FairQueue<Work> queue, StoreLimits limits, Metrics metrics) {
    this.environment = environment;
    this.queue = queue;
    this.limits = limits;
    this.metrics = metrics;
  }

  /** Takes waiting work, one source after the other, until an entry is full or nothing waits. */
  EntryBuilder gather(LeaderTerm leaderTerm) {
    EntryBuilder entry = new EntryBuilder(leaderTerm, limits, leaderTerm.built());
    leaderTerm.takeCarried().ifPresent(entry::add);
    while (entry.hasRoom() && !leaderTerm.carries()) {
      Optional<FairQueue.Turn<Work>> turn = queue.next();
      if (turn.isEmpty()) {
        break;
      }
      run(leaderTerm, entry, turn.get()).ifPresent(transaction -> {
        leaderTerm.advance((StoreState) transaction.changes().after());
        if (entry.takes(transaction)) {
          entry.add(transaction);
        } else {
          leaderTerm.carry(transaction);
        }
      });
    }
    return entry;
  }

  private Optional<HeadTransaction> run(LeaderTerm leaderTerm, EntryBuilder entry, FairQueue.Turn<Work> turn) {
    long began = environment.monotonicNanos();
    Optional<HeadTransaction> transaction = switch (turn.work()) {
      case Work.Update<?> update -> runUpdate(leaderTerm, entry, update);
      case Work.Proposed first -> runUnits(leaderTerm, entry, turn.source(), first);
    };
    metrics.time("swarm_store_memory_store_lock_duration_seconds",
        Duration.ofNanos(environment.monotonicNanos() - began));
    return transaction;
  }

  private <R> Optional<HeadTransaction> runUpdate(LeaderTerm leaderTerm, EntryBuilder entry, Work.Update<R> update) {
    StateTransaction transaction = new StateTransaction(leaderTerm.head(), environment.now());
    R result;
    try {
      result = update.closure().apply(transaction);
    } catch (Throwable failure) {
      update.answerWith(failure);
      return Optional.empty();
    }
    if (transaction.changeCount() == 0) {
      HeadEntry.Completion completion = completion(update, result);
      entry.attach(outcome -> completion.settled(outcome == EntryOutcome.COMMITTED ? outcome : EntryOutcome.NOT_WRITTEN));
      return Optional.empty();
    }
    ChangeSet changes = changeSet(transaction);
    long bytes = EntryWriter.sizeBound(changes.changes());
    if (bytes > ReplicatedLog.MAX_ENTRY_BYTES) {
      update.answerWith(new StoreException(Reason.TOO_LARGE));
      return Optional.empty();
    }
    return Optional.of(new HeadTransaction(changes, bytes, List.of(completion(update, result))));
  }

  private <R> HeadEntry.Completion completion(Work.Update<R> update, R result) {
    return new EarlyCompletion(() -> update.answer(result),
        outcome -> update.answerWith(
            new StoreException(outcome == EntryOutcome.NOT_WRITTEN ? Reason.NOT_LEADER : Reason.OUTCOME_UNKNOWN)));
  }

  /** Packs units of one source into one transaction; each unit is included completely or not at all. */
  private Optional<HeadTransaction> runUnits(LeaderTerm leaderTerm, EntryBuilder entry, Object source, Work.Proposed first) {
    StateTransaction transaction = new StateTransaction(leaderTerm.head(), environment.now());
    UnitPacker packer = new UnitPacker(transaction);
    Optional<Work.Proposed> next = Optional.of(first);
    while (next.isPresent()) {
      Work.Proposed proposed = next.get();
      if (proposed.term() != leaderTerm.term()) {
        proposed.fail(new StoreException(Reason.NOT_LEADER));
      } else {
        packer.pack(proposed, entry);
      }
      next = packer.changes() >= limits.unitChanges() ? Optional.empty() : nextUnit(source, packer);
    }
    return transaction.changeCount() == 0 ? Optional.empty() : Optional.of(packer.packed());
  }

  private Optional<Work.Proposed> nextUnit(Object source, UnitPacker packer) {
    return queue.more(source,
        work -> work instanceof Work.Proposed more && packer.fits(more.unit(), limits.entryBytes()))
        .map(Work.Proposed.class::cast);
  }

  private static ChangeSet changeSet(StateTransaction transaction) {
    StoreState result = transaction.result();
    return new ChangeSet(result.version(), transaction.changes(), result);
  }

  /**
   * Reports a commit as soon as the log does. Waiting for the store's loop would take longer, as it may be busy and has to be
   * woken first. A rejection is reported at once too, all other outcomes by that loop.
   */
  private static final class EarlyCompletion implements HeadEntry.Completion {

    private final Runnable committed;
    private final Consumer<EntryOutcome> otherwise;
    private volatile boolean reported;

    /** @param committed called once, on any thread; must only pass the event on */
    EarlyCompletion(Runnable committed, Consumer<EntryOutcome> otherwise) {
      this.committed = committed;
      this.otherwise = otherwise;
    }

    @Override
    public void committed() {
      reported = true;
      committed.run();
    }

    @Override
    public void rejected() {
      reported = true;
      otherwise.accept(EntryOutcome.NOT_WRITTEN);
    }

    @Override
    public void settled(EntryOutcome outcome) {
      if (reported) {
        return;
      }
      if (outcome == EntryOutcome.COMMITTED) {
        committed();
      } else {
        otherwise.accept(outcome);
      }
    }
  }

  /** Writes units into one transaction and records who waits for them. */
  private static final class UnitPacker {

    private final StateTransaction transaction;
    private final long version;
    private final List<Completion> completions = new ArrayList<>();
    private long bytes;

    UnitPacker(StateTransaction transaction) {
      this.transaction = transaction;
      this.version = transaction.version() + 1;
    }

    int changes() {
      return transaction.changeCount();
    }

    boolean fits(Unit unit, long bound) {
      return bytes + EntryWriter.sizeBound(unit, transaction) <= bound;
    }

    /**
     * Writes the unit. A conflict is reported only after everything the unit saw is settled: the conflicting write may still be
     * in flight, and a loop that decided again earlier would come to the same result. The unit also saw earlier writes in this
     * transaction, which may become part of a later entry than the one being built.
     */
    void pack(Work.Proposed proposed, EntryBuilder entry) {
      long size = EntryWriter.sizeBound(proposed.unit(), transaction);
      if (size > ReplicatedLog.MAX_ENTRY_BYTES) {
        proposed.report(UnitWriter.outcome(new StoreException(Reason.TOO_LARGE, Reason.TOO_LARGE.text() + ": unit "
            + proposed.unit().key() + " takes " + size + " bytes, the maximum is " + ReplicatedLog.MAX_ENTRY_BYTES)));
        return;
      }
      int changesBefore = transaction.changeCount();
      Optional<Outcome> refusal = UnitWriter.write(transaction, proposed.unit());
      if (transaction.changeCount() > changesBefore) {
        bytes += size;
        completions.add(onceDecided(outcome -> proposed.report(outcome(outcome, version))));
        return;
      }
      long seen = changesBefore == 0 ? version - 1 : version;
      Completion completion = onceDecided(outcome -> proposed.report(
          refusal.orElseGet(() -> outcome(outcome == EntryOutcome.DECIDED ? EntryOutcome.NOT_WRITTEN : outcome, seen))));
      if (changesBefore == 0) {
        entry.attach(completion);
      } else {
        completions.add(completion);
      }
    }

    /** Reports only final outcomes, so that a loop that decides again sees everything written. */
    private static Completion onceDecided(Completion completion) {
      return outcome -> {
        if (outcome != EntryOutcome.UNKNOWN) {
          completion.settled(outcome);
        }
      };
    }

    private static Outcome outcome(EntryOutcome outcome, long version) {
      return switch (outcome) {
        case COMMITTED -> new Outcome.Committed(version);
        case NOT_WRITTEN -> UnitWriter.outcome(new StoreException(Reason.NOT_LEADER));
        case UNKNOWN, DECIDED -> UnitWriter.outcome(new StoreException(Reason.OUTCOME_UNKNOWN));
      };
    }

    HeadTransaction packed() {
      StoreState result = transaction.result();
      return new HeadTransaction(new ChangeSet(version, transaction.changes(), result), bytes, completions);
    }
  }
}
