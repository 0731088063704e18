package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sends changed rows of this member to all members of the network by TCP, because UDP gossip carries only a few tasks a second.
 * Each member gets one push at a time; further changes are sent with the next. Members share the sets of changed rows, so
 * memory does not grow with the number of members.
 */
final class Pushes {

  private static final Duration COLLECT_TIME = Duration.ofMillis(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int MAX_CONCURRENT_PUSHES = 32;

  /** A member and network that need changed rows. */
  private record Target(String member, String network) {}

  /** Rows that are sent together. */
  private record Batch(String network, List<Set<RowId>> rows) {}

  private final EventLoop loop;
  private final NetworkView view;
  private final BulkSyncs syncs;
  /** Changed rows by network that are not assigned to members yet. */
  private final Map<String, Set<RowId>> changed = new HashMap<>();
  private final Map<Target, List<Set<RowId>>> waiting = new HashMap<>();
  private final Set<Target> inFlight = new HashSet<>();
  private boolean scheduled;

  Pushes(EventLoop loop, NetworkView view, BulkSyncs syncs) {
    this.loop = loop;
    this.view = view;
    this.syncs = syncs;
  }

  /** A row of this member changed. */
  void changed(String network, RowId row) {
    changed.computeIfAbsent(network, added -> new HashSet<>()).add(row);
    schedule(COLLECT_TIME);
  }

  void forget(String member) {
    waiting.keySet().removeIf(target -> target.member.equals(member));
  }

  private void schedule(Duration delay) {
    if (!scheduled) {
      scheduled = true;
      loop.schedule(delay, this::send);
    }
  }

  private void send() {
    scheduled = false;
    changed.forEach((network, rows) -> view.attachments().membersOf(network).stream()
        .filter(member -> !member.equals(view.localName()))
        .forEach(member -> waiting.computeIfAbsent(new Target(member, network), added -> new ArrayList<>()).add(rows)));
    changed.clear();
    waiting.keySet().removeIf(target -> !view.attachments().has(target.network, target.member));
    List<Target> next = waiting.keySet().stream().filter(target -> !inFlight.contains(target))
        .limit(MAX_CONCURRENT_PUSHES - inFlight.size()).toList();
    Map<Batch, List<ByteString>> messages = new HashMap<>();
    for (Target target : next) {
      Batch batch = new Batch(target.network, waiting.remove(target));
      send(target, batch, messages.computeIfAbsent(batch, this::messages));
    }
  }

  private List<ByteString> messages(Batch batch) {
    Set<RowId> ids = batch.rows.stream().flatMap(Set::stream).collect(Collectors.toSet());
    return syncs.changed(batch.network, ids.stream().map(id -> view.rows().find(batch.network, id))
        .flatMap(Optional::stream).toList());
  }

  private void send(Target target, Batch batch, List<ByteString> messages) {
    inFlight.add(target);
    syncs.send(target.member, messages).whenComplete((sent, failure) -> {
      inFlight.remove(target);
      if (failure != null) {
        waiting.computeIfAbsent(target, added -> new ArrayList<>()).addAll(0, batch.rows);
      }
      if (!waiting.isEmpty()) {
        schedule(failure == null ? Duration.ZERO : RETRY_DELAY);
      }
    });
  }
}
