package io.swarmd.controlapi.forward;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.swarmd.store.group.ManagerGroup.Member;

/**
 * Forwards a streaming call to the leader, one message at a time in each direction, so that flow control works. A broken stream
 * is not repeated; its caller reconnects.
 */
final class StreamRelay<Q, R> extends ServerCall.Listener<Q> implements PendingRelays.Relay {

  static final Status OVERTAKEN = Status.UNAVAILABLE.withDescription("the leader has changed");

  private final ServerCall<Q, R> inbound;
  private final ClientCall<Q, R> outbound;
  private final PendingRelays relays;
  private final Object sending = new Object();
  private volatile boolean overtaken;
  private volatile boolean closed;
  private boolean requestHeldBack;
  private boolean answerHeldBack;

  private StreamRelay(ServerCall<Q, R> inbound, ClientCall<Q, R> outbound, PendingRelays relays) {
    this.inbound = inbound;
    this.outbound = outbound;
    this.relays = relays;
  }

  /** @param relays contain the relay from now until it ends */
  static <Q, R> StreamRelay<Q, R> start(ServerCall<Q, R> inbound, ClientCall<Q, R> outbound, Metadata headers,
      PendingRelays relays, Member leader) {
    StreamRelay<Q, R> relay = new StreamRelay<>(inbound, outbound, relays);
    outbound.start(relay.new Answers(), headers);
    relays.add(relay, leader);
    if (relay.closed) {
      relays.remove(relay);
    }
    inbound.request(1);
    outbound.request(1);
    return relay;
  }

  @Override
  public void onLeaderChange() {
    synchronized (sending) {
      overtaken = true;
      outbound.cancel("another manager leads", null);
    }
  }

  /** Ignores messages after the call was cancelled. */
  private void send(Runnable sent) {
    synchronized (sending) {
      if (!overtaken) {
        sent.run();
      }
    }
  }

  @Override
  public void onMessage(Q message) {
    send(() -> outbound.sendMessage(message));
    synchronized (this) {
      requestHeldBack = !outbound.isReady();
      if (requestHeldBack) {
        return;
      }
    }
    inbound.request(1);
  }

  @Override
  public void onHalfClose() {
    send(outbound::halfClose);
  }

  @Override
  public void onCancel() {
    outbound.cancel("the caller has left", null);
  }

  @Override
  public void onReady() {
    synchronized (this) {
      if (!answerHeldBack) {
        return;
      }
      answerHeldBack = false;
    }
    outbound.request(1);
  }

  /** Receives the leader's responses. */
  private final class Answers extends ClientCall.Listener<R> {

    @Override
    public void onHeaders(Metadata headers) {
      inbound.sendHeaders(headers);
    }

    @Override
    public void onMessage(R message) {
      inbound.sendMessage(message);
      synchronized (StreamRelay.this) {
        answerHeldBack = !inbound.isReady();
        if (answerHeldBack) {
          return;
        }
      }
      outbound.request(1);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      closed = true;
      relays.remove(StreamRelay.this);
      inbound.close(overtaken ? OVERTAKEN : LostConnection.normalized(status), trailers);
    }

    @Override
    public void onReady() {
      synchronized (StreamRelay.this) {
        if (!requestHeldBack) {
          return;
        }
        requestHeldBack = false;
      }
      inbound.request(1);
    }
  }
}
