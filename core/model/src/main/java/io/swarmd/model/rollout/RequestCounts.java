package io.swarmd.model.rollout;

import io.swarmd.api.v1.FailedPage;
import java.util.List;
import java.util.Optional;

/** The {@link ErrorCounters} of tasks, as their nodes last reported them to the leader. Thread-safe, and never blocks. */
@FunctionalInterface
public interface RequestCounts {

  /** Both count from the start of the task's process, so they decrease only on a counter reset. */
  record Counts(long bad, long all) {

    public Counts plus(Counts more) {
      return new Counts(bad + more.bad, all + more.all);
    }

    /** The increase. A decrease means a counter reset. */
    public Counts since(Counts before) {
      return all < before.all || bad < before.bad ? this : new Counts(bad - before.bad, all - before.all);
    }
  }

  /** Empty if the task's counters were not reported recently. */
  Optional<Counts> of(String taskId);

  /** The pages that have recently failed at the task, added up over all proxies. */
  default List<FailedPage> failedPages(String taskId) {
    return List.of();
  }
}
