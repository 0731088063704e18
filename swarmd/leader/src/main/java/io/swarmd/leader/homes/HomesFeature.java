package io.swarmd.leader.homes;

import io.grpc.BindableService;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.home.VolumeNodes;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.store.StoreView;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.home.PinnedVolume;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The identities of local volumes. */
public record HomesFeature(VolumeNodes nodes) implements ManagerFeature {
  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop(HomeConfirmation.NAME, environment, () -> new HomeConfirmation(nodes)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of();
  }

  @Override
  public Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    return PinnedVolume.all(visible).stream().map(volume -> LocalVolumeStatuses.of(volume, all, visible));
  }
}
