package io.swarmd.backups.volume;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.OperationPartOrBuilder;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.backups.target.Targets;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.BackupPolicies;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import io.swarmd.store.release.SwarmRelease;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what a volume's backups need. Pure. */
public final class BackedUpVolumes {

  private BackedUpVolumes() {}

  /** With its run in progress. */
  public static Optional<VolumeBackupState> state(String volume, StoreView view) {
    return VolumeRuns.state(volume, view);
  }

  static VolumeClaim claim(String volume, StoreView view) {
    return Homes.named(volume, view).orElse(Home.undecided(volume)).claim();
  }

  /** For {@code volume ls}; empty if there is nothing to report. */
  public static String status(String volume, StoreView view, Instant now) {
    return state(volume, view).map(state -> status(state, view, now))
        .or(() -> !volume.contains(VolumeBackup.BEFORE) ? Optional.empty() : states(view).stream()
            .flatMap(state -> state.getReplacedList().stream()).filter(data -> data.getVolume().equals(volume)).findFirst()
            .filter(_ -> Homes.named(volume, view).isEmpty())
            .map(data -> "left by a restore, stays until " + Instant.ofEpochSecond(data.getUntil().getSeconds())))
        .orElse("");
  }

  private static String status(VolumeBackupState state, StoreView view, Instant now) {
    Stream<String> oldHomes = state.getReplacedList().stream().filter(data -> data.getVolume().equals(state.getVolume()))
        .map(data -> "the copy on " + NodeName.of(view.get(Table.NODE, data.getNodeId()), data.getNodeId()) + " stays until "
            + (data.getAway() ? "a day after that node returns" : Instant.ofEpochSecond(data.getUntil().getSeconds())));
    return Stream.concat(Stream.of(VolumeBackup.status(state, now)), oldHomes).filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /** With their runs in progress. */
  public static List<VolumeBackupState> states(StoreView view) {
    return resources(view).stream().flatMap(resource -> VolumeBackup.of(resource).stream())
        .map(state -> VolumeRuns.withRun(state, view)).toList();
  }

  public static String swarmId(StoreView view) {
    return view.all(Table.CLUSTER).stream().map(Cluster::getId).findFirst().orElse("");
  }

  static Collection<Resource> resources(StoreView view) {
    return view.find(Index.RESOURCE_BY_KIND, Index.kindKey(VolumeBackup.KIND));
  }

  /** That of its labels, or else of the backup policy. */
  public static Optional<VolumeBackupPlan> plan(String volume, StoreView view) {
    return labeledPlan(volume, view).or(() -> hasPolicy(view) ? StackData.of(volume, view).policyPlan() : Optional.empty());
  }

  static boolean hasPolicy(StoreView view) {
    return view.get(Table.RESOURCE, BackupPolicies.ID).isPresent();
  }

  /** The labels of the most recently changed service. A team that may only mount the volume is ignored. */
  static Optional<VolumeBackupPlan> labeledPlan(String volume, StoreView view) {
    return view.find(Index.SERVICE_BY_BACKUP, VolumeNames.local(volume)).stream()
        .filter(service -> belongsToOwner(service, volume, view) && Homes.namesOf(service, view).contains(volume))
        .max(Comparator.comparingLong((Service service) -> service.getSpecVersion().getIndex()).thenComparing(Service::getId))
        .map(service -> BackupLabels.of(service.getSpec()).get(VolumeNames.local(volume)));
  }

  /** Whether the service belongs to the admins or to the volume's team. */
  public static boolean belongsToOwner(Service service, String volume, StoreView view) {
    return Teams.of(service, view).filter(team -> !team.getName().equals(Targets.team(volume, view))).isEmpty();
  }

  /**
   * A volume has the targets of its owner, as its node gets their keys.
   *
   * @param name empty for the only one, or the only one that is not read-only
   */
  public static Optional<BackupTarget> target(String volume, String name, StoreView view) {
    return targetOf(Targets.team(volume, view), name, view);
  }

  /** A restore that an admin began may also use the admins' targets, which have the backups from before a team got the volume. */
  static Optional<BackupTarget> target(OperationPartOrBuilder part, StoreView view) {
    String name = part.getRun().getPlan().getTarget();
    if (part.getName().isEmpty()) {
      return Targets.named(name, view);
    }
    boolean mayUseAdmins = VolumeBackup.isRestore(part.getRun()) && !name.isEmpty();
    return target(part.getName(), name, view).or(() -> mayUseAdmins ? targetOf("", name, view) : Optional.empty());
  }

  /** @param team empty for the admins */
  static Optional<BackupTarget> targetOf(String team, String name, StoreView view) {
    List<BackupTarget> found = Targets.ofTeam(team, view).stream()
        .filter(target -> name.isEmpty() || target.getName().equals(name)).toList();
    List<BackupTarget> chosen = found.size() == 1 ? found : found.stream().filter(target -> !target.getReadOnly()).toList();
    return chosen.size() == 1 ? Optional.of(chosen.getFirst()) : Optional.empty();
  }

  /** Why {@link #target} finds none. */
  public static String noTarget(String volume, String name, StoreView view) {
    String team = Targets.team(volume, view);
    String owner = team.isEmpty() ? "the swarm has " : "team " + team + " has ";
    return name.isEmpty() && !Targets.ofTeam(team, view).isEmpty()
        ? owner + "several targets: select one with the label " + BackupLabels.TO + " or --target"
        : owner + ("no target " + VisibleText.value(name)).strip() + ": run \"swarmctl backup target add\"";
  }

  /** The node that has the volume. */
  public static Optional<Node> home(String volume, StoreView view) {
    return Homes.named(volume, view).flatMap(home -> view.get(Table.NODE, home.nodeId()));
  }

  /** Why a backup is impossible; empty if one can be tried. */
  public static Optional<String> obstacle(String volume, VolumeBackupPlan plan, StoreView view) {
    Optional<BackupTarget> target = target(volume, plan.getTarget(), view);
    if (target.isEmpty()) {
      return Optional.of(noTarget(volume, plan.getTarget(), view));
    }
    if (target.get().getReadOnly()) {
      return Optional.of("target " + target.get().getName() + " is read-only");
    }
    if (Homes.named(volume, view).isEmpty()) {
      return Optional.of(noHome(volume));
    }
    return SwarmRelease.refusal(view, "a backup").or(() -> home(volume, view).flatMap(BackedUpVolumes::inability));
  }

  static String noHome(String volume) {
    return "it has no home: run \"swarmctl volume home " + volume + " NODE\"";
  }

  /** Why the node cannot take part in backups and restores. */
  public static Optional<String> inability(Node node) {
    return Release.isOutdated(node) ? Optional.of(needsUpgrade(node)) : inabilityForImages(node);
  }

  /** The steps of images are as in the previous release. */
  public static Optional<String> inabilityForImages(Node node) {
    if (Release.isTooOld(node)) {
      return Optional.of(needsUpgrade(node));
    }
    return node.getDescription().getEngine().containsLabels(VolumeBackup.RESTIC_LABEL) ? Optional.empty()
        : Optional.of("node " + NodeName.of(node) + " has no restic, or no swarmd that can run it for its Engine");
  }

  private static String needsUpgrade(Node node) {
    return "node " + Release.nameWithVersion(node) + " needs an upgrade of swarmd";
  }
}
