package io.swarmd.history.event;

import io.grpc.Status;
import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.history.segment.Segment;
import io.swarmd.history.segment.Segments;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.history.EventType;
import io.swarmd.model.time.WireTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Finds one page of events. It holds that page and one file in memory. */
public final class EventQuery {

  private static final int MAX_EVENTS = 1000;

  private final ListEventsRequest request;
  private final HistoryScope scope;
  private final Rights rights;
  private final int limit;
  private final EventPosition end;
  private final Set<Long> rejectedGroups = new HashSet<>();

  /** One more than the limit, which shows that there is another page. */
  private final NavigableMap<EventPosition, StoredEvent> page = new TreeMap<>();
  private final Map<Long, EventPosition> positionsByKey = new HashMap<>();

  /** Rises once the page is full. */
  private EventPosition start;

  private EventQuery(ListEventsRequest request, Rights rights) {
    this.request = request;
    this.scope = request.getScope();
    this.rights = rights;
    this.limit = request.getLimit() > 0 ? Math.min(request.getLimit(), MAX_EVENTS) : MAX_EVENTS;
    this.start = new EventPosition(EventPosition.micros(WireTime.instant(scope.getSince())), Long.MIN_VALUE);
    long until = scope.hasUntil() ? EventPosition.micros(WireTime.instant(scope.getUntil())) : Long.MAX_VALUE;
    this.end = request.getPageToken().isEmpty() ? new EventPosition(until, Long.MAX_VALUE)
        : EventPosition.parse(request.getPageToken());
  }

  public static ListEventsResponse run(Segments segments, ListEventsRequest request, Rights rights) {
    if (!request.getType().isEmpty() && !EventType.words().contains(request.getType())) {
      throw Refusal.of(Status.INVALID_ARGUMENT, "type must be one of " + String.join(", ", EventType.words()));
    }
    return new EventQuery(request, rights).search(segments);
  }

  private ListEventsResponse search(Segments segments) {
    for (Segment segment : segments.between(start.time(), end.time())) {
      if (segment.hour() >= Segment.hourOf(start.time())) {
        EventRecord.in(segment, segments).forEach(this::consider);
      }
    }
    ListEventsResponse.Builder response = ListEventsResponse.newBuilder();
    if (page.size() > limit) {
      page.pollFirstEntry();
      response.setNextPageToken(page.firstKey().token());
    }
    page.descendingMap().values().forEach(event -> response.addEvents(shown(event)));
    return response.build();
  }

  private void consider(EventRecord record) {
    EventPosition position = record.position();
    String taskId = request.getTaskId();
    if (position.compareTo(start) < 0 || position.compareTo(end) >= 0 || rejectedGroups.contains(record.group())
        || !(taskId.isEmpty() || record.mayBeOfTask(taskId))) {
      return;
    }
    record.parse().ifPresent(event -> {
      if (!selectsGroupOf(event)) {
        rejectedGroups.add(record.group());
      } else if (matches(taskId, event.getEvent().getTaskId())) {
        add(position, event);
      }
    });
  }

  /** If two managers recorded an event, only the leader of that time may have known its user. */
  private void add(EventPosition position, StoredEvent event) {
    EventPosition duplicate = positionsByKey.get(position.key());
    if (duplicate != null) {
      if (event.getEvent().getUser().isEmpty()) {
        return;
      }
      page.remove(duplicate);
    }
    page.put(position, event);
    positionsByKey.put(position.key(), position);
    if (page.size() > limit + 1) {
      positionsByKey.remove(page.pollFirstEntry().getKey().key());
      start = page.firstKey();
    }
  }

  private boolean selectsGroupOf(StoredEvent stored) {
    HistoryEvent event = stored.getEvent();
    boolean isStackVolume = event.getKind().equals(EventSubject.VOLUME) && event.getName().startsWith(scope.getStack() + "_");
    return matches(request.getType(), event.getType()) && matches(scope.getNodeId(), event.getNodeId())
        && matches(scope.getService(), serviceOf(stored)) && (matches(scope.getStack(), event.getStack()) || isStackVolume)
        && (rights.seesAll() || owns(stored));
  }

  private static boolean matches(String wanted, String value) {
    return wanted.isEmpty() || wanted.equalsIgnoreCase(value);
  }

  private static String serviceOf(StoredEvent stored) {
    return stored.getEvent().getKind().equals(EventSubject.SERVICE) ? stored.getEvent().getName() : stored.getService();
  }

  /** The current policy decides, by the name and stack that the object had. */
  private boolean owns(StoredEvent stored) {
    HistoryEvent event = stored.getEvent();
    return event.getKind().equals(EventSubject.VOLUME) ? rights.owns(VolumeNames.owner(event.getName()))
        : rights.ownsService(serviceOf(stored), event.getStack());
  }

  private HistoryEvent shown(StoredEvent stored) {
    HistoryEvent event = stored.getEvent();
    return stored.getDetail().isEmpty() || !owns(stored) ? event
        : event.toBuilder().setText(event.getText() + stored.getDetail()).build();
  }
}
