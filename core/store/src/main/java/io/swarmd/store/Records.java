package io.swarmd.store;

import com.google.protobuf.Message;
import io.swarmd.api.Extension;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.record.UnreadableRecordException;
import java.util.List;
import java.util.Optional;

/** Reads and writes {@link InternalRecord}s: in a transaction for calls, and as the writes of a unit for loops. */
public final class Records {

  private Records() {}

  /** @throws UnreadableRecordException if the record exists and cannot be parsed */
  public static <T extends Message> Optional<T> get(StoreView view, Table<T> table, String id) {
    Optional<T> stored = view.get(table, id);
    if (stored.filter(InternalRecord::isUnreadable).isPresent()) {
      throw new UnreadableRecordException(id);
    }
    return stored;
  }

  /** Creates or updates a record. It also replaces an unreadable one, so that users can set it again. */
  public static <T extends Message> void put(Transaction tx, Table<T> table, T record) {
    if (tx.get(table, table.id(record)).isPresent()) {
      tx.update(table, record);
    } else {
      missingExtension(tx, record).ifPresent(kind -> tx.create(Table.EXTENSION, kind));
      tx.create(table, record);
    }
  }

  /** @throws UnreadableRecordException instead of replacing such a record */
  public static <T extends Message> List<Unit.Write> putting(StoreView view, Table<T> table, T record) {
    if (get(view, table, table.id(record)).isPresent()) {
      return List.of(new Unit.Update<>(table, record));
    }
    Unit.Write create = new Unit.Create<>(table, record);
    return missingExtension(view, record).map(kind -> List.of(new Unit.Create<>(Table.EXTENSION, kind), create))
        .orElse(List.of(create));
  }

  private static Optional<Extension> missingExtension(StoreView view, Message record) {
    return InternalRecord.of(record).orElseThrow().extension().filter(kind -> view.get(Table.EXTENSION, kind.getId()).isEmpty());
  }

  /** Does nothing if the record does not exist. */
  public static void delete(Transaction tx, Table<?> table, String id) {
    tx.get(table, id).ifPresent(_ -> tx.delete(table, id));
  }

  public static <T extends Message> List<Unit.Write> deleting(StoreView view, Table<T> table, String id) {
    return view.get(table, id).<Unit.Write>map(old -> new Unit.Delete<>(table, id, table.version(old))).stream().toList();
  }
}
