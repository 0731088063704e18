package io.swarmd.history.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.history.SampleRights;
import io.swarmd.history.segment.DiskFiles;
import io.swarmd.history.segment.Segments;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.history.EventType;
import io.swarmd.model.time.WireTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventQueryTest {

  private static final Instant START = Instant.parse("2026-11-21T03:00:00Z");
  private static final EventSubject WEB = new EventSubject("service", "shop_web", "shop", "");

  private Segments segments;
  private EventJournal journal;
  private long keys;

  @BeforeEach
  void open(@TempDir Path directory) {
    segments = new Segments(new SimulatedEnvironment(1), new DiskFiles(directory));
    journal = new EventJournal(segments);
  }

  private void add(long second, StoredEvent.Builder event) {
    event.getEventBuilder().setAt(WireTime.timestamp(START.plusSeconds(second)));
    journal.add(event.setKey(keys++).build());
  }

  private List<String> texts(ListEventsRequest.Builder request, Rights rights) {
    List<String> texts = new ArrayList<>();
    do {
      ListEventsResponse page = EventQuery.run(segments, request.build(), rights);
      page.getEventsList().forEach(event -> texts.add(event.getText()));
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return texts.reversed();
  }

  @Test
  void pagesHaveEachEventOnceEvenWithEqualTimes() {
    IntStream.range(0, 100).forEach(i -> add(i / 10 * 1000L, WEB.event(EventType.CRASH, Level.WARNING, "crash " + i)));
    ListEventsRequest.Builder request = ListEventsRequest.newBuilder().setLimit(7);
    request.getScopeBuilder().setSince(WireTime.timestamp(START.plusSeconds(1000)))
        .setUntil(WireTime.timestamp(START.plusSeconds(8000)));

    assertThat(texts(request, Rights.EVERYTHING)).isEqualTo(IntStream.range(10, 90).mapToObj(i -> "crash " + i).toList());
  }

  @Test
  void aBurstBeyondTheQueueLimitIsWrittenWholeAndByHour() {
    List<Runnable> writes = new ArrayList<>();
    for (int second = 0; second < 4000; second++) {
      StoredEvent.Builder event = WEB.event(EventType.DEPLOY, Level.PROGRESS, "updated").setKey(second);
      event.getEventBuilder().setUser("root").setAt(WireTime.timestamp(START.plusSeconds(second)));
      journal.add(event.build(), writes::add);
    }
    writes.forEach(Runnable::run);

    assertThat(segments.between(START, START)).flatMap(segments::records).hasSize(3600);
    assertThat(segments.between(START.plusSeconds(3600), Instant.MAX)).flatMap(segments::records).hasSize(400);
  }

  @Test
  void teamsSeeTheirOwnAndViewersNoDetails() {
    add(0, WEB.event(EventType.DEPLOY, Level.PROGRESS, "updated").setDetail(": env KEY"));
    add(1, EventSubject.volume("shop_data").event(EventType.BACKUP, Level.OK, "saved"));
    add(2, new EventSubject("service", "blog_web", "blog", "").event(EventType.DEPLOY, Level.PROGRESS, "removed"));
    add(3, new EventSubject("node", "shop_node", "", "n1").event(EventType.NODE, Level.PROGRESS, "drained"));

    assertThat(texts(ListEventsRequest.newBuilder(), SampleRights.SHOP_MEMBER)).containsExactly("updated: env KEY", "saved");
    assertThat(texts(ListEventsRequest.newBuilder(), SampleRights.VIEWER))
        .containsExactly("updated", "saved", "removed", "drained");
  }

  @Test
  void aReplayAddsNeitherKnownNorExpiredEvents() {
    StoredEvent.Builder known = WEB.event(EventType.DEPLOY, Level.PROGRESS, "known");
    add(0, known);
    StoredEvent.Builder missing = known.clone().setKey(1);
    missing.getEventBuilder().setText("missing");
    StoredEvent.Builder expired = known.clone().setKey(2);
    expired.getEventBuilder().setText("expired").setAt(WireTime.timestamp(START.minus(Duration.ofDays(9))));

    journal.addMissing(List.of(expired.build(), known.build(), missing.build()), Instant.EPOCH, START);

    assertThat(texts(ListEventsRequest.newBuilder(), Rights.EVERYTHING)).containsExactly("known", "missing");
    assertThat(segments.between(Instant.EPOCH, Instant.MAX)).flatMap(segments::records).hasSize(2);
  }

  @Test
  void namesInvalidFields() {
    assertThatThrownBy(() -> texts(ListEventsRequest.newBuilder().setType("x"), Rights.EVERYTHING))
        .hasMessageContaining("INVALID_ARGUMENT: type");
    assertThatThrownBy(() -> texts(ListEventsRequest.newBuilder().setPageToken("x"), Rights.EVERYTHING))
        .hasMessageContaining("INVALID_ARGUMENT: page_token");
  }

  @Test
  @Tag("longer")
  @Tag("on-change")
  void aCrashLoopDisplacesNoOtherEvents() {
    add(0, WEB.event(EventType.DEPLOY, Level.PROGRESS, "updated"));
    add(1, WEB.event(EventType.CRASH, Level.WARNING, "crashed"));
    EventSubject looping = new EventSubject("service", "loop", "", "n1");
    IntStream.range(0, 250_000).forEach(second -> add(second, looping.event(EventType.CRASH, Level.WARNING, "x".repeat(100))));

    assertThat(segments.sizesByName().values().stream().mapToLong(size -> size).sum()).isBetween(30L << 20, 33L << 20);
    assertThat(texts(ListEventsRequest.newBuilder(), SampleRights.SHOP_MEMBER)).containsExactly("updated", "crashed");
  }
}
