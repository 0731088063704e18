package io.swarmd.gossip.member;

import io.swarmd.gossip.wire.Envelopes;
import io.swarmd.gossip.wire.Message;
import io.swarmd.gossip.wire.MessageWriter;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.List;

/** Gossips messages to a few random members at a time. It has no timer while the queue is empty. */
final class GossipQueue {

  private static final Duration INTERVAL = Duration.ofMillis(200);
  /** How long to collect messages before the first is sent. */
  private static final Duration COLLECT_TIME = Duration.ofMillis(10);
  private static final int FANOUT = 3;

  private final Environment environment;
  private final EventLoop loop;
  private final Roster roster;
  private final Transport transport;
  private final Broadcasts waiting = new Broadcasts();
  private boolean running;

  GossipQueue(Environment environment, EventLoop loop, Roster roster, Transport transport) {
    this.environment = environment;
    this.loop = loop;
    this.roster = roster;
    this.transport = transport;
  }

  /** @param subject a new message replaces an older one with the same subject */
  void add(String subject, Message message) {
    waiting.add(subject, MessageWriter.datagram(message));
    if (!running) {
      running = true;
      loop.schedule(COLLECT_TIME, this::round);
    }
  }

  /** Includes members that failed recently, so that they can refute it. */
  private void round() {
    long now = environment.monotonicNanos();
    for (Contact listener : roster.sample(FANOUT, contact -> !MemberStates.isExpired(contact, now))) {
      List<byte[]> messages = waiting.next(Envelopes.MAX_PACKET_BYTES, Envelopes.OVERHEAD, roster.size());
      if (!messages.isEmpty()) {
        transport.send(listener.address(), Envelopes.compound(messages));
      }
    }
    running = !waiting.isEmpty() && roster.size() > 1;
    if (running) {
      loop.schedule(INTERVAL, this::round);
    }
  }
}
