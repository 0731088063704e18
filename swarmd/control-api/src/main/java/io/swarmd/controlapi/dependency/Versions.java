package io.swarmd.controlapi.dependency;

import com.google.protobuf.Message;
import io.swarmd.api.Service;
import io.swarmd.api.Version;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.store.Index;
import io.swarmd.store.StoreException;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The versions of a secret or config whose data has changed (docs/reference/control/api.md, section 10): the current one, and old
 * ones with the same name, which are kept for services and tasks that refer to them by id.
 *
 * @param formers finds former objects by name
 * @param users finds services by the id of an object that they use
 * @param toFormer marks an object as former, and as one that services have still to replace
 */
record Versions<T extends Message>(Table<T> kind, Index<T> formers, Index<Service> users, Function<T, T> toFormer) {

  /**
   * Former objects never change.
   *
   * @param seen the version that the caller has seen
   */
  void rejectFormer(T stored, Version seen) {
    if (kind.isFormer(stored)) {
      if (kind.version(stored) != seen.getIndex()) {
        throw new StoreException(StoreException.Reason.OUT_OF_SEQUENCE);
      }
      throw Refusal.failedPrecondition(kind.name() + " " + kind.id(stored) + " has been replaced: update "
          + kind.objectName(stored) + " by its name");
    }
  }

  /**
   * Stores an object with new data under the name of an old one.
   *
   * @param old with the version that the caller has seen
   */
  T replace(Transaction tx, T old, T next) {
    // Services may use an older one still, for example after a rollback.
    formersOf(tx, old).forEach(older -> tx.update(kind, toFormer.apply(older)));
    tx.update(kind, toFormer.apply(old));
    return tx.create(kind, next);
  }

  private List<T> formersOf(Transaction tx, T object) {
    return List.copyOf(tx.find(formers, Index.nameKey(kind.objectName(object))));
  }

  /** Returns the object, and for the present one all former ones. */
  Stream<T> removedWith(Transaction tx, T object) {
    return Stream.concat(Stream.of(object), kind.isFormer(object) ? Stream.of() : formersOf(tx, object).stream());
  }

  /** Deletes the object, and with the present one all former ones, unless a service uses any of them. */
  void remove(Transaction tx, String id) {
    List<String> former = tx.get(kind, id).stream().flatMap(object -> removedWith(tx, object)).skip(1).map(kind::id).toList();
    NamedObjects.remove(tx, kind, id, Table.SERVICE, object -> removedWith(tx, object)
        .map(kind::id).map(each -> tx.find(users, each)).flatMap(Collection::stream).distinct());
    former.forEach(old -> tx.delete(kind, old));
  }
}
