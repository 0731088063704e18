package io.swarmd.controlapi.data;

import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.DrainNodesResponse;
import io.swarmd.api.v1.Evacuation.Cause;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.Evacuations;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.time.WireTime;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.data.Homes;
import io.swarmd.store.move.TaskMoves;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Drains nodes, and starts the moves of their data. One transaction does both, as a task with data stays down between the two.
 * The snapshots are unfiltered: operators do not see all of a spec, and its driver options count here.
 */
record Drains(Environment environment, VolumeNodes nodes) {

  /** Asks the nodes whether they would accept the copies, and returns the transaction. */
  CompletableFuture<Function<Transaction, DrainNodesResponse>> drain(DrainNodesRequest request, StoreView snapshot) {
    check(request);
    boolean hasOthers = snapshot.all(Table.NODE).stream()
        .anyMatch(other -> !request.getNodeIdsList().contains(other.getId()) && TaskMoves.isAvailable(other));
    // The moves are planned with all nodes drained, so that no data goes to one of them.
    DryRun copy = new DryRun(environment, snapshot, CallingUser.UNKNOWN, Rights.EVERYTHING);
    copy.write(tx -> setAvailability(request, hasOthers, tx));
    StoreView drained = copy.unfiltered();
    List<CompletableFuture<Function<Transaction, Map<String, String>>>> moves =
        request.getMovesList().stream().map(move -> move(move, drained)).toList();
    return CompletableFuture.allOf(moves.toArray(CompletableFuture[]::new)).thenApply(_ -> tx -> {
      DrainNodesResponse.Builder response = setAvailability(request, hasOthers, tx);
      moves.forEach(move -> response.putAllNodes(move.join().apply(tx)));
      return response.build();
    });
  }

  private static void check(DrainNodesRequest request) {
    Refusal.unlessGiven(request.getNodeIdsCount() > 0);
    if (request.hasTimeout() && !Evacuations.isValidTimeout(WireTime.duration(request.getTimeout()))) {
      throw Refusal.invalidArgument("timeout: must be between 0 and 24h");
    }
    for (MoveHomesRequest move : request.getMovesList()) {
      if (move.getDryRun() || !request.getNodeIdsList().contains(move.getNodeId())) {
        throw Refusal.invalidArgument("moves: each must be for one of node_ids, and no dry run");
      }
    }
  }

  /** @param hasOthers whether tasks have a node to move to */
  private DrainNodesResponse.Builder setAvailability(DrainNodesRequest request, boolean hasOthers, Transaction tx) {
    StoreView all = Calls.unfiltered(tx);
    for (String id : request.getNodeIdsList()) {
      Node stored = Nodes.find(tx, id);
      Node.Builder changed = stored.toBuilder();
      changed.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);
      Node drained = changed.build();
      if (request.hasTimeout()) {
        drained = Evacuations.startOrSkip(drained, Cause.DRAIN, WireTime.duration(request.getTimeout()), environment.now());
      } else if (!NodeFitness.drained(stored) && hasOthers) {
        drained = Nodes.withEvacuation(drained, all, environment.now());
      }
      if (!drained.equals(stored)) {
        tx.update(Table.NODE, drained);
      }
    }
    return DrainNodesResponse.newBuilder();
  }

  /** Returns the transaction that starts the moves off one node. Its result is the name of each volume's new node. */
  CompletableFuture<Function<Transaction, Map<String, String>>> move(MoveHomesRequest request, StoreView snapshot) {
    Node source = Nodes.find(snapshot, request.getNodeId());
    if (!request.getTargetNodeId().isEmpty()) {
      Nodes.find(snapshot, request.getTargetNodeId());
    }
    Map<String, Node> targets = HomeMoves.plan(source, request.getTargetNodeId(), snapshot);
    return new MoveTargets(source, byLocalName(targets), byLocalName(HomeMoves.hostPaths(source, snapshot))).requireFree(nodes)
        .thenApply(_ -> tx -> startMoves(request, targets, tx));
  }

  private static <T> Map<String, T> byLocalName(Map<String, T> byHome) {
    Map<String, T> local = new TreeMap<>();
    byHome.forEach((name, value) -> local.put(VolumeNames.local(name), value));
    local.remove("");
    return local;
  }

  private static Map<String, String> startMoves(MoveHomesRequest request, Map<String, Node> targets, Transaction tx) {
    Node source = Nodes.find(tx, request.getNodeId());
    if (!request.getDryRun() && !NodeFitness.drained(source)) {
      throw Refusal.failedPrecondition("node " + NodeName.of(source) + " is not drained");
    }
    Map<String, String> moved = new TreeMap<>();
    targets.forEach((name, target) -> {
      Optional<Home> home = Homes.named(name, tx);
      if (home.isPresent() && home.get().nodeId().equals(source.getId())) {
        moved.put(name, NodeName.of(target));
        if (!request.getDryRun() && !home.get().movesTo().equals(target.getId())) {
          HomeRecords.put(tx, home.get().movingTo(target.getId()));
        }
      }
    });
    return moved;
  }
}
