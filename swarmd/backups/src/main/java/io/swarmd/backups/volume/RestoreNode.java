package io.swarmd.backups.volume;

import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.backups.target.Targets;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.data.VolumeUses;
import io.swarmd.model.access.TeamNodes;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.backup.VolumeRuns;
import io.swarmd.store.data.Homes;
import java.util.List;
import java.util.Optional;

/** Chooses the node of a restore, and rejects one where the volume's tasks could not run. Pure. */
final class RestoreNode {

  private RestoreNode() {}

  /** @param visible has the services that the caller may learn of */
  static Node of(VolumeBackupRequest request, StoreView view, StoreView visible) {
    String volume = request.getVolume();
    List<Node> able = view.all(Table.NODE).stream().filter(node -> BackedUpVolumes.inability(node).isEmpty()).toList();
    Optional<Home> home = Homes.named(volume, view).filter(its -> !its.isForgotten());
    Node node = !request.getNodeId().isEmpty()
        ? view.get(Table.NODE, request.getNodeId()).orElseThrow(() -> Refusal.notFound("node", request.getNodeId()))
        : (home.isEmpty() && able.size() == 1 ? Optional.of(able.getFirst())
            : BackedUpVolumes.home(home.isEmpty() ? request.getSourceVolume() : volume, view))
            .filter(found -> !NodeFitness.down(found)).orElseThrow(() -> Refusal.failedPrecondition("volume " + volume + " has "
                + home.map(its -> "lost its home " + its.nodeName()).orElse("no home") + ": choose a node with --node"));
    if (NodeFitness.down(node)) {
      throw Refusal.failedPrecondition("node " + NodeName.of(node) + " is down");
    }
    BackedUpVolumes.inability(node).ifPresent(why -> {
      throw Refusal.failedPrecondition(why);
    });
    if (Teams.policy(view).flatMap(rules -> rules.ownerOf(VolumeNames.owner(volume)))
        .filter(team -> !TeamNodes.constraints(team).stream().allMatch(constraint -> constraint.matches(node))).isPresent()) {
      throw Refusal.failedPrecondition("node " + NodeName.of(node) + " is not available to team " + Targets.team(volume, view));
    }
    if (home.filter(its -> its.nodeId().equals(node.getId())).isEmpty()) {
      if (NodeFitness.paused(node) || NodeFitness.drained(node)) {
        throw Refusal.failedPrecondition("node " + NodeName.of(node) + " is " + (NodeFitness.paused(node) ? "paused" : "drained")
            + ", so the tasks of volume " + volume + " could not start there: activate it, or choose another node with --node");
      }
      for (Home other : Homes.on(node.getId(), view)) {
        if (other.localName().equals(VolumeNames.local(volume)) || sharesFiles(volume, other.name())) {
          throw Refusal.failedPrecondition("node " + NodeName.of(node) + " has " + VolumeNames.describe(other.name())
              + ": choose another node with --node");
        }
      }
      new VolumeUses(visible).constraintAgainst(volume, node).ifPresent(why -> {
        throw Refusal.failedPrecondition(why + ": change the constraint first, or choose another node with --node");
      });
    }
    requireNoOtherRestore(volume, node, view);
    // Without a home it is unknown which tasks must stop.
    if (Homes.named(volume, view).isEmpty() && view.all(Table.TASK).stream()
        .anyMatch(task -> TaskStates.onAgent(task) && Homes.mountedBy(task).contains(volume))) {
      throw Refusal.failedPrecondition("volume " + volume + " is in use and has no home: first run \"swarmctl volume home "
          + volume + " NODE\"");
    }
    return node;
  }

  /** Whether two stacks would have their data in the same place of a node. */
  private static boolean sharesFiles(String volume, String other) {
    return VolumeNames.isDirectory(volume) && VolumeNames.isDirectory(other)
        && !VolumeNames.owner(volume).equals(VolumeNames.owner(other))
        && HostPaths.overlap(VolumeNames.source(volume), VolumeNames.source(other));
  }

  private static void requireNoOtherRestore(String volume, Node node, StoreView view) {
    for (BackupOperation operation : VolumeRuns.active(view)) {
      if (operation.getKind() == Kind.RESTORE && operation.getPartsList().stream()
          .anyMatch(part -> part.getRun().getNodeId().equals(node.getId()) && sharesFiles(volume, part.getName()))) {
        throw Refusal.failedPrecondition("another stack's data is being restored to " + VolumeNames.source(volume) + " on node "
            + NodeName.of(node) + ": choose another node with --node");
      }
    }
  }
}
