package io.swarmd.leader.data;

import io.grpc.BindableService;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.PinnedVolume;
import io.swarmd.store.group.ManagerGroup;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The identities of local volumes. */
public record HomesFeature(VolumeNodes nodes) implements ManagerFeature {
  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    return List.of(new LeaderLoop(HomeConfirmation.NAME, environment, () -> new HomeConfirmation(nodes)),
        new LeaderLoop(CreatedDirectories.NAME, environment, CreatedDirectories::new));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of();
  }

  @Override
  public Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    Stream<PinnedVolume> directories = Homes.all(visible).stream()
        .filter(home -> VolumeNames.isDirectory(home.name()) && !home.isForgotten())
        .map(home -> new PinnedVolume(home.name(), home, visible.get(Table.RESOURCE, home.id()).orElseThrow()));
    Stream<ObjectStatus> pinned = Stream.concat(PinnedVolume.all(visible).stream(), directories)
        .map(volume -> LocalVolumeStatuses.of(volume, all, visible));
    return Stream.concat(pinned, UnpinnedData.statuses(all, visible));
  }
}
