package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.member.Delegate;
import io.swarmd.gossip.member.Membership;
import io.swarmd.gossip.member.Transport;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.proto.GossipMessage;
import io.swarmd.gossip.wire.proto.NetworkPushPull;
import io.swarmd.gossip.wire.proto.NodeEvent;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A gossip member with Docker's network tables. All methods must be called on the event loop. */
public final class NetworkDb implements Delegate {

  private static final Duration SYNC_INTERVAL = Duration.ofSeconds(30);
  /**
   * How long to wait between the two leave messages. Members that have received the first no longer request rows from this one.
   */
  private static final Duration LEAVE_DELAY = Duration.ofMillis(200);

  private final Environment environment;
  private final EventLoop loop;
  private final NetworkView view;
  private final Membership membership;
  private final BulkSyncs syncs;
  private final FirstSyncs firstSyncs;
  private final Pushes pushes;
  private final Reintroductions reintroductions;
  private final OwnRows ownRows;
  private final ListenerUpdates report;
  private final Inbox inbox;
  private final Map<String, Announcements> announcements = new HashMap<>();

  /** @param name must not have been used before, see {@link Names} */
  public NetworkDb(Environment environment, EventLoop loop, String name, Address address, Transport transport,
      GossipListener listener) {
    this.environment = environment;
    this.loop = loop;
    this.view = new NetworkView(name);
    this.membership = new Membership(environment, loop, name, address, transport, this);
    this.syncs = new BulkSyncs(environment, view, membership);
    this.pushes = new Pushes(loop, view, syncs);
    this.reintroductions = new Reintroductions();
    this.ownRows = new OwnRows(environment, view, pushes::changed);
    this.report = new ListenerUpdates(environment, loop, view, listener);
    this.firstSyncs = new FirstSyncs(loop, environment.random(), view, syncs::request,
        network -> announcements.get(network).ready());
    this.inbox = new Inbox(environment, view, membership, new Relay(environment, loop, view, membership), syncs,
        firstSyncs, report);
  }

  public Membership membership() {
    return membership;
  }

  NetworkView view() {
    return view;
  }

  public void start() {
    membership.start();
    loop.schedule(SYNC_INTERVAL, this::syncWithRandomMembers);
  }

  /** See {@link io.swarmd.gossip.Gossip#announce}. */
  public void announce(Map<String, AnnouncedNetwork> networks) {
    networks.forEach((network, wanted) -> {
      if (!view.hasJoined(network)) {
        join(network);
      }
      announcements.get(network).setDesired(wanted);
    });
    List.copyOf(announcements.keySet()).stream().filter(network -> !networks.containsKey(network))
        .forEach(network -> announcements.get(network).leave());
  }

  private void join(String network) {
    announcements.put(network, new Announcements(environment, loop, ownRows, network, this::leave));
    attach(network, false);
    firstSyncs.joined(network);
    report.changed(network);
  }

  private void leave(String network) {
    announcements.remove(network);
    firstSyncs.left(network);
    attach(network, true);
    view.rows().forgetOthers(network, view.localName());
  }

  private void attach(String network, boolean left) {
    view.attachments().apply(network, view.localName(), view.networkClock().next(), left, environment.monotonicNanos());
    membership.broadcast("network/" + view.localName() + "/" + network, view.attachment(network, view.localName()));
  }

  /** Exchanges rows with one random member of each network. One exchange can cover several networks. */
  private void syncWithRandomMembers() {
    loop.schedule(SYNC_INTERVAL, this::syncWithRandomMembers);
    long now = environment.monotonicNanos();
    view.rows().expire(now);
    view.attachments().expire(now);
    Set<String> left = new HashSet<>(view.joinedNetworks());
    while (!left.isEmpty()) {
      String network = left.iterator().next();
      List<String> members = view.attachments().membersOf(network).stream().filter(name -> !name.equals(view.localName()))
          .toList();
      left.remove(network);
      if (!members.isEmpty()) {
        String member = members.get(environment.random().nextInt(members.size()));
        syncs.request(member);
        left.removeAll(view.attachments().of(member));
      }
    }
  }

  /** Announces that this member leaves. It must keep running for another half second. */
  public void leave() {
    membership.broadcast("node/" + view.localName(), Envelope.of(GossipMessage.Type.NODE_EVENT, NodeEvent.newBuilder()
        .setType(NodeEvent.Type.LEAVE).setLTime(view.networkClock().next()).setNodeName(view.localName()).build()));
    loop.schedule(LEAVE_DELAY, membership::leave);
  }

  @Override
  public void joined(String name, Address address) {
    inbox.joined(name);
    report.joined(name, address);
    reintroductions.joined(name);
  }

  @Override
  public void failed(String name) {
    report.failed(name);
    inbox.forget(name);
    pushes.forget(name);
    reintroductions.failed(name);
  }

  @Override
  public void left(String name) {
    inbox.forget(name);
    pushes.forget(name);
    report.left(name);
    reintroductions.left(name);
  }

  @Override
  public void declaredDead() {
    view.joinedNetworks().forEach(network -> attach(network, false));
    firstSyncs.restart();
  }

  @Override
  public void received(ByteString content) {
    inbox.handle(content);
  }

  @Override
  public ByteString state(boolean join) {
    if (join) {
      view.joinedNetworks().forEach(network -> view.attachments().apply(network, view.localName(),
          view.networkClock().next(), false, environment.monotonicNanos()));
    }
    NetworkPushPull state = NetworkPushPull.newBuilder().setLTime(view.networkClock().time())
        .addAllNetworks(view.attachments().all()).setNodeName(view.localName()).build();
    return Envelope.of(GossipMessage.Type.PUSH_PULL, state);
  }

  @Override
  public Optional<String> merge(ByteString state) {
    try {
      return Optional.of(inbox.merge(NetworkPushPull.parseFrom(GossipMessage.parseFrom(state).getData())));
    } catch (InvalidProtocolBufferException garbage) {
      return Optional.empty();
    }
  }

  /**
   * Sends the rows again between members that had lost each other. Both have dropped the other's rows, and Engines exchange
   * them again only in a random bulk sync, which may take minutes.
   */
  private final class Reintroductions {

    /**
     * When to send the rows: once all members know that the lost one is back, and again for late ones. Before that, they would
     * drop the rows.
     */
    private static final List<Duration> RESEND_DELAYS = List.of(Duration.ofSeconds(2), Duration.ofSeconds(6));

    private final Set<String> lost = new HashSet<>();

    void failed(String member) {
      lost.add(member);
    }

    void left(String member) {
      lost.remove(member);
    }

    void joined(String member) {
      if (lost.remove(member)) {
        RESEND_DELAYS.forEach(delay -> loop.schedule(delay, () -> resendRows(member)));
      }
    }

    private void resendRows(String member) {
      List<String> common = view.attachments().of(member).stream().filter(view::hasJoined).toList();
      if (!common.isEmpty()) {
        syncs.respond(member, common);
      }
      common.forEach(network -> view.rows().in(network).stream()
          .filter(row -> row.owner().equals(member) && BulkSyncs.isSentInBulk(row))
              .forEach(row -> pushes.changed(network, row.id())));
    }
  }
}
