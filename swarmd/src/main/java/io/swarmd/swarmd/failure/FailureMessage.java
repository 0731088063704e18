package io.swarmd.swarmd.failure;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.identity.transport.ConnectionFailure;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.text.VisibleText;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeoutException;

/** The one line that describes a failure to the user: the innermost meaningful message, with its lines joined. */
public final class FailureMessage {

  private FailureMessage() {}

  public static String of(Throwable failure) {
    return VisibleText.value(String.join(" ", message(FailureCause.of(failure)).strip().split("\\s*\\R\\s*")));
  }

  private static String message(Throwable failure) {
    return switch (failure) {
      case UncheckedIOException wrapped -> message(FailureCause.of(wrapped.getCause()));
      case StatusRuntimeException status when status.getStatus().getCode() == Status.Code.UNAVAILABLE ->
          ConnectionFailure.reason(status.getStatus());
      case StatusRuntimeException status when status.getStatus().getDescription() != null ->
          status.getStatus().getDescription();
      case StatusException status when status.getStatus().getDescription() != null ->
          status.getStatus().getDescription();
      case AccessDeniedException denied -> FileFailure.of(denied);
      case NoSuchFileException missing -> FileFailure.of(missing);
      case OutOfMemoryError exhausted -> "out of memory: " + exhausted.getMessage();
      case TimeoutException late when late.getMessage() == null -> "no answer in time";
      default -> failure.getMessage() != null ? failure.getMessage() : failure.toString();
    };
  }
}
