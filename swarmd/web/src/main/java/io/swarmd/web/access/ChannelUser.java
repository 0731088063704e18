package io.swarmd.web.access;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.access.Policy;
import io.swarmd.proto.CallingUser;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The user as whom a client's channel is authenticated. The rights only select what the page offers: managers check each call.
 * Thread-safe.
 */
final class ChannelUser {

  private static final Duration MAX_AGE = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final WebCaller UNRESTRICTED = new WebCaller(CallingUser.UNKNOWN, Optional.empty());

  private final Managers managers;
  private WebCaller caller = UNRESTRICTED;
  private long expiresNanos = System.nanoTime();

  ChannelUser(Managers managers) {
    this.managers = managers;
  }

  synchronized WebCaller current() {
    if (System.nanoTime() - expiresNanos >= 0) {
      Context.ROOT.run(this::refresh);
      expiresNanos = System.nanoTime() + MAX_AGE.toNanos();
    }
    if (!caller.rights().isKnown()) {
      throw new Failure(403, caller.rejectionMessage());
    }
    return caller;
  }

  private void refresh() {
    try {
      caller = of(managers.access().withDeadlineAfter(TIMEOUT).getRights(GetRightsRequest.getDefaultInstance()));
    } catch (StatusRuntimeException failed) {
      switch (failed.getStatus().getCode()) {
        case UNAUTHENTICATED, PERMISSION_DENIED -> throw new Failure(403, failed.getStatus().getDescription());
        default -> { } // Only the leader knows the rights, and the page must work without one.
      }
    }
  }

  /** Only admins may read the policy, so this builds one that gives the same rights. */
  private static WebCaller of(GetRightsResponse rights) {
    if (!rights.getPolicyInForce() || !rights.hasUser()) {
      return UNRESTRICTED;
    }
    AccessPolicy.Builder policy = AccessPolicy.newBuilder().addAllAdmins(everybodyIf(rights.getAdmin()))
        .addAllOperators(everybodyIf(rights.getOperator())).addAllViewers(everybodyIf(rights.getViewer()));
    rights.getTeamsList().forEach(team -> policy.addTeams(team.toBuilder().addAllMembers(everybodyIf(true))));
    // A user of a login provider would need a session of this page.
    User user = User.newBuilder().setName(rights.getUser().getName()).setWay(User.Way.SOCKET).build();
    return new WebCaller(user, Optional.of(new Policy(policy.build())));
  }

  private static List<String> everybodyIf(boolean granted) {
    return granted ? List.of("*") : List.of();
  }
}
