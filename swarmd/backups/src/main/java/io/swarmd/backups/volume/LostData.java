package io.swarmd.backups.volume;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.BackupOperation.Kind;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.LostNodesRequest;
import io.swarmd.api.v1.RestoreLostDataResponse;
import io.swarmd.api.v1.RestoredServices;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.RestorePoints;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Transaction;
import io.swarmd.store.backup.VolumeRuns;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Restores the data of a restored swarm's lost nodes, one stack at a time (docs/operate/all-machines-lost.md). */
record LostData(LostNodesRequest request, RestoredServices requester, Environment environment) {

  /** Stores the restore of one stack, and describes it. */
  private interface Restore extends Function<Transaction, RestoreLostDataResponse> {}

  /**
   * Blocks while it reads the targets. One that fails must not keep the data of the others from being restored.
   *
   * @param trial takes the restore of a stack first, so that a rejected one leaves nothing in the transaction
   */
  Function<Transaction, RestoreLostDataResponse> prepare(Repositories repositories, StoreView view, DryRun trial) {
    Map<String, Node> replacements = new LostNodes(request, view).replacements();
    RestoreLostDataResponse.Builder response = RestoreLostDataResponse.newBuilder();
    Map<BackupTarget, List<BackupSnapshot>> listed = new HashMap<>();
    Map<BackupTarget, StatusRuntimeException> failed = new HashMap<>();
    List<Restore> restores = new ArrayList<>();
    for (List<StackData> stack : groups(view)) {
      Map<String, String> nodeIds = lostOf(stack, replacements, response, view);
      if (nodeIds.isEmpty()) {
        continue;
      }
      try {
        Restore restore = restore(stack, nodeIds, target -> listOnce(target, repositories, listed, failed), repositories, view);
        var _ = trial.write(restore);
        restores.add(restore);
      } catch (StatusRuntimeException rejected) {
        response.addProblems(String.join(", ", nodeIds.keySet()) + ": " + rejected.getStatus().getDescription());
      }
    }
    return tx -> {
      RestoreLostDataResponse.Builder begun = response.clone();
      restores.forEach(restore -> begun.mergeFrom(restore.apply(tx)));
      return begun.build();
    };
  }

  private static List<BackupSnapshot> listOnce(BackupTarget target, Repositories repositories,
      Map<BackupTarget, List<BackupSnapshot>> listed, Map<BackupTarget, StatusRuntimeException> failed) {
    if (failed.containsKey(target)) {
      throw failed.get(target);
    }
    try {
      return listed.computeIfAbsent(target, repositories::snapshots);
    } catch (StatusRuntimeException failure) {
      failed.put(target, failure);
      throw failure;
    }
  }

  /** By stack. Data outside of stacks is on its own. */
  private static Collection<List<StackData>> groups(StoreView view) {
    return StackData.ofStack("", view).stream().collect(Collectors.groupingBy(
        data -> data.stack().isEmpty() ? " " + data.name() : data.stack(), TreeMap::new, Collectors.toList())).values();
  }

  /** Its own target, unless that was lost too, or else the one that had the swarm's backup. */
  private BackupTarget target(String data, StoreView view) {
    Stream<String> own = Stream.concat(BackedUpVolumes.plan(data, view).stream(),
        VolumeRuns.state(data, view).map(state -> state.getLastBackup().getPlan()).stream()).map(VolumeBackupPlan::getTarget);
    return own.flatMap(name -> BackedUpVolumes.target(data, name, view).stream())
        .filter(target -> target.getNodeId().isEmpty() || request.getNodeIdsList().contains(target.getNodeId())).findFirst()
        .or(() -> BackedUpVolumes.targetOf("", request.getTarget(), view))
        .orElseThrow(() -> Refusal.failedPrecondition(BackedUpVolumes.noTarget(data, request.getTarget(), view)));
  }

  /** Returns the new node of each lost volume that needs a restore, and adds the others to the response. */
  private static Map<String, String> lostOf(List<StackData> stack, Map<String, Node> replacements,
      RestoreLostDataResponse.Builder response, StoreView view) {
    Map<String, String> nodeIds = new TreeMap<>();
    for (StackData data : stack) {
      Node node = replacements.get(BackedUpVolumes.claim(data.name(), view).getNodeId());
      Optional<BackupOperation> running =
          VolumeRuns.of(data.name(), view).stream().filter(operation -> operation.getKind() == Kind.RESTORE).findFirst();
      if (running.isPresent()) {
        response.addRestores(
            RestoreRequests.describe(running.get(), BackupOperations.part(running.get(), data.name()).orElseThrow(), view));
      } else if (node != null && data.isMeantForBackups()) {
        nodeIds.put(data.name(), node.getId());
      } else if (node != null) {
        response.putExcluded(data.name(), node.getId());
      }
    }
    return nodeIds;
  }

  /** Chooses for all data of the stack, so that a repeated call takes the same time for what is left. */
  private Restore restore(List<StackData> data, Map<String, String> nodeIds, Function<BackupTarget, List<BackupSnapshot>> list,
      Repositories repositories, StoreView view) {
    String stack = data.getFirst().stack();
    List<String> names = data.stream().filter(StackData::isMeantForBackups).map(StackData::name).toList();
    Map<String, List<BackupSnapshot>> listed = new TreeMap<>();
    names.stream().map(name -> target(name, view)).distinct().forEach(target -> listed.put(target.getName(), list.apply(target)));
    RestorePoints points = BackupChoice.points(stack, names, listed, view);
    Optional<Instant> at = request.hasAt() ? Optional.of(WireTime.instant(request.getAt())) : Optional.empty();
    BackupChoice ofCurrent = BackupChoice.of(points, names, true, at, view);
    ofCurrent.requireNoDoubt();
    // Data that has survived fits today's services.
    boolean isAllLost = !stack.isEmpty() && !ofCurrent.chosen().isEmpty()
        && names.stream().allMatch(name -> nodeIds.containsKey(name) || isRestored(name, ofCurrent, view));
    ServicesChoice services =
        isAllLost ? ServicesChoice.of(stack, ofCurrent, repositories, view) : ServicesChoice.current(stack, "");
    // Other services may have other data.
    BackupChoice choice = services.change().isEmpty() ? ofCurrent : BackupChoice.of(points, names, false, at, view);
    String anyNode = nodeIds.values().iterator().next();
    List<VolumeBackupRequest> requests = choice.chosen().keySet().stream()
        .filter(name -> (nodeIds.containsKey(name) || !names.contains(name)) && !choice.isWithinAnother(name))
        .map(name -> VolumeBackupRequest.newBuilder().setVolume(name).setNodeId(nodeIds.getOrDefault(name, anyNode)).build())
        .toList();
    requests.stream().filter(one -> !names.contains(one.getVolume()))
        .forEach(one -> StackRestore.requireStillOwn(stack, one.getVolume(), false, view));
    RestoreLostDataResponse.Builder response = RestoreLostDataResponse.newBuilder().addAllWarnings(choice.warnings())
        .addAllWithoutBackup(choice.missing().stream().filter(nodeIds::containsKey).toList());
    if (requests.isEmpty()) {
      return _ -> response.build();
    }
    BackupOperation created = RunRequests.newOperation(Kind.RESTORE, environment).toBuilder().setStack(stack).build();
    if (!services.change().isEmpty()) {
      response.addWarnings("stack " + stack + " was changed after its backup, and returns to " + services.change());
    }
    // The check is left to the client, as a stack may need another one that is not back yet.
    BackupOperation restore =
        services.change().isEmpty() ? created : services.addTo(created, requester.toBuilder().setUnverified(true).build());
    return tx -> response.clone().addAllRestores(choice.begin(requests, restore, tx)).build();
  }

  /** By an earlier call, which has failed on other data. */
  private static boolean isRestored(String name, BackupChoice choice, StoreView view) {
    return choice.chosen().containsKey(name) && VolumeRuns.state(name, view).map(state -> state.getLastRestore().getSnapshot())
        .filter(choice.chosen().get(name).backup().getId()::equals).isPresent();
  }
}
