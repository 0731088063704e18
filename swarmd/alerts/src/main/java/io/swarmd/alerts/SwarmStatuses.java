package io.swarmd.alerts;

import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.Problem;
import io.swarmd.controlapi.status.ClusterVolumeStatuses;
import io.swarmd.controlapi.status.ManagerStatuses;
import io.swarmd.controlapi.status.NetworkStatuses;
import io.swarmd.controlapi.status.NodeStatuses;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.problem.PathProblems;
import io.swarmd.model.problem.ProblemRules;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.status.EncryptionStatuses;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusClock;
import io.swarmd.model.status.StatusRules;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.route.RouteTable;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The statuses that depend on more than one stored object. Pure. */
final class SwarmStatuses {

  private SwarmStatuses() {}

  static List<Problem> alerts(Stream<ObjectStatus> statuses) {
    return statuses.flatMap(status -> status.getAlertsList().stream()).toList();
  }

  /** Includes the unreadable records, which may keep a feature from finding its own. */
  static Stream<ObjectStatus> ofFeatures(List<ManagerFeature> features, StoreView all, StoreView visible, Instant now) {
    Stream<ObjectStatus> records = Stream.concat(
            visible.find(Index.UNREADABLE_RESOURCE, Index.UNREADABLE).stream().map(Table.RESOURCE::id),
            visible.find(Index.UNREADABLE_SECRET, Index.UNREADABLE).stream().map(Table.SECRET::id))
        .map(id -> ProblemRules.of(StatusRules.RECORD, "record " + id, id, UnreadableRecordException.message(id)).build())
        .map(problem -> StateName.DAMAGED.of(problem, NextStep.REPLACE_RECORD.text()));
    return Stream.concat(features.stream().flatMap(feature ->
        UnreadableRecordException.skipping(() -> feature.statuses(all, visible, now).toList()).orElse(List.of()).stream()),
            records);
  }

  static Stream<ObjectStatus> betweenNodes(StoreView view, StoreView visible, List<ManagerGroup.Member> managers) {
    Collection<Node> nodes = view.all(Table.NODE);
    return Stream.of(ofManagers(view, managers).stream(),
            nodes.stream().flatMap(node -> ManagerStatuses.of(node).stream()),
        ProblemRules.ofUpgrade(nodes).map(problem -> StateName.INCOMPLETE.of(problem, NextStep.UPGRADE_NODES.text())).stream(),
        NetworkStatuses.of(withManagerAddresses(nodes, managers), visible.all(Table.NETWORK)),
        EncryptionStatuses.of(nodes),
        PathProblems.of(nodes).stream()
            .map(problem -> StateName.UNREACHABLE.of(problem, NextStep.CHECK_PATHS.text())))
        .flatMap(statuses -> statuses);
  }

  /** Stored nodes lack them, and a published port may be a manager's own. */
  private static List<Node> withManagerAddresses(Collection<Node> nodes, List<ManagerGroup.Member> managers) {
    return nodes.stream().map(node -> managers.stream().filter(member -> member.nodeId().equals(node.getId())).findFirst()
        .map(member -> node.toBuilder().setManagerStatus(ManagerStatus.newBuilder().setAddr(member.address())).build())
        .orElse(node)).toList();
  }

  private static Optional<ObjectStatus> ofManagers(StoreView view, List<ManagerGroup.Member> managers) {
    List<Node> unreachable = managers.stream().filter(member -> !member.reachable())
        .flatMap(member -> view.get(Table.NODE, member.nodeId()).stream()).toList();
    String next = unreachable.stream().flatMap(node -> ManagerStatuses.nextStep(node).stream()).findFirst()
        .or(() -> managers.stream().filter(member -> !member.reachable()).flatMap(member -> view.get(Table.NODE, member.nodeId())
            .flatMap(node -> ManagerStatuses.nextStepIfMoved(node, member.address())).stream()).findFirst())
        .orElse(NextStep.START_MANAGER.text());
    // It is not grouped under a node that is down, where the risk to the quorum would be hidden.
    return ProblemRules.ofManagers(managers.size(), unreachable)
        .map(problem -> StateName.UNREACHABLE.of(problem, next));
  }

  /** A manager cannot tell whether the others are down or have a leader without it. */
  static ObjectStatus withoutLeader(String nodeId, StoreView view, List<ManagerGroup.Member> managers) {
    String unreachable = managers.stream().filter(member -> !member.reachable())
        .map(member -> name(member.nodeId(), view) + " (" + member.address() + ")").sorted().collect(Collectors.joining(", "));
    String reason = "quorum is lost, or this manager is cut off; " + (managers.size() / 2 + 1) + " of " + managers.size()
        + " managers are needed" + (unreachable.isEmpty() ? "" : ", and it cannot reach " + unreachable);
    ObjectStatus.Builder status = StateName.NO_LEADER.with(Level.CRITICAL, reason).setKind(ProblemRules.QUORUM)
        .setId(ProblemRules.QUORUM + " " + nodeId).setName(name(nodeId, view))
        .setNextStep(NextStep.RESTORE_QUORUM.text());
    return status.addAlerts(StatusRules.alert(status, "has no leader: " + reason).setGrave(true)).build();
  }

  /** Lists the lost quorum, then the services and routes that ran only on unreachable managers, then the other statuses. */
  static Stream<ObjectStatus> withLostQuorum(ObjectStatus quorum, List<ObjectStatus> lastKnown, StoreView view,
      List<ManagerGroup.Member> managers) {
    Set<String> unreachable = managers.stream().filter(member -> !member.reachable()).map(ManagerGroup.Member::nodeId)
        .collect(Collectors.toSet());
    boolean lacksProxy = RouteTable.proxy(view).filter(proxy -> runsOnlyOn(unreachable, proxy.getId(), view)).isPresent();
    Map<Boolean, List<ObjectStatus>> affected = lastKnown.stream().collect(Collectors.partitioningBy(status ->
        !StatusRules.isProblem(status) && !status.getServiceId().isEmpty()
            && (runsOnlyOn(unreachable, status.getServiceId(), view)
                || (lacksProxy && status.getKind().equals(StatusRules.ROUTE)))));
    String cause = affected.get(true).isEmpty() ? "" : quorum.getId();
    ObjectStatus down = StateName.UNREACHABLE.with(Level.CRITICAL, "it was served only by managers that are unreachable")
        .setCause(cause).setNextStep(quorum.getNextStep()).build();
    return Stream.of(Stream.of(quorum.toBuilder().setCause(cause).build()),
        affected.get(true).stream().map(status -> status.toBuilder().clearSince().mergeFrom(down).build()),
        affected.get(false).stream()).flatMap(statuses -> statuses);
  }

  private static boolean runsOnlyOn(Set<String> nodeIds, String serviceId, StoreView view) {
    List<String> used =
        view.find(Index.TASK_BY_SERVICE, serviceId).stream().filter(NodeFailures::isRunningReplica).map(Task::getNodeId).toList();
    return !used.isEmpty() && nodeIds.containsAll(used);
  }

  static ObjectStatus ofNode(Node node, StoreView visible, StatusClock clock) {
    return NodeStatuses.of(node, id -> visible.get(Table.SERVICE, id).map(Table.SERVICE::objectName), clock);
  }

  static ObjectStatus ofVolume(Volume volume, StoreView view) {
    return ClusterVolumeStatuses.of(volume, id -> name(id, view));
  }

  private static String name(String nodeId, StoreView view) {
    return NodeName.of(view.get(Table.NODE, nodeId), nodeId);
  }
}
