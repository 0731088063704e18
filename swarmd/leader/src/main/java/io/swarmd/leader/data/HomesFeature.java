package io.swarmd.leader.data;

import io.grpc.BindableService;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.StoreView;
import io.swarmd.store.data.Homes;
import io.swarmd.store.group.ManagerGroup;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The homes of volumes and directories. */
public record HomesFeature(VolumeNodes nodes) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop(HomeCreation.NAME, environment, () -> new HomeCreation(nodes)),
        new LeaderLoop(HomeConfirmation.NAME, environment, () -> new HomeConfirmation(nodes)),
        new LeaderLoop(FirstUse.NAME, environment, FirstUse::new),
        new LeaderLoop(HomeMover.NAME, environment, () -> new HomeMover(nodes)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of();
  }

  @Override
  public Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    return Homes.all(visible).stream().filter(home -> home.hasFiles() && (!home.isForgotten() || home.isContested()))
        .map(home -> LocalVolumeStatuses.of(home, all, visible));
  }
}
