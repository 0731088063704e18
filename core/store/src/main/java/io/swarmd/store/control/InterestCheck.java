package io.swarmd.store.control;

import com.google.protobuf.Message;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Enforces a control loop's {@link Interest}: a loop that reads or writes an undeclared kind would not be woken when that kind
 * changes. It checks only when assertions are on, as in tests.
 *
 * @param loop for the message
 */
public record InterestCheck(String loop, Interest interest) {

  private static final boolean ON = InterestCheck.class.desiredAssertionStatus();

  /** The view as the loop may see it. */
  public StoreView checked(StoreView view) {
    return ON ? new DeclaredKinds(view) : view;
  }

  public ChangeSet checked(ChangeSet changes) {
    return ON ? new ChangeSet(changes.version(), changes.changes(), checked(changes.after())) : changes;
  }

  /** Checks the loop's writes. */
  public List<Unit> checked(List<Unit> units) {
    if (ON) {
      units.stream().flatMap(unit -> unit.writes().stream()).forEach(this::check);
    }
    return units;
  }

  private void check(Unit.Write write) {
    switch (write) {
      case Unit.Create<?> create -> requireDeclared(create.table());
      case Unit.Update<?> update -> requireDeclared(update.table());
      case Unit.Edit<?> edit -> requireDeclared(edit.table());
      case Unit.Delete<?> delete -> requireDeclared(delete.table());
      case Unit.Expect<?> expect -> requireDeclared(expect.table());
      case Unit.Require require -> { /* checked by the store, on the head */ }
    }
  }

  private <T extends Message> Table<T> requireDeclared(Table<T> table) {
    if (!interest.covers(table)) {
      throw new AssertionError("control loop " + loop + " accesses a " + table
          + " without declaring it: its interest() must list the kinds that wake it and those it looks up");
    }
    return table;
  }

  /** Exposes only the declared kinds. */
  private final class DeclaredKinds implements StoreView {

    private final StoreView view;

    DeclaredKinds(StoreView view) {
      this.view = view;
    }

    @Override
    public long version() {
      return view.version();
    }

    @Override
    public <T extends Message> Optional<T> get(Table<T> table, String id) {
      return view.get(requireDeclared(table), id);
    }

    @Override
    public <T extends Message> Collection<T> all(Table<T> table) {
      return view.all(requireDeclared(table));
    }

    @Override
    public <T extends Message> Collection<T> find(Index<T> index, String key) {
      requireDeclared(index.table());
      return view.find(index, key);
    }

    @Override
    public <T extends Message> Collection<T> byName(Table<T> table, String name) {
      return view.byName(requireDeclared(table), name);
    }

    @Override
    public <T extends Message> Collection<T> byNamePrefix(Table<T> table, String prefix) {
      return view.byNamePrefix(requireDeclared(table), prefix);
    }

    @Override
    public <T extends Message> Collection<T> byIdPrefix(Table<T> table, String prefix) {
      return view.byIdPrefix(requireDeclared(table), prefix);
    }
  }
}
