package io.swarmd.store.access;

import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.Extension;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.model.access.Policy;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.state.StateTransaction;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The author of a transaction, or an event, as the log carries it. The transaction creates an extension that holds the note and
 * deletes it again. So the note needs no entry format of its own, is in no state and conflicts with nothing. No control loop
 * follows extensions.
 *
 * @param at the time of the transaction, by the leader's clock
 */
public record AuditNote(AuditEvent event, Instant at) {

  private static final String ID = InternalRecord.AUDIT_ID;

  /** Whether the cluster is audited, which it is while it has a policy. */
  public static boolean isOn(StoreView view) {
    return view.get(Table.RESOURCE, Policy.ID).isPresent();
  }

  /**
   * Returns the closure with its author. The note is written if the closure changes something, and there is a policy before or
   * after it. Give the result to the store itself, not to a transaction that wraps the store's.
   */
  public static <R> Function<Transaction, R> withAuthor(Function<Transaction, R> closure, Supplier<AuditEvent> author) {
    return tx -> {
      boolean wasOn = isOn(tx);
      R result = closure.apply(tx);
      boolean unchanged = tx instanceof StateTransaction own && own.changeCount() == 0;
      if (!unchanged && (wasOn || isOn(tx))) {
        write(tx, author.get());
      }
      return result;
    };
  }

  /** Must be the last write of the transaction. */
  public static void write(Transaction tx, AuditEvent event) {
    tx.create(Table.EXTENSION,
        Extension.newBuilder().setId(ID).setDescription(Base64.getEncoder().encodeToString(event.toByteArray())).build());
    tx.delete(Table.EXTENSION, ID);
  }

  /** Whether the change creates or deletes a note. Users do not see such changes. */
  public static boolean isNoteChange(Change<?> change) {
    return change.table() == Table.EXTENSION && change.id().equals(ID);
  }

  /** The note of a transaction, if it has one. */
  public static Optional<AuditNote> of(ChangeSet transaction) {
    Change<?> last = transaction.changes().getLast();
    if (!isNoteChange(last)) {
      return Optional.empty();
    }
    Extension note = (Extension) last.object();
    try {
      return Optional.of(new AuditNote(AuditEvent.parseFrom(Base64.getDecoder().decode(note.getDescription())),
          WireTime.instant(note.getMeta().getCreatedAt())));
    } catch (InvalidProtocolBufferException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }
}
