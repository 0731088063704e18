package io.swarmd.scheduler.placement;

import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.ranking.NodeRanking;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.volume.Volumes;
import java.util.Optional;

/** The requirements of a group of identical tasks, and the ranking of hosts for them. */
record PlacementRequest(Filters filters, NodeRanking ranking) {

  static PlacementRequest of(Task example, Volumes volumes) {
    return of(example, volumes, Optional.empty());
  }

  static PlacementRequest of(Task example, Volumes volumes, Optional<Team> team) {
    return new PlacementRequest(Filters.of(example, volumes, team), NodeRanking.of(example).avoidingPressure());
  }
}
