package io.swarmd.store.state;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Extension;
import io.swarmd.api.Meta;
import io.swarmd.api.Resource;
import io.swarmd.api.Version;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreException.Reason;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.release.UpgradeGate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A transaction on a state. Its objects are stamped with the version of that state, as SwarmKit stamps them with the index known
 * when the transaction begins (scheduling sheet, 4.3); committing it makes the next version. For one thread.
 */
public final class StateTransaction implements Transaction {

  private final StoreState base;
  private final Timestamp now;
  private final Meta created;
  private StoreState state;
  private List<Change<?>> changes = new ArrayList<>();

  public StateTransaction(StoreState base, Instant now) {
    this.base = base;
    this.state = base;
    this.now = Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build();
    this.created = Meta.newBuilder().setVersion(Version.newBuilder().setIndex(base.version()))
        .setCreatedAt(this.now).setUpdatedAt(this.now).build();
  }

  @Override
  public <T extends Message> T create(Table<T> table, T object) {
    String id = table.id(object);
    if (id.isEmpty()) {
      throw new IllegalArgumentException("a new " + table + " has no id");
    }
    if (state.get(table, id).isPresent()) {
      throw new StoreException(Reason.EXISTS);
    }
    KindRules.checkCreate(state, object);
    requireFreeName(table, object);
    UpgradeGate.CURRENT.check(state, object);
    T stamped = table.withMeta(object, created);
    put(table, stamped);
    changes.add(new Change.Created<>(table, stamped));
    return stamped;
  }

  @Override
  public <T extends Message> T update(Table<T> table, T object) {
    T old = state.get(table, table.id(object)).orElseThrow(() -> new StoreException(Reason.NOT_FOUND));
    if (table.version(old) != table.version(object)) {
      throw new StoreException(Reason.OUT_OF_SEQUENCE);
    }
    KindRules.checkUpdate(object);
    requireFreeName(table, object);
    Meta meta = created.toBuilder().setCreatedAt(table.meta(old).getCreatedAt()).build();
    UpgradeGate.CURRENT.check(state, object);
    T stamped = table.withMeta(object, meta);
    put(table, stamped);
    changes.add(new Change.Updated<>(table, stamped, old));
    return stamped;
  }

  @Override
  public <T extends Message> void delete(Table<T> table, String id) {
    T old = state.get(table, id).orElseThrow(() -> new StoreException(Reason.NOT_FOUND));
    KindRules.checkDelete(state, old);
    state = state.with(table, state.state(table).without(id));
    changes.add(new Change.Deleted<>(table, old));
  }

  private <T extends Message> void put(Table<T> table, T object) {
    state = state.with(table, state.state(table).with(object));
  }

  private <T extends Message> void requireFreeName(Table<T> table, T object) {
    String name = table.objectName(object);
    if (!table.nameUnique() || name.isEmpty() || table.isFormer(object)) {
      return;
    }
    String id = table.id(object);
    if (state.byName(table, name).stream().anyMatch(holder -> !table.id(holder).equals(id))) {
      throw new StoreException(Reason.NAME_CONFLICT);
    }
  }

  /** The changes, in the order they were written. */
  public List<Change<?>> changes() {
    return List.copyOf(changes);
  }

  public int changeCount() {
    return changes.size();
  }

  /** The state after the commit; the unchanged initial state when nothing was written. */
  public StoreState result() {
    return changes.isEmpty() ? base : state.at(base.version() + 1);
  }

  /** Runs the writes; if they throw, rolls back all of them. */
  void atomically(Runnable writes) {
    StoreState stateBefore = state;
    int changesBefore = changes.size();
    try {
      writes.run();
    } catch (RuntimeException | Error failure) {
      state = stateBefore;
      changes = new ArrayList<>(changes.subList(0, changesBefore));
      throw failure;
    }
  }

  @Override
  public long version() {
    return state.version();
  }

  @Override
  public <T extends Message> Optional<T> get(Table<T> table, String id) {
    return state.get(table, id);
  }

  @Override
  public <T extends Message> Collection<T> all(Table<T> table) {
    return state.all(table);
  }

  @Override
  public <T extends Message> Collection<T> find(Index<T> index, String key) {
    return state.find(index, key);
  }

  @Override
  public <T extends Message> Collection<T> byName(Table<T> table, String name) {
    return state.byName(table, name);
  }

  @Override
  public <T extends Message> Collection<T> byNamePrefix(Table<T> table, String prefix) {
    return state.byNamePrefix(table, prefix);
  }

  @Override
  public <T extends Message> Collection<T> byIdPrefix(Table<T> table, String prefix) {
    return state.byIdPrefix(table, prefix);
  }

  /** The rules of single kinds: extensions and the resources they allow (scheduling sheet, 4.2). */
  private static final class KindRules {

    private KindRules() {}

    static void checkCreate(StoreView state, Message object) {
      if (object instanceof Resource resource && !isRegistered(state, resource.getKind())) {
        throw new StoreException(Reason.KIND_UNREGISTERED);
      }
      if (object instanceof Extension extension && isTable(extension.getAnnotations().getName())) {
        throw new StoreException(Reason.NAME_CONFLICT);
      }
    }

    static void checkUpdate(Message object) {
      if (object instanceof Extension) {
        throw new StoreException(Reason.EXTENSION_IMMUTABLE);
      }
    }

    static void checkDelete(StoreView state, Message object) {
      if (object instanceof Extension extension
          && !state.find(Index.RESOURCE_BY_KIND, Index.kindKey(extension.getAnnotations().getName())).isEmpty()) {
        throw new StoreException(Reason.EXTENSION_IN_USE);
      }
    }

    /** A kind may differ from its extension in case, but must not equal a built-in kind: watchers match the exact name. */
    private static boolean isRegistered(StoreView state, String kind) {
      return !isTable(kind) && !state.byName(Table.EXTENSION, kind).isEmpty();
    }

    private static boolean isTable(String name) {
      return Table.ALL.stream().anyMatch(table -> table.name().equals(name));
    }
  }

  /** The ids of the objects that were written so far. */
  public List<String> changedIds() {
    return changes.stream().map(Change::id).toList();
  }
}
