package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.member.Membership;
import io.swarmd.gossip.wire.proto.BulkSyncMessage;
import io.swarmd.gossip.wire.proto.GossipMessage;
import io.swarmd.gossip.wire.proto.TableEvent;
import io.swarmd.loop.Environment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Sends rows to one member by TCP: all of them, or only the changed ones (docs/reference/gossip.md, 3.4). */
final class BulkSyncs {

  /** Members accept at most 20 MiB. */
  private static final int MAX_PART_BYTES = 4 << 20;

  private final Environment environment;
  private final NetworkView view;
  private final Membership membership;

  BulkSyncs(Environment environment, NetworkView view, Membership membership) {
    this.environment = environment;
    this.view = view;
    this.membership = membership;
  }

  /** Sends a member all rows of the common networks, and requests its own. */
  void request(String member) {
    sendAll(member, view.attachments().of(member), true);
  }

  /** Sends a member all rows of the networks it named. */
  void respond(String member, Collection<String> networks) {
    sendAll(member, networks, false);
  }

  private void sendAll(String member, Collection<String> networks, boolean expectsResponse) {
    List<String> common = networks.stream().filter(view::hasJoined).sorted().toList();
    List<ByteString> events = new ArrayList<>();
    for (String network : common) {
      // Members drop rows if they do not know that the owner is on the network.
      view.attachments().membersOf(network).forEach(owner -> events.add(view.attachment(network, owner)));
      view.rows().in(network).stream().filter(row -> !row.owner().equals(member)).filter(BulkSyncs::isSentInBulk)
          .sorted(Comparator.comparing((Row row) -> !row.owner().equals(view.localName())).thenComparing(Row::time))
          .forEach(row -> events.add(event(network, row, row.isDeleted() ? TableEvent.Type.DELETE : TableEvent.Type.CREATE)));
    }
    send(member, messages(common, events, expectsResponse));
  }

  /**
   * Whether to include the row in a bulk sync. Engines treat all rows of a bulk sync as new, so a disabled endpoint would count
   * as a new one.
   */
  static boolean isSentInBulk(Row row) {
    return row.change() != TableEvent.Type.UPDATE || !Records.isDisabled(row);
  }

  /** Creates the messages that report changed rows to the members of a network. */
  List<ByteString> changed(String network, Collection<Row> rows) {
    List<ByteString> events = new ArrayList<>();
    Stream.concat(Stream.of(view.localName()), rows.stream().map(Row::owner)).distinct()
        .filter(owner -> view.attachments().knows(network, owner))
        .forEach(owner -> events.add(view.attachment(network, owner)));
    rows.stream().sorted(Comparator.comparing(Row::time)).forEach(row -> events.add(event(network, row, row.change())));
    return messages(List.of(network), events, false);
  }

  private ByteString event(String network, Row row, TableEvent.Type type) {
    return Envelope.of(GossipMessage.Type.TABLE_EVENT, row.event(network, type, environment.monotonicNanos()));
  }

  /** Sends messages to a member, one after the other. */
  CompletableFuture<Void> send(String member, List<ByteString> messages) {
    CompletableFuture<Void> sent = membership.sendByTcp(member, messages.getFirst());
    for (ByteString message : messages.subList(1, messages.size())) {
      sent = sent.thenCompose(before -> membership.sendByTcp(member, message));
    }
    return sent;
  }

  /** Only the last part requests a response, which confirms that all parts arrived. */
  private List<ByteString> messages(List<String> networks, List<ByteString> events, boolean expectsResponse) {
    List<ByteString> messages = new ArrayList<>();
    int from = 0;
    int bytes = 0;
    for (int to = 0; to < events.size(); to++) {
      bytes += events.get(to).size();
      if (bytes > MAX_PART_BYTES && to > from) {
        messages.add(message(networks, events.subList(from, to), false));
        from = to;
        bytes = events.get(to).size();
      }
    }
    messages.add(message(networks, events.subList(from, events.size()), expectsResponse));
    return messages;
  }

  private ByteString message(List<String> networks, List<ByteString> events, boolean expectsResponse) {
    return Envelope.of(GossipMessage.Type.BULK_SYNC, BulkSyncMessage.newBuilder().setLTime(view.tableClock().time())
        .setUnsolicited(expectsResponse).setNodeName(view.localName()).addAllNetworks(networks)
        .setPayload(Envelope.compoundOf(events)).build());
  }
}
