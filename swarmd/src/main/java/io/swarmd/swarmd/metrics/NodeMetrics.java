package io.swarmd.swarmd.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.swarmd.agent.usage.MeasuredTask;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.loop.Metrics;
import io.swarmd.swarmd.failure.CleanupStack;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.metrics.SwarmCollector.ManagerState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A node's metrics; disabled unless there is an address to serve them on. */
public final class NodeMetrics {

  private final Optional<PrometheusMetrics> served;

  private NodeMetrics(Optional<PrometheusMetrics> served) {
    this.served = served;
  }

  /**
   * Starts to serve.
   *
   * @param address empty for none
   * @param cleanup closes it together with the node
   */
  public static NodeMetrics at(String address, CleanupStack cleanup) {
    return new NodeMetrics(address.isEmpty() ? Optional.empty()
        : Optional.of(cleanup.keep(PrometheusMetrics.serve(HostAndPort.parse(address)))));
  }

  /** The recorder for the node's parts. */
  public Metrics metrics() {
    return served.isPresent() ? served.get() : Metrics.NONE;
  }

  /** Also exports the node's swarm metrics. */
  public void exportSwarm(Supplier<NodeCredentials> self, Supplier<Optional<ManagerState>> manager) {
    served.ifPresent(metrics -> metrics.add(new SwarmCollector(self, manager)));
  }

  /** Also exports the resource usage of the node's tasks, and the free space on the state directory's disk. */
  public void exportUsage(Supplier<CompletableFuture<List<MeasuredTask>>> agent, Supplier<Instant> clock, Path directory) {
    served.ifPresent(metrics -> metrics.add(new UsageCollector(agent, UsageCollector.DEFAULT_TIMEOUT, clock, directory)));
  }

  /** Stores the recorded values and serves them at {@code /metrics} in Prometheus' text format. */
  static final class PrometheusMetrics implements Metrics, AutoCloseable {

    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusRegistry registry = new PrometheusRegistry();
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();
    private final Map<String, Gauge> gauges = new ConcurrentHashMap<>();
    private final Map<String, Histogram> histograms = new ConcurrentHashMap<>();
    private final HTTPServer server;

    private PrometheusMetrics(HostAndPort address) throws IOException {
      MetricNames.TIMERS.forEach(this::histogram);
      JvmMetrics.builder().register(registry);
      server = HTTPServer.builder().inetAddress(new InetSocketAddress(address.host(), address.port()).getAddress())
          .port(address.port()).registry(registry).buildAndStart();
    }

    /** @throws InvalidOption when the address is not available */
    public static PrometheusMetrics serve(HostAndPort address) {
      try {
        return new PrometheusMetrics(address);
      } catch (IOException failed) {
        throw new InvalidOption("--listen-metrics: cannot listen on " + address + ": " + failed.getMessage());
      }
    }

    int port() {
      return server.getPort();
    }

    /** Also serves the values of a collector, which is called on each scrape. */
    public void add(MultiCollector collector) {
      registry.register(collector);
    }

    @Override
    public void count(String name, long by, String... labels) {
      Counter counter = counters.computeIfAbsent(name,
          added -> Counter.builder().name(name).help(MetricNames.help(name)).labelNames(names(labels)).register(registry));
      counter.labelValues(values(labels)).inc(by);
    }

    @Override
    public void gauge(String name, double value, String... labels) {
      Gauge gauge = gauges.computeIfAbsent(name,
          added -> Gauge.builder().name(name).help(MetricNames.help(name)).labelNames(names(labels)).register(registry));
      gauge.labelValues(values(labels)).set(value);
    }

    @Override
    public void time(String name, Duration duration, String... labels) {
      histogram(name, labels).labelValues(values(labels)).observe(duration.toNanos() / NANOS_PER_SECOND);
    }

    private Histogram histogram(String name, String... labels) {
      return histograms.computeIfAbsent(name, added -> Histogram.builder().name(name).help(MetricNames.help(name))
          .labelNames(names(labels)).register(registry));
    }

    private static String[] names(String[] labels) {
      String[] names = new String[labels.length / 2];
      for (int at = 0; at < names.length; at++) {
        names[at] = labels[2 * at];
      }
      return names;
    }

    private static String[] values(String[] labels) {
      String[] values = new String[labels.length / 2];
      for (int at = 0; at < values.length; at++) {
        values[at] = labels[2 * at + 1];
      }
      return values;
    }

    @Override
    public void close() {
      server.stop();
    }
  }
}
