package io.swarmd.leader.homes;

import io.grpc.BindableService;
import io.swarmd.api.v1.Problem;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.home.VolumeNodes;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.sticky.VolumeChecks;
import io.swarmd.store.StoreView;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.home.Homes;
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

  /** Warns before the next task has to wait. A task that waits already is a problem of its service. */
  @Override
  public Stream<Problem> problems(StoreView all, StoreView visible, Instant now) {
    return PinnedVolume.all(visible).stream().filter(volume -> !volume.data().obstacle().isEmpty())
        .filter(volume -> Homes.tasksOn(volume.home(), all).stream().noneMatch(VolumeChecks::blocks))
        .map(volume -> ProblemRules.of("home", volume.name() + " on " + volume.home().nodeId(), "volume " + volume.name(),
            volume.data().obstacle()).build());
  }
}
