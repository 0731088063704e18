package io.swarmd.dockerapi.http;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import java.util.Arrays;
import java.util.stream.Collectors;

/** An error response: its status and text (engine sheet, section 2). */
public final class Failure extends RuntimeException {

  private final int status;

  public Failure(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public int status() {
    return status;
  }

  public static Failure invalid(String message) {
    return new Failure(400, message);
  }

  public static Failure notFound(String message) {
    return new Failure(404, message);
  }

  /** Converts a manager's error, with the prefix that clients match on. */
  public static Failure of(StatusRuntimeException refusal) {
    Status status = refusal.getStatus();
    String text = status.getDescription() == null ? "" : status.getDescription();
    String reason = ReasonTrailer.read(refusal);
    boolean exceedsGrpcLimit = reason.isEmpty() && text.contains("message exceeds maximum size");
    if (ReasonCode.TOO_LARGE.matches(reason, text) || exceedsGrpcLimit) {
      return new Failure(413, "the object is larger than 1.5 MiB, the maximum size: put large data into the image or a volume");
    }
    if (status.getCode() == Status.Code.PERMISSION_DENIED && !ReasonCode.NODE_UNAUTHORIZED.matches(reason, text)
        && !ReasonCode.NODE_REMOVED.name().equals(reason)) {
      // A refusal by the access policy is a sentence for the user; the others are SwarmKit's.
      return new Failure(403, text);
    }
    return new Failure(httpStatus(status.getCode()), "rpc error: code = " + name(status.getCode()) + " desc = " + text);
  }

  private static int httpStatus(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS -> 409;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      default -> 500;
    };
  }

  /** Returns the code's name as Go writes it, such as {@code AlreadyExists}; Go spells one of them with a single l. */
  private static String name(Status.Code code) {
    return code == Status.Code.CANCELLED ? "Canceled" : Arrays.stream(code.name().split("_"))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase()).collect(Collectors.joining());
  }
}
