package io.swarmd.web.live;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Meta;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Object;
import io.swarmd.api.RaftMemberStatus.Reachability;
import io.swarmd.api.Version;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ReadObjectsPart;
import io.swarmd.api.v1.ReadObjectsRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.access.Rights;
import io.swarmd.proto.CallingUser;
import io.swarmd.web.access.WebCaller;
import io.swarmd.web.entry.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Watches the swarm for browsers, and only while there are any: once for all of them, or under an access policy once for each
 * user. The manager decides what each watch gets, so nothing is filtered here. Thread-safe.
 */
public final class LiveSwarm implements AutoCloseable {

  /** Limit of browsers that watch at the same time. */
  public static final int MAX_VIEWERS = 100;
  /** Limit of watches, as each holds what its user sees of the swarm. */
  public static final int MAX_WATCHES = 50;

  /** The key of a browser's watch. A new policy gets new watches, so no data from the old one is retained. */
  private record Reader(User user, Optional<AccessPolicy> policy) {

    /**
     * Viewers share a placeholder user, whose permissions no policy changes. Others share nothing: the next policy may grant one
     * of them more, and the manager applies it before this server is notified.
     */
    static Reader of(WebCaller caller) {
      if (caller.policy().isEmpty()) {
        return new Reader(CallingUser.UNKNOWN, Optional.empty());
      }
      Rights rights = caller.rights();
      return new Reader(rights.seesAll() && !rights.admin() && rights.teams().isEmpty()
          ? User.newBuilder().setWay(User.Way.VIEWER_LISTENER).build()
          : caller.user().toBuilder().clearAddress().clearLoginId().build(),
          caller.rules());
    }
  }

  private static final class Running {

    private final LiveUpdates updates;
    private final Watcher watcher;
    private int viewers;
    private long joins;

    Running(LiveUpdates updates, Watcher watcher) {
      this.updates = updates;
      this.watcher = watcher;
    }
  }

  private final Managers managers;
  private final String pageInfo;
  private final Duration linger;
  /** The oldest first. */
  private final Map<Reader, Running> running = new LinkedHashMap<>();
  private int viewers;

  /**
   * @param managers clients whose calls carry no user
   * @param pageInfo details of this page, in JSON
   * @param linger how long to keep watching without browsers, as a reload disconnects only briefly
   */
  public LiveSwarm(Managers managers, String pageInfo, Duration linger) {
    this.managers = managers;
    this.pageInfo = pageInfo;
    this.linger = linger;
  }

  /** Adds a browser, until {@link #leave}; empty when there are too many. */
  synchronized Optional<LiveUpdates> join(WebCaller caller) {
    Reader reader = Reader.of(caller);
    unused().stream().filter(other -> running.get(other).watcher.context.isCancelled()).forEach(this::end);
    if (!running.containsKey(reader) && running.size() >= MAX_WATCHES) {
      unused().stream().findFirst().ifPresent(this::end);
    }
    if (viewers >= MAX_VIEWERS || (!running.containsKey(reader) && running.size() >= MAX_WATCHES)) {
      return Optional.empty();
    }
    Running watch = running.computeIfAbsent(reader, first -> {
      LiveUpdates updates = new LiveUpdates(caller.rights());
      updates.setSwarmItem("page", pageInfo);
      return new Running(updates, Watcher.start(managers.as(reader.user), updates, caller.rights().seesAll()));
    });
    viewers++;
    watch.viewers++;
    watch.joins++;
    return Optional.of(watch.updates);
  }

  private List<Reader> unused() {
    return running.entrySet().stream().filter(one -> one.getValue().viewers == 0).map(Map.Entry::getKey).toList();
  }

  synchronized void leave(WebCaller caller) {
    Reader reader = Reader.of(caller);
    Running watch = running.get(reader);
    viewers--;
    if (watch != null && --watch.viewers == 0) {
      long last = watch.joins;
      CompletableFuture.delayedExecutor(linger.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(() -> stopIfUnused(reader, watch, last));
    }
  }

  private synchronized void stopIfUnused(Reader reader, Running watch, long last) {
    if (watch.joins == last && running.remove(reader, watch)) {
      watch.watcher.close();
    }
  }

  private void end(Reader reader) {
    running.remove(reader).watcher.close();
  }

  /** Returns the past tasks of a service as JSON, by task id, the newest first. */
  public List<Map.Entry<String, String>> past(WebCaller caller, String serviceId) {
    return read(caller, state -> state.history().ofService(serviceId));
  }

  /** Returns the addresses of all tasks of a service or on a network: by task, then by network. */
  public Map<String, Map<String, String>> addresses(WebCaller caller, String serviceOrNetworkId) {
    return read(caller, state -> state.history().addresses(serviceOrNetworkId));
  }

  private <R> R read(WebCaller caller, Function<LiveState, R> reading) {
    Optional<Running> now;
    synchronized (this) {
      now = Optional.ofNullable(running.get(Reader.of(caller)));
    }
    return now.orElseThrow(() -> new Failure(503, "no live connection to the swarm: open the page first")).updates.read(reading);
  }

  @Override
  public synchronized void close() {
    List.copyOf(running.keySet()).forEach(this::end);
  }

  /**
   * Watches the swarm through this node's manager. It reads all objects from the manager's own copy, which needs no leader, and
   * then watches for changes. After an error it starts over. No object says who the leader is, so the manager is asked each
   * second.
   */
  private static final class Watcher implements AutoCloseable {

    private static final List<String> KINDS = List.of("node", "service", "task", "network", "secret", "config", "volume");
    private static final int ALL_ACTIONS = 7;
    private static final long RETRY_MILLIS = 300;
    private static final long POLL_MILLIS = 1000;
    private static final long RESPONSE_TIMEOUT_SECONDS = 3;
    private static final ListNodesRequest MANAGERS = ListNodesRequest.newBuilder()
        .setFilters(ListNodesRequest.Filters.newBuilder().addRoles(NodeRole.MANAGER)).build();

    private final Managers managers;
    private final LiveUpdates updates;
    private final StatusPoller statuses;
    private final boolean seesAll;
    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private String leader = "";

    private Watcher(Managers managers, LiveUpdates updates, boolean seesAll) {
      this.seesAll = seesAll;
      this.statuses = new StatusPoller(managers, updates);
      this.managers = managers;
      this.updates = updates;
    }

    static Watcher start(Managers managers, LiveUpdates updates, boolean seesAll) {
      Watcher watcher = new Watcher(managers, updates, seesAll);
      Thread.ofVirtual().name("web-publish").start(updates::publish);
      Thread.ofVirtual().name("web-changes").start(watcher.context.wrap(watcher::follow));
      Thread.ofVirtual().name("web-managers").start(watcher.context.wrap(watcher::pollManagers));
      Thread.ofVirtual().name("web-statuses").start(watcher.context.wrap(watcher::pollStatuses));
      return watcher;
    }

    private void follow() {
      while (!context.isCancelled()) {
        try (Context.CancellableContext attempt = context.withCancellation()) {
          attempt.run(this::watch);
        } catch (StatusRuntimeException broken) {
          reportError(reason(broken));
          stopIfDenied(broken);
        } catch (Failure noManager) {
          reportError(noManager.getMessage());
        }
        pause(RETRY_MILLIS);
      }
    }

    private void watch() {
      for (Iterator<WatchMessage> messages = managers.watch().watch(request(read())); messages.hasNext(); ) {
        WatchMessage message = messages.next();
        updates.change(state -> state.applyChanges(message.getEventsList(), Instant.now()));
        statuses.swarmChanged();
        if (!seesAll && message.getEventsList().stream().anyMatch(Watcher::mayChangeOwner)) {
          return;
        }
      }
    }

    /** A service that moves between teams takes its tasks along, but they have no events. So everything is read again. */
    private static boolean mayChangeOwner(WatchMessage.Event event) {
      Meta meta = event.getObject().getService().getMeta();
      return event.getObject().hasService() && (event.getAction() == WatchActionKind.WATCH_ACTION_REMOVE
          || (event.getAction() == WatchActionKind.WATCH_ACTION_CREATE && !meta.getCreatedAt().equals(meta.getUpdatedAt())));
    }

    /** The policy has changed, so this watch's streams end. Each retry would add an audit log entry. */
    private void stopIfDenied(StatusRuntimeException refused) {
      if (refused.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
        context.cancel(null);
      }
    }

    /** Reads all objects and returns their version. */
    private long read() {
      long version = 0;
      List<Object> objects = new ArrayList<>();
      for (Iterator<ReadObjectsPart> parts = ReplicaGrpc.newBlockingStub(managers.channel().get())
          .withMaxInboundMessageSize(Integer.MAX_VALUE)
          .readObjects(ReadObjectsRequest.newBuilder().addAllKinds(KINDS).build()); parts.hasNext(); ) {
        ReadObjectsPart part = parts.next();
        version = part.getVersion();
        objects.addAll(part.getObjectsList());
      }
      updates.change(state -> state.replaceAll(objects));
      updates.setSwarmItem("link", new Entry().number("since", Instant.now().getEpochSecond()).toString());
      return version;
    }

    private static WatchRequest request(long version) {
      WatchRequest.Builder request = WatchRequest.newBuilder().setResumeFrom(Version.newBuilder().setIndex(version));
      KINDS.forEach(kind -> request.addEntriesBuilder().setKind(kind).setActionValue(ALL_ACTIONS));
      return request.build();
    }

    private void reportError(String why) {
      if (!context.isCancelled()) {
        updates.setSwarmItem("link", new Entry().text("trouble", why).toString());
      }
    }

    private static String reason(StatusRuntimeException broken) {
      String description = broken.getStatus().getDescription();
      return description == null ? "it returned " + broken.getStatus().getCode() : description;
    }

    private void pollManagers() {
      while (!context.isCancelled()) {
        try {
          show(managers.control().withDeadlineAfter(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS).listNodes(MANAGERS)
              .getNodesList());
          pause(POLL_MILLIS);
        } catch (StatusRuntimeException noLeader) {
          updates.setSwarmItem("managers", new Entry().text("trouble", reason(noLeader)).toString());
          stopIfDenied(noLeader);
          pause(RETRY_MILLIS);
        } catch (Failure noManager) {
          pause(POLL_MILLIS);
        }
      }
    }

    private void pollStatuses() {
      while (!context.isCancelled()) {
        statuses.tick();
        pause(StatusPoller.TICK_MILLIS);
      }
    }

    private void show(List<Node> nodes) {
      List<Node> unreachable =
          nodes.stream().filter(node -> node.getManagerStatus().getReachability() == Reachability.UNREACHABLE).toList();
      Entry entry = new Entry().texts("unreachable", unreachable.stream().map(Node::getId).toList());
      nodes.stream().filter(node -> node.getManagerStatus().getLeader()).findFirst().ifPresent(leading -> {
        entry.text("leader", leading.getId());
        if (!leader.isEmpty() && !leader.equals(leading.getId())) {
          updates.change(state -> state.newLeader(leading, Instant.now()));
        }
        leader = leading.getId();
      });
      updates.setSwarmItem("managers", entry.toString());
    }

    private static void pause(long millis) {
      try {
        TimeUnit.MILLISECONDS.sleep(millis);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void close() {
      context.cancel(null);
      updates.end();
    }
  }
}
