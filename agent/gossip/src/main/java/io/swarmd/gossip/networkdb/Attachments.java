package io.swarmd.gossip.networkdb;

import io.swarmd.gossip.wire.proto.NetworkEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tracks which networks each member has joined. */
final class Attachments {

  /** Longer than for deleted rows, so that no such row comes back with its owner. */
  private static final Duration RETENTION = Row.TOMBSTONE_RETENTION.plusSeconds(25);

  /** The last message of a member about a network. */
  private record Attachment(long time, boolean left, long sinceNanos) {}

  private final Map<String, Map<String, Attachment>> byNetwork = new HashMap<>();

  /**
   * Stores a join or leave of a member, if it is newer than the known one. Returns whether it was.
   *
   * @param left whether the member left the network
   */
  boolean apply(String network, String member, long time, boolean left, long nowNanos) {
    Attachment known = byNetwork.getOrDefault(network, Map.of()).get(member);
    if (known == null ? left : known.time >= time) {
      return false;
    }
    byNetwork.computeIfAbsent(network, added -> new HashMap<>()).put(member, new Attachment(time, left, nowNanos));
    return true;
  }

  boolean has(String network, String member) {
    Attachment known = byNetwork.getOrDefault(network, Map.of()).get(member);
    return known != null && !known.left;
  }

  /** Whether a join or leave of the member is stored. */
  boolean knows(String network, String member) {
    return byNetwork.getOrDefault(network, Map.of()).containsKey(member);
  }

  /** The Lamport time at which the member joined the network. */
  long time(String network, String member) {
    return byNetwork.get(network).get(member).time;
  }

  /** The members of a network. */
  Set<String> membersOf(String network) {
    return byNetwork.getOrDefault(network, Map.of()).entrySet().stream().filter(entry -> !entry.getValue().left)
        .map(Map.Entry::getKey).collect(Collectors.toSet());
  }

  /** The networks of a member. */
  Set<String> of(String member) {
    return byNetwork.keySet().stream().filter(network -> has(network, member)).collect(Collectors.toSet());
  }

  void forget(String member) {
    byNetwork.values().forEach(members -> members.remove(member));
  }

  void expire(long nowNanos) {
    byNetwork.values().forEach(members -> members.values()
        .removeIf(known -> known.left && nowNanos - known.sinceNanos > RETENTION.toNanos()));
    byNetwork.values().removeIf(Map::isEmpty);
  }

  List<NetworkEntry> all() {
    List<NetworkEntry> entries = new ArrayList<>();
    byNetwork.forEach((network, members) -> members.forEach((member, known) -> entries.add(NetworkEntry.newBuilder()
        .setNetworkId(network).setNodeName(member).setLTime(known.time).setLeaving(known.left).build())));
    return entries;
  }
}
