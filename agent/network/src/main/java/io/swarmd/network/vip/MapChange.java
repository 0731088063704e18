package io.swarmd.network.vip;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.NetworkNamespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The difference between two sets of map entries, grouped by virtual IP. */
final class MapChange {

  /** Limits a request so that it fits into the socket's buffer. */
  private static final int MAX_ENTRIES_PER_REQUEST = 3_000;

  private record Part(List<MapEntry> removed, List<MapEntry> put) {
    Part() {
      this(new ArrayList<>(), new ArrayList<>());
    }

    int size() {
      return removed.size() + put.size();
    }
  }

  private final Map<IpAddress, Part> parts = new LinkedHashMap<>();

  MapChange(Collection<MapEntry> before, Collection<MapEntry> after) {
    if (before.isEmpty()) {
      after.forEach(entry -> part(entry).put().add(entry));
      return;
    }
    Set<MapEntry> there = new HashSet<>(before);
    Set<MapEntry> wanted = new HashSet<>(after);
    before.stream().filter(entry -> !wanted.contains(entry)).forEach(entry -> part(entry).removed().add(entry));
    after.stream().filter(entry -> !there.contains(entry)).forEach(entry -> part(entry).put().add(entry));
  }

  private Part part(MapEntry entry) {
    return parts.computeIfAbsent(entry.address(), virtual -> new Part());
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  /** Writes the changes to the kernel. The entries of one virtual IP go into a single request, which may also contain others. */
  void write(NetworkNamespace namespace, boolean ipv4) {
    Part step = new Part();
    for (Part part : parts.values()) {
      if (step.size() > 0 && step.size() + part.size() > MAX_ENTRIES_PER_REQUEST) {
        namespace.changeMaps(VipRules.TABLE, ipv4, step.removed(), step.put());
        step = new Part();
      }
      step.removed().addAll(part.removed());
      step.put().addAll(part.put());
    }
    if (step.size() > 0) {
      namespace.changeMaps(VipRules.TABLE, ipv4, step.removed(), step.put());
    }
  }
}
