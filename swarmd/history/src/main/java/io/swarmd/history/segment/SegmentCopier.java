package io.swarmd.history.segment;

import io.swarmd.api.v1.ListSegmentsRequest;
import io.swarmd.api.v1.ReadSegmentRequest;
import io.swarmd.api.v1.UsageMinute;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.group.ManagerGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches what other managers have and this one lacks, newest first. It needs no leader. Used on one loop. */
public final class SegmentCopier {

  private static final Logger log = LoggerFactory.getLogger(SegmentCopier.class);

  private final EventLoop loop;
  private final Segments segments;
  private final ManagerGroup managers;
  private final Function<ManagerGroup.Member, SegmentSource> sources;
  private final Consumer<UsageMinute> onCurrentMinute;

  /** By Raft id. */
  private final Map<Long, CompletableFuture<Void>> copies = new HashMap<>();

  public SegmentCopier(EventLoop loop, Segments segments, ManagerGroup managers,
      Function<ManagerGroup.Member, SegmentSource> sources, Consumer<UsageMinute> onCurrentMinute) {
    this.loop = loop;
    this.segments = segments;
    this.managers = managers;
    this.sources = sources;
    this.onCurrentMinute = onCurrentMinute;
  }

  /** Completes on the loop, also if managers are unreachable or of a release without a history. */
  public CompletableFuture<Void> copyFrom(Predicate<ManagerGroup.Member> selected) {
    copies.values().removeIf(CompletableFuture::isDone);
    return CompletableFuture.allOf(managers.members().stream().filter(member -> member.raftId() != managers.ownRaftId())
        .filter(selected).map(member -> copies.computeIfAbsent(member.raftId(), _ -> copy(member)))
        .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> copy(ManagerGroup.Member member) {
    ListSegmentsRequest request = ListSegmentsRequest.newBuilder().setDigest(segments.digest()).build();
    return CompletableFuture.completedFuture(member).thenApply(sources)
        .thenCompose(source -> source.list(request).thenComposeAsync(offered -> {
          if (offered.hasCurrent()) {
            onCurrentMinute.accept(offered.getCurrent());
          }
          return offered.getSizesCount() == 0 ? CompletableFuture.<Void>completedFuture(null)
              : fetch(source, segments.missing(offered.getSizesMap()));
        }, loop))
        .exceptionallyAsync(failure -> {
          log.debug("cannot copy the history of manager {}: {}", member.nodeId(), failure.toString());
          return null;
        }, loop);
  }

  private CompletableFuture<Void> fetch(SegmentSource source, NavigableMap<Segment, Long> wanted) {
    while (!wanted.isEmpty() && segments.size(wanted.firstKey()) >= wanted.firstEntry().getValue()) {
      wanted.pollFirstEntry();
    }
    if (wanted.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Segment segment = wanted.firstKey();
    long offset = segments.size(segment);
    return source.read(ReadSegmentRequest.newBuilder().setName(segment.name()).setOffset(offset).build())
        .thenComposeAsync(chunk -> {
          if (!chunk.getData().isEmpty() && !segments.extend(segment, offset, chunk.getData().toByteArray())) {
            wanted.clear();
          } else if (segments.size(segment) <= offset) {
            wanted.remove(segment); // It has expired meanwhile, here or there.
          }
          return fetch(source, wanted);
        }, loop);
  }
}
