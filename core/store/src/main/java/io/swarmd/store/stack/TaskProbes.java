package io.swarmd.store.stack;

import io.swarmd.api.Task;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingResult.Activity;
import io.swarmd.api.v1.TaskWork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Asks a task's node what the task serves. Thread-safe, and never blocks. */
@FunctionalInterface
public interface TaskProbes {

  TaskProbes NONE = (_, _) -> CompletableFuture.completedFuture(Optional.empty());

  /**
   * What a task served when its node checked. All are empty if it has exited.
   *
   * @param ports the TCP ports on which it listens, except those that only the task itself can reach
   * @param statuses by the key of a request, its HTTP status; absent if the task sent no response in time
   * @param bodies by the same key, the start of an error page
   * @param clients the addresses that are connected to these ports; only for a probe without requests
   * @param activity likewise
   * @param work only from {@link #measureWork}
   */
  record Served(Set<Integer> ports, Map<String, Integer> statuses, Map<String, String> bodies, Set<String> clients,
      Activity activity, Optional<TaskWork> work) {

    public Served(Set<Integer> ports, Map<String, Integer> statuses) {
      this(ports, statuses, Map.of(), Set.of(), Activity.UNKNOWN, Optional.empty());
    }
  }

  /**
   * Fails if the node does not respond.
   *
   * @return empty if the node cannot check tasks, like a stock Engine or an earlier release
   */
  CompletableFuture<Optional<Served>> probe(Task task, List<RouteRequest> requests);

  /** A probe without requests, for which the node also looks at the task's files and connections. */
  default CompletableFuture<Optional<Served>> measureWork(Task task) {
    return probe(task, List.of());
  }
}
