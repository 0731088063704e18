package io.swarmd.faults.check;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.History;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.WatchEvent;
import io.swarmd.faults.history.WatchRecord;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The highest version that any client or watcher had received by a given time. Later reads must not return older state. */
final class KnownVersions {

  private final NavigableMap<Long, Long> versions = new TreeMap<>();

  private KnownVersions() {}

  static KnownVersions of(History history) {
    TreeMap<Long, Long> versionsByTime = new TreeMap<>();
    for (Operation operation : history.operations()) {
      seen(operation.answer()).forEach(seen -> versionsByTime.merge(operation.end(), seen.version(), Math::max));
    }
    for (WatchRecord watching : history.watchings()) {
      for (WatchEvent message : watching.events()) {
        versionsByTime.merge(message.received(), message.version(), Math::max);
      }
    }
    KnownVersions knowledge = new KnownVersions();
    long highest = 0;
    for (Map.Entry<Long, Long> one : versionsByTime.entrySet()) {
      if (one.getValue() > highest) {
        highest = one.getValue();
        knowledge.versions.put(one.getKey(), highest);
      }
    }
    return knowledge;
  }

  private static List<ObjectState> seen(Answer answer) {
    return switch (answer) {
      case Answer.Shown(ObjectState object) -> List.of(object);
      case Answer.Listed(List<ObjectState> objects) -> objects;
      case Answer.Removed removed -> List.of();
      case Answer.Refused refused -> List.of();
    };
  }

  /** The version that was known before this time. */
  long before(long time) {
    Map.Entry<Long, Long> last = versions.lowerEntry(time);
    return last == null ? 0 : last.getValue();
  }
}
