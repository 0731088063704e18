package io.swarmd.stacks.revision;

import com.google.protobuf.Message;
import io.swarmd.api.Service;
import io.swarmd.store.Index;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds back updates of services until {@link #flush}. A deploy adjusts a service before and after the control API's rules have
 * written it, and watchers must not see the states in between.
 */
final class CoalescingTransaction implements Transaction {

  private final Transaction head;
  private final Map<String, Service> updated = new LinkedHashMap<>();

  CoalescingTransaction(Transaction head) {
    this.head = head;
  }

  void flush() {
    updated.values().forEach(service -> head.update(Table.SERVICE, service));
    updated.clear();
  }

  @Override
  public <T extends Message> T create(Table<T> table, T object) {
    return head.create(table, object);
  }

  @Override
  public <T extends Message> T update(Table<T> table, T object) {
    if (object instanceof Service service) {
      updated.put(service.getId(), service);
      return object;
    }
    return head.update(table, object);
  }

  @Override
  public <T extends Message> void delete(Table<T> table, String id) {
    if (table.equals(Table.SERVICE)) {
      updated.remove(id);
    }
    head.delete(table, id);
  }

  @SuppressWarnings("unchecked")
  private <T extends Message> T current(T stored) {
    return stored instanceof Service service ? (T) updated.getOrDefault(service.getId(), service) : stored;
  }

  private <T extends Message> Collection<T> allCurrent(Table<T> table, Collection<T> stored) {
    return table.equals(Table.SERVICE) ? stored.stream().map(this::current).toList() : stored;
  }

  @Override
  public long version() {
    return head.version();
  }

  @Override
  public <T extends Message> Optional<T> get(Table<T> table, String id) {
    return head.get(table, id).map(this::current);
  }

  @Override
  public <T extends Message> Collection<T> all(Table<T> table) {
    return allCurrent(table, head.all(table));
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T extends Message> Collection<T> find(Index<T> index, String key) {
    if (!index.table().equals(Table.SERVICE)) {
      return head.find(index, key);
    }
    return Stream.concat(head.find(index, key).stream().filter(stored -> !updated.containsKey(index.table().id(stored))),
        updated.values().stream().map(service -> (T) service).filter(service -> index.keys().apply(service).contains(key)))
        .toList();
  }

  @Override
  public <T extends Message> Collection<T> byName(Table<T> table, String name) {
    return allCurrent(table, head.byName(table, name));
  }

  @Override
  public <T extends Message> Collection<T> byNamePrefix(Table<T> table, String prefix) {
    return allCurrent(table, head.byNamePrefix(table, prefix));
  }

  @Override
  public <T extends Message> Collection<T> byIdPrefix(Table<T> table, String prefix) {
    return allCurrent(table, head.byIdPrefix(table, prefix));
  }
}
