package io.swarmd.faults.client;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.WatchEvent;
import io.swarmd.faults.history.WatchRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records one watch stream. Thread-safe. */
final class StreamRecorder {

  private final String watcher;
  private final String manager;
  private final long resumedFrom;
  private final List<WatchEvent> events = new ArrayList<>();
  private Optional<Answer.Refused> ending = Optional.empty();

  StreamRecorder(String watcher, String manager, long resumedFrom) {
    this.watcher = watcher;
    this.manager = manager;
    this.resumedFrom = resumedFrom;
  }

  synchronized void add(WatchEvent message) {
    events.add(message);
  }

  synchronized void end(Answer.Refused how) {
    ending = Optional.of(how);
  }

  /** The record so far. */
  synchronized WatchRecord watching() {
    return new WatchRecord(watcher, manager, resumedFrom, List.copyOf(events), ending);
  }

  synchronized long reached() {
    return events.isEmpty() ? resumedFrom : events.getLast().version();
  }
}
