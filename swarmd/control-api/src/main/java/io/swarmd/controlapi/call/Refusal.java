package io.swarmd.controlapi.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.User;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.ReasonTrailer;
import java.util.Optional;

/** Creates gRPC errors with the codes and texts that clients match on. */
public final class Refusal {

  private Refusal() {}

  /** For requests without a required field (control sheet, 1.8). */
  public static StatusRuntimeException invalidArgument() {
    return invalidArgument("invalid argument");
  }

  public static StatusRuntimeException invalidArgument(String text) {
    return of(Status.INVALID_ARGUMENT, text);
  }

  public static StatusRuntimeException notFound(String kind, String id) {
    return of(Status.NOT_FOUND, kind + " " + id + " not found");
  }

  public static StatusRuntimeException failedPrecondition(String text) {
    return of(Status.FAILED_PRECONDITION, text);
  }

  public static StatusRuntimeException alreadyExists(String text) {
    return of(Status.ALREADY_EXISTS, text);
  }

  public static StatusRuntimeException unimplemented(String text) {
    return of(Status.UNIMPLEMENTED, text);
  }

  /** @param what follows "may not" */
  public static StatusRuntimeException denied(User user, String what) {
    String who = switch (user.getWay()) {
      case UNKNOWN, UNRECOGNIZED -> "an unknown user";
      case VIEWER_LISTENER -> "a viewer";
      case TEAM_TASK -> "a task of team " + user.getName();
      case TOKEN -> "token " + user.getName();
      case CERTIFICATE, SOCKET, OIDC -> "user " + user.getName();
    };
    return of(Status.PERMISSION_DENIED, who + " may not " + what);
  }

  public static StatusRuntimeException of(Status status, String text) {
    return of(status, ReasonCode.OTHER, text);
  }

  public static StatusRuntimeException of(Status status, ReasonCode reason, String text) {
    return status.withDescription(text).asRuntimeException(ReasonTrailer.of(reason.name()));
  }

  /** Throws if a generic call would change an internal record. */
  public static void ifInternal(String name, Optional<InternalRecord> record) {
    if (record.isPresent()) {
      throw failedPrecondition(name + " is " + record.get().usage());
    }
  }

  /** Throws if a required text is empty. */
  public static void unlessGiven(String value) {
    if (value.isEmpty()) {
      throw invalidArgument();
    }
  }

  /** Throws if a required message is missing. */
  public static void unlessGiven(boolean present) {
    if (!present) {
      throw invalidArgument();
    }
  }
}
