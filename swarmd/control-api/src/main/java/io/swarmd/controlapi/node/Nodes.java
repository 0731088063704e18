package io.swarmd.controlapi.node;

import io.grpc.Status;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.GetNodeResponse;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Meta;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.RaftMemberStatus.Reachability;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateNodeResponse;
import io.swarmd.api.v1.Evacuation;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.KnownValues;
import io.swarmd.controlapi.call.ObjectNames;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.listing.Listing;
import io.swarmd.loop.Environment;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.release.Release;
import io.swarmd.model.release.UnfinishedUpgrade;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.data.MountedVolumes;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.group.Quorum;
import io.swarmd.store.move.TaskMoves;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The calls for nodes, except removal. Each checks its request and returns the rule to run. */
public final class Nodes {

  private final ManagerGroup managers;
  private final Environment environment;

  public Nodes(ManagerGroup managers, Environment environment) {
    this.managers = managers;
    this.environment = environment;
  }

  public Function<StoreView, GetNodeResponse> get(GetNodeRequest request) {
    Refusal.unlessGiven(request.getNodeId());
    return view -> GetNodeResponse.newBuilder()
        .setNode(new ManagerStatuses(managers).addTo(find(view, request.getNodeId()))).build();
  }

  /** Name filters match host names, and role filters the observed roles. */
  public Function<StoreView, ListNodesResponse> list(ListNodesRequest request) {
    ListNodesRequest.Filters filters = request.getFilters();
    return view -> {
      ManagerStatuses statuses = new ManagerStatuses(managers);
      ListNodesResponse.Builder response = ListNodesResponse.newBuilder();
      Listing.of(view, Table.NODE)
          .names(filters.getNamesList())
          .namePrefixes(filters.getNamePrefixesList())
          .idPrefixes(filters.getIdPrefixesList())
          .where(filters.getRolesList(), (node, role) -> node.getRole() == role)
          .where(filters.getMembershipsList(), (node, membership) -> node.getSpec().getMembership() == membership)
          .labels(filters.getLabelsMap(), node -> node.getDescription().getEngine().getLabelsMap())
          .labels(filters.getNodeLabelsMap(), node -> node.getSpec().getAnnotations().getLabelsMap())
          .result().forEach(node -> response.addNodes(statuses.addTo(node)));
      return response.build();
    };
  }

  /** Checks demotions and promotions on a snapshot: they need all nodes, which a transaction must not read. */
  public Function<StoreView, Function<Transaction, UpdateNodeResponse>> update(UpdateNodeRequest request) {
    Refusal.unlessGiven(request.getNodeId());
    Refusal.unlessGiven(request.hasNodeVersion());
    Refusal.unlessGiven(request.hasSpec());
    KnownValues.check(request.getSpec());
    return snapshot -> {
      Node seen = find(snapshot, request.getNodeId());
      Promotion.check(seen, request.getSpec());
      Demotion.check(snapshot, seen, request.getSpec(), managers);
      boolean hasOthers = request.getSpec().getAvailability() == NodeSpec.Availability.DRAIN
          && snapshot.all(Table.NODE).stream()
              .anyMatch(other -> !other.getId().equals(seen.getId()) && TaskMoves.isAvailable(other));
      return tx -> {
        Node stored = find(tx, request.getNodeId());
        Promotion.checkRelease(stored, request.getSpec());
        Node changed = stored.toBuilder().setSpec(request.getSpec())
            .setMeta(Meta.newBuilder(stored.getMeta()).setVersion(request.getNodeVersion())).build();
        boolean drains = NodeFitness.drained(changed) && !NodeFitness.drained(stored);
        if (drains && hasOthers) {
          changed = withEvacuation(changed, Calls.unfiltered(tx), environment.now());
        } else if (Evacuations.of(changed).isEmpty()) {
          changed = Evacuations.end(changed);
        }
        return UpdateNodeResponse.newBuilder().setNode(tx.update(Table.NODE, changed))
            .addAllWarnings(drains ? MountedVolumes.drainPlan(stored, Calls.unfiltered(tx)).drainWarnings() : List.of()).build();
      };
    };
  }

  /** Lets tasks that can move keep running until they have. */
  public static Node withEvacuation(Node drained, StoreView view, Instant now) {
    boolean hasMoves = !NodeFitness.down(drained)
        && view.find(Index.TASK_BY_NODE, drained.getId()).stream().anyMatch(task -> TaskMoves.isMovable(task, drained, view));
    return hasMoves ? Evacuations.start(drained, Evacuation.Cause.DRAIN, Evacuations.DEFAULT_TIMEOUT, now) : drained;
  }

  public static Node find(StoreView view, String id) {
    return view.get(Table.NODE, id).orElseThrow(() -> Refusal.notFound("node", id));
  }

  /**
   * Adds the state of the Raft members to nodes, which is not in the store, and removes everything but certificates from their
   * trust roots.
   */
  private static final class ManagerStatuses {

    private final Map<String, Member> members;

    ManagerStatuses(ManagerGroup managers) {
      this.members = managers.members().stream()
          .collect(Collectors.toMap(Member::nodeId, Function.identity(), (one, other) -> one));
    }

    Node addTo(Node node) {
      Member member = members.get(node.getId());
      if (member == null) {
        return node.hasManagerStatus() ? node.toBuilder().clearManagerStatus().build() : node;
      }
      return node.toBuilder().setManagerStatus(ManagerStatus.newBuilder()
          .setRaftId(member.raftId())
          .setAddr(member.address())
          .setLeader(member.leader())
          .setReachability(member.reachable() ? Reachability.REACHABLE : Reachability.UNREACHABLE)).build();
    }
  }

  /**
   * Refuses to promote nodes that cannot replicate the Raft log. A promoted Docker Engine would get a manager's certificate, be
   * refused by the managers, and retry forever (identity sheet, 0.3). Pure.
   */
  private static final class Promotion {

    private Promotion() {}

    /** Throws if the spec promotes a node that did not report that it can be a manager. */
    static void check(Node node, NodeSpec wanted) {
      if (!is(node, wanted) || node.getDescription().getCanManage()) {
        return;
      }
      String name = ObjectNames.of(node);
      throw Refusal.failedPrecondition(node.hasDescription()
          ? "node " + name + " cannot be a manager: it runs something other than swarmd, for example a Docker Engine; it may "
              + "stay a worker, or rejoin with swarmd and the manager token"
          : "node " + name + " has not connected yet, so it is not known whether it can be a manager: promote it "
              + "once it is READY");
    }

    /** Throws if the spec promotes a node with an earlier release. */
    static void checkRelease(Node node, NodeSpec wanted) {
      if (is(node, wanted) && Release.isOutdated(node)) {
        throw Refusal.failedPrecondition("node " + ObjectNames.of(node) + " cannot be a manager: "
            + UnfinishedUpgrade.ofNewManager(Release.of(node.getDescription()).orElseThrow()));
      }
    }

    private static boolean is(Node node, NodeSpec wanted) {
      return node.getSpec().getDesiredRole() == NodeRole.WORKER && wanted.getDesiredRole() == NodeRole.MANAGER;
    }
  }

  /** Refuses demotions that would cost the cluster its quorum (identity sheet, section 13). Only reads. */
  private static final class Demotion {

    private Demotion() {}

    /** Throws if the spec demotes a manager that the cluster needs. */
    static void check(StoreView view, Node node, NodeSpec wanted, ManagerGroup group) {
      boolean demotion = node.getSpec().getDesiredRole() == NodeRole.MANAGER
          && wanted.getDesiredRole() == NodeRole.WORKER;
      if (!demotion) {
        return;
      }
      List<String> managers = view.all(Table.NODE).stream()
          .filter(other -> other.getRole() == NodeRole.MANAGER).map(Node::getId).limit(2).toList();
      if (managers.equals(List.of(node.getId()))) {
        throw Refusal.failedPrecondition("attempting to demote the last manager of the swarm");
      }
      List<Member> members = group.members();
      Member leaving = members.stream().filter(member -> member.nodeId().equals(node.getId())).findFirst()
          .orElseThrow(() -> Refusal.of(Status.NOT_FOUND, "can't find manager in raft memberlist"));
      if (!Quorum.survivesWithout(members, leaving.raftId(), group.ownRaftId())) {
        throw Refusal.failedPrecondition("can't remove member from the raft: this would result in a loss of quorum");
      }
    }
  }
}
