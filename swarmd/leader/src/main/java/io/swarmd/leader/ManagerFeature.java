package io.swarmd.leader;

import io.grpc.BindableService;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.loop.Environment;
import io.swarmd.store.StoreView;
import io.swarmd.store.group.ManagerGroup;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** What a feature adds to a manager. The daemon and the simulation both run a list of these. */
public interface ManagerFeature {

  List<LeaderLoop> loops(Environment environment, ManagerGroup managers);

  /** Served on the remote port and on the control socket. */
  List<BindableService> services(ManagerContext manager);

  /**
   * Returns the statuses of the feature's objects. Of several for one object, the worst counts.
   *
   * @param visible the part of the store that the reader may see
   */
  default Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    return Stream.empty();
  }
}
