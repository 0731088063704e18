package io.swarmd.dockerapi.swarm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.object.OverlayMembers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Runs one command about the node's membership at a time, and only those that {@link NodeStateRules} allows in its state. */
public final class NodeGate implements NodeLife {

  private final NodeLife node;

  public NodeGate(NodeLife node) {
    this.node = node;
  }

  /**
   * Rejects commands that the node's state does not allow. A node that failed, for example with a full disk, always reports its
   * error: the usual advice, to leave and start again, would lose its data.
   */
  static void require(Standing standing, Function<NodeStateRules, Optional<SwarmRefusal>> rule) {
    rule.apply(NodeStateRules.of(standing)).ifPresent(why -> {
      throw hasFailed(standing) ? new Failure(503, failureMessage(standing)) : why.failure();
    });
  }

  private static boolean hasFailed(Standing standing) {
    return standing.state() == State.ERROR && !standing.error().isEmpty();
  }

  private static String failureMessage(Standing standing) {
    return "This node cannot continue in its swarm: " + standing.error();
  }

  private void require(Function<NodeStateRules, Optional<SwarmRefusal>> rule) {
    require(node.standing(), rule);
  }

  @Override
  public Standing standing() {
    return node.standing();
  }

  @Override
  public CompletableFuture<Void> nextChange() {
    return node.nextChange();
  }

  @Override
  public boolean isWorker() {
    return node.isWorker();
  }

  @Override
  public boolean isStartingContainers() {
    return node.isStartingContainers();
  }

  @Override
  public boolean isManagerStarting() {
    return node.isManagerStarting();
  }

  @Override
  public Optional<String> managerFailure() {
    return node.managerFailure();
  }

  @Override
  public synchronized String found(Founding founding) {
    require(answers -> answers.checkInit(founding.forceNewCluster()));
    return node.found(founding);
  }

  @Override
  public synchronized void join(Joining joining) {
    require(NodeStateRules::checkJoin);
    node.join(joining);
  }

  @Override
  public synchronized void leave(boolean force) {
    Standing standing = node.standing();
    if (!force && standing.isManager() && hasFailed(standing)) {
      throw new Failure(503, failureMessage(standing)
          + ". Leaving would erase its state directory: use `--force` to leave anyway");
    }
    require(answers -> answers.checkLeave(force));
    node.leave(force);
  }

  @Override
  public synchronized void unlock(String key) {
    require(NodeStateRules::checkUnlock);
    node.unlock(key);
  }

  @Override
  public Optional<String> admit(String network) {
    return node.admit(network);
  }

  @Override
  public boolean enter(String network, List<String> names, List<String> addresses, ObjectNode request) {
    return node.enter(network, names, addresses, request);
  }

  @Override
  public Optional<String> registryLogin(String image) {
    return node.registryLogin(image);
  }

  @Override
  public OverlayMembers overlayMembers(String networkId) {
    return node.overlayMembers(networkId);
  }

  @Override
  public boolean keepsVolume(String name) {
    return node.keepsVolume(name);
  }
}
