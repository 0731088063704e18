package io.swarmd.history.event;

import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.history.segment.Category;
import io.swarmd.history.segment.Fingerprint;
import io.swarmd.history.segment.Segment;
import io.swarmd.history.segment.Segments;
import io.swarmd.model.access.Rights;
import io.swarmd.model.history.EventType;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BinaryOperator;

/** Writes events to the segments of their category. Used on one loop. */
public final class EventJournal {

  /** More events of one type and object in an hour are repeats, unless a user caused them. */
  private static final int MAX_PER_HOUR = 20;
  private static final int MAX_UNWRITTEN = 1000;
  private static final int MAX_BATCH = 64;

  /** An older event may be missing because it has expired. Written again, it would displace a recent hour. */
  private static final Duration MAX_REPLAY_AGE = Duration.ofDays(1);

  private final Segments segments;
  private final Map<Long, Integer> counts = new HashMap<>();
  private long countedHour;

  /** What the disk has not accepted yet. */
  private final Map<Category, Deque<StoredEvent>> unwritten = new EnumMap<>(Category.class);

  public EventJournal(Segments segments) {
    this.segments = segments;
  }

  public void add(StoredEvent event) {
    add(event, Runnable::run);
  }

  /** Events that are added before {@code writer} gets to this one share its write. */
  void add(StoredEvent event, Executor writer) {
    Category category = categorize(event.getEvent());
    Deque<StoredEvent> queue = unwritten.computeIfAbsent(category, _ -> new ArrayDeque<>());
    if (queue.size() < MAX_UNWRITTEN) {
      queue.add(event);
    }
    if (queue.size() == 1) {
      writer.execute(() -> write(category, queue));
    } else if (queue.size() == MAX_BATCH) {
      write(category, queue);
    }
  }

  public void retryWrites() {
    unwritten.forEach(this::write);
  }

  private void write(Category category, Deque<StoredEvent> queue) {
    while (!queue.isEmpty()) {
      Segment segment = segments.writable(category, WireTime.instant(queue.getFirst().getEvent().getAt()));
      List<byte[]> batch = queue.stream().limit(MAX_BATCH)
          .takeWhile(event -> Segment.hourOf(WireTime.instant(event.getEvent().getAt())) == segment.hour())
          .map(EventRecord::encode).toList();
      if (!segments.append(segment, batch)) {
        return;
      }
      batch.forEach(_ -> queue.removeFirst());
    }
  }

  private Category categorize(HistoryEvent event) {
    boolean isRun = event.getType().equals(EventType.RUN.word());
    if (isRun && event.getLevel() != Level.WARNING) {
      return Category.REPEATS;
    }
    if (event.getUser().isEmpty() && count(event) > MAX_PER_HOUR) {
      return Category.REPEATS;
    }
    return isRun || event.getType().equals(EventType.CRASH.word()) ? Category.FAILURES : Category.CHANGES;
  }

  private int count(HistoryEvent event) {
    long hour = Segment.hourOf(WireTime.instant(event.getAt()));
    if (hour != countedHour) {
      countedHour = hour;
      counts.clear();
    }
    return counts.merge(Fingerprint.of(event.getType(), event.getKind(), event.getName()), 1, Integer::sum);
  }

  /** Adds the events that no segment since the given time has. */
  void addMissing(List<StoredEvent> events, Instant since, Instant now) {
    Map<Long, StoredEvent> missing = new LinkedHashMap<>();
    events.stream().filter(event -> WireTime.instant(event.getEvent().getAt()).isAfter(now.minus(MAX_REPLAY_AGE)))
        .forEach(event -> missing.put(event.getKey(), event));
    for (Segment segment : segments.between(since, Instant.MAX)) {
      EventRecord.in(segment, segments).forEach(record -> missing.remove(record.key()));
      if (missing.isEmpty()) {
        return;
      }
    }
    missing.values().forEach(this::add);
  }

  Optional<String> lastNameOfNode(String nodeId) {
    ListEventsRequest request = ListEventsRequest.newBuilder().setType(EventType.NODE.word()).setLimit(1)
        .setScope(HistoryScope.newBuilder().setNodeId(nodeId)).build();
    return EventQuery.run(segments, request, Rights.EVERYTHING).getEventsList().stream().findFirst().map(HistoryEvent::getName);
  }

  Collection<StoredEvent> latestOfEachStatus() {
    Map<String, StoredEvent> latest = new HashMap<>();
    BinaryOperator<StoredEvent> later =
        BinaryOperator.maxBy(Comparator.comparing(event -> WireTime.instant(event.getEvent().getAt())));
    for (Segment segment : segments.between(Instant.EPOCH, Instant.MAX)) {
      EventRecord.in(segment, segments).stream().filter(record -> record.mayBeOfTask(""))
          .flatMap(record -> record.parse().stream()).filter(event -> !event.getStatusId().isEmpty())
          .forEach(event -> latest.merge(StatusEvents.key(event), event, later));
    }
    return latest.values();
  }
}
