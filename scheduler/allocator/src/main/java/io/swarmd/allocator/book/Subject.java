package io.swarmd.allocator.book;

import io.swarmd.store.Table;

/** An object that has resources or waits for them. */
public record Subject(Kind kind, String id) {

  /** In the order of allocation: each kind only needs resources of earlier ones. */
  public enum Kind {
    NETWORK(Table.NETWORK), SERVICE(Table.SERVICE), NODE(Table.NODE), TASK(Table.TASK);

    private final Table<?> table;

    Kind(Table<?> table) {
      this.table = table;
    }

    public Table<?> table() {
      return table;
    }
  }

  /** A key that is unique across all kinds. */
  public String key() {
    return kind.name().toLowerCase(java.util.Locale.ROOT) + "/" + id;
  }
}
