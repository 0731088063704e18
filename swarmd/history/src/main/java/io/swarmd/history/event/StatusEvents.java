package io.swarmd.history.event;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.model.history.EventType;
import io.swarmd.model.status.StateName;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Turns successive statuses into outages and recoveries. */
final class StatusEvents {

  /** The last event of each open problem, by kind and id. */
  private final Map<String, StoredEvent> open = new TreeMap<>();

  /** Continues from what earlier leaders recorded, so that a lasting problem is not reported again. */
  StatusEvents(Collection<StoredEvent> latest) {
    latest.stream().filter(event -> isProblem(event.getEvent().getLevel())).forEach(event -> open.put(key(event), event));
  }

  static String key(StoredEvent event) {
    return event.getEvent().getKind() + " " + event.getStatusId();
  }

  private static boolean isProblem(Level level) {
    return level == Level.WARNING || level == Level.CRITICAL;
  }

  /** A status that is unknown or in progress neither opens nor resolves a problem. */
  List<StoredEvent.Builder> update(List<ObjectStatus> statuses, StoreView view, Instant now) {
    List<StoredEvent.Builder> events = new ArrayList<>();
    Set<String> vanished = new TreeSet<>(open.keySet());
    for (ObjectStatus status : statuses) {
      String key = status.getKind() + " " + status.getId();
      vanished.remove(key);
      StoredEvent last = open.get(key);
      if (isRecorded(status) && (last == null || !last.getState().equals(status.getState()))) {
        events.add(problem(status, view).setProblemSince(last == null ? now.getEpochSecond() : last.getProblemSince()));
        open.put(key, events.getLast().build());
      } else if (last != null && (status.getLevel() == Level.OK || status.getLevel() == Level.IDLE)) {
        events.add(resolved(open.remove(key), status.getLevel(), resolution(last, status), now));
      }
    }
    for (String key : vanished) {
      StoredEvent last = open.remove(key);
      // The removal of a service or a node is an event of its own.
      if (!List.of(EventSubject.SERVICE, EventSubject.NODE).contains(last.getEvent().getKind())) {
        events.add(resolved(last, Level.OK, "problem ended", now));
      }
    }
    return events;
  }

  /** One restart may be the beginning of a crash loop, so it does not count as a recovery. */
  private static String resolution(StoredEvent problem, ObjectStatus status) {
    if (status.getLevel() != Level.OK) {
      return "is " + lowerCase(status.getState()) + "; problem ended";
    }
    return problem.getState().equals(StateName.RESTARTING.toString()) ? "runs again" : "recovered";
  }

  /** A stack only repeats the problems of its services, and each manager records a lost quorum itself. */
  private static boolean isRecorded(ObjectStatus status) {
    return isProblem(status.getLevel()) && !status.getKind().equals("stack") && !status.getKind().equals("quorum");
  }

  private static StoredEvent.Builder problem(ObjectStatus status, StoreView view) {
    String nodeId = view.get(Table.NODE, status.getId()).map(Node::getId).orElse("");
    StoredEvent.Builder event = new EventSubject(status.getKind(), status.getName(), status.getStack(), nodeId)
        .event(EventType.OUTAGE, status.getLevel(), lowerCase(status.getState()))
        .setDetail(EventSubject.because(status.getReason())).setStatusId(status.getId()).setState(status.getState());
    view.get(Table.SERVICE, status.getServiceId()).map(Table.SERVICE::objectName).ifPresent(event::setService);
    return event;
  }

  private static StoredEvent.Builder resolved(StoredEvent problem, Level level, String text, Instant now) {
    StoredEvent.Builder event = problem.toBuilder().clearDetail().clearState();
    event.getEventBuilder().setLevel(level).setText(text + EventSubject.after(now.getEpochSecond() - problem.getProblemSince()));
    return event;
  }

  /** Keeps an abbreviation as it is. */
  private static String lowerCase(String state) {
    return state.length() > 1 && Character.isLowerCase(state.charAt(1))
        ? Character.toLowerCase(state.charAt(0)) + state.substring(1) : state;
  }
}
