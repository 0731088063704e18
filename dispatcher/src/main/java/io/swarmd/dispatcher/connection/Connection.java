package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ToTask;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A connection between a client and a task, on the manager that the client called. It waits for the node and then joins both
 * calls. Thread-safe.
 */
final class Connection {

  /** Maximum number of unacknowledged messages to the node. */
  private static final int WINDOW = 16;
  private static final ToTask END = ToTask.newBuilder().setEnd(true).build();

  private final String nodeId;
  private final String share;
  private final ToTask opening;
  private final ConnectionEnd<FromTask> client;
  private final LongSupplier nanos;
  private volatile Optional<ConnectionEnd<ToTask>> node = Optional.empty();
  private volatile long lastMessageNanos;
  private boolean clientCompleted;
  private boolean over;

  /**
   * Creates a connection that waits for its node.
   *
   * @param nodeId the node that must open the other side
   * @param share whose share it takes; empty for admins and managers
   * @param opening the first message to the node
   */
  Connection(String nodeId, String share, ToTask opening, ConnectionEnd<FromTask> client, LongSupplier nanos) {
    this.nodeId = nodeId;
    this.share = share;
    this.opening = opening;
    this.client = client;
    this.nanos = nanos;
    this.lastMessageNanos = nanos.getAsLong();
  }

  String share() {
    return share;
  }

  boolean isOf(String caller) {
    return nodeId.equals(caller);
  }

  /** Joins the call of the node. Returns false if the connection has ended. */
  synchronized boolean join(ConnectionEnd<ToTask> side) {
    if (over) {
      return false;
    }
    client.setPeer(side);
    node = Optional.of(side);
    side.send(opening);
    client.request(WINDOW);
    if (clientCompleted) {
      side.send(END);
    }
    return true;
  }

  void fromClient(ToTask message) {
    lastMessageNanos = nanos.getAsLong();
    node.ifPresent(side -> side.send(message));
  }

  /** The client has closed its input, perhaps before the node was connected. It still receives output. */
  synchronized void clientCompleted() {
    clientCompleted = true;
    fromClient(END);
  }

  void fromNode(FromTask message) {
    lastMessageNanos = nanos.getAsLong();
    if (message.hasTaken()) {
      client.request();
      node.ifPresent(ConnectionEnd::request);
    } else {
      client.send(message);
    }
  }

  boolean isIdleSince(long earlierNanos) {
    return lastMessageNanos - earlierNanos <= 0;
  }

  /** Ends both sides, once; the client receives the status. */
  void end(Status why) {
    synchronized (this) {
      if (over) {
        return;
      }
      over = true;
    }
    if (why.isOk()) {
      client.complete();
    } else {
      client.fail(why);
    }
    node.ifPresent(ConnectionEnd::complete);
  }

  boolean isWaiting() {
    return node.isEmpty();
  }
}
