package io.swarmd.faults.check;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.History;
import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import io.swarmd.faults.history.Selection;
import io.swarmd.faults.history.WatchEvent;
import io.swarmd.faults.history.WatchRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The changes committed at each version, from the messages of all watchers. Acknowledged writes fill the gaps. Immutable after
 * construction.
 */
final class Timeline {

  private final Map<String, NavigableMap<Long, ObjectChange>> byObject = new HashMap<>();
  private final NavigableMap<Long, Long> firstReceived = new TreeMap<>();
  private final Map<Selection, Population> populations = new HashMap<>();
  private final Spans watched = new Spans();
  private long last;

  private Timeline() {}

  static Timeline of(History history) {
    Timeline timeline = new Timeline();
    for (WatchRecord watching : history.watchings()) {
      timeline.watched.add(watching.resumedFrom(), watching.reached());
      timeline.last = Math.max(timeline.last, watching.reached());
      watching.events().forEach(timeline::take);
    }
    history.operations().forEach(timeline::fillIn);
    history.operations().stream().map(Operation::request).filter(Request.ReadAll.class::isInstance)
        .map(request -> ((Request.ReadAll) request).selection()).distinct().forEach(selection ->
            timeline.populations.put(selection, new Population(selection, timeline.byObject.values())));
    return timeline;
  }

  private void take(WatchEvent event) {
    firstReceived.merge(event.version(), event.received(), Math::min);
    event.changes().forEach(change -> changes(change.object().id()).putIfAbsent(event.version(), change));
  }

  private void fillIn(Operation operation) {
    if (operation.request().changesSomething() && operation.answer() instanceof Answer.Shown(ObjectState object)
        && !watched.holds(object.version())) {
      ObjectChange.Kind kind = operation.request() instanceof Request.Create
          ? ObjectChange.Kind.CREATED : ObjectChange.Kind.UPDATED;
      changes(object.id()).putIfAbsent(object.version(), new ObjectChange(kind, object));
      firstReceived.merge(object.version(), operation.end(), Math::min);
      last = Math.max(last, object.version());
    }
  }

  private NavigableMap<Long, ObjectChange> changes(String id) {
    return byObject.computeIfAbsent(id, unseen -> new TreeMap<>());
  }

  /** All changes of all objects, by id and version. */
  Map<String, NavigableMap<Long, ObjectChange>> objects() {
    return byObject;
  }

  /** The changes of one object by version; empty if none is known. */
  NavigableMap<Long, ObjectChange> of(String id) {
    return byObject.getOrDefault(id, new TreeMap<>());
  }

  Optional<Long> nextChange(String id, long version) {
    return Optional.ofNullable(of(id).higherKey(version));
  }

  /** Whether some watcher covered all versions after the first up to the second. */
  boolean knowsAll(long after, long upTo) {
    return upTo <= after || watched.cover(after, upTo);
  }

  /** Whether some watcher covered the version. */
  boolean knows(long version) {
    return watched.holds(version);
  }

  /** When a watcher first received the version; empty if none did. */
  Optional<Long> firstReceived(long version) {
    return Optional.ofNullable(firstReceived.get(version));
  }

  /** The size of a selection over time. */
  Population population(Selection selection) {
    return populations.get(selection);
  }

  /** The version before the first watched one. */
  long first() {
    return watched.first();
  }

  /** The last version that was received. */
  long last() {
    return last;
  }
}
