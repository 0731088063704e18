package io.swarmd.controlapi.forward;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.swarmd.controlapi.call.LeaderAbsence;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A unary call that the leader answers itself. If it hands over meanwhile, the call starts again as its {@link Repeatability}
 * allows, so that the leader's own clients fare no worse than those of a follower.
 */
final class LocalAttempt<Q, R> extends ForwardingServerCallListener<Q> {

  private final ServerCall<Q, R> inbound;
  private final Supplier<ServerCall.Listener<Q>> startAgain;
  private final LeaderSearch search;
  private final Context context = Context.current();
  private volatile ServerCall.Listener<Q> current;
  private volatile Q request;

  private LocalAttempt(ServerCall<Q, R> inbound, Supplier<ServerCall.Listener<Q>> startAgain, LeaderSearch search) {
    this.inbound = inbound;
    this.startAgain = startAgain;
    this.search = search;
  }

  /** @param startAgain looks for the leader, and starts the inbound call there */
  static <Q, R> ServerCall.Listener<Q> start(ServerCall<Q, R> inbound,
      Function<ServerCall<Q, R>, ServerCall.Listener<Q>> startHere, Supplier<ServerCall.Listener<Q>> startAgain,
      LeaderSearch search) {
    LocalAttempt<Q, R> attempt = new LocalAttempt<>(inbound, startAgain, search);
    attempt.current = startHere.apply(new SimpleForwardingServerCall<>(inbound) {
      @Override
      public void close(Status status, Metadata trailers) {
        attempt.ended(status, trailers);
      }
    });
    return attempt;
  }

  @Override
  protected ServerCall.Listener<Q> delegate() {
    return current;
  }

  @Override
  public void onMessage(Q message) {
    request = message;
    super.onMessage(message);
  }

  private void ended(Status status, Metadata trailers) {
    if (!status.isOk() && mayRepeat(trailers.get(ReasonTrailer.KEY))) {
      search.after(LeaderAbsence.TICK, context.wrap(this::repeat));
    } else {
      inbound.close(status, trailers);
    }
  }

  private boolean mayRepeat(String reason) {
    if (request == null) {
      return false;
    }
    Repeatability kind = Repeatability.of(inbound.getMethodDescriptor(), request);
    return ReasonCode.NOT_LEADER.name().equals(reason) ? kind != Repeatability.EXTERNAL
        : ReasonCode.OUTCOME_UNKNOWN.name().equals(reason) && kind == Repeatability.IDEMPOTENT;
  }

  private void repeat() {
    if (!inbound.isCancelled()) {
      current = startAgain.get();
      current.onReady();
      current.onMessage(request);
      current.onHalfClose();
    }
  }
}
