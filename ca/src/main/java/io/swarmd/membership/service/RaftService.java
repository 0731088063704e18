package io.swarmd.membership.service;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.ProcessRaftMessageRequest;
import io.swarmd.api.ProcessRaftMessageResponse;
import io.swarmd.api.RaftGrpc;
import io.swarmd.api.ResolveAddressRequest;
import io.swarmd.api.ResolveAddressResponse;
import io.swarmd.api.StreamRaftMessageRequest;
import io.swarmd.api.StreamRaftMessageResponse;
import io.swarmd.identity.transport.Responses;
import io.swarmd.membership.MembershipException;
import io.swarmd.store.group.ManagerGroup;

/**
 * SwarmKit's Raft service. It resolves addresses, and refuses SwarmKit's Raft messages, which swarmd does not use, so that a
 * SwarmKit manager that tries to take part can show the reason.
 */
public final class RaftService extends RaftGrpc.RaftImplBase {

  private final ManagerGroup group;

  public RaftService(ManagerGroup group) {
    this.group = group;
  }

  @Override
  public void resolveAddress(ResolveAddressRequest request, StreamObserver<ResolveAddressResponse> observer) {
    group.members().stream()
        .filter(member -> member.raftId() == request.getRaftId())
        .findFirst()
        .ifPresentOrElse(
            member -> Responses.send(observer, ResolveAddressResponse.newBuilder().setAddr(member.address()).build()),
            () -> observer.onError(Answers.status(MembershipException.notFound(request.getRaftId()))));
  }

  @Override
  public void processRaftMessage(
      ProcessRaftMessageRequest request, StreamObserver<ProcessRaftMessageResponse> observer) {
    observer.onError(SwarmKitRefusal.MESSAGE.asRuntimeException());
  }

  @Override
  public StreamObserver<StreamRaftMessageRequest> streamRaftMessage(
      StreamObserver<StreamRaftMessageResponse> observer) {
    observer.onError(SwarmKitRefusal.MESSAGE.asRuntimeException());
    return new Ignoring();
  }

  /** Ignores messages that were sent before the refusal arrived. */
  private static final class Ignoring implements StreamObserver<StreamRaftMessageRequest> {
    @Override
    public void onNext(StreamRaftMessageRequest message) {}

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }
}
