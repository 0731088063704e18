package io.swarmd.membership;

import io.swarmd.api.HealthCheckResponse.ServingStatus;
import java.util.concurrent.CompletableFuture;

/** Checks the health of the service {@code Raft} of a manager at an address, over mutual TLS. */
@FunctionalInterface
public interface HealthProbe {

  /** Fails when nobody answers within 5 s, or the server is not a manager of this cluster. */
  CompletableFuture<ServingStatus> raftStatus(String address);
}
