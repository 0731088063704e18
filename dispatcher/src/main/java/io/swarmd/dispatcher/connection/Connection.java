package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.ToTask;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Joins a client with a node, on the manager that the client called. The client may be the manager itself. Thread-safe. */
final class Connection {

  /** One end of a connection. */
  interface End<T> {

    /** Delivers a message, and runs {@code next} when this end can take another. So a slow end slows the other. */
    void send(T message, Runnable next);

    /** Allows this end to send more messages. */
    default void request(int messages) {}

    void end(Status status);
  }

  /** Maximum number of unacknowledged messages to the node. */
  private static final int WINDOW = 16;
  private static final ToTask END = ToTask.newBuilder().setEnd(true).build();

  private final String nodeId;
  private final String share;
  private final ToTask opening;
  private final End<FromTask> client;
  private final LongSupplier nanos;
  private volatile Optional<End<ToTask>> node = Optional.empty();
  private volatile long lastMessageNanos;
  private boolean clientCompleted;
  private boolean closed;

  /**
   * Creates a connection that waits for its node.
   *
   * @param nodeId the node that must open the other side
   * @param share the share that it counts against; empty for admins
   * @param opening the first message to the node
   */
  Connection(String nodeId, String share, ToTask opening, End<FromTask> client, LongSupplier nanos) {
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

  boolean belongsTo(String caller) {
    return nodeId.equals(caller);
  }

  /** Joins the call of the node. Returns false if the connection has ended or is already joined. */
  synchronized boolean join(End<ToTask> side) {
    if (closed || node.isPresent()) {
      return false;
    }
    node = Optional.of(side);
    toNode(opening);
    client.request(WINDOW);
    if (clientCompleted) {
      toNode(END);
    }
    return true;
  }

  void fromClient(ToTask message) {
    lastMessageNanos = nanos.getAsLong();
    toNode(message);
  }

  /** The node's acknowledgements pace the client, not the transport. */
  private void toNode(ToTask message) {
    node.ifPresent(side -> side.send(message, () -> { }));
  }

  /** The client has closed its input, perhaps before the node was connected. It still receives output. */
  synchronized void clientCompleted() {
    clientCompleted = true;
    fromClient(END);
  }

  void fromNode(FromTask message) {
    lastMessageNanos = nanos.getAsLong();
    if (message.hasTaken()) {
      client.request(1);
      readFromNode();
    } else {
      client.send(message, this::readFromNode);
    }
  }

  private void readFromNode() {
    node.ifPresent(side -> side.request(1));
  }

  boolean isIdleSince(long earlierNanos) {
    return lastMessageNanos - earlierNanos <= 0;
  }

  /** Ends both sides, once; the client receives the status. */
  void end(Status why) {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    client.end(why);
    node.ifPresent(side -> side.end(Status.OK));
  }

  boolean isWaiting() {
    return node.isEmpty();
  }
}
