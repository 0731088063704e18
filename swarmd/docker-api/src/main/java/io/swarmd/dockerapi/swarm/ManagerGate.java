package io.swarmd.dockerapi.swarm;

import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Gives access to the managers, or explains why this node has none. */
public final class ManagerGate {

  private ManagerGate() {}

  /** Returns clients for this node's manager, looked up on each call. */
  public static Managers managers(NodeLife node) {
    return new Managers(() -> {
      if (node.isWorker()) {
        throw SwarmRefusal.IS_WORKER.failure();
      }
      NodeLife.Standing standing = node.standing();
      if (standing.managers().isEmpty()) {
        refuseIfFailed(node.managerFailure());
      }
      NodeGate.require(standing, NodeStateRules::checkManagerCommand);
      return standing.managers().orElseThrow();
    });
  }

  /** Refuses a call with the reason why this node's manager is stopped, if there is one. */
  public static void refuseIfFailed(Optional<String> managerFailure) {
    if (managerFailure.isPresent()) {
      throw new Failure(503, managerFailure.get());
    }
  }

  /** As {@link #managers}, for calls of clients, which wait for a limited time while the manager starts. */
  public static Managers awaitingStart(NodeLife node) {
    StartingManager start = new StartingManager(node::isManagerStarting, System::nanoTime, LockSupport::parkNanos);
    Managers managers = managers(node);
    return new Managers(() -> {
      start.await();
      return managers.channel().get();
    });
  }
}
