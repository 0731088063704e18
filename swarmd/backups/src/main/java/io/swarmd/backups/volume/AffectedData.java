package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.store.Change;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the volumes and directories whose backups a change of the store may concern. Pure. */
final class AffectedData {

  private AffectedData() {}

  static List<String> of(Change<?> change, StoreView after) {
    Object old = change instanceof Change.Updated<?> updated ? updated.old() : change.object();
    return switch (change.object()) {
      case Service service when change.wasOrIs(Service.class, any -> !VolumeWriter.mounts(any.getSpec()).isEmpty()) ->
          Stream.of((Service) old, service).flatMap(any -> of(any, after)).toList();
      case Resource resource when !Teams.changesPolicy(change) && !resource.getId().equals(BackupPolicies.ID) ->
          VolumeBackup.of(resource).map(VolumeBackupState::getVolume)
              .or(() -> Home.of(resource).map(Home::name).filter(name -> mayHaveBackups(name, after))).stream().toList();
      case Resource _ -> all(after);
      case Node node when !abilities(node).equals(abilities((Node) old)) || after.get(Table.NODE, node.getId()).isEmpty() ->
          all(after);
      case Secret secret when TargetSecrets.is(secret) -> all(after);
      default -> List.of();
    };
  }

  private static boolean mayHaveBackups(String name, StoreView view) {
    return BackedUpVolumes.hasPolicy(view) || view.get(Table.RESOURCE, VolumeBackup.id(name)).isPresent()
        || BackedUpVolumes.labeledPlan(name, view).isPresent();
  }

  private static Stream<String> of(Service service, StoreView view) {
    Set<String> labeled = BackupLabels.of(service.getSpec()).keySet();
    Stream<String> own = Homes.ownedBy(Table.SERVICE.objectName(service), view).stream().map(Home::name);
    return Stream.concat(labeled.stream(), Stream.concat(VolumeNames.of(service.getSpec()).stream(), own)
        .filter(name -> Homes.named(name, view).isPresent())
        .filter(name -> BackedUpVolumes.hasPolicy(view) || labeled.contains(VolumeNames.local(name))));
  }

  /** All that backups depend on. */
  private static List<Object> abilities(Node node) {
    return List.of(node.getDescription().getEngine().containsLabels(VolumeBackup.RESTIC_LABEL),
        node.getDescription().getRelease(), NodeFitness.down(node));
  }

  static List<String> all(StoreView view) {
    Stream<String> known = BackedUpVolumes.resources(view).stream().flatMap(resource -> VolumeBackup.of(resource).stream())
        .map(VolumeBackupState::getVolume);
    return Stream.concat(known, Homes.all(view).stream().filter(Home::hasFiles).map(Home::name)
        .filter(name -> BackedUpVolumes.hasPolicy(view) || BackedUpVolumes.labeledPlan(name, view).isPresent())).toList();
  }
}
