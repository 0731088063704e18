package io.swarmd.swarmd.manager;

import io.grpc.BindableService;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.service.CurrentDispatcher;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.StoreView;
import io.swarmd.store.group.ManagerGroup;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** Adds what the leader's dispatcher knows about nodes to their statuses. */
record SessionsFeature(CurrentDispatcher dispatcher) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of();
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of();
  }

  @Override
  public Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    return dispatcher.current().stream().flatMap(Dispatcher::statuses);
  }
}
