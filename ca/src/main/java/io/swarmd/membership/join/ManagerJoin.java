package io.swarmd.membership.join;

import io.grpc.Status;
import io.swarmd.api.JoinRequest;
import io.swarmd.api.JoinResponse;
import io.swarmd.loop.Backoff;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.release.Release;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this manager join the group: retries until it is admitted, is refused, or the time is over. Joining twice is harmless, so
 * a try without a response is simply repeated. The manager must serve its remote API before, because the leader calls it back.
 */
public final class ManagerJoin implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ManagerJoin.class);
  /** One try: 5 s and two elections (identity sheet, 13.4). */
  static final Duration TRY_LIMIT = Duration.ofSeconds(25);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));
  /** Status codes after which retrying is useless. */
  private static final Set<Status.Code> FINAL = Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.PERMISSION_DENIED,
      Status.Code.UNAUTHENTICATED, Status.Code.UNIMPLEMENTED, Status.Code.NOT_FOUND);

  private final Environment environment;
  private final JoinCall call;
  private final EventLoop loop;

  public ManagerJoin(Environment environment, JoinCall call) {
    this.environment = environment;
    this.call = call;
    this.loop = environment.newLoop("manager-join");
  }

  /**
   * Joins under the given address.
   *
   * @param address host:port at which the other managers reach this one
   * @param patience how long to retry; after that, fails with the last failure
   * @return the leader's response; fails with the {@code StatusRuntimeException} of the last try, or at once when no address is
   *     known
   */
  public CompletableFuture<JoinResponse> join(String address, Duration patience) {
    if (address.isEmpty()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("attempted to join raft cluster without knowing own address"));
    }
    CompletableFuture<JoinResponse> answer = new CompletableFuture<>();
    JoinRequest request = JoinRequest.newBuilder().setAddr(address).setCanManage(true).setKnowsTeams(true)
        .setRelease(Release.CURRENT.number()).build();
    Attempt attempt = new Attempt(request, environment.monotonicNanos() + patience.toNanos(), answer);
    loop.execute(() -> attempt.begin(BACKOFF.initial()));
    return answer;
  }

  @Override
  public void close() {
    loop.close();
  }

  /** The tries of one join. */
  private final class Attempt {
    private final JoinRequest request;
    private final long endNanos;
    private final CompletableFuture<JoinResponse> answer;

    Attempt(JoinRequest request, long endNanos, CompletableFuture<JoinResponse> answer) {
      this.request = request;
      this.endNanos = endNanos;
      this.answer = answer;
    }

    /** Starts a try; {@code pause} is the wait before the next one. */
    void begin(Duration pause) {
      call.join(request, TRY_LIMIT).whenCompleteAsync((response, failure) -> {
        if (failure == null) {
          answer.complete(response);
        } else if (isFinal(failure) || environment.monotonicNanos() + pause.toNanos() > endNanos) {
          answer.completeExceptionally(Status.fromThrowable(failure).asRuntimeException());
        } else {
          log.info("not yet admitted as a manager: {}", Status.fromThrowable(failure).getDescription());
          loop.schedule(pause, () -> begin(BACKOFF.next(pause)));
        }
      }, loop);
    }

    private boolean isFinal(Throwable failure) {
      return FINAL.contains(Status.fromThrowable(failure).getCode());
    }
  }
}
