package io.swarmd.backups.volume;

import io.swarmd.api.Mount;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.BackupPolicy;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.backups.target.Targets;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.stack.StoredStacks;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A volume or directory as the services of its owner mount it (docs/services/stack-backups.md). Pure.
 *
 * @param uses by the name of the service
 */
record StackData(String name, List<Use> uses, StoreView view) {

  record Use(ServiceSpec service, Mount mount) {}

  static StackData of(String name, StoreView view) {
    Optional<Home> home = Homes.named(name, view).filter(found -> !found.target().isEmpty());
    Stream<Use> anonymous = home.stream().flatMap(found -> Homes.usesOf(found, view).stream())
        .map(use -> new Use(use.service().getSpec(), use.mount()));
    Stream<Use> named = MountedVolumes.users(name, view).stream()
        .filter(service -> BackedUpVolumes.belongsToOwner(service, name, view) && !OneOff.is(service.getSpec()))
        .map(Service::getSpec).flatMap(spec -> VolumeWriter.mounts(spec).stream()
            .filter(mount -> isNamed(mount, spec, name)).map(mount -> new Use(spec, mount)));
    return new StackData(name, Stream.concat(anonymous, named).toList(), view);
  }

  private static boolean isNamed(Mount mount, ServiceSpec spec, String name) {
    return VolumeNames.mounted(mount, spec).contains(VolumeNames.local(name));
  }

  /** @param stack empty for all services */
  static List<StackData> ofStack(String stack, StoreView view) {
    return (stack.isEmpty() ? view.all(Table.SERVICE) : StoredStacks.services(view, stack)).stream()
        .flatMap(service -> Homes.namesOf(service, view).stream()).distinct().sorted().map(name -> of(name, view))
        .filter(data -> data.isData() && (stack.isEmpty() || data.stack().equals(stack))).toList();
  }

  /** What removed services have left. */
  static Stream<StackData> unusedWithBackups(StoreView view) {
    return view.find(Index.RESOURCE_BY_KIND, Index.kindKey(VolumeBackup.KIND)).stream()
        .filter(resource -> !InternalRecord.isUnreadable(resource)).flatMap(resource -> VolumeBackup.of(resource).stream())
        .filter(VolumeBackupState::hasSaved).map(VolumeBackupState::getVolume).sorted().map(name -> of(name, view))
        .filter(data -> data.uses.isEmpty());
  }

  /** Of several stacks, the first that writes to it. Empty outside of stacks. */
  String stack() {
    return uses.stream().sorted(Comparator.comparing(use -> use.mount().getReadonly()))
        .map(use -> Stack.of(use.service().getAnnotations())).filter(stack -> !stack.isEmpty()).findFirst().orElse("");
  }

  /** A directory that is only read counts if it belongs to the project. Others have a home only for the data within them. */
  boolean isData() {
    if (uses.isEmpty() || !VolumeNames.isDirectory(name)) {
      return !uses.isEmpty();
    }
    return uses.stream().anyMatch(use -> VolumeNames.holdsData(use.mount(), use.service()))
        || (Homes.named(name, view).isPresent() && !overlapsAnotherHome());
  }

  private boolean overlapsAnotherHome() {
    return view.byIdPrefix(Table.RESOURCE, Home.KIND + "." + stack() + ":").stream()
        .flatMap(resource -> Home.of(resource).stream())
        .anyMatch(other -> !other.name().equals(name) && HostPaths.overlap(other.name(), name));
  }

  boolean isExcluded() {
    return isListedIn(BackupLabels.EXCLUDED_MOUNTS);
  }

  /** False if a label excludes it, and no backup labels include it. */
  boolean isMeantForBackups() {
    return !isExcluded() || BackedUpVolumes.labeledPlan(name, view).isPresent();
  }

  private boolean isListedIn(String label) {
    return uses.stream().anyMatch(use -> VolumeNames.isListed(use.mount(), use.service(), label));
  }

  /** Why the backups of its stack leave it out. */
  Optional<String> omission() {
    if (isExcluded()) {
      return Optional.of("excluded by the label " + BackupLabels.EXCLUDED_MOUNTS);
    }
    if (uses.stream().map(Use::mount).anyMatch(BackupLabels::hasOwnFileSystem)) {
      return Optional.of("a volume with the option device needs a dump command");
    }
    return Homes.named(name, view).isPresent() ? Optional.empty() : Optional.of(BackedUpVolumes.noHome(name));
  }

  /** Why a backup of the whole stack lacks it, whatever its settings. */
  Optional<String> reasonLeftOut() {
    return BackedUpVolumes.labeledPlan(name, view).isPresent() ? Optional.empty() : omission();
  }

  boolean isDatabase() {
    return uses.stream().anyMatch(use -> !use.mount().getReadonly() && VolumeWriter.isDatabase(use.service()));
  }

  /** The mode of its backups, unless its labels choose one. */
  String mode() {
    return isListedIn(BackupLabels.LIVE_MOUNTS) ? BackupLabels.LIVE : BackupLabels.PAUSE;
  }

  /** The plan that the policy gives it. The swarm's setting reaches a team's data only if the team has one target. */
  Optional<VolumeBackupPlan> policyPlan() {
    if (!isData() || omission().isPresent()) {
      return Optional.empty();
    }
    BackupPolicy policy = BackupPolicies.read(view.get(Table.RESOURCE, BackupPolicies.ID));
    Optional<VolumeBackupPlan.Builder> plan = BackupPolicies.planOf(policy, stack()).map(its -> its.toBuilder().setHow(mode()));
    if (!policy.containsStacks(stack()) && !Targets.team(name, view).isEmpty()) {
      return BackedUpVolumes.target(name, "", view).flatMap(target -> plan.map(its -> its.setTarget(target.getName()).build()));
    }
    return plan.map(VolumeBackupPlan.Builder::build);
  }

  /** The driver options of a volume that binds a directory; else none. */
  Map<String, String> bindOptions() {
    return uses.stream().map(Use::mount).filter(BackupLabels::bindsDirectory).findFirst()
        .map(mount -> mount.getVolumeOptions().getDriverConfig().getOptionsMap()).orElse(Map.of());
  }

  /** Whether its files are outside the Engine's directory. */
  boolean isHostPath() {
    return VolumeNames.isDirectory(name) || !bindOptions().isEmpty();
  }

  List<String> writers() {
    return uses.stream().filter(use -> !use.mount().getReadonly()).map(use -> use.service().getAnnotations().getName())
        .distinct().toList();
  }
}
