package io.swarmd.membership.join;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.swarmd.api.JoinRequest;
import io.swarmd.api.JoinResponse;
import io.swarmd.api.RaftMembershipGrpc;
import io.swarmd.membership.CallFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Opens a new channel for each try to join, so that each may use another manager. */
public final class ChannelJoinCall implements JoinCall {

  private final Supplier<ManagedChannel> channels;

  /** @param channels opens a channel to a manager with this node's certificate; closed here */
  public ChannelJoinCall(Supplier<ManagedChannel> channels) {
    this.channels = channels;
  }

  @Override
  public CompletableFuture<JoinResponse> join(JoinRequest request, Duration limit) {
    ManagedChannel channel;
    try {
      channel = channels.get();
    } catch (RuntimeException unknown) { // no manager is known at the moment
      return CompletableFuture.failedFuture(
          Status.UNAVAILABLE.withDescription(unknown.getMessage()).withCause(unknown).asRuntimeException());
    }
    return CallFuture.of(RaftMembershipGrpc.newFutureStub(channel)
        .withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS).join(request), channel);
  }
}
