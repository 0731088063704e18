package io.swarmd.backups.target;

import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.Team;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds the targets of backups. They come with their keys, so the view must not be that of a caller. Pure. */
public final class Targets {

  private Targets() {}

  public static Optional<BackupTarget> named(String name, StoreView view) {
    return view.get(Table.SECRET, TargetSecrets.id(name)).flatMap(TargetSecrets::of);
  }

  /** By name. */
  public static List<BackupTarget> all(StoreView view) {
    return view.byIdPrefix(Table.SECRET, TargetSecrets.PREFIX).stream().flatMap(secret -> TargetSecrets.of(secret).stream())
        .sorted(Comparator.comparing(BackupTarget::getName)).toList();
  }

  /** The name of the team that has a target or a volume of this name; empty for the admins. */
  public static String team(String name, StoreView view) {
    return Teams.policy(view).flatMap(policy -> policy.ownerOf(VolumeNames.owner(name))).map(Team::getName).orElse("");
  }

  /** Those that get the backups of the swarm, which contain everyone's secrets. */
  public static List<BackupTarget> forSwarm(StoreView view) {
    return ofTeam("", view).stream().filter(target -> !target.getReadOnly()).toList();
  }

  /** Those of a team, or with an empty name those of the admins. */
  public static List<BackupTarget> ofTeam(String team, StoreView view) {
    return all(view).stream().filter(target -> team(target.getName(), view).equals(team)).toList();
  }
}
