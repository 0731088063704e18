package io.swarmd.membership.service;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.JoinRequest;
import io.swarmd.api.JoinResponse;
import io.swarmd.api.LeaveRequest;
import io.swarmd.api.LeaveResponse;
import io.swarmd.api.RaftMember;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.api.RaftMembershipGrpc;
import io.swarmd.identity.Caller;
import io.swarmd.membership.Membership;
import io.swarmd.membership.MembershipException;
import io.swarmd.model.release.Release;
import io.swarmd.store.group.ManagerGroup.Member;

/** Joining and leaving over gRPC; always for the node in the caller's certificate, never for one named in the request. */
public final class RaftMembershipService extends RaftMembershipGrpc.RaftMembershipImplBase {

  private final Membership membership;

  public RaftMembershipService(Membership membership) {
    this.membership = membership;
  }

  @Override
  public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
    Caller caller = Caller.current();
    if (!request.getCanManage()) {
      observer.onError(SwarmKitRefusal.REFUSAL.asRuntimeException());
      membership.turnAway(caller.nodeId());
      return;
    }
    Answers.answer(membership.join(caller.nodeId(), request.getAddr(), caller.remoteAddress(), Release.of(request)), observer,
        raftId -> JoinResponse.newBuilder()
            .setRaftId(raftId)
            .addAllMembers(membership.members().stream().map(Members::toWire).toList())
            .build());
  }

  @Override
  public void leave(LeaveRequest request, StreamObserver<LeaveResponse> observer) {
    if (!request.hasNode()) {
      observer.onError(Answers.status(new MembershipException(
          MembershipException.Reason.NO_NODE_INFORMATION, "no node information provided")));
      return;
    }
    Answers.answer(membership.leave(request.getNode().getRaftId(), Caller.current().nodeId()), observer,
        done -> LeaveResponse.getDefaultInstance());
  }

  /** Converts members to messages. */
  private static final class Members {

    private Members() {}

    static RaftMember toWire(Member member) {
      return RaftMember.newBuilder()
          .setRaftId(member.raftId())
          .setNodeId(member.nodeId())
          .setAddr(member.address())
          .setStatus(RaftMemberStatus.newBuilder()
              .setLeader(member.leader())
              .setReachability(member.reachable()
                  ? RaftMemberStatus.Reachability.REACHABLE : RaftMemberStatus.Reachability.UNREACHABLE))
          .build();
    }
  }
}
