package io.swarmd.alerts;

import io.swarmd.api.v1.Problem;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.routes.RouteHealth;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The problems that clients cannot derive from the objects that they watch: those of routes and of backups.
 *
 * @param reports adds what doors have reported of a route
 */
public record HiddenProblems(UnaryOperator<RouteStatus> reports) {

  /** @param visible the part of the store that the reader may see */
  public List<Problem> find(StoreView all, StoreView visible, Instant now) {
    return Stream.of(ofRoutes(all, visible, now), ofSwarmBackups(visible, now), ofVolumeBackups(visible, now))
        .flatMap(problems -> problems).toList();
  }

  /** Members see those of their volumes, and viewers see no reasons. */
  private static Stream<Problem> ofVolumeBackups(StoreView visible, Instant now) {
    return BackedUpVolumes.resources(visible).stream().flatMap(resource -> VolumeBackup.of(resource).stream())
        .flatMap(state -> VolumeBackup.trouble(state, now)
            .map(text -> ProblemRules.of("backup", state.getVolume(), "volume " + state.getVolume(), text).build()).stream());
  }

  /** Only admins see the record. Ids have a blank, which the name of no volume has. */
  private static Stream<Problem> ofSwarmBackups(StoreView visible, Instant now) {
    return SwarmBackupRecord.read(visible.get(Table.RESOURCE, SwarmBackupRecord.ID)).getPlacesList().stream()
        .flatMap(place -> SwarmBackupRecord.problem(place, now)
            .map(text -> ProblemRules.of("backup", "swarm " + SwarmBackupRecord.id(place), "the swarm", text).build()).stream());
  }

  /** A service without tasks has a problem of its own. */
  private Stream<Problem> ofRoutes(StoreView all, StoreView visible, Instant now) {
    return new RouteHealth(all, now).routes().stream()
        .filter(route -> visible.get(Table.SERVICE, route.getServiceId()).isPresent())
        .map(route -> route.getProblem().isEmpty() ? reports.apply(route) : route)
        .filter(route -> !route.getProblem().isEmpty() && !route.getProblem().startsWith(RouteHealth.NO_TASK))
        .map(route -> ProblemRules.of("route", route.getServiceId() + " " + route.getName(),
            route.getTarget().isEmpty() ? route.getServiceName() : route.getName(), route.getProblem()).build());
  }
}
