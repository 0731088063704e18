package io.swarmd.controlapi.named;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds, stores and removes secrets, configs and extensions; error messages contain the kind (control sheet, sections 10 to 12).
 */
public final class NamedObjects {

  private NamedObjects() {}

  public static void checkId(Table<?> kind, String id) {
    if (id.isEmpty()) {
      throw Refusal.invalidArgument(kind.name() + " ID must be provided");
    }
  }

  /** The object that has this name now, and not a former version of it. */
  public static <T extends Message> Optional<T> current(StoreView view, Table<T> table, String name) {
    return view.byName(table, name).stream().filter(object -> !table.isFormer(object)).findFirst();
  }

  public static <T extends Message> T find(StoreView view, Table<T> kind, String id) {
    return view.get(kind, id).orElseThrow(() -> Refusal.notFound(kind.name(), id));
  }

  public static <T extends Message> T store(Transaction tx, Table<T> kind, T object) {
    try {
      return tx.create(kind, object);
    } catch (StoreException refused) {
      if (refused.reason() == StoreException.Reason.NAME_CONFLICT) {
        throw Refusal.alreadyExists(kind.name() + " " + kind.objectName(object) + " already exists");
      }
      throw refused;
    }
  }

  /**
   * Deletes an object that is not in use.
   *
   * @param users finds the objects that use it, at most as many as the error names; uses only indexes
   */
  public static <T extends Message, U extends Message> void remove(
      Transaction tx, Table<T> kind, String id, Table<U> userKind, Function<T, Stream<U>> users) {
    T object = tx.get(kind, id)
        .orElseThrow(() -> Refusal.of(Status.NOT_FOUND, "could not find " + kind.name() + " " + id));
    refuseIfUsed(kind, object, userKind, users.apply(object));
    tx.delete(kind, id);
  }

  /** @param users the objects that use it, at most as many as the error names */
  public static <T extends Message, U extends Message> void refuseIfUsed(
      Table<T> kind, T object, Table<U> userKind, Stream<U> users) {
    List<U> found = users.toList();
    if (!found.isEmpty()) {
      throw Refusal.invalidArgument(kind.name() + " '" + kind.objectName(object) + "' is in use by the following "
          + userKind.name() + (found.size() == 1 ? ": " : "s: ")
          + found.stream().map(userKind::objectName).collect(Collectors.joining(", ")));
    }
  }
}
