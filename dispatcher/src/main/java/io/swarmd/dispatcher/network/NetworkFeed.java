package io.swarmd.dispatcher.network;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.WatchNetworksRequest;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.dispatcher.stream.StreamHandle;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sends nodes the state of their networks, without a transport. It uses the committed state of this manager and runs on every
 * manager, whether it leads or not. Thread-safe; its state belongs to one event loop. Nothing is computed before the first node
 * subscribes; in a cluster of Docker Engines, none ever does.
 */
public final class NetworkFeed {

  /**
   * The node id to pass to {@link #watch} for the tasks that Docker Engines must learn of, which are those on nodes that run
   * swarmd.
   */
  public static final String ENGINES = "docker-engines";

  private final Environment environment;
  private final Store store;
  private final NetworkLimits limits;
  private final EventLoop loop;
  private final Map<String, NodeStream> streams = new HashMap<>();
  private Optional<TopicUpdater> topicUpdater = Optional.empty();
  private Optional<Subscription> changes = Optional.empty();
  private boolean flushScheduled;
  private boolean ended;

  public NetworkFeed(Environment environment, Store store, NetworkLimits limits) {
    this.environment = environment;
    this.store = store;
    this.limits = limits;
    this.loop = environment.newLoop("network-feed");
  }

  /**
   * Opens the stream of a node and ends its earlier one. The first messages are complete, later ones contain changes.
   *
   * @param request has the version that the node last received from any manager; it never receives an older one. Zero if the
   *     node has just started: its settings from before may be of any version, so it receives the latest one.
   */
  public OpenStream watch(String nodeId, WatchNetworksRequest request, Outlet<NetworksMessage> outlet) {
    long knownVersion = request.getKnownVersion();
    StreamHandle handle = new StreamHandle(loop);
    loop.execute(() -> {
      if (ended || knownVersion > 0 && knownVersion <= latest().version()) {
        begin(nodeId, request, outlet, handle);
      } else {
        // This manager is behind the node, or the cluster was restored from a backup. In that case even the latest state is
        // older.
        store.readBarrier().whenComplete((reached, failure) -> loop.execute(() -> {
          if (failure == null) {
            begin(nodeId, request, outlet, handle);
          } else {
            outlet.fail(new Refusal(Refusal.Reason.BEHIND));
          }
        }));
      }
    });
    return handle;
  }

  /** The routes and keys for this manager's own proxy while there is no leader. Empty if the node has no proxy. */
  public List<NetworkChange> lastKnownProxyItems(String nodeId) {
    StoreView view = store.view();
    if (view.find(Index.TASK_BY_NODE, nodeId).stream().noneMatch(RouteProxy::is)) {
      return List.of();
    }
    Topics topics = new Topics();
    new ProxyItems(topics).replace(view);
    return List.copyOf(topics.proxy().items().all());
  }

  private TopicUpdater topicUpdater() {
    if (topicUpdater.isEmpty()) {
      Subscription subscription = store.watch(loop, new Changes());
      changes = Optional.of(subscription);
      topicUpdater = Optional.of(new TopicUpdater(subscription.start()));
    }
    return topicUpdater.get();
  }

  /** Managers would report different versions for the same state if each counted only the changes it was notified of. */
  private TopicUpdater latest() {
    TopicUpdater updater = topicUpdater();
    updater.advance(changes.orElseThrow().view());
    return updater;
  }

  private void begin(String nodeId, WatchNetworksRequest request, Outlet<NetworksMessage> outlet, StreamHandle handle) {
    if (ended) {
      outlet.complete();
    } else if (!handle.isCancelled()) {
      // A node that was upgraded has started again. It knows no version then, so the state here has its new description.
      boolean older = store.view().get(Table.NODE, nodeId).map(Node::getDescription)
          .filter(description -> description.getCanManage() && !description.getKnowsTeams()).isPresent();
      NodeStream stream =
          new NodeStream(nodeId, older, request.getKnowsPortRanges(), outlet, latest(), limits, environment, loop);
      Optional.ofNullable(streams.put(nodeId, stream)).ifPresent(NodeStream::end);
      handle.bind(stream::flush, () -> {
        streams.remove(nodeId, stream);
        stream.close();
      });
      stream.begin();
    }
  }

  /**
   * Sets the data addresses that Docker Engines announce in their gossip; managers learn them in no other way.
   *
   * @param places data addresses by an address in the network
   */
  public void dataAddresses(String networkId, Map<IpAddress, IpAddress> places) {
    loop.execute(() -> {
      if (!ended) {
        topicUpdater().dataAddresses(networkId, places, changes.orElseThrow().view());
        scheduleFlush();
      }
    });
  }

  /** Applies changes of the store to the topics and notifies the streams concerned. */
  private final class Changes implements Subscription.Watcher {

    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.CLUSTER, Table.NETWORK, Table.NODE, Table.SERVICE, Table.TASK, Table.SECRET, Table.RESOURCE);
    }

    @Override
    public boolean isWokenBy(Change<?> change, StoreView after) {
      return switch (change.object()) {
        case Task _ -> change.wasOrIs(Task.class, task -> !task.getNodeId().isEmpty());
        case Service service when change instanceof Change.Created<?> && !service.hasEndpoint() && !service.hasRollout() ->
            ProxyItems.areChangedBy(change, after);
        case Secret _, Resource _ -> ProxyItems.areChangedBy(change, after);
        default -> true;
      };
    }

    @Override
    public void onChanges(ChangeSet changeSet) {
      topicUpdater().apply(changeSet);
      scheduleFlush();
    }

    @Override
    public void onResync(StoreView view) {
      topicUpdater().replace(view);
      scheduleFlush();
    }
  }

  /** Flushes after the change sets that have already arrived, so that they are sent together. */
  private void scheduleFlush() {
    if (!flushScheduled) {
      flushScheduled = true;
      loop.execute(() -> {
        flushScheduled = false;
        topicUpdater().topics().pendingChanges().notifyStreams(nodeId -> Optional.ofNullable(streams.get(nodeId)))
            .forEach(NodeStream::flush);
      });
    }
  }

  /** Ends all streams and rejects new ones, because this manager is stopping. Nodes connect to another one. */
  public void endStreams() {
    loop.execute(() -> {
      ended = true;
      changes.ifPresent(Subscription::close);
      List.copyOf(streams.values()).forEach(NodeStream::end);
      streams.clear();
    });
  }
}
