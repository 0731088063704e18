package io.swarmd.store.stack;

import io.swarmd.api.Annotations;
import io.swarmd.api.Task;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks a task's node what the task serves. Thread-safe, and never blocks. */
@FunctionalInterface
public interface TaskProbes {

  TaskProbes NONE = (_, _) -> CompletableFuture.completedFuture(Optional.empty());

  /**
   * What a task served when its node checked. Both are empty if it has exited.
   *
   * @param ports the TCP ports on which it listens, except those that only the task itself can reach
   * @param statuses by the name of a route, the HTTP status of a GET request; absent if the task sent no response in time
   */
  record Served(Set<Integer> ports, Map<String, Integer> statuses) {}

  /**
   * Fails if the node does not respond.
   *
   * @param service the labels with the routes to request, as a proxy would
   * @return empty if the node cannot check tasks, like a stock Engine or an earlier release
   */
  CompletableFuture<Optional<Served>> probe(Task task, Annotations service);
}
