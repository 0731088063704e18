package io.swarmd.backups.volume;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.api.v1.RestoreLostDataResponse;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.backups.volume.BackupChoice.Repository;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Restores the data of a restored swarm's lost nodes, one stack at a time (docs/operate/all-machines-lost.md). Pure. */
record LostData(LostNodesRequest request, StoreView view) {

  /** What is known of a target: its snapshots, or why it cannot be listed. */
  record Listing(Repository repository, String error) {}

  /** By stack. Data outside of stacks is on its own. */
  private Collection<List<StackData>> groups() {
    return StackData.ofStack("", view).stream().collect(Collectors.groupingBy(
        data -> data.stack().isEmpty() ? " " + data.name() : data.stack(), TreeMap::new, Collectors.toList())).values();
  }

  /** Its own target, unless that was lost too, or else the one that had the swarm's backup. */
  private Optional<BackupTarget> target(StackData data) {
    Stream<String> own = Stream.concat(BackedUpVolumes.plan(data.name(), view).stream(),
        BackedUpVolumes.state(data.name(), view).map(state -> state.getLastBackup().getPlan()).stream())
        .map(VolumeBackupPlan::getTarget);
    return own.flatMap(name -> BackedUpVolumes.target(data.name(), name, view).stream())
        .filter(target -> target.getNodeId().isEmpty() || request.getNodeIdsList().contains(target.getNodeId())).findFirst()
        .or(() -> BackedUpVolumes.targetOf("", request.getTarget(), view));
  }

  /** Those that {@link #begin} needs listed. */
  List<BackupTarget> targets() {
    return groups().stream().flatMap(List::stream).flatMap(data -> target(data).stream()).distinct().toList();
  }

  /**
   * @param listings by the name of the target
   * @param trial takes the restores of a stack first, so that a rejected one leaves none of them in the transaction
   */
  RestoreLostDataResponse begin(Map<String, Listing> listings, VolumeRun run, Transaction tx, DryRun trial) {
    Map<String, Node> replacements = new LostNodes(request, view).replacements();
    RestoreLostDataResponse.Builder response = RestoreLostDataResponse.newBuilder();
    for (List<StackData> stack : groups()) {
      Map<String, String> nodeIds = lostOf(stack, replacements, response);
      if (nodeIds.isEmpty()) {
        continue;
      }
      try {
        BackupChoice choice = choose(stack, listings);
        List<VolumeBackupRequest> requests = nodeIds.keySet().stream()
            .filter(data -> choice.chosen().containsKey(data) && !choice.isWithinAnother(data))
            .map(data -> VolumeBackupRequest.newBuilder().setVolume(data).setNodeId(nodeIds.get(data)).build()).toList();
        trial.write(copy -> choice.begin(requests, run, copy));
        response.addAllRestores(choice.begin(requests, run, tx)).addAllWarnings(choice.warnings())
            .addAllWithoutBackup(choice.missing().stream().filter(nodeIds::containsKey).toList());
      } catch (StatusRuntimeException rejected) {
        response.addProblems(String.join(", ", nodeIds.keySet()) + ": " + rejected.getStatus().getDescription());
      }
    }
    return response.build();
  }

  /** Returns the new node of each lost volume that needs a restore, and adds the others to the response. */
  private Map<String, String> lostOf(List<StackData> stack, Map<String, Node> replacements,
      RestoreLostDataResponse.Builder response) {
    Map<String, String> nodeIds = new TreeMap<>();
    for (StackData data : stack) {
      Node node = replacements.get(Runs.claim(data.name(), view).getNodeId());
      VolumeRun current = RunRequests.state(view, data.name()).getRun();
      if (VolumeBackup.isRestore(current)) {
        response.addRestores(JointRestores.describe(data.name(), current, view));
      } else if (node != null && data.isMeantForBackups()) {
        nodeIds.put(data.name(), node.getId());
      } else if (node != null) {
        response.putExcluded(data.name(), node.getId());
      }
    }
    return nodeIds;
  }

  /** Chooses for all data of the stack, so that a repeated call takes the same time for what is left. */
  private BackupChoice choose(List<StackData> stack, Map<String, Listing> listings) {
    Map<String, Repository> located = new TreeMap<>();
    for (StackData data : stack.stream().filter(StackData::isMeantForBackups).toList()) {
      Listing listing = target(data).map(target -> listings.get(target.getName()))
          .orElseThrow(() -> Refusal.failedPrecondition(BackedUpVolumes.noTarget(data.name(), request.getTarget(), view)));
      if (!listing.error().isEmpty()) {
        throw Refusal.failedPrecondition(listing.error());
      }
      located.put(data.name(), listing.repository());
    }
    BackupChoice choice =
        BackupChoice.of(located, request.hasAt() ? Optional.of(WireTime.instant(request.getAt())) : Optional.empty(), view);
    if (!choice.doubts().isEmpty()) {
      throw Refusal.failedPrecondition(choice.doubts().getFirst());
    }
    return choice;
  }
}
