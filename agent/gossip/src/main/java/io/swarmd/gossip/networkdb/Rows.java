package io.swarmd.gossip.networkdb;

import io.swarmd.gossip.wire.proto.TableEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All known rows, by network. */
final class Rows {

  private final Map<String, Map<RowId, Row>> byNetwork = new HashMap<>();

  Optional<Row> find(String network, RowId id) {
    return Optional.ofNullable(byNetwork.getOrDefault(network, Map.of()).get(id));
  }

  Collection<Row> in(String network) {
    return byNetwork.getOrDefault(network, Map.of()).values();
  }

  void put(String network, Row row) {
    byNetwork.computeIfAbsent(network, added -> new HashMap<>()).put(row.id(), row);
  }

  /**
   * Applies an event if it is newer than the known row. Returns whether to pass it on. The deletion of an unknown row is stored
   * and passed on, unless it comes from a bulk sync.
   *
   * @param bulk whether the event is part of a bulk sync
   */
  boolean apply(TableEvent event, boolean bulk, long nowNanos) {
    RowId id = new RowId(event.getTableName(), event.getKey());
    Row known = find(event.getNetworkId(), id).orElse(null);
    boolean deletion = event.getType() == TableEvent.Type.DELETE;
    if (known == null ? deletion && !bulk : known.time() >= event.getLTime()) {
      return false;
    }
    long left = event.getResidualReapTime() > 0 ? Duration.ofSeconds(event.getResidualReapTime()).toNanos()
        : Row.TOMBSTONE_RETENTION.toNanos();
    put(event.getNetworkId(), new Row(id, event.getNodeName(), event.getLTime(), event.getType(), event.getValue(),
        nowNanos + Math.min(left, Row.TOMBSTONE_RETENTION.toNanos())));
    return true;
  }

  /**
   * Marks the rows of an owner that left the network as deleted. They keep their times, because the owner did not delete them
   * itself.
   */
  void deleteAll(String network, String owner, long nowNanos) {
    byNetwork.computeIfPresent(network, (name, rows) -> {
      rows.replaceAll((id, row) -> row.owner().equals(owner) && !row.isDeleted() ? row.delete(row.time(), nowNanos) : row);
      return rows;
    });
  }

  /** Drops all rows of an owner, which may come back with the same ones. Returns the networks that had some. */
  Set<String> forget(String owner) {
    Set<String> changed = new HashSet<>();
    byNetwork.forEach((network, rows) -> {
      if (rows.values().removeIf(row -> row.owner().equals(owner))) {
        changed.add(network);
      }
    });
    return changed;
  }

  /** Drops all rows of a network except those of this owner. */
  void forgetOthers(String network, String owner) {
    byNetwork.computeIfPresent(network, (name, rows) -> {
      rows.values().removeIf(row -> !row.owner().equals(owner));
      return rows;
    });
  }

  /** Drops deleted rows that have expired. */
  void expire(long nowNanos) {
    byNetwork.values().forEach(rows -> rows.values().removeIf(row -> row.isDeleted() && row.expiresNanos() - nowNanos < 0));
    byNetwork.values().removeIf(Map::isEmpty);
  }
}
