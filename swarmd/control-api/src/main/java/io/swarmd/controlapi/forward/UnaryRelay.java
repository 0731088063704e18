package io.swarmd.controlapi.forward;

import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.swarmd.controlapi.call.LeaderAbsence;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Forwards a unary call to the leader. If the leader cannot be reached, or another manager takes over and the old leader does
 * not answer, the call is repeated as its {@link Repeatability} allows. The new leader may be this manager.
 */
final class UnaryRelay<Q, R> extends ServerCall.Listener<Q> {

  /**
   * How to start the call.
   *
   * @param open opens a call to a member
   * @param headers created again for each attempt
   * @param startHere starts the call on this manager
   */
  record CallFactory<Q, R>(BiFunction<Member, Delivery, ClientCall<Q, R>> open, Supplier<Metadata> headers,
      Function<ServerCall<Q, R>, ServerCall.Listener<Q>> startHere) {}

  /** How long to wait for the old leader after a change: it still answers earlier calls if it only handed over. */
  static final Duration LAST_ANSWER = Duration.ofSeconds(1);

  /** Without a quorum, no new leader ends the wait for a silent one. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

  /** A leader that hands over rejects writes until its successor is elected. It is asked once per tick. */
  static final int MAX_REJECTIONS = 50;

  /** Not UNAVAILABLE, which invites clients to retry. */
  private static final Status OUTCOME_UNKNOWN = Status.UNKNOWN.withDescription(ReasonCode.OUTCOME_UNKNOWN
      + "the leader did not confirm the change; check whether it was applied before you repeat it");

  private final ServerCall<Q, R> inbound;
  private final CallFactory<Q, R> factory;
  private final LeaderSearch search;
  private final PendingRelays relays;
  private final Member firstLeader;
  private final Context context = Context.current();
  private Q request;
  private boolean repeated;
  private int rejections;
  private volatile boolean mayBeApplied;
  private volatile ClientCall<Q, R> outbound;
  private volatile ServerCall.Listener<Q> here;
  private volatile boolean cancelled;

  private UnaryRelay(ServerCall<Q, R> inbound, CallFactory<Q, R> factory, LeaderSearch search, PendingRelays relays,
      Member firstLeader) {
    this.inbound = new SimpleForwardingServerCall<>(inbound) {
      /** A later attempt may have failed because an earlier one succeeded. */
      @Override
      public void close(Status status, Metadata trailers) {
        if (mayBeApplied && !status.isOk() && !ReasonCode.OUTCOME_UNKNOWN.name().equals(trailers.get(ReasonTrailer.KEY))) {
          super.close(OUTCOME_UNKNOWN, ReasonTrailer.of(ReasonCode.OUTCOME_UNKNOWN.name()));
        } else {
          super.close(status, trailers);
        }
      }
    };
    this.factory = factory;
    this.search = search;
    this.relays = relays;
    this.firstLeader = firstLeader;
  }

  static <Q, R> UnaryRelay<Q, R> start(
      ServerCall<Q, R> inbound, CallFactory<Q, R> factory, LeaderSearch search, PendingRelays relays, Member leader) {
    inbound.request(2); // the second request detects callers that send more than one message
    return new UnaryRelay<>(inbound, factory, search, relays, leader);
  }

  @Override
  public void onMessage(Q message) {
    request = message;
  }

  @Override
  public void onHalfClose() {
    if (request == null) {
      inbound.close(Status.INTERNAL.withDescription("the call ended without a request"), new Metadata());
    } else {
      send(firstLeader);
    }
  }

  @Override
  public void onCancel() {
    cancelled = true;
    ClientCall<Q, R> open = outbound;
    if (open != null) {
      open.cancel("the caller has left", null);
    }
    notifyLocalListener(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    notifyLocalListener(ServerCall.Listener::onComplete);
  }

  private void notifyLocalListener(Consumer<ServerCall.Listener<Q>> event) {
    ServerCall.Listener<Q> listener = here;
    if (listener != null) {
      event.accept(listener);
    }
  }

  private void send(Member leader) {
    Delivery delivery = new Delivery();
    ClientCall<Q, R> call = factory.open.apply(leader, delivery);
    outbound = call;
    Answer answer = new Answer(leader, call, delivery);
    call.start(answer, factory.headers.get());
    call.request(2);
    call.sendMessage(request);
    call.halfClose();
    relays.add(answer, leader);
    if (LeaderProxy.asksForStatuses(inbound)) {
      search.after(STATUS_TIMEOUT, answer::timeOut);
    }
    if (answer.closed) {
      relays.remove(answer);
    }
  }

  private void failed(Member leader, Delivery.Outcome outcome, Status status, Metadata trailers) {
    Repeatability kind = Repeatability.of(inbound.getMethodDescriptor(), request);
    boolean isRejected = outcome == Delivery.Outcome.NOT_LEADER;
    mayBeApplied |= (outcome == Delivery.Outcome.UNKNOWN && kind != Repeatability.IDEMPOTENT)
        || (isRejected && kind == Repeatability.EXTERNAL);
    boolean mayRepeat = switch (outcome) {
      case NOT_SENT -> !repeated;
      case NOT_LEADER -> kind != Repeatability.EXTERNAL && rejections < MAX_REJECTIONS;
      case UNKNOWN -> !repeated && (kind == Repeatability.IDEMPOTENT || kind == Repeatability.CONDITIONAL);
      case FINAL -> !repeated && kind == Repeatability.IDEMPOTENT && status.getCode() == Status.Code.UNAVAILABLE;
    };
    if (cancelled || !mayRepeat) {
      inbound.close(status, trailers);
    } else if (isRejected) {
      rejections++;
      search.after(LeaderAbsence.TICK, () -> repeat(leader));
    } else {
      repeated = true;
      repeat(leader);
    }
  }

  private void repeat(Member unreachable) {
    search.findAfter(unreachable, LeaderProxy.searchFor(inbound, () -> cancelled, target -> context.run(() -> sendTo(target))));
  }

  private void sendTo(Target target) {
    switch (target) {
      case Target.There there -> send(there.leader());
      case Target.Here _ -> {
        here = factory.startHere.apply(inbound);
        here.onReady();
        here.onMessage(request);
        here.onHalfClose();
      }
    }
  }

  /** Receives the leader's response. */
  private final class Answer extends ClientCall.Listener<R> implements PendingRelays.Relay {

    private final Member leader;
    private final ClientCall<Q, R> call;
    private final Delivery delivery;
    private Metadata headers = new Metadata();
    private R message;
    private volatile boolean givenUp;
    private volatile boolean timedOut;
    private volatile boolean closed;

    Answer(Member leader, ClientCall<Q, R> call, Delivery delivery) {
      this.delivery = delivery;
      this.leader = leader;
      this.call = call;
    }

    void timeOut() {
      if (!closed) {
        timedOut = true;
        call.cancel("the leader does not respond", null);
      }
    }

    @Override
    public void onLeaderChange() {
      search.after(LAST_ANSWER, () -> {
        if (!closed) {
          givenUp = true;
          call.cancel("another manager leads", null);
        }
      });
    }

    @Override
    public void onHeaders(Metadata received) {
      headers = received;
    }

    @Override
    public void onMessage(R received) {
      message = received;
    }

    @Override
    public void onClose(Status ended, Metadata trailers) {
      closed = true;
      relays.remove(this);
      if (timedOut && !ended.isOk() && !cancelled) {
        context.run(() -> sendTo(new Target.Here()));
        return;
      }
      if (ended.isOk()) {
        inbound.sendHeaders(headers);
        inbound.sendMessage(message);
        inbound.close(ended, trailers);
      } else {
        boolean isOvertaken = givenUp && ended.getCode() == Status.Code.CANCELLED;
        failed(leader, delivery.outcome(ended, trailers), isOvertaken ? StreamRelay.OVERTAKEN : LostConnection.normalized(ended),
            trailers);
      }
    }
  }
}
