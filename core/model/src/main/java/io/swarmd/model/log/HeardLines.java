package io.swarmd.model.log;

import io.swarmd.api.LogMessage;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Records which lines of task output a reader has received, so that reading can resume after a broken connection: it requests
 * lines from shortly before the interruption, and skips those it already had. Otherwise every user who follows a log would see
 * all lines twice after a change of leader, or lose those written in the meantime (dispatch sheet, 7.9). For one thread at a
 * time.
 */
public final class HeardLines {

  /** The most tasks recorded; beyond that, the ones silent for longest are dropped, and their lines may appear twice. */
  static final int TASKS_MAX = 10_000;
  /**
   * The least time before the interruption that is requested again: more than lines take to arrive, and than the nodes' clocks
   * differ. The older output of a task that wrote within this time may not have been read completely yet.
   */
  static final Duration OVERLAP = Duration.ofMinutes(1);

  /** The time of the last line, and the time at which it arrived. */
  private record Last(Instant line, Instant arrived) {}

  /** By task: the lines of both its streams are in one order. */
  private final Map<String, Last> tasks = new LinkedHashMap<>(16, 0.75f, true) {
    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Last> eldest) {
      return size() > TASKS_MAX;
    }
  };
  /** For each task, the time of its last line at the interruption; removed once later lines arrive. */
  private final Map<String, Instant> repeated = new HashMap<>();

  /** Records a received line; returns false when it had already been received before the interruption and must be skipped. */
  public boolean hear(LogMessage line, Instant now) {
    if (!line.hasTimestamp()) {
      return true;
    }
    String task = line.getContext().getTaskId();
    Instant written = WireTime.instant(line.getTimestamp());
    Instant had = repeated.get(task);
    if (had != null && !written.isAfter(had)) {
      return false;
    }
    repeated.remove(task);
    tasks.put(task, new Last(written, now));
    return true;
  }

  /**
   * Called after an interruption; returns the options to use instead of the original ones.
   *
   * @param begun when the original request was made
   */
  public LogSubscriptionOptions resume(LogSubscriptionOptions original, Instant begun, Instant now) {
    tasks.forEach((task, last) -> repeated.put(task, last.line));
    if (tasks.isEmpty() && original.getTail() == 0) {
      return original;
    }
    Instant from = tasks.isEmpty() ? begun : earliestUnfinished(now.minus(OVERLAP));
    boolean later = original.hasSince() && WireTime.instant(original.getSince()).isAfter(from);
    return original.toBuilder().setTail(0)
        .setSince(later ? original.getSince() : WireTime.timestamp(from)).build();
  }

  /** Tasks without recent lines had nothing more to send; of the others, one may be far behind. */
  private Instant earliestUnfinished(Instant recent) {
    return tasks.values().stream()
        .filter(last -> last.arrived.isAfter(recent)).map(Last::line)
        .reduce(recent, (one, other) -> one.isBefore(other) ? one : other);
  }
}
