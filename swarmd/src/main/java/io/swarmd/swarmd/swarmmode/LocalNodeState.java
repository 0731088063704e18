package io.swarmd.swarmd.swarmmode;

import io.swarmd.dockerapi.swarm.NodeLife.Peer;
import io.swarmd.dockerapi.swarm.NodeLife.Standing;
import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.swarmd.flags.KnownAddress;
import io.swarmd.swarmd.flags.ListenAddress;
import io.swarmd.swarmd.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** This machine's swarm state, as {@code docker info} shows it. */
sealed interface LocalNodeState {

  /** @param address the advertised address; empty when none is set */
  Standing standing(String address);

  default boolean isManagerStarting() {
    return false;
  }

  private static Standing withoutNode(State state, String address, boolean isManager, String error) {
    return new Standing(state, "", address, isManager, Optional.empty(), error, List.of());
  }

  /** This machine is in no swarm. */
  record Inactive() implements LocalNodeState {
    @Override
    public Standing standing(String address) {
      return withoutNode(State.INACTIVE, "", false, "");
    }
  }

  /**
   * A node that is starting, or waits for its next start.
   *
   * @param files show the node's role, once it has a certificate
   * @param lastError why the last start failed or the node ended; empty at first
   */
  record Starting(NodeStart<Running> start, StoredNode files, String lastError) implements LocalNodeState {
    @Override
    public Standing standing(String address) {
      return withoutNode(lastError.isEmpty() ? State.PENDING : State.ERROR, address, files.isManager(), lastError);
    }

    @Override
    public boolean isManagerStarting() {
      return lastError.isEmpty() && files.isManager();
    }
  }

  /**
   * A node that serves; it is pending until the managers have admitted it.
   *
   * @param flags it was started with
   * @param terminated completes when it has ended and no longer blocks another node
   */
  record Running(Node node, List<String> flags, CompletableFuture<Void> terminated) implements LocalNodeState {

    private static final int POLL_MILLIS = 50;
    /** Long enough for the first election on a busy machine. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(15);

    @Override
    public Standing standing(String address) {
      boolean isKnown = !address.isEmpty() && !ListenAddress.isWildcard(address);
      return new Standing(node.ready().isDone() ? State.ACTIVE : State.PENDING, node.id(),
          isKnown ? address : KnownAddress.of(node.id(), node.knownManagers()), node.isManager(), node.ownManager(),
          node.problem(),
          node.knownManagers().stream().map(manager -> new Peer(manager.nodeId(), manager.address())).toList());
    }

    /** A manager that loses its leader later is not starting. */
    @Override
    public boolean isManagerStarting() {
      if (!node.isManager() || node.isLeaving() || node.managerFailure().isPresent()) {
        return false;
      }
      if (node.ready().isDone()) {
        return node.ownManager().isEmpty();
      }
      // Its socket opens before the first election. A node with a problem, such as a missing Engine, may never become ready.
      return node.problem().isEmpty() || !node.hasManagerContact();
    }

    /** Waits until the managers have admitted the node and its own manager answers. */
    Running awaitReady() {
      await(() -> isReady() && (!node.isManager() || node.ownManager().isPresent()));
      return this;
    }

    /** As {@link #awaitReady}, but stops waiting for a leader after a timeout: the other managers may be locked, too. */
    Running awaitReadyOrLeaderless() {
      long deadline = System.nanoTime() + LEADER_TIMEOUT.toNanos();
      await(() -> isReady() || (!node.hasManagerContact() && System.nanoTime() - deadline >= 0));
      return this;
    }

    /** Something that only its tasks need may still be missing. */
    private boolean isReady() {
      return node.ready().isDone() || !node.problem().isEmpty();
    }

    private void await(BooleanSupplier condition) {
      try {
        while (!condition.getAsBoolean() && !terminated.isDone()) {
          TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** @param flags for the start of the node once it is unlocked */
  record Locked(List<String> flags) implements LocalNodeState {
    @Override
    public Standing standing(String address) {
      return withoutNode(State.LOCKED, address, true, "");
    }
  }
}
