package io.swarmd.history.usage;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListUsageHistoryResponse;
import io.swarmd.api.v1.UsageMinute;
import io.swarmd.api.v1.UsageMinute.Series;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.history.segment.Category;
import io.swarmd.history.segment.Segment;
import io.swarmd.history.segment.Segments;
import io.swarmd.model.access.Rights;
import io.swarmd.model.time.WireTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Sums the selected series for each minute, and averages the minutes of each step. It loads one file at a time. */
public final class UsageQuery {

  private static final int MAX_SAMPLES = 400;
  private static final Duration DEFAULT_PERIOD = Duration.ofDays(7);

  private final HistoryScope scope;
  private final Rights rights;
  private final Map<Series, Boolean> ownership = new HashMap<>();
  private final NavigableMap<Long, Totals> minutes = new TreeMap<>();

  /** Positions in the current file: of the series whose CPU and memory count, and of those whose requests do. */
  private final BitSet resources = new BitSet();
  private final BitSet requests = new BitSet();
  private float[] run = new float[0];

  private UsageQuery(HistoryScope scope, Rights rights) {
    this.scope = scope;
    this.rights = rights;
  }

  /** @param current the minute that is in no file yet */
  public static ListUsageHistoryResponse run(
      Segments segments, UsageMinute current, HistoryScope scope, Rights rights, Instant now) {
    UsageQuery query = new UsageQuery(scope, rights);
    if (!scope.getNodeId().isEmpty() && query.namesServices()) {
      throw Refusal.of(Status.INVALID_ARGUMENT, "node_id cannot be combined with service or stack");
    }
    Instant until = scope.hasUntil() ? WireTime.instant(scope.getUntil()) : now;
    Instant since = scope.hasSince() ? WireTime.instant(scope.getSince()) : until.minus(DEFAULT_PERIOD);
    for (Segment segment : segments.between(since, until)) {
      if (segment.category() == Category.USAGE) {
        query.addFile(segments.records(segment).stream().flatMap(record -> parse(record).stream()).toList());
      }
    }
    query.addFile(List.of(current));
    return query.response(TimeUnit.SECONDS.toMinutes(since.getEpochSecond()), TimeUnit.SECONDS.toMinutes(until.getEpochSecond()));
  }

  private static Optional<UsageMinute> parse(ByteBuffer record) {
    CodedInputStream input = UnsafeByteOperations.unsafeWrap(record).newCodedInput();
    input.enableAliasing(true); // Most values are never read, so they are not copied.
    try {
      return Optional.of(UsageMinute.parseFrom(input));
    } catch (IOException damaged) {
      return Optional.empty();
    }
  }

  private void addFile(List<UsageMinute> file) {
    resources.clear();
    requests.clear();
    for (UsageMinute minute : file) {
      for (int i = 0; i < minute.getAddedCount(); i++) {
        select(minute.getAdded(i), minute.getFirstAdded() + i);
      }
      FloatBuffer values = minute.getValues().asReadOnlyByteBuffer().asFloatBuffer();
      Totals sums = new Totals();
      sum(values, resources, Totals.CPUS, sums);
      sum(values, requests, Totals.REQUESTS, sums);
      // Two leaders may have sampled the same minute.
      if (!sums.isEmpty()) {
        minutes.putIfAbsent(minute.getMinute(), sums);
      }
    }
  }

  /** Adds a metric and the one after it. A week has millions of values, so runs of positions are copied at once. */
  private void sum(FloatBuffer values, BitSet positions, int metric, Totals sums) {
    int count = values.limit() / Totals.METRICS;
    if (run.length < values.limit()) {
      run = new float[values.limit()];
    }
    int start = positions.nextSetBit(0);
    while (start >= 0 && start < count) {
      int end = Math.min(count, positions.nextClearBit(start));
      int length = (end - start) * Totals.METRICS;
      values.get(start * Totals.METRICS, run, 0, length);
      sums.add(metric, sumOfRun(metric, length));
      sums.add(metric + 1, sumOfRun(metric + 1, length));
      start = positions.nextSetBit(end);
    }
  }

  private double sumOfRun(int metric, int length) {
    double sum = 0;
    boolean isMeasured = false;
    for (int i = metric; i < length; i += Totals.METRICS) {
      if (run[i] >= 0) {
        sum += run[i];
        isMeasured = true;
      }
    }
    return isMeasured ? sum : Double.NaN;
  }

  private boolean namesServices() {
    return !scope.getService().isEmpty() || !scope.getStack().isEmpty();
  }

  /** Machines include their services, so CPU and memory come from only one of the two. */
  private void select(Series series, int position) {
    boolean ofMachines = rights.seesAll() && !namesServices();
    if (!series.getNodeId().isEmpty()) {
      resources.set(position, ofMachines && matches(scope.getNodeId(), series.getNodeId()));
    } else if (scope.getNodeId().isEmpty() && matches(scope.getService(), series.getService())
        && matches(scope.getStack(), series.getStack()) && isVisible(series)) {
      resources.set(position, !ofMachines);
      requests.set(position);
    }
  }

  private boolean isVisible(Series series) {
    return rights.seesAll() || ownership.computeIfAbsent(series, _ -> rights.ownsService(series.getService(), series.getStack()));
  }

  private static boolean matches(String wanted, String value) {
    return wanted.isEmpty() || wanted.equalsIgnoreCase(value);
  }

  /** Steps are aligned, so that a chart keeps its shape while time passes. */
  private ListUsageHistoryResponse response(long firstMinute, long lastMinute) {
    SortedMap<Long, Totals> selected = minutes.subMap(firstMinute, Math.max(firstMinute, lastMinute + 1));
    long span = selected.isEmpty() ? 0 : selected.lastKey() - selected.firstKey();
    long step = Math.max(1, Math.ceilDiv(span, MAX_SAMPLES - 1));
    SortedMap<Long, Totals> steps = new TreeMap<>();
    selected.forEach((minute, sums) -> steps.computeIfAbsent(minute - minute % step, _ -> new Totals()).addSums(sums));
    ListUsageHistoryResponse.Builder response =
        ListUsageHistoryResponse.newBuilder().setStepSeconds((int) TimeUnit.MINUTES.toSeconds(step));
    steps.forEach((minute, totals) -> response.addSamples(totals.meansAt(Instant.EPOCH.plus(Duration.ofMinutes(minute)))));
    return response.build();
  }
}
