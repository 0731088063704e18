package io.swarmd.swarmd.manager;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.swarmd.metrics.SwarmCollector.ManagerState;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A manager as seen by its node. */
interface RunningManager extends AutoCloseable {

  /** Starts a manager; blocks until it serves. */
  @FunctionalInterface
  interface Launch {

    /**
     * @param failed called once when the manager's log can no longer be used; with a {@link
     *     io.swarmd.store.group.MemberRemovedException} when the manager is no longer a member
     * @throws RuntimeException with one line when it cannot be started; nothing is left of it then
     */
    RunningManager launch(Consumer<Throwable> failed);

    /** Answers each call on the manager's socket with the reason. Returns how to close the socket, if it could be opened. */
    default Optional<Runnable> refuseCalls(Supplier<String> reason) {
      return Optional.empty();
    }
  }

  /** Completes once it is a member; fails with one line when it is not admitted. */
  CompletableFuture<?> joined();

  /** Whether it has a leader, or lost one so recently that a new one is to be expected. */
  boolean hasRecentLeader();

  /** What its store has for the proxy of a node, also without a leader. */
  default List<NetworkChange> proxyItems(String nodeId) {
    return List.of();
  }

  /** Its current view of the cluster. */
  ManagerState state();

  /** A problem of its store with which it keeps running. */
  default Optional<ManagerCondition> condition() {
    return Optional.empty();
  }

  /** The socket that serves its own machine. */
  Path controlSocket();

  /** Transfers leadership if it leads, and stops; blocks for some seconds at most. */
  @Override
  void close();
}
