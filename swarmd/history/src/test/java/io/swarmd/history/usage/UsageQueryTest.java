package io.swarmd.history.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Service;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.UsageMinute;
import io.swarmd.api.v1.UsageSample;
import io.swarmd.history.SampleRights;
import io.swarmd.history.segment.DiskFiles;
import io.swarmd.history.segment.Segments;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Table;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.simulated.StoreFixture;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsageQueryTest {

  private static final Instant START = Instant.parse("2026-11-21T03:00:00Z");

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final ListUsageResponse.Builder measured = ListUsageResponse.newBuilder();
  private Segments segments;
  private UsageRecorder recorder;
  private UsageMinute current;
  private Instant now = START;

  @BeforeEach
  void open(@TempDir Path directory) {
    segments = new Segments(environment, new DiskFiles(directory));
    recorder = new UsageRecorder(segments, ProxyReports.NONE);
    measured.putHosts("n1", HostUsage.newBuilder().setCpus(8).build());
  }

  private void addService(String stack, String name, double cpus) {
    Service.Builder service = Service.newBuilder().setId(name);
    service.getSpecBuilder().getAnnotationsBuilder().setName(stack + "_" + name).putLabels(Stack.LABEL, stack);
    store.commit(service.build());
    measured.addServicesBuilder().setId(name).getUseBuilder().setCpus(cpus).setMemoryBytes(1 << 20);
  }

  private void sampleAfter(long seconds) {
    now = now.plusSeconds(seconds);
    current = recorder.add(measured.build(), store.view(), now);
  }

  private List<Double> cpus(HistoryScope.Builder scope, Rights rights) {
    return UsageQuery.run(segments, current, scope.build(), rights, now).getSamplesList().stream().map(UsageSample::getCpus)
        .toList();
  }

  @Test
  void averagesEachMinuteAndSumsWhatTheCallerSees() {
    addService("blog", "app", 4);
    addService("shop", "web", 1);
    sampleAfter(0);
    measured.getServicesBuilder(1).getUseBuilder().setCpus(2);
    sampleAfter(10);
    addService("shop", "db", 0.25);
    sampleAfter(60);
    store.delete(Table.SERVICE, "web");
    sampleAfter(600);

    assertThat(cpus(HistoryScope.newBuilder(), Rights.EVERYTHING)).containsExactly(8.0, 8.0, 8.0);
    assertThat(cpus(HistoryScope.newBuilder(), SampleRights.SHOP_MEMBER)).containsExactly(1.5, 2.25, 0.25);
    assertThat(cpus(HistoryScope.newBuilder().setService("shop_web"), SampleRights.SHOP_MEMBER)).containsExactly(1.5, 2.0);
    assertThat(cpus(HistoryScope.newBuilder().setStack("blog"), SampleRights.SHOP_MEMBER)).isEmpty();
    assertThat(cpus(HistoryScope.newBuilder().setNodeId("n1"), SampleRights.SHOP_MEMBER)).isEmpty();
  }

  @Test
  @Tag("longer")
  @Tag("on-change")
  void aWeekOf300ServicesTakesUnder50Mib() {
    IntStream.range(0, 300).forEach(i -> addService("shop", "service" + i, 1));
    IntStream.range(0, 7 * 24 * 60).forEach(_ -> sampleAfter(60));

    assertThat(cpus(HistoryScope.newBuilder(), SampleRights.SHOP_MEMBER)).hasSizeBetween(380, 400).containsOnly(300.0);
    assertThat(segments.sizesByName().values().stream().mapToLong(size -> size).sum()).isLessThan(50L << 20);
  }
}
