package io.swarmd.controlapi;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.v1.FarewellGrpc;
import io.swarmd.api.v1.RemoveOwnNodeRequest;
import io.swarmd.api.v1.RemoveOwnNodeResponse;
import io.swarmd.api.v1.ReportOwnNodeDownRequest;
import io.swarmd.api.v1.ReportOwnNodeDownResponse;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.node.NodeRemoval;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Environment;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import java.util.concurrent.Executor;

/**
 * Lets a node leave the cluster: it can delete its own node object or mark it as down, never another's (identity sheet, 15.6).
 * Interceptors have already checked the role and identified the caller; only the leader answers.
 */
public final class FarewellService extends FarewellGrpc.FarewellImplBase {

  private final Environment environment;
  private final Calls calls;
  private final NodeRemoval removal;

  /** @param workers compute and send the responses */
  public FarewellService(Environment environment, Store store, ManagerGroup managers, Executor workers) {
    this.environment = environment;
    this.calls = new Calls(environment, store, managers, workers);
    this.removal = new NodeRemoval(environment, managers);
  }

  @Override
  public void removeOwnNode(RemoveOwnNodeRequest request, StreamObserver<RemoveOwnNodeResponse> observer) {
    RemoveNodeRequest own = RemoveNodeRequest.newBuilder().setNodeId(Caller.current().nodeId()).setForce(true).build();
    calls.write(observer, () -> removal.remove(own).andThen(removed -> RemoveOwnNodeResponse.getDefaultInstance()));
  }

  /**
   * Without this call the managers would notice only after missed heartbeats. Now they replace the node's tasks immediately, and
   * it can be removed.
   */
  @Override
  public void reportOwnNodeDown(
      ReportOwnNodeDownRequest request, StreamObserver<ReportOwnNodeDownResponse> observer) {
    String nodeId = Caller.current().nodeId();
    calls.write(observer, () -> tx -> {
      Node.Builder left = Nodes.find(tx, nodeId).toBuilder();
      left.getStatusBuilder().setState(NodeStatus.State.DOWN).setMessage("node has left the swarm")
          .clearSilent().clearHeld().setDownSince(WireTime.timestamp(environment.now()));
      tx.update(Table.NODE, left.build());
      // The node never returns to release these, so the names of its containers would keep their old addresses.
      tx.find(Index.TASK_BY_NODE, nodeId).stream().filter(task -> task.getSpec().hasAttachment()).toList()
          .forEach(task -> tx.delete(Table.TASK, task.getId()));
      return ReportOwnNodeDownResponse.getDefaultInstance();
    });
  }
}
