package io.swarmd.store.access;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.state.StateTransaction;
import io.swarmd.store.state.StoreState;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The size of each team's stored objects. The first query after a garbage collection visits all objects, and the others only what
 * has changed. Not thread-safe.
 */
public final class TeamBytes {

  private static final List<Table<?>> TABLES = List.of(Table.SERVICE, Table.CONFIG, Table.SECRET, Table.VOLUME);
  /** Even a small object costs memory in indexes. */
  private static final int MIN_OBJECT_BYTES = 1024;

  private record Counted(Policy policy, StoreView view) {}

  private final Map<String, Long> byTeam = new HashMap<>();
  /** Weak, because an old state would otherwise stay in memory until a team's next write. */
  private WeakReference<Counted> counted = new WeakReference<>(null);

  long heldBy(Team team, Policy policy, StoreView view) {
    StoreView current = view instanceof StateTransaction transaction ? transaction.result() : view;
    Counted last = counted.get();
    if (last != null && last.policy().equals(policy)) {
      TABLES.forEach(table -> addDifferences(table, last, current));
    } else {
      byTeam.clear();
      TABLES.forEach(table -> current.all(table).forEach(object -> add(policy, object, 1)));
    }
    // Other views may still change.
    counted = new WeakReference<>(current instanceof StoreState ? new Counted(policy, current) : null);
    return byTeam.getOrDefault(team.getName(), 0L);
  }

  private <T extends Message> void addDifferences(Table<T> table, Counted last, StoreView current) {
    Set<String> ids = new HashSet<>();
    current.forEachDifference(last.view(), table, object -> ids.add(table.id(object)));
    for (String id : ids) {
      last.view().get(table, id).ifPresent(object -> add(last.policy(), object, -1));
      current.get(table, id).ifPresent(object -> add(last.policy(), object, 1));
    }
  }

  private void add(Policy policy, Message object, int sign) {
    Annotations annotations = switch (object) {
      case Service service -> service.getSpec().getAnnotations();
      case Config config -> config.getSpec().getAnnotations();
      case Secret secret -> secret.getSpec().getAnnotations();
      default -> ((Volume) object).getSpec().getAnnotations();
    };
    policy.ownerOf(annotations).ifPresent(owner -> byTeam.merge(owner.getName(), sign * of(object), Long::sum));
  }

  static long of(Message object) {
    int size = switch (object) {
      case Service service -> service.getSpec().getSerializedSize();
      case Config config -> config.getSpec().getSerializedSize();
      case Secret secret -> secret.getSpec().getSerializedSize();
      case Volume volume -> volume.getSpec().getSerializedSize();
      default -> 0;
    };
    return size == 0 ? 0 : Math.max(size, MIN_OBJECT_BYTES);
  }
}
