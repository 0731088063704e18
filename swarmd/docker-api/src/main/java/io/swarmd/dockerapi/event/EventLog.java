package io.swarmd.dockerapi.event;

import com.google.protobuf.Timestamp;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Meta;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Object;
import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.Version;
import io.swarmd.api.Volume;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps the last events of the cluster that this node's manager saw, for past and live queries. There are none while the node is
 * no manager.
 */
public final class EventLog implements AutoCloseable {

  /** Limit of kept events; a listener that falls further behind misses some. */
  private static final int MAX = 1024;
  /** The labels of one object may have hundreds of kilobytes. */
  private static final long MAX_BYTES = 4 << 20;
  /** How often the manager is asked who the leader is, while somebody listens or after a node has changed. */
  private static final long POLL_MILLIS = 2000;
  private static final int QUICK_POLLS = 5;
  private static final long IDLE_POLL_MILLIS = 30_000;
  private static final long PATIENCE_MILLIS = 5000;
  private static final int ALL = WatchActionKind.WATCH_ACTION_CREATE_VALUE | WatchActionKind.WATCH_ACTION_UPDATE_VALUE
      | WatchActionKind.WATCH_ACTION_REMOVE_VALUE;

  /** @param next the number after the last event */
  record Part(List<ClusterEvent> events, long next) {}

  private final Managers managers;
  private final Supplier<CompletableFuture<Void>> nextChange;
  private final long patienceMillis;
  private final Context.CancellableContext watching = Context.ROOT.withCancellation();
  private final Deque<ClusterEvent> events = new ArrayDeque<>();
  private long bytes;
  /** How many events were dropped. */
  private long dropped;
  private Version last = Version.getDefaultInstance();
  private boolean following;
  private long tries;
  private int catchingUp;
  private int listeners;
  private int quickPolls;

  private EventLog(Managers managers, Supplier<CompletableFuture<Void>> nextChange, long patienceMillis) {
    this.managers = managers;
    this.nextChange = nextChange;
    this.patienceMillis = patienceMillis;
  }

  /** @param nextChange its result completes when a failed watch is worth another try */
  public static EventLog start(Managers managers, Supplier<CompletableFuture<Void>> nextChange) {
    return start(managers, nextChange, PATIENCE_MILLIS);
  }

  /** @param patienceMillis how long {@link #catchUp} waits at most */
  static EventLog start(Managers managers, Supplier<CompletableFuture<Void>> nextChange, long patienceMillis) {
    EventLog log = new EventLog(managers, nextChange, patienceMillis);
    Thread.ofVirtual().name("cluster-events").start(log.watching.wrap(log::watch));
    Thread.ofVirtual().name("manager-events").start(log.watching.wrap(log::poll));
    return log;
  }

  private void poll() {
    ManagerChanges changes = new ManagerChanges(managers);
    try {
      while (!watching.isCancelled()) {
        add(changes.poll(ClusterEvent.nanos(Instant.now())));
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        awaitReasonToPoll();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void awaitReasonToPoll() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(IDLE_POLL_MILLIS);
    while (listeners == 0 && quickPolls == 0 && !watching.isCancelled() && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    quickPolls = Math.max(0, quickPolls - 1);
  }

  private void watch() {
    while (!watching.isCancelled()) {
      CompletableFuture<Void> change = nextChange.get();
      try {
        for (Iterator<WatchMessage> messages = managers.watch().watch(request()); messages.hasNext(); ) {
          add(messages.next());
        }
      } catch (StatusRuntimeException broken) {
        if (broken.getStatus().getCode() == Status.Code.UNKNOWN) {
          // The manager no longer has changes from this version on: start again with the present.
          last = Version.getDefaultInstance();
        }
      } catch (Failure noManager) {
        last = Version.getDefaultInstance();
      }
      rest(change);
    }
  }

  /** Waits before the next attempt; {@link #catchUp} ends the wait early. */
  private synchronized void rest(CompletableFuture<Void> change) {
    following = false;
    tries++;
    notifyAll();
    var _ = change.thenRunAsync(this::wakeUp, Thread::startVirtualThread);
    try {
      while (catchingUp == 0 && !change.isDone() && !watching.isCancelled()) {
        wait();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void wakeUp() {
    notifyAll();
  }

  /**
   * Waits until the watch runs, if this node has a manager. So a user who makes the node a manager sees the events of his next
   * commands.
   */
  public synchronized void catchUp() {
    // An attempt that is under way may have started before there was a manager, but the next one has not.
    long enough = tries + 2;
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMillis);
    catchingUp++;
    notifyAll();
    try {
      for (long left = patienceMillis; !following && tries < enough && left > 0;
          left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
        wait(left);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      catchingUp--;
    }
  }

  private WatchRequest request() {
    WatchRequest.Builder request = WatchRequest.newBuilder().setIncludeOldObject(true);
    for (String kind : List.of("service", "node", "network", "secret", "config", "volume")) {
      request.addEntries(WatchRequest.WatchEntry.newBuilder().setKind(kind).setActionValue(ALL));
    }
    return last.getIndex() == 0 ? request.build() : request.setResumeFrom(last).build();
  }

  private synchronized void add(WatchMessage message) {
    if (!following || message.getEventsList().stream().anyMatch(event -> event.getObject().hasNode())) {
      quickPolls = QUICK_POLLS;
    }
    following = true;
    long now = ClusterEvent.nanos(Instant.now());
    if (message.hasVersion()) {
      last = message.getVersion();
    }
    add(message.getEventsList().stream().flatMap(event -> EventTable.of(event, now).stream()).toList());
  }

  private synchronized void add(List<ClusterEvent> more) {
    events.addAll(more);
    bytes += more.stream().mapToLong(ClusterEvent::bytes).sum();
    while (events.size() > MAX || (bytes > MAX_BYTES && events.size() > 1)) {
      bytes -= events.remove().bytes();
      dropped++;
    }
    notifyAll();
  }

  /** Returns the number of the next event. */
  synchronized long next() {
    return dropped + events.size();
  }

  /**
   * Returns the events from a number on; blocks until there is one.
   *
   * @param timeoutMillis the timeout
   */
  synchronized Part from(long number, long timeoutMillis) throws InterruptedException {
    if (number >= next() && timeoutMillis > 0) {
      if (listeners++ == 0) {
        notifyAll();
      }
      try {
        wait(timeoutMillis);
      } finally {
        listeners--;
      }
    }
    return new Part(events.stream().skip(Math.max(0, number - dropped)).toList(), next());
  }

  @Override
  public void close() {
    watching.cancel(null);
    wakeUp();
  }

  /**
   * Detects changes of the leader and of the managers' reachability. They are not stored in objects, so they cannot be watched,
   * and the managers are asked regularly.
   */
  static final class ManagerChanges {

    private static final ListNodesRequest MANAGERS = ListNodesRequest.newBuilder()
        .setFilters(ListNodesRequest.Filters.newBuilder().addRoles(NodeRole.MANAGER)).build();

    private final Managers managers;
    private Map<String, Node> before = Map.of();

    ManagerChanges(Managers managers) {
      this.managers = managers;
    }

    /** Returns the changes since the last call; none while there is no leader, who alone knows. */
    List<ClusterEvent> poll(long now) {
      try {
        return compare(managers.control().listNodes(MANAGERS).getNodesList(), now);
      } catch (Failure | StatusRuntimeException nobodyKnows) {
        return List.of();
      }
    }

    List<ClusterEvent> compare(List<Node> nodes, long now) {
      List<ClusterEvent> events = new ArrayList<>();
      Map<String, Node> after = new HashMap<>();
      for (Node node : nodes) {
        if (node.hasManagerStatus()) {
          after.put(node.getId(), node);
          Changes<Node> changes = new Changes<>(before.getOrDefault(node.getId(), node), node);
          changes.addIfChanged("leader", each -> Boolean.toString(each.getManagerStatus().getLeader()));
          changes.addIfChanged("reachability", each -> Changes.word(each.getManagerStatus().getReachability()));
          if (!changes.changedValues().isEmpty()) {
            Map<String, String> attributes = new TreeMap<>(changes.changedValues());
            attributes.put("name", EventTable.name(node));
            events.add(new ClusterEvent("node", "update", node.getId(), attributes,
                node.getSpec().getAnnotations().getLabelsMap(), now));
          }
        }
      }
      before = after;
      return events;
    }
  }

  /** Converts changes of objects to events. */
  static final class EventTable {

    private EventTable() {}

    /**
     * Returns an event; empty for changes that managers made by themselves, such as allocated addresses.
     *
     * @param now in nanoseconds since 1970, for deleted objects, which have no time of their own
     */
    static Optional<ClusterEvent> of(WatchMessage.Event event, long now) {
      Object object = event.getObject();
      if (isUpdate(event) && asked(event.getOldObject()).equals(asked(object))) {
        return Optional.empty();
      }
      return switch (object.getObjectCase()) {
        case SERVICE -> Optional.of(event(event, "service", object.getService().getId(), object.getService().getMeta(),
            object.getService().getSpec().getAnnotations(), now, service(event)));
        case NODE -> Optional.of(event(event, "node", object.getNode().getId(), object.getNode().getMeta(),
            object.getNode().getSpec().getAnnotations().toBuilder().setName(name(object.getNode())).build(), now,
            node(event)));
        case NETWORK -> Optional.of(event(event, "network", object.getNetwork().getId(), object.getNetwork().getMeta(),
            object.getNetwork().getSpec().getAnnotations(), now, Map.of()));
        case SECRET -> Optional.of(event(event, "secret", object.getSecret().getId(), object.getSecret().getMeta(),
            object.getSecret().getSpec().getAnnotations(), now, Map.of()));
        case CONFIG -> Optional.of(event(event, "config", object.getConfig().getId(), object.getConfig().getMeta(),
            object.getConfig().getSpec().getAnnotations(), now, Map.of()));
        case VOLUME -> Optional.of(event(event, "volume", object.getVolume().getId(), object.getVolume().getMeta(),
            object.getVolume().getSpec().getAnnotations(), now, volume(event)));
        default -> Optional.empty();
      };
    }

    /** Removes what managers add to an object by themselves. */
    private static Object asked(Object object) {
      Object.Builder asked = object.toBuilder();
      switch (object.getObjectCase()) {
        case SERVICE -> asked.getServiceBuilder().clearMeta().clearEndpoint();
        case NETWORK -> asked.getNetworkBuilder().clearMeta().clearDriverState().clearIpam();
        case NODE -> asked.getNodeBuilder().clearMeta().clearAttachment().clearAttachments().clearReleasedAddresses();
        // That a volume is to be removed is no event, as with the other objects. The removal is.
        case VOLUME -> asked.setVolume(Volume.newBuilder().setId(object.getVolume().getId()).setSpec(object.getVolume().getSpec()));
        default -> { }
      }
      return asked.build();
    }

    static String name(Node node) {
      String own = node.getSpec().getAnnotations().getName();
      return own.isEmpty() ? node.getDescription().getHostname() : own;
    }

    private static ClusterEvent event(WatchMessage.Event event, String type, String id, Meta meta, Annotations annotations,
        long now, Map<String, String> changes) {
      Map<String, String> attributes = new TreeMap<>(changes);
      attributes.put("name", annotations.getName());
      Map<String, String> labels = annotations.getLabelsMap();
      return switch (event.getAction()) {
        case WATCH_ACTION_CREATE -> new ClusterEvent(type, "create", id, attributes, labels, nanos(meta.getCreatedAt()));
        case WATCH_ACTION_REMOVE -> new ClusterEvent(type, "remove", id, attributes, labels, now);
        default -> new ClusterEvent(type, "update", id, attributes, labels, nanos(meta.getUpdatedAt()));
      };
    }

    private static long nanos(Timestamp time) {
      return ClusterEvent.nanos(WireTime.instant(time));
    }

    private static boolean isUpdate(WatchMessage.Event event) {
      return event.getAction() == WatchActionKind.WATCH_ACTION_UPDATE && event.hasOldObject();
    }

    private static Map<String, String> service(WatchMessage.Event event) {
      if (!isUpdate(event)) {
        return Map.of();
      }
      Changes<Service> changes = new Changes<>(event.getOldObject().getService(), event.getObject().getService());
      changes.addIfChanged("replicas", service -> service.getSpec().hasReplicated()
          ? Long.toUnsignedString(service.getSpec().getReplicated().getReplicas()) : "");
      changes.addIfChanged("image", service -> service.getSpec().getTask().getContainer().getImage());
      changes.addIfChanged("updatestate", service -> service.getUpdateStatus().getState() == UpdateStatus.UpdateState.UNKNOWN
          ? "" : Changes.word(service.getUpdateStatus().getState()));
      return changes.changedValues();
    }

    private static Map<String, String> volume(WatchMessage.Event event) {
      Map<String, String> attributes = new TreeMap<>();
      if (isUpdate(event)) {
        Changes<Volume> changes = new Changes<>(event.getOldObject().getVolume(), event.getObject().getVolume());
        changes.addIfChanged("availability", volume -> Changes.word(volume.getSpec().getAvailability()));
        attributes.putAll(changes.changedValues());
      }
      attributes.put("driver", event.getObject().getVolume().getSpec().getDriver().getName());
      return attributes;
    }

    private static Map<String, String> node(WatchMessage.Event event) {
      if (!isUpdate(event)) {
        return Map.of();
      }
      Changes<Node> changes = new Changes<>(event.getOldObject().getNode(), event.getObject().getNode());
      changes.addIfChanged("state", node -> Changes.word(node.getStatus().getState()));
      changes.addIfChanged("availability", node -> Changes.word(node.getSpec().getAvailability()));
      changes.addIfChanged("role", node -> Changes.word(node.getRole()));
      return changes.changedValues();
    }
  }
}
