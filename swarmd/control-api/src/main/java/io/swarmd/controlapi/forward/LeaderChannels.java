package io.swarmd.controlapi.forward;

import io.grpc.Channel;
import io.swarmd.store.group.ManagerGroup.Member;

/** gRPC channels to the remote ports of other managers, authenticated with this manager's certificate, and cached. */
public interface LeaderChannels {

  /** Returns the channel to a member immediately, whether it is connected or not. */
  Channel to(Member member);
}
