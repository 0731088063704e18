package io.swarmd.history.event;

import io.swarmd.api.v1.AuditEvent;
import io.swarmd.controlapi.call.Author;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.access.AuditNote;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** Remembers who made this leader's latest transactions. The Raft log says so only with an access policy. Thread-safe. */
public final class RecentAuthors implements Author.Listener {

  private static final int MAX_TRANSACTIONS = 2048;

  /** @param ids of its objects: if it is not committed, another transaction gets its version */
  private record Authored(long version, List<String> ids, String user) {}

  private final AtomicReferenceArray<Authored> recent = new AtomicReferenceArray<>(MAX_TRANSACTIONS);

  @Override
  public void proposed(long version, List<String> ids, AuditEvent author) {
    recent.set(Math.floorMod(version, MAX_TRANSACTIONS), new Authored(version, ids, name(author)));
  }

  /** Empty for what swarmd did by itself. */
  String userOf(ChangeSet transaction) {
    return Optional.ofNullable(recent.get(Math.floorMod(transaction.version(), MAX_TRANSACTIONS)))
        .filter(known -> known.version() == transaction.version() && known.ids().contains(transaction.changes().getFirst().id()))
        .map(Authored::user).or(() -> AuditNote.of(transaction).map(note -> name(note.event()))).orElse("");
  }

  /** As in the audit log, the control socket stands for root. */
  private static String name(AuditEvent author) {
    if (!author.hasUser()) {
      return "root";
    }
    return author.getUser().getName().isEmpty() ? "anonymous" : author.getUser().getName();
  }
}
