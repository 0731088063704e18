package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ToTask;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.access.Share;
import io.swarmd.model.id.ObjectId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The connections through this manager, including those that wait for their node. Thread-safe. */
final class Connections {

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

  Connections(Environment environment, ConnectionLimits limits) {
    this.environment = environment;
    this.loop = environment.newLoop("task-connections");
    this.limits = limits;
  }

  /** Adds a connection that waits for its node, and returns its id. Refuses it and returns empty if there are too many. */
  Optional<String> begin(String nodeId, String share, ToTask opening, ConnectionEnd<FromTask> client) {
    if (open.size() >= limits.open() || !share.isEmpty() && !Share.allowsMore(
        open.values().stream().filter(other -> other.share().equals(share)).count(), limits.open() - open.size())) {
      client.fail(TOO_MANY);
      return Optional.empty();
    }
    String id = ObjectId.next(environment.random());
    Connection connection = new Connection(nodeId, share, opening, client, environment::monotonicNanos);
    open.put(id, connection);
    loop.schedule(limits.idle(), () -> endIfIdle(id));
    return Optional.of(id);
  }

  Optional<Connection> find(String id) {
    return Optional.ofNullable(open.get(id));
  }

  /** The connection with this id, if the caller is the node that was asked for it. */
  Optional<Connection> find(String id, String caller) {
    return find(id).filter(connection -> connection.isOf(caller));
  }

  void end(String id, Status why) {
    Optional.ofNullable(open.remove(id)).ifPresent(connection -> connection.end(why));
  }

  /** Starts the time limit for the node, which has now been asked. */
  void expect(String id) {
    loop.schedule(limits.opening(), () -> find(id).filter(Connection::isWaiting).ifPresent(late -> end(id, NOT_OPENED)));
  }

  private void endIfIdle(String id) {
    find(id).ifPresent(connection -> {
      if (connection.isIdleSince(environment.monotonicNanos() - limits.idle().toNanos())) {
        end(id, IDLE);
      } else {
        // An idle connection may last up to twice the limit, because only the checks measure the time.
        loop.schedule(limits.idle(), () -> endIfIdle(id));
      }
    });
  }

  void endAll() {
    open.keySet().forEach(id -> end(id, STOPPING));
  }
}
