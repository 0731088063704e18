package io.swarmd.swarmd.release;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.swarmd.api.v1.AwaitEnforcementRequest;
import io.swarmd.api.v1.AwaitEnforcementResponse;
import io.swarmd.api.v1.DescribeReplicaRequest;
import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.api.v1.GetReleaseRequest;
import io.swarmd.api.v1.GetReleaseResponse;
import io.swarmd.api.v1.ManagerReleaseGrpc;
import io.swarmd.api.v1.PolicyEnforcementGrpc;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.transport.CallAnswer;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.release.SwarmRelease;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Asks the managers of a swarm for their release, all at once and without a certificate. Managers that do not respond prove
 * nothing, and neither do Docker's or those of another swarm.
 *
 * @param timeout for a manager that accepts the connection
 */
public record ReleaseCheck(RootCertificates roots, Duration timeout) {

  /** For a join, and the first start after an upgrade. On a slow machine, loading TLS and gRPC takes seconds. */
  public static final Duration FIRST_TIMEOUT = Duration.ofSeconds(5);
  /** Running tasks wait for the node, so a frozen manager must not delay a restart for longer. */
  public static final Duration RESTART_TIMEOUT = Duration.ofSeconds(1);

  private static final int CONNECT_MILLIS = 500;
  /** The last release that does not state its number, and the one before it. */
  private static final Release UNSTATED = new Release(7);
  private static final Release BEFORE_UNSTATED = new Release(6);

  /** The future fails with a {@link LargerStepException}. */
  public CompletableFuture<Void> require(Collection<String> addresses) {
    List<CompletableFuture<Void>> checks = addresses.stream().map(this::require).toList();
    return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Void> require(String address) {
    ManagedChannel channel;
    try {
      channel = NodeChannels.anonymous(roots, address).withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS).build();
    } catch (IdentityException | IllegalArgumentException invalidAddress) {
      return CompletableFuture.completedFuture(null);
    }
    return ask(channel, Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS))
        .whenComplete((_, _) -> channel.shutdownNow())
        .thenAccept(release -> release.flatMap(ReleaseCheck::refusal).ifPresent(reason -> {
          throw new LargerStepException("the manager at " + address + " " + reason);
        }));
  }

  /**
   * A downgraded manager would ignore what later ones have stored.
   *
   * @throws LargerStepException if the state of this manager has a later release than its program
   */
  public static void requireSwarmsRelease(StoreView stored) {
    Release swarm = SwarmRelease.of(stored);
    if (Release.CURRENT.isBefore(swarm)) {
      throw new LargerStepException("this swarm was upgraded to " + swarm + ", and this manager runs " + Release.CURRENT
          + ": install " + swarm + ", or downgrade by restoring a backup of " + Release.CURRENT);
    }
  }

  private static Optional<String> refusal(Release manager) {
    if (Release.CURRENT.largerStepAdvice(manager).isPresent()) {
      return Optional.of("runs " + manager + ", which is more than one release after " + Release.CURRENT + ": install " + manager
          + " on this node and reboot it");
    }
    String runs = "runs " + manager + (manager.equals(BEFORE_UNSTATED) ? " or earlier" : "");
    return manager.largerStepAdvice().map(advice -> runs + ", and " + advice);
  }

  private static CompletableFuture<Optional<Release>> ask(Channel manager, Deadline deadline) {
    CallAnswer<GetReleaseResponse> answer = new CallAnswer<>(UnaryOperator.identity());
    ManagerReleaseGrpc.newStub(manager).withDeadline(deadline).getRelease(GetReleaseRequest.getDefaultInstance(), answer);
    return answer.future().thenApply(stated -> Optional.of(new Release(stated.getRelease())))
        .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
            ? infer(manager, deadline) : CompletableFuture.completedFuture(Optional.empty()));
  }

  /**
   * Without a certificate, a manager denies the calls that it has before it acts on them, also without a leader. All releases
   * have {@code Replica}, which Docker lacks, and 0.7 added {@code PolicyEnforcement}.
   */
  private static CompletableFuture<Optional<Release>> infer(Channel manager, Deadline deadline) {
    CompletableFuture<Status.Code> ofAll = ReleaseCheck.<DescribeReplicaResponse>code(answer ->
        ReplicaGrpc.newStub(manager).withDeadline(deadline).describeReplica(DescribeReplicaRequest.getDefaultInstance(), answer));
    CompletableFuture<Status.Code> ofUnstated = ReleaseCheck.<AwaitEnforcementResponse>code(answer -> PolicyEnforcementGrpc
        .newStub(manager).withDeadline(deadline).awaitEnforcement(AwaitEnforcementRequest.getDefaultInstance(), answer));
    return ofAll.thenCombine(ofUnstated, (replica, enforcement) -> {
      if (enforcement == Status.Code.PERMISSION_DENIED) {
        return Optional.of(UNSTATED);
      }
      boolean isEarlier = enforcement == Status.Code.UNIMPLEMENTED && replica == Status.Code.PERMISSION_DENIED;
      return isEarlier ? Optional.of(BEFORE_UNSTATED) : Optional.empty();
    });
  }

  private static <A> CompletableFuture<Status.Code> code(Consumer<StreamObserver<A>> call) {
    CallAnswer<A> answer = new CallAnswer<>(UnaryOperator.identity());
    call.accept(answer);
    return answer.future().handle((_, failure) -> failure == null ? Status.Code.OK : Status.fromThrowable(failure).getCode());
  }
}
