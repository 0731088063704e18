package io.swarmd.controlapi.forward;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import java.util.Set;

/** Traces how far one attempt of a forwarded call got. Its status does not tell: transport and leader use the same codes. */
final class Delivery extends ClientStreamTracer {

  /** What a failed attempt means. */
  enum Outcome {
    NOT_SENT,
    /** The receiver does not lead, and stored nothing. */
    NOT_LEADER,
    /** It may have been applied, or still may be. */
    UNKNOWN,
    /** The leader's own error, or the end of the caller's deadline. */
    FINAL
  }

  private static final Set<Status.Code> TRANSPORT_CODES =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.CANCELLED, Status.Code.INTERNAL, Status.Code.UNKNOWN);

  private volatile boolean sent;
  private volatile boolean answered;

  CallOptions addTo(CallOptions options) {
    return options.withStreamTracerFactory(new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
        return Delivery.this;
      }
    });
  }

  @Override
  public void streamCreated(Attributes transport, Metadata headers) {
    sent = true;
  }

  @Override
  public void inboundTrailers(Metadata trailers) {
    answered = true;
  }

  Outcome outcome(Status failure, Metadata trailers) {
    // A cancellation can overtake an answer that has just arrived.
    if ((!answered && TRANSPORT_CODES.contains(failure.getCode())) || failure.getCode() == Status.Code.CANCELLED) {
      return sent ? Outcome.UNKNOWN : Outcome.NOT_SENT;
    }
    String reason = trailers.get(ReasonTrailer.KEY);
    if (ReasonCode.NOT_LEADER.name().equals(reason)) {
      return Outcome.NOT_LEADER;
    }
    return ReasonCode.OUTCOME_UNKNOWN.name().equals(reason) ? Outcome.UNKNOWN : Outcome.FINAL;
  }
}
