package io.swarmd.leader.evacuation;

import io.grpc.BindableService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.SoleImages;
import java.util.List;

/** The evacuations of nodes (docs/reference/orchestration/evacuations.md). */
public record EvacuationsFeature(SoleImages images) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop(EvacuationLoop.NAME, environment, () -> new EvacuationLoop(managers, images)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of(new EvacuationsService(manager, images));
  }
}
