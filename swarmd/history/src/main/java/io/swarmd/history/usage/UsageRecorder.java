package io.swarmd.history.usage;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.api.v1.UsageMinute;
import io.swarmd.api.v1.UsageMinute.Series;
import io.swarmd.api.v1.UsageOf;
import io.swarmd.api.v1.UsageRates;
import io.swarmd.history.segment.Category;
import io.swarmd.history.segment.Segment;
import io.swarmd.history.segment.Segments;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.service.Stack;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.route.RouteTable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Averages the leader's samples over each minute, and writes the minute when it is over. Used on one loop. */
public final class UsageRecorder {

  private final Segments segments;
  private final ProxyReports proxies;
  private final Map<Series, Totals> samples = new LinkedHashMap<>();
  private long minute;

  /** The series that the open segment has named, in the order of their positions. */
  private final Set<Series> named = new LinkedHashSet<>();
  private Segment segment;

  public UsageRecorder(Segments segments, ProxyReports proxies) {
    this.segments = segments;
    this.proxies = proxies;
  }

  /** Returns the current minute so far. */
  public UsageMinute add(ListUsageResponse usage, StoreView view, Instant now) {
    advanceTo(now);
    new TreeMap<>(usage.getHostsMap()).forEach((nodeId, host) -> {
      Totals totals = samplesOf(Series.newBuilder().setNodeId(nodeId).build());
      totals.add(Totals.CPUS, host.hasCpus() ? host.getCpus() : Double.NaN);
      totals.add(Totals.MEMORY, host.hasMemoryBytes() ? (double) host.getMemoryBytes() : Double.NaN);
    });
    for (UsageOf measured : usage.getServicesList()) {
      UsageRates use = measured.getUse();
      view.get(Table.SERVICE, measured.getId()).map(service -> samplesOf(seriesOf(service))).ifPresent(totals -> {
        totals.add(Totals.CPUS, use.hasCpus() ? use.getCpus() : Double.NaN);
        totals.add(Totals.MEMORY, use.hasMemoryBytes() ? (double) use.getMemoryBytes() : Double.NaN);
      });
    }
    if (RouteTable.proxy(view).isPresent()) {
      UnreadableRecordException.skipping(() -> RouteTable.of(view)).ifPresent(this::addRequests);
    }
    return encode(new LinkedHashSet<>());
  }

  private void addRequests(RouteTable routes) {
    Map<Series, Totals> byService = new LinkedHashMap<>();
    for (RouteTable.Entry entry : routes.served()) {
      RouteStatus route = proxies.addTo(RouteStatus.newBuilder().setName(entry.route().name()).build());
      if (route.hasRates()) {
        Totals totals = byService.computeIfAbsent(seriesOf(entry.service()), _ -> new Totals());
        totals.add(Totals.REQUESTS, route.getRates().getRequests());
        totals.add(Totals.ERRORS, route.getRates().getErrors());
      }
    }
    byService.forEach((series, totals) -> samplesOf(series).addSums(totals));
  }

  private static Series seriesOf(Service service) {
    Annotations annotations = service.getSpec().getAnnotations();
    return Series.newBuilder().setService(annotations.getName()).setStack(Stack.of(annotations)).build();
  }

  private Totals samplesOf(Series series) {
    return samples.computeIfAbsent(series, _ -> new Totals());
  }

  /** Writes the sampled minute if it is over. */
  public void advanceTo(Instant now) {
    long current = TimeUnit.SECONDS.toMinutes(now.getEpochSecond());
    if (current != minute && !samples.isEmpty()) {
      Segment next = segments.writable(Category.USAGE, Instant.EPOCH.plus(Duration.ofMinutes(minute)));
      if (!next.equals(segment)) {
        segment = next;
        named.clear();
      }
      segments.append(segment, encode(named).toByteArray());
      samples.clear();
    }
    minute = current;
  }

  /** @param known gets the series that this minute adds */
  private UsageMinute encode(Set<Series> known) {
    UsageMinute.Builder record = UsageMinute.newBuilder().setMinute(minute).setFirstAdded(known.size());
    for (Series series : samples.keySet()) {
      if (known.add(series)) {
        record.addAdded(series);
      }
    }
    ByteBuffer values = ByteBuffer.allocate(known.size() * Totals.SERIES_BYTES);
    Totals unmeasured = new Totals();
    known.forEach(series -> samples.getOrDefault(series, unmeasured).writeMeans(values));
    return record.setValues(ByteString.copyFrom(values.flip())).build();
  }
}
