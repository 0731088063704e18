package io.swarmd.model.rollout;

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
}
