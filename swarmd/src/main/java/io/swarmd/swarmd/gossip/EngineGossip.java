package io.swarmd.swarmd.gossip;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.ca.ClusterObject;
import io.swarmd.dispatcher.network.NetworkFeed;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.gossip.Gossip;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.gossip.GossipListener;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This manager's membership in the gossip of Docker Engines, whether it leads or not. Engines find each other at the managers'
 * addresses, and learn here about tasks on swarmd nodes. Starts with the first Engine in the cluster.
 */
public final class EngineGossip implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(EngineGossip.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** Starts a gossip member. */
  @FunctionalInterface
  public interface Starter {
    /**
     * @param besideEngine whether a Docker Engine of the cluster runs on this machine: it needs the default port, and others look
     *     for it there
     * @param listener receives what Engines announce
     * @throws IOException when its port is in use
     */
    Gossip start(boolean besideEngine, GossipListener listener) throws IOException;
  }

  private final EventLoop loop;
  private final Store store;
  private final NetworkFeed feed;
  /** The Engines' addresses, by node id. */
  private final Map<String, IpAddress> known = new HashMap<>();
  private final GossipMembership membership;
  private Optional<Subscription> cluster = Optional.empty();
  private Optional<Gossip> member = Optional.empty();
  private Optional<OpenStream> stream = Optional.empty();
  private boolean closed;

  public EngineGossip(Environment environment, Store store, NetworkFeed feed, Starter start) {
    this.loop = environment.newLoop("engine-gossip");
    this.store = store;
    this.feed = feed;
    this.membership = new GossipMembership(loop, start, () -> new EngineNewsListener(feed::dataAddresses),
        () -> reconcile(store.view()));
  }

  public EngineGossip start() {
    loop.execute(this::catchUp);
    return this;
  }

  /** After a start this manager's state may be outdated, and Engines no longer accept its old gossip keys. */
  private void catchUp() {
    store.readBarrier().whenComplete((reached, failure) -> loop.execute(() -> {
      if (closed) {
        return;
      }
      if (failure != null) {
        loop.schedule(RETRY_INTERVAL, this::catchUp);
        return;
      }
      Subscription subscription = store.watch(loop, new ClusterWatch());
      cluster = Optional.of(subscription);
      follow(subscription.start());
    }));
  }

  private final class ClusterWatch implements Subscription.Watcher {

    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.CLUSTER, Table.NODE);
    }

    @Override
    public void onChanges(ChangeSet changes) {
      boolean news = false;
      for (Change<?> change : changes.changes()) {
        news |= !(change.object() instanceof Node node) || trackNode(node, change instanceof Change.Deleted<?>);
      }
      if (news) {
        reconcile(changes.after());
      }
    }

    @Override
    public void onResync(StoreView view) {
      follow(view);
    }
  }

  private void follow(StoreView view) {
    known.clear();
    view.all(Table.NODE).forEach(node -> trackNode(node, false));
    reconcile(view);
  }

  /** Returns whether the set of Engines changed. */
  private boolean trackNode(Node node, boolean deleted) {
    Optional<IpAddress> now = deleted ? Optional.empty() : Engines.addressOf(node);
    Optional<IpAddress> before =
        Optional.ofNullable(now.isPresent() ? known.put(node.getId(), now.get()) : known.remove(node.getId()));
    return !now.equals(before);
  }

  private void reconcile(StoreView view) {
    Engines engines = new Engines(Set.copyOf(known.values()));
    if (closed || engines.addresses().isEmpty()) {
      leave();
      return;
    }
    switchMember(membership.memberFor(engines));
    member.ifPresent(gossip -> {
      ClusterObject.in(view).ifPresent(object -> gossip.keys(GossipKeys.of(object.getNetworkBootstrapKeysList())));
      gossip.engines(engines.addresses());
    });
  }

  /** Sends all current entries to a newly started member. */
  private void switchMember(Optional<Gossip> next) {
    if (!next.equals(member)) {
      stream.ifPresent(OpenStream::cancel);
      stream = next.map(this::watch);
      member = next;
    }
  }

  private void leave() {
    switchMember(Optional.empty());
    membership.end();
  }

  private OpenStream watch(Gossip gossip) {
    return feed.watch(NetworkFeed.ENGINES, WatchNetworksRequest.newBuilder().setKnowsPortRanges(true).build(),
        new NetworksOutlet(gossip));
  }

  /** Receives the networks with Engines from this manager's feed. */
  private final class NetworksOutlet implements Outlet<NetworksMessage> {

    private final Gossip gossip;
    private final Announcements announcements = new Announcements();
    private ClusterNetworks received = ClusterNetworks.NOTHING;

    NetworksOutlet(Gossip gossip) {
      this.gossip = gossip;
    }

    @Override
    public boolean ready() {
      return true;
    }

    @Override
    public void send(NetworksMessage message) {
      loop.execute(() -> {
        received = received.after(message);
        if (!message.getMore()) {
          gossip.announce(announcements.update(received));
        }
      });
    }

    /** The manager stops. */
    @Override
    public void complete() {}

    /** As after a start without other managers: until this manager is up to date, Engines keep what they know. */
    @Override
    public void fail(Refusal reason) {
      log.info("Docker Engines get no updates of their networks yet: {}", reason.getMessage());
      loop.schedule(RETRY_INTERVAL, () -> {
        if (member.filter(gossip::equals).isPresent()) {
          stream = Optional.of(watch(gossip));
        }
      });
    }
  }

  @Override
  public void close() {
    loop.execute(() -> {
      closed = true;
      cluster.ifPresent(Subscription::close);
      leave();
      loop.close();
    });
  }
}
