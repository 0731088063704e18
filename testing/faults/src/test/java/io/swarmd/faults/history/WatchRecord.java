package io.swarmd.faults.history;

import java.util.List;
import java.util.Optional;

/**
 * One watch stream on all objects.
 *
 * @param resumedFrom the version after which it was to start
 * @param ending why it ended; empty if it was still open at the end of the history
 */
public record WatchRecord(
    String watcher, String manager, long resumedFrom, List<WatchEvent> events, Optional<Answer.Refused> ending) {

  /** The version up to which this stream has received everything. */
  public long reached() {
    return events.isEmpty() ? resumedFrom : events.getLast().version();
  }
}
