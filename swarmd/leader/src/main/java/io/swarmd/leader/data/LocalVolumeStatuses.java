package io.swarmd.leader.data;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.backup.SafeBackup;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MountedVolumes;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** The status of a local volume, apart from its backups. Pure. */
public final class LocalVolumeStatuses {

  private LocalVolumeStatuses() {}

  /** Identifies the volume in its status. */
  public static ObjectStatus named(String volume, ObjectStatus.Builder status, StoreView visible) {
    String stack = MountedVolumes.users(volume, visible).stream()
        .map(service -> Stack.of(service.getSpec().getAnnotations()))
        .filter(name -> VolumeNames.owner(volume).getName().startsWith(name + "_"))
        .findFirst().orElse(Stack.of(VolumeNames.owner(volume)));
    return status.setKind(StatusRules.VOLUME).setId(volume).setName(volume).setStack(stack).build();
  }

  static ObjectStatus of(Home volume, StoreView all, StoreView visible) {
    ObjectStatus.Builder status = state(volume, all);
    if (status.getLevel() == Level.WARNING && !volume.isForgotten() && isLost(volume, all)) {
      SafeBackup.of(volume.name(), all).ifPresent(backup -> status.setNextStep(NextStep.RESTORE_BACKUP.text(
          volume.nodeName(), backup.time().truncatedTo(ChronoUnit.SECONDS), volume.name(), backup.target())));
    }
    return named(volume.name(), status, visible);
  }

  private static boolean isLost(Home volume, StoreView view) {
    return view.get(Table.NODE, volume.nodeId()).filter(node -> !NodeFitness.down(node)).isEmpty();
  }

  private static ObjectStatus.Builder state(Home volume, StoreView view) {
    if (volume.isForgotten()) {
      return contested(volume, "its tasks wait");
    }
    List<Task> tasks = Homes.tasksOn(volume, view);
    String nodeId = volume.nodeId();
    Optional<Node> node = view.get(Table.NODE, nodeId);
    String nodeName = NodeName.of(node, volume.nodeName());
    Optional<String> refusal = tasks.stream().filter(VolumeChecks::blocks).map(task -> task.getStatus().getErr())
        .filter(error -> error.contains(VolumeNames.source(volume.name()))).findFirst();
    if (refusal.isPresent()) {
      // The service of the waiting task has the alert.
      return unavailable(refusal.get().replaceFirst("^" + ReasonCode.WRONG_DATA, ""))
          .setCause(StatusRules.causedByError(refusal.get()));
    }
    String obstacle = volume.data().obstacle();
    if (!obstacle.isEmpty()) {
      return unavailable(obstacle)
          .addAlerts(ProblemRules.of("home", volume.name() + " on " + nodeId, "volume " + volume.name(), obstacle));
    }
    if (node.isEmpty()) {
      boolean isNeeded = !Homes.usesOf(volume, view).isEmpty();
      return unavailable("its node " + nodeName + " was removed").setLevel(isNeeded ? Level.WARNING : Level.IDLE);
    }
    if (NodeFitness.down(node.get())) {
      return unavailable("its node " + nodeName + " is down").setCause(StatusRules.causedByNode(nodeId))
          .setNextStep(NextStep.RESTORE_ELSEWHERE.text(nodeName));
    }
    if (!volume.moveId().isEmpty()) {
      return StateName.MOVING.with(Level.PROGRESS, "its data is being copied from " + nodeName);
    }
    if (volume.isContested()) {
      return contested(volume, "its tasks stay on " + nodeName);
    }
    return tasks.isEmpty() ? StateName.UNUSED.with(Level.IDLE, "") : StateName.IN_USE.with(Level.OK, "");
  }

  private static ObjectStatus.Builder unavailable(String reason) {
    return StateName.UNAVAILABLE.with(Level.WARNING, reason).setNextStep(NextStep.FIND_COPIES.text());
  }

  private static ObjectStatus.Builder contested(Home home, String meanwhile) {
    return StateName.SEVERAL_COPIES.with(Level.WARNING, "several nodes have files under this name; " + meanwhile)
        .setNextStep(NextStep.CHOOSE_DATA.text(home.localName(), "NODE"));
  }
}
