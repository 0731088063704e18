package io.swarmd.identity.join;

import io.grpc.Status;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.transport.ConnectionFailure;
import java.util.Optional;

/** A failed call, with a one-line message that names the address where that helps. */
final class AuthorityFailure extends IdentityException {

  private final Status status;

  private AuthorityFailure(String message, Status status) {
    super(message, status.getCause());
    this.status = status;
  }

  static AuthorityFailure of(String address, Throwable failure) {
    Status status = Status.fromThrowable(failure);
    return new AuthorityFailure(switch (status.getCode()) {
      case UNAVAILABLE -> ConnectionFailure.reason(ConnectionFailure.named("the manager at " + address, status));
      case DEADLINE_EXCEEDED -> "the manager at " + address + " did not answer in time";
      case UNIMPLEMENTED -> "the server at " + address + " is not a manager of a swarm: " + ConnectionFailure.reason(status);
      // Other servers cause these codes, but so does a manager without a leader.
      case UNKNOWN, INTERNAL -> "the request to " + address + " failed: " + ConnectionFailure.reason(status);
      default -> Optional.ofNullable(status.getDescription()).orElse(status.getCode() + " from " + address);
    }, status);
  }

  /** Whether a later try would fail in the same way. */
  boolean isFinal() {
    return status.getCode() == Status.Code.PERMISSION_DENIED || status.getCode() == Status.Code.NOT_FOUND;
  }

  boolean timedOut() {
    return status.getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /** Whether the manager does not support the call. */
  boolean unknownCall() {
    return status.getCode() == Status.Code.UNIMPLEMENTED;
  }
}
