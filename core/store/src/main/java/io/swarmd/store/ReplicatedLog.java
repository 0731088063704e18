package io.swarmd.store;

import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The interface between the store and its replication: an ordered log of opaque entries that all managers apply in the same way.
 * Implemented by Ratis (raft-store) and by the simulated log.
 *
 * <p>A failed {@link #append} means only that the outcome is not known: the entry may be committed later, even after this member
 * lost and regained leadership. Entries appended after a failed one may be committed, too.
 */
public interface ReplicatedLog extends AutoCloseable {

  /**
   * An entry to append.
   *
   * @param term the term it was built in; in any other term it is refused or skipped
   * @param baseVersion the store version it was built on; bound to the entry where it is sealed
   * @param bytes the encoded transactions, at most {@link #MAX_ENTRY_BYTES}
   * @param decoded passed back to this member's listener with the committed entry, as long as it still leads
   */
  record Entry(long term, long baseVersion, byte[] bytes, Object decoded) {}

  /** The largest entry that may be appended, in bytes: SwarmKit's limit for a proposal, 1.5 MiB. */
  int MAX_ENTRY_BYTES = 1_572_864;

  /** An object in a snapshot. */
  record Stored(Table<?> table, Message object) {}

  /**
   * The result of applying an entry, for the code that keeps the state on disk.
   *
   * @param version the store version after it; unchanged when the entry was skipped
   * @param digest the digest of the state after it
   * @param changes in order; for deletions the object as last stored
   */
  record Applied(long version, StateDigest digest, List<Change<?>> changes) {}

  /** Receives committed entries; the store implements it. Calls come one at a time and in log order. */
  interface Listener {

    /**
     * The state to start from: the one on disk, or an installed snapshot that replaces the applied state. Called once before all
     * other calls (with version 0, the founding digest and no objects for a new member), and again for each installed snapshot.
     */
    void installed(long version, StateDigest digest, Iterable<Stored> objects);

    /**
     * A committed entry. Returns once it is applied. Throws when the entry cannot be decoded; the member then stops instead of
     * skipping it.
     *
     * @param decoded the object given to {@link #append} on this member, or null
     */
    Applied committed(long term, long index, byte[] bytes, Object decoded);

    /**
     * This member leads in the term and has applied every entry of earlier terms. May be called repeatedly, also after {@link
     * #following} while entries appended in the same term are still in flight. The last call of either method is the one that
     * holds.
     */
    void leading(long term);

    /** This member does not lead, or no longer does. May be called repeatedly, and late. */
    void following();

    /** The log accepts no more entries (disk failure, long pause, removal): the member must stop serving. */
    void failed(Throwable cause);
  }

  /** Starts the delivery of entries. Called once. */
  void start(Listener listener);

  /**
   * Appends an entry; called from one thread. Entries of one term are committed in the order of the calls. May block while the
   * log is slow. The future completes, on any thread and possibly while the log holds locks, once the entry is applied on this
   * member; it fails when the outcome is unknown or the entry was refused. It always completes, at the latest when leadership is
   * lost or the log is closed.
   */
  CompletableFuture<Void> append(Entry entry);

  /** Completes once everything committed before the call is applied on this member; fails when that cannot be determined. */
  CompletableFuture<Void> readBarrier();

  @Override
  void close();
}
