package io.swarmd.store.local;

import io.swarmd.loop.FailureCause;
import io.swarmd.store.EntryRejectedException;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.StateDigest;
import io.swarmd.store.entry.EntryWriter;
import io.swarmd.store.local.HeadEntry.EntryOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes entries and appends them to the log, in order, so that each can name the state after the previous ones. Few entries are
 * in flight, so an append does not wait for the disk (design notes, A2). Used on the store's loop only.
 */
final class EntryAppender {

  private static final Logger log = LoggerFactory.getLogger(EntryAppender.class);

  /** An entry without transactions: it changes nothing, whatever the state. */
  private static final byte[] NOTHING = EntryWriter.encode(0, StateDigest.FOUNDING, List.of());

  private final ReplicatedLog replicated;
  private final BiConsumer<HeadEntry, EntryOutcome> settle;

  /** @param settle called on any thread when an entry was rejected or its commit is not confirmed; must only pass the event on */
  EntryAppender(ReplicatedLog replicated, BiConsumer<HeadEntry, EntryOutcome> settle) {
    this.replicated = replicated;
    this.settle = settle;
  }

  void send(HeadEntry entry) {
    DigestChain digestChain = entry.digestChain();
    StateDigest parent = digestChain.tip();
    byte[] bytes = EntryWriter.encode(entry.parent().version(), parent, entry.transactions());
    digestChain.extend(bytes);
    if (bytes.length > ReplicatedLog.MAX_ENTRY_BYTES) {
      log.error("an entry of {} bytes was thought to fit into {}", bytes.length, ReplicatedLog.MAX_ENTRY_BYTES);
      settle.accept(entry, EntryOutcome.NOT_WRITTEN);
      return;
    }
    append(entry.leaderTerm().term(), entry.parent().version(), bytes, new SentEntry(entry, parent, digestChain.tip()))
        .whenComplete((nothing, failure) -> {
          // Only callers learn of a rejection. Loops would propose again at once, for as long as a handover takes.
          if (failure != null && FailureCause.of(failure) instanceof EntryRejectedException) {
            entry.writers().forEach(HeadEntry.Completion::rejected);
          }
          settle.accept(entry, EntryOutcome.UNKNOWN);
        });
  }

  /**
   * Appends an entry that changes nothing, after all entries sent so far. The future completes, on any thread, once it is applied
   * here, and fails when that is not known.
   */
  CompletableFuture<Void> barrier(long term) {
    return append(term, 0, NOTHING, null);
  }

  private CompletableFuture<Void> append(long term, long baseVersion, byte[] bytes, SentEntry decoded) {
    try {
      return replicated.append(new ReplicatedLog.Entry(term, baseVersion, bytes, decoded));
    } catch (RuntimeException | Error failure) {
      log.warn("appending to the log failed", failure);
      return CompletableFuture.failedFuture(failure);
    }
  }
}
