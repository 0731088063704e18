package io.swarmd.membership.join;

import io.swarmd.api.JoinRequest;
import io.swarmd.api.JoinResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** One request to join, sent to a manager that the implementation chooses; any manager forwards it to the leader. */
@FunctionalInterface
public interface JoinCall {

  /** Fails with the status of the call; no response within the limit is a failure, too. */
  CompletableFuture<JoinResponse> join(JoinRequest request, Duration limit);
}
