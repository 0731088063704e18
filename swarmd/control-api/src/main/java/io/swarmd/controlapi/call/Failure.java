package io.swarmd.controlapi.call;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts exceptions to gRPC errors. Those without a status of their own become UNKNOWN (control sheet, 1.5). */
public final class Failure {

  private static final Logger log = LoggerFactory.getLogger(Failure.class);

  private Failure() {}

  public static Status status(Throwable failure) {
    return switch (FailureCause.of(failure)) {
      case StatusRuntimeException refused -> refused.getStatus();
      case StatusException refused -> refused.getStatus();
      case StoreException refused when refused.reason() == StoreException.Reason.UPGRADING ->
          Status.FAILED_PRECONDITION.withDescription(refused.getMessage());
      case StoreException refused -> Status.UNKNOWN.withDescription(refused.getMessage());
      case UnreadableRecordException unreadable -> Status.FAILED_PRECONDITION.withDescription(unreadable.getMessage());
      default -> unexpected(failure);
    };
  }

  /** Returns the reason code; empty if the failure has none. */
  public static String reason(Throwable failure) {
    if (FailureCause.of(failure) instanceof StoreException refused) {
      return switch (refused.reason()) {
        case OUT_OF_SEQUENCE -> ReasonCode.OUT_OF_SEQUENCE.name();
        case TOO_LARGE -> ReasonCode.TOO_LARGE.name();
        case NOT_LEADER, STOPPED -> ReasonCode.NOT_LEADER.name();
        case OUTCOME_UNKNOWN -> ReasonCode.OUTCOME_UNKNOWN.name();
        default -> ReasonCode.OTHER.name();
      };
    }
    return ReasonTrailer.read(failure);
  }

  private static Status unexpected(Throwable failure) {
    log.error("a call failed with an internal error", failure);
    return Status.UNKNOWN.withDescription("unexpected failure of the manager: its log has the reason");
  }
}
