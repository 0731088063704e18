package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ToTask;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.access.Share;
import io.swarmd.model.id.ObjectId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The connections through this manager, including those that wait for their node. Thread-safe. */
final class Connections {

  /** The share of calls to nodes. They have their own limit, so that they and the users cannot crowd each other out. */
  static final String NODE_CALLS = "calls to nodes";

  private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(2);
  private static final Status TOO_MANY_CALLS =
      Status.RESOURCE_EXHAUSTED.withDescription("too many calls to nodes are open on this manager, try again later");
  private static final Status TOO_MANY =
      Status.RESOURCE_EXHAUSTED.withDescription("too many connections to tasks are open on this manager, try again later");
  private static final Status NOT_OPENED = Status.UNAVAILABLE.withDescription(
      "the node did not open the connection in time: it must reach this manager, not only the leader");
  private static final Status IDLE = Status.DEADLINE_EXCEEDED.withDescription("no data was sent for a day");
  private static final Status STOPPING = Status.UNAVAILABLE.withDescription("this manager is stopping");

  private final Environment environment;
  private final EventLoop loop;
  private final ConnectionLimits limits;
  private final Map<String, Connection> open = new ConcurrentHashMap<>();
  /** The number of open connections of each share; guarded by this. */
  private final Map<String, Integer> held = new HashMap<>();
  /** Cancelled at the end of their connection: most are calls that last a moment, and a timer waits for a day. */
  private final Map<String, Timer> idleChecks = new HashMap<>();

  Connections(Environment environment, EventLoop loop, ConnectionLimits limits) {
    this.environment = environment;
    this.loop = loop;
    this.limits = limits;
  }

  /** Adds a connection that waits for its node, and returns its id. Rejects it and returns empty if there are too many. */
  Optional<String> begin(String nodeId, String share, ToTask opening, Connection.End<FromTask> client) {
    String id = ObjectId.next(environment.random());
    if (!add(id, new Connection(nodeId, share, opening, client, environment::monotonicNanos))) {
      client.end(share.equals(NODE_CALLS) ? TOO_MANY_CALLS : TOO_MANY);
      return Optional.empty();
    }
    checkIdleLater(id);
    return Optional.of(id);
  }

  private synchronized void checkIdleLater(String id) {
    if (open.containsKey(id)) {
      idleChecks.put(id, loop.schedule(limits.idle(), () -> endIfIdle(id)));
    }
  }

  private synchronized boolean add(String id, Connection connection) {
    String share = connection.share();
    int calls = held.getOrDefault(NODE_CALLS, 0);
    int free = limits.open() - (open.size() - calls);
    boolean fits = share.equals(NODE_CALLS) ? calls < limits.calls()
        : share.isEmpty() ? free > 0 : Share.allowsMore(held.getOrDefault(share, 0), free);
    if (fits) {
      open.put(id, connection);
      held.merge(share, 1, Integer::sum);
    }
    return fits;
  }

  private synchronized Optional<Connection> remove(String id) {
    Optional<Connection> removed = Optional.ofNullable(open.remove(id));
    removed.ifPresent(connection -> held.computeIfPresent(connection.share(), (_, count) -> count == 1 ? null : count - 1));
    Optional.ofNullable(idleChecks.remove(id)).ifPresent(Timer::cancel);
    return removed;
  }

  Optional<Connection> find(String id) {
    return Optional.ofNullable(open.get(id));
  }

  /** The connection with this id, if the caller is the node that was asked for it. */
  Optional<Connection> find(String id, String caller) {
    return find(id).filter(connection -> connection.belongsTo(caller));
  }

  void end(String id, Status why) {
    remove(id).ifPresent(connection -> connection.end(why));
  }

  /**
   * Starts the timeout for the node, which has now been notified.
   *
   * @param notify notifies it again: a request is lost if the node replaces its session, as it does for each new description
   */
  void expect(String id, Runnable notify) {
    loop.schedule(limits.opening(), () -> ifWaiting(id, () -> end(id, NOT_OPENED)));
    repeatWhileWaiting(id, notify);
  }

  private void repeatWhileWaiting(String id, Runnable notify) {
    loop.schedule(REQUEST_INTERVAL, () -> ifWaiting(id, () -> {
      notify.run();
      repeatWhileWaiting(id, notify);
    }));
  }

  private void ifWaiting(String id, Runnable action) {
    find(id).filter(Connection::isWaiting).ifPresent(_ -> action.run());
  }

  private void endIfIdle(String id) {
    find(id).ifPresent(connection -> {
      if (connection.isIdleSince(environment.monotonicNanos() - limits.idle().toNanos())) {
        end(id, IDLE);
      } else {
        // An idle connection may last up to twice the limit, because only the checks measure the time.
        checkIdleLater(id);
      }
    });
  }

  void endAll() {
    open.keySet().forEach(id -> end(id, STOPPING));
  }
}
