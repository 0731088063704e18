package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.member.Broadcasts;
import io.swarmd.gossip.member.Membership;
import io.swarmd.gossip.wire.Envelopes;
import io.swarmd.gossip.wire.proto.TableEvent;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Gossips changed rows to a few random members of their network at a time. It has no timer while nothing waits. */
final class Relay {

  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration COLLECT_TIME = Duration.ofMillis(10);
  private static final int FANOUT = 3;
  /** The maximum overhead in bytes of each event, and of the whole message. */
  private static final int OVERHEAD = 8;
  /** If more events than this wait, rows from a bulk sync are not gossiped. The next bulk sync delivers them. */
  private static final int MAX_BACKLOG = 500;

  private final Environment environment;
  private final EventLoop loop;
  private final NetworkView view;
  private final Membership membership;
  private final Map<String, Broadcasts> byNetwork = new HashMap<>();
  private boolean running;

  Relay(Environment environment, EventLoop loop, NetworkView view, Membership membership) {
    this.environment = environment;
    this.loop = loop;
    this.view = view;
    this.membership = membership;
  }

  /** @param message the event wrapped with its type */
  void enqueue(TableEvent event, ByteString message, boolean bulk) {
    Broadcasts waiting = byNetwork.computeIfAbsent(event.getNetworkId(), added -> new Broadcasts());
    if ((bulk && waiting.size() >= MAX_BACKLOG) || message.size() > Envelopes.MAX_PACKET_BYTES - 2 * OVERHEAD) {
      return;
    }
    waiting.add(event.getTableName() + "/" + event.getKey(), message.toByteArray());
    if (!running) {
      running = true;
      loop.schedule(COLLECT_TIME, this::round);
    }
  }

  private void round() {
    byNetwork.forEach(this::send);
    byNetwork.values().removeIf(Broadcasts::isEmpty);
    running = !byNetwork.isEmpty();
    if (running) {
      loop.schedule(INTERVAL, this::round);
    }
  }

  private void send(String network, Broadcasts waiting) {
    List<String> members = new ArrayList<>(view.attachments().membersOf(network));
    members.remove(view.localName());
    Collections.shuffle(members, Random.from(environment.random()));
    // Without other members the events are dropped.
    int listeners = Math.max(1, Math.min(FANOUT, members.size()));
    for (int i = 0; i < listeners && !waiting.isEmpty(); i++) {
      List<ByteString> events = waiting.next(Envelopes.MAX_PACKET_BYTES - OVERHEAD, OVERHEAD, members.size() + 1).stream()
          .map(ByteString::copyFrom).toList();
      if (!events.isEmpty() && i < members.size()) {
        membership.sendTo(members.get(i), Envelope.compoundOf(events));
      }
    }
  }
}
