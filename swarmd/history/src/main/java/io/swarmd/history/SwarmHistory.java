package io.swarmd.history;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.ListSegmentsRequest;
import io.swarmd.api.v1.ListSegmentsResponse;
import io.swarmd.api.v1.ListUsageHistoryResponse;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.ReadSegmentRequest;
import io.swarmd.api.v1.ReadSegmentResponse;
import io.swarmd.api.v1.UsageMinute;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Author;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.forward.LeaderChannels;
import io.swarmd.history.event.ChangeRecorder;
import io.swarmd.history.event.EventJournal;
import io.swarmd.history.event.EventQuery;
import io.swarmd.history.event.OutageRecorder;
import io.swarmd.history.event.RecentAuthors;
import io.swarmd.history.segment.RemoteSegments;
import io.swarmd.history.segment.SegmentCopier;
import io.swarmd.history.segment.SegmentFiles;
import io.swarmd.history.segment.SegmentSource;
import io.swarmd.history.segment.Segments;
import io.swarmd.history.usage.UsageQuery;
import io.swarmd.history.usage.UsageRecorder;
import io.swarmd.leader.StatusSource;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.access.Rights;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.route.ProxyReports;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One manager's history. It has its own loop, so that nothing else waits for its files. Thread-safe. */
public final class SwarmHistory implements SegmentSource, AutoCloseable {

  /** As often as nodes report their usage. */
  private static final Duration SAMPLE_PERIOD = Duration.ofSeconds(10);
  private static final Duration COPY_PERIOD = Duration.ofSeconds(30);

  /** How long a query on a follower waits for the leader's latest records. */
  private static final Duration REFRESH_TIMEOUT = Duration.ofMillis(300);

  /** This manager's files, and those of the others. */
  public record Storage(SegmentFiles files, Function<ManagerGroup.Member, SegmentSource> others) {

    public static Storage of(SegmentFiles files, LeaderChannels channels) {
      return new Storage(files, member -> new RemoteSegments(channels.to(member)));
    }
  }

  /** What the leader records besides the store's changes. */
  public record Sources(StatusSource statuses, Function<ListUsageRequest, CompletableFuture<ListUsageResponse>> usage,
      ProxyReports proxies) {}

  private final ManagerContext manager;
  private final Sources sources;
  private final EventLoop loop;
  private final Segments segments;
  private final SegmentCopier copier;
  private final EventJournal journal;
  private final OutageRecorder outages;
  private final UsageRecorder usage;
  private final RecentAuthors authors = new RecentAuthors();
  private final StoredPolicy policy = new StoredPolicy();
  private volatile UsageMinute currentMinute = UsageMinute.getDefaultInstance();

  public SwarmHistory(ManagerContext manager, String nodeId, Storage storage, Sources sources) {
    this.manager = manager;
    this.sources = sources;
    this.loop = manager.environment().newLoop("history");
    this.segments = new Segments(manager.environment(), storage.files());
    this.copier = new SegmentCopier(loop, segments, manager.managers(), storage.others(), minute -> currentMinute = minute);
    this.journal = new EventJournal(segments);
    this.outages = new OutageRecorder(manager, nodeId, loop, sources.statuses(), journal, copier);
    this.usage = new UsageRecorder(segments, sources.proxies());
  }

  public void start() {
    new ChangeRecorder(manager.environment(), loop, manager.store(), journal, copier, authors, outages::checkSoon).start();
    outages.start();
    loop.schedule(SAMPLE_PERIOD, this::sample);
    loop.schedule(SAMPLE_PERIOD, this::copy);
  }

  /** Must be in the context of each call whose user is to be recorded. */
  public Author.Listener authors() {
    return authors;
  }

  private void sample() {
    loop.schedule(SAMPLE_PERIOD, this::sample);
    journal.retryWrites();
    usage.advanceTo(manager.environment().now());
    if (manager.store().leading().isPresent()) {
      var _ = sources.usage().apply(ListUsageRequest.getDefaultInstance()).thenAccept(measured ->
          loop.execute(() -> currentMinute = usage.add(measured, manager.store().view(), manager.environment().now())));
    }
    outages.checkPeriodically();
  }

  private void copy() {
    loop.schedule(COPY_PERIOD, this::copy);
    var _ = copier.copyFrom(_ -> true);
  }

  public CompletableFuture<ListEventsResponse> events(ListEventsRequest request, Optional<User> user) {
    return query(request.getScope(), user, rights -> EventQuery.run(segments, request, rights));
  }

  public CompletableFuture<ListUsageHistoryResponse> usage(HistoryScope scope, Optional<User> user) {
    return query(scope, user, rights -> UsageQuery.run(segments, currentMinute, scope, rights, manager.environment().now()));
  }

  private <R> CompletableFuture<R> query(HistoryScope scope, Optional<User> user, Function<Rights, R> query) {
    if (scope.hasUntil() && WireTime.instant(scope.getSince()).isAfter(WireTime.instant(scope.getUntil()))) {
      return CompletableFuture.failedFuture(Refusal.of(Status.INVALID_ARGUMENT, "since must not be after until"));
    }
    CompletableFuture<Void> refreshed = new CompletableFuture<>();
    loop.execute(() -> {
      loop.schedule(REFRESH_TIMEOUT, () -> refreshed.complete(null));
      var _ = copier.copyFrom(ManagerGroup.Member::leader).thenAccept(refreshed::complete);
    });
    return refreshed.thenApplyAsync(_ -> query.apply(policy.rightsOf(user, manager.store().view())), manager.workers());
  }

  @Override
  public CompletableFuture<ListSegmentsResponse> list(ListSegmentsRequest request) {
    return CompletableFuture.supplyAsync(() -> {
      ListSegmentsResponse.Builder response = ListSegmentsResponse.newBuilder();
      if (manager.store().leading().isPresent()) {
        response.setCurrent(currentMinute);
      }
      return response.putAllSizes(request.getDigest() == segments.digest() ? Map.of() : segments.sizesByName()).build();
    }, loop);
  }

  @Override
  public CompletableFuture<ReadSegmentResponse> read(ReadSegmentRequest request) {
    return CompletableFuture.supplyAsync(() -> ReadSegmentResponse.newBuilder()
        .setData(ByteString.copyFrom(segments.chunk(request.getName(), request.getOffset()))).build(), loop);
  }

  @Override
  public void close() {
    loop.close();
    segments.close();
  }
}
