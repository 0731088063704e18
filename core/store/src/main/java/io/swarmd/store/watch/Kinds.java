package io.swarmd.store.watch;

import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Table;
import java.util.Collection;

/** A set of object kinds as a bit mask, so that a watcher's kinds are compared with a whole change set at once. */
record Kinds(int bits) {

  static Kinds of(Collection<Table<?>> tables) {
    int bits = 0;
    for (Table<?> table : tables) {
      bits |= bit(table);
    }
    return new Kinds(bits);
  }

  /** The kinds that the change set changes. */
  static Kinds in(ChangeSet changes) {
    int bits = 0;
    for (Change<?> change : changes.changes()) {
      bits |= bit(change.table());
    }
    return new Kinds(bits);
  }

  private static int bit(Table<?> table) {
    return 1 << table.number();
  }

  boolean has(Table<?> table) {
    return (bits & bit(table)) != 0;
  }

  boolean intersects(Kinds others) {
    return (bits & others.bits) != 0;
  }

  boolean containsAll(Kinds others) {
    return (others.bits & ~bits) == 0;
  }

  /** The change set without changes of other kinds. */
  ChangeSet of(ChangeSet changes) {
    return containsAll(in(changes)) ? changes : new ChangeSet(changes.version(),
        changes.changes().stream().filter(change -> has(change.table())).toList(), changes.after());
  }
}
