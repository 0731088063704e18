package io.swarmd.controlapi.access;

import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the volumes whose backups stop under a policy, because a volume may use only its owner's targets. Pure. */
final class StoppedBackups {
  private StoppedBackups() {}

  static Stream<String> warnings(Policy policy, StoreView view) {
    List<String> targets = view.byIdPrefix(Table.SECRET, TargetSecrets.PREFIX).stream()
        .flatMap(secret -> TargetSecrets.of(secret).stream()).filter(target -> !target.getReadOnly())
        .map(BackupTarget::getName).toList();
    Map<String, String> chosenTargets = new TreeMap<>();
    view.find(Index.RESOURCE_BY_KIND, Index.kindKey(VolumeBackup.KIND))
        .forEach(record -> VolumeBackup.of(record).ifPresent(state -> chosenTargets.put(state.getVolume(), "")));
    view.all(Table.SERVICE).forEach(service ->
        BackupLabels.of(service.getSpec()).forEach((volume, plan) -> chosenTargets.put(volume, plan.getTarget())));
    return chosenTargets.entrySet().stream().flatMap(chosen -> warning(policy, chosen.getKey(),
        targets.stream().filter(target -> chosen.getValue().isEmpty() || chosen.getValue().equals(target)).toList()).stream());
  }

  private static Optional<String> warning(Policy policy, String volume, List<String> targets) {
    Optional<Team> owner = policy.ownerOf(VolumeNames.owner(volume));
    if (targets.isEmpty() || targets.stream().map(policy::ownerOfName).anyMatch(owner::equals)) {
      return Optional.empty();
    }
    return Optional.of("volume " + volume + " gets no backups until it has a target of "
        + owner.map(team -> "team " + team.getName()).orElse("the admins") + ": see \"swarmctl backup target add\"");
  }
}
