package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.gossip.member.Membership;
import io.swarmd.gossip.wire.proto.BulkSyncMessage;
import io.swarmd.gossip.wire.proto.CompoundMessage;
import io.swarmd.gossip.wire.proto.GossipMessage;
import io.swarmd.gossip.wire.proto.NetworkEntry;
import io.swarmd.gossip.wire.proto.NetworkEvent;
import io.swarmd.gossip.wire.proto.NetworkPushPull;
import io.swarmd.gossip.wire.proto.NodeEvent;
import io.swarmd.gossip.wire.proto.TableEvent;
import io.swarmd.loop.Environment;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles messages from other members, stores what is new, and passes it on (docs/reference/gossip.md, 3.3). */
final class Inbox {

  private static final Logger log = LoggerFactory.getLogger(Inbox.class);
  private static final int MAX_LEAVERS = 1000;

  private final Environment environment;
  private final NetworkView view;
  private final Membership membership;
  private final Relay relay;
  private final BulkSyncs syncs;
  private final FirstSyncs firstSyncs;
  private final ListenerUpdates report;
  /** The Lamport times at which members left, for the most recent ones. */
  private final Map<String, Long> leavers = new LinkedHashMap<>() {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
      return size() > MAX_LEAVERS;
    }
  };

  Inbox(Environment environment, NetworkView view, Membership membership, Relay relay, BulkSyncs syncs,
      FirstSyncs firstSyncs,
      ListenerUpdates report) {
    this.environment = environment;
    this.view = view;
    this.membership = membership;
    this.relay = relay;
    this.syncs = syncs;
    this.firstSyncs = firstSyncs;
    this.report = report;
  }

  void handle(ByteString message) {
    read(message, envelope -> {
      if (envelope.getType() == GossipMessage.Type.BULK_SYNC) {
        bulkSync(BulkSyncMessage.parseFrom(envelope.getData()));
      } else {
        events(envelope, message, false);
      }
    });
  }

  /**
   * Handles one event or a compound of several.
   *
   * @param bulk whether they are part of a bulk sync
   */
  private void events(GossipMessage envelope, ByteString message, boolean bulk) throws InvalidProtocolBufferException {
    if (envelope.getType() == GossipMessage.Type.COMPOUND) {
      for (CompoundMessage.SimpleMessage part : CompoundMessage.parseFrom(envelope.getData()).getMessagesList()) {
        read(part.getPayload(), event -> event(event, part.getPayload(), bulk));
      }
    } else {
      event(envelope, message, bulk);
    }
  }

  private void event(GossipMessage envelope, ByteString message, boolean bulk) throws InvalidProtocolBufferException {
    ByteString content = envelope.getData();
    switch (envelope.getType()) {
      case NODE_EVENT -> node(NodeEvent.parseFrom(content), message);
      case NETWORK_EVENT -> network(NetworkEvent.parseFrom(content), message, bulk);
      case TABLE_EVENT -> table(TableEvent.parseFrom(content), message, bulk);
      default -> log.debug("{} is not an event", envelope.getType());
    }
  }

  /** Handles a parsed message. */
  private interface Reader {

    void read(GossipMessage envelope) throws InvalidProtocolBufferException;
  }

  private static void read(ByteString message, Reader reader) {
    try {
      reader.read(GossipMessage.parseFrom(message));
    } catch (InvalidProtocolBufferException garbage) {
      log.debug("a message about networks cannot be read: {}", garbage.getMessage());
    }
  }

  private void node(NodeEvent event, ByteString message) {
    String name = event.getNodeName();
    view.networkClock().witness(event.getLTime());
    boolean news = event.getLTime() > leavers.getOrDefault(name, 0L) && !name.equals(view.localName());
    if (event.getType() == NodeEvent.Type.LEAVE && news) {
      forget(name);
      leavers.put(name, event.getLTime());
      report.left(name);
      membership.broadcast("node/" + name, message);
    }
  }

  private void network(NetworkEvent event, ByteString message, boolean bulk) {
    if (handle(event)) {
      membership.broadcast("network/" + event.getNodeName() + "/" + event.getNetworkId(), message);
      if (!bulk && view.hasJoined(event.getNetworkId())) {
        firstSyncs.newcomer(event.getNodeName());
      } else {
        firstSyncs.membersChanged();
      }
    }
  }

  private boolean handle(NetworkEvent event) {
    String member = event.getNodeName();
    String network = event.getNetworkId();
    boolean left = event.getType() == NetworkEvent.Type.LEAVE;
    view.networkClock().witness(event.getLTime());
    if (member.equals(view.localName()) || membership.find(member).isEmpty() || leavers.containsKey(member)
        || !view.attachments().apply(network, member, event.getLTime(), left, environment.monotonicNanos())) {
      return false;
    }
    if (left) {
      view.rows().deleteAll(network, member, environment.monotonicNanos());
      report.changed(network);
    }
    return true;
  }

  private void table(TableEvent event, ByteString message, boolean bulk) {
    String network = event.getNetworkId();
    view.tableClock().witness(event.getLTime());
    boolean counts = !event.getNodeName().equals(view.localName()) && view.hasJoined(network)
        && view.attachments().has(network, event.getNodeName());
    if (counts && view.rows().apply(event, bulk, environment.monotonicNanos())) {
      if (Names.isEngine(event.getNodeName())) {
        report.changed(network);
      }
      if (firstSyncs.isReady(network)) {
        relay.enqueue(event, message, bulk);
      }
    }
  }

  /** Responds at once, because containers may be waiting. */
  private void bulkSync(BulkSyncMessage sync) {
    String member = sync.getNodeName();
    view.tableClock().witness(sync.getLTime());
    read(sync.getPayload(), rows -> events(rows, sync.getPayload(), true));
    if (sync.getUnsolicited()) {
      syncs.respond(member, sync.getNetworksList());
    }
    firstSyncs.onResponse(member, sync.getNetworksList());
    report.synced(member, sync.getNetworksList());
  }

  /** Merges the networks of other members. Returns the name of the sender. */
  String merge(NetworkPushPull state) {
    view.networkClock().witness(state.getLTime());
    boolean news = false;
    for (NetworkEntry entry : state.getNetworksList()) {
      NetworkEvent.Type type = entry.getLeaving() ? NetworkEvent.Type.LEAVE : NetworkEvent.Type.JOIN;
      news |= handle(NetworkEvent.newBuilder().setType(type).setLTime(entry.getLTime()).setNodeName(entry.getNodeName())
          .setNetworkId(entry.getNetworkId()).build());
    }
    if (news) {
      firstSyncs.membersChanged();
    }
    return state.getNodeName();
  }

  /** A member has joined, or is back. */
  void joined(String name) {
    leavers.remove(name);
  }

  /** A member has left or failed. */
  void forget(String name) {
    view.attachments().forget(name);
    view.rows().forget(name).forEach(report::changed);
    firstSyncs.forget(name);
  }
}
