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
 * all lines twice after a change of leader, or lose those written in the meantime (dispatch sheet, 7.5). For one thread at a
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

  /**
   * The last line of a task. A process's lines often share a time, so the time alone does not identify it.
   *
   * @param position its number among the lines with that time, from 1
   */
  private record Last(Instant line, int dataHash, int position, Instant arrived) {

    Last withPosition(int other) {
      return new Last(line, dataHash, other, arrived);
    }
  }

  /** By task: the lines of both its streams are in one order. */
  private final Map<String, Last> tasks = new LinkedHashMap<>(16, 0.75f, true) {
    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Last> eldest) {
      return size() > TASKS_MAX;
    }
  };
  /** For each task, its last line at the interruption; removed once that line or a later one arrives. */
  private final Map<String, Last> repeated = new HashMap<>();
  private boolean skippedPastLast;

  /** Records a received line; returns false when it had already been received before the interruption and must be skipped. */
  public boolean hear(LogMessage line, Instant now) {
    if (!line.hasTimestamp()) {
      return true;
    }
    String task = line.getContext().getTaskId();
    Instant written = WireTime.instant(line.getTimestamp());
    int dataHash = line.getData().hashCode();
    if (isRepeat(task, written, dataHash)) {
      return false;
    }
    Last before = tasks.get(task);
    int position = before != null && before.line.equals(written) ? before.position + 1 : 1;
    tasks.put(task, new Last(written, dataHash, position, now));
    return true;
  }

  private boolean isRepeat(String task, Instant written, int dataHash) {
    Last had = repeated.get(task);
    if (had == null) {
      return false;
    }
    if (written.isAfter(had.line)) {
      repeated.remove(task);
      skippedPastLast = true;
      return false;
    }
    if (written.equals(had.line)) {
      if (had.position <= 1 && had.dataHash == dataHash) {
        repeated.remove(task);
      } else {
        repeated.put(task, had.withPosition(had.position - 1));
      }
    }
    return true;
  }

  /** Called after an interruption, if the original request is repeated unchanged. */
  public void expectRepeats() {
    repeated.putAll(tasks);
  }

  /** Whether the last line of every task has arrived again after each interruption, so that none can be missing. */
  public boolean hasNoGap() {
    return repeated.isEmpty() && !skippedPastLast;
  }

  /**
   * Called after an interruption; returns the options to use instead of the original ones.
   *
   * @param begun when the original request was made
   */
  public LogSubscriptionOptions resume(LogSubscriptionOptions original, Instant begun, Instant now) {
    expectRepeats();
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
