package io.swarmd.controlapi.forward;

import io.grpc.Status;
import java.nio.channels.ClosedChannelException;

/**
 * Detects calls that were lost with their connection. If a connection closes just as a call starts, gRPC's transport gives it the
 * code UNKNOWN, which a client would take for an error of the server.
 */
final class LostConnection {

  private LostConnection() {}

  /** Returns UNAVAILABLE for a status that only reports a closed connection, else the status itself. */
  static Status normalized(Status status) {
    return status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof ClosedChannelException
        ? Status.UNAVAILABLE.withDescription("the connection to the leader closed").withCause(status.getCause()) : status;
  }
}
