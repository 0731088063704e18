package io.swarmd.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records how many tasks of a service run and how many should. Not thread-safe. */
final class ServiceHistory {

  private final List<TaskCount> counts = new ArrayList<>();
  private long running;
  private long desired;

  void taskStarts(Duration now) {
    running++;
    addCount(now);
  }

  void taskEnds(Duration now) {
    running--;
    addCount(now);
  }

  void setDesired(Duration now, long tasks) {
    if (tasks != desired) {
      desired = tasks;
      addCount(now);
    }
  }

  /** Replaces the last entry if it has the same time. */
  private void addCount(Duration now) {
    if (!counts.isEmpty() && counts.getLast().from().equals(now)) {
      counts.removeLast();
    }
    counts.add(new TaskCount(now, running, desired));
  }

  long running() {
    return running;
  }

  List<TaskCount> counts() {
    return List.copyOf(counts);
  }

  /** How long fewer tasks ran than wanted. The time before all tasks first ran does not count, unless they never all ran. */
  Duration shortage(Duration now) {
    int first = 0;
    while (first < counts.size() && (counts.get(first).isShort() || counts.get(first).wanted() == 0)) {
      first++;
    }
    Duration all = Duration.ZERO;
    for (int at = first == counts.size() ? 0 : first; at < counts.size(); at++) {
      if (counts.get(at).isShort()) {
        Duration end = at + 1 < counts.size() ? counts.get(at + 1).from() : now;
        all = all.plus(end.minus(counts.get(at).from()));
      }
    }
    return all;
  }
}
