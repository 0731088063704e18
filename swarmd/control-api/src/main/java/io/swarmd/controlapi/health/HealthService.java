package io.swarmd.controlapi.health;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthCheckResponse;
import io.swarmd.api.HealthCheckResponse.ServingStatus;
import io.swarmd.api.HealthGrpc;
import io.swarmd.controlapi.call.LeaderAbsence;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports which parts of this manager work. On the remote port the service reports {@link #RAFT}, on the control socket
 * {@link #CONTROL_API}. Thread-safe.
 */
public final class HealthService extends HealthGrpc.HealthImplBase {

  /** Reported as serving just before this manager joins or starts Raft. */
  public static final String RAFT = "Raft";
  /** Reported as serving after Raft has joined or started. */
  public static final String CONTROL_API = "ControlAPI";

  /** Fails with the reason while this manager has no leader. A name of its own, because SwarmKit's serve without a leader. */
  public static final String QUORUM = "Quorum";

  private final Map<String, ServingStatus> statuses = new ConcurrentHashMap<>();
  private volatile Optional<LeaderAbsence> leaderAbsence = Optional.empty();

  /** Creates a service that reports the part as not serving; the empty name always serves. */
  public HealthService(String part) {
    statuses.put("", ServingStatus.SERVING);
    statuses.put(part, ServingStatus.NOT_SERVING);
  }

  public void set(String part, boolean serving) {
    statuses.put(part, serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /** Adds the name {@link #QUORUM}. */
  public void reportQuorum(LeaderAbsence absence) {
    leaderAbsence = Optional.of(absence);
    set(QUORUM, true);
  }

  @Override
  public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
    ServingStatus status = statuses.get(request.getService());
    if (status == null) {
      observer.onError(Status.NOT_FOUND.withDescription("unknown service").asRuntimeException());
      return;
    }
    if (request.getService().equals(QUORUM) && leaderAbsence.filter(LeaderAbsence::isLong).isPresent()) {
      observer.onError(leaderAbsence.orElseThrow().explainedRefusal());
      return;
    }
    observer.onNext(HealthCheckResponse.newBuilder().setStatus(status).build());
    observer.onCompleted();
  }
}
