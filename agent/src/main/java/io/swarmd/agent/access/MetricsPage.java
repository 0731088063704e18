package io.swarmd.agent.access;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.http.HttpHead;
import io.swarmd.http.MessageParser;
import io.swarmd.model.rollout.ErrorCounters;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpCompliance;

/**
 * Scrapes two counters from a task's Prometheus endpoint (docs/reference/dispatch/resource-usage.md, 14.3). It keeps one line at
 * a time. No HTTP client takes a socket that was opened in another network namespace.
 */
public final class MetricsPage {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_MEBIBYTES = 16;
  private static final int MAX_LINE_BYTES = 64 << 10;
  private static final int MAX_PROBLEM = 200;

  private MetricsPage() {}

  /** Does not block, and never fails: the result has the problem. */
  public static CompletableFuture<CountedRequests> read(TaskAccess task, ErrorCounters requested) {
    return read(task, requested, TIMEOUT);
  }

  static CompletableFuture<CountedRequests> read(TaskAccess task, ErrorCounters requested, Duration timeout) {
    CompletableFuture<CountedRequests> counts = new CompletableFuture<>();
    Thread.ofVirtual().name("metrics-page").start(() -> {
      try (TaskConnection connection = task.connect(requested.port())) {
        counts.thenRun(connection::close);
        counts.complete(scrape(connection, requested));
      } catch (IOException | InterruptedException | RuntimeException failure) {
        counts.complete(problem(requested, Objects.requireNonNullElse(failure.getMessage(), failure.toString())));
      }
    });
    return counts.completeOnTimeout(
        problem(requested, "no complete response within " + timeout.toSeconds() + " s"), timeout.toMillis(),
        TimeUnit.MILLISECONDS);
  }

  private static CountedRequests problem(ErrorCounters requested, String why) {
    String text = requested.port() + requested.path() + ": " + why;
    return CountedRequests.newBuilder().setProblem(text.substring(0, Math.min(text.length(), MAX_PROBLEM))).build();
  }

  private static CountedRequests scrape(TaskConnection connection, ErrorCounters requested) throws IOException,
      InterruptedException {
    ResponseReader response = new ResponseReader(requested, connection);
    connection.write(HttpHead.simpleGet(requested.path()).with("Host", "localhost:" + requested.port())
        .with("Accept", "text/plain;version=0.0.4, */*;q=0.1").with("User-Agent", "swarmd").with("Connection", "close").encode());
    try {
      connection.listen(response);
    } catch (IOException ended) {
      if (!response.parser.isComplete()) {
        throw ended;
      }
    }
    return response.counts();
  }

  /** A line of the page. */
  private record Sample(String name, Map<String, String> labels, double value) {

    private static final String LABEL = "\\s*+([\\w.]++)\\s*+=\\s*+\"((?:[^\"\\\\]++|\\\\.)*+)\"\\s*+,?+";
    private static final Pattern ONE_LABEL = Pattern.compile(LABEL);
    private static final Pattern LINE = Pattern.compile("(?<name>[\\w:]++)(?:\\s*+\\{(?<labels>(?:" + LABEL + ")*+)\\s*+}|\\s)"
        + "\\s*+(?<value>\\+?[0-9]++(?:\\.[0-9]*+)?(?:[eE][-+]?[0-9]{1,2})?)(?:\\s.*)?");

    /** Empty for comments, and for values that no counter has. */
    static Optional<Sample> parse(String text) {
      Matcher line = LINE.matcher(text);
      if (!line.matches()) {
        return Optional.empty();
      }
      Map<String, String> labels = new HashMap<>();
      ONE_LABEL.matcher(Objects.requireNonNullElse(line.group("labels"), "")).results()
          .forEach(label -> labels.put(label.group(1), label.group(2)));
      return Optional.of(new Sample(line.group("name"), labels, Double.parseDouble(line.group("value"))));
    }
  }

  private static final class ResponseReader implements TaskConnection.Listener {

    private final ErrorCounters requested;
    private final TaskConnection connection;
    private final MessageParser parser = MessageParser.responseTo("GET", HttpCompliance.RFC2616_LEGACY, this::content);
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private long received;
    private String fault = "";
    private double bad;
    private OptionalDouble all = OptionalDouble.empty();

    ResponseReader(ErrorCounters requested, TaskConnection connection) {
      this.requested = requested;
      this.connection = connection;
    }

    @Override
    public void output(byte[] bytes, int length) throws IOException {
      received += length;
      if (received > MAX_MEBIBYTES << 20) {
        throw new IOException("the page is larger than " + MAX_MEBIBYTES + " MiB");
      }
      ByteBuffer arrived = ByteBuffer.wrap(bytes, 0, length);
      while (arrived.hasRemaining() && !parser.isComplete()) {
        parser.parse(arrived);
        requireSuccess();
      }
      if (parser.isComplete()) {
        connection.close(); // some servers keep it open
      }
    }

    @Override
    public void errorOutput(byte[] bytes, int length) {
      // A TCP port has no stderr.
    }

    private void requireSuccess() throws IOException {
      if (parser.status() != 0 && parser.status() != 200) {
        throw new IOException("HTTP status " + parser.status());
      }
      if (!fault.isEmpty()) {
        throw new IOException(fault);
      }
    }

    private boolean content(ByteBuffer content) {
      while (content.hasRemaining()) {
        byte next = content.get();
        if (next == '\n') {
          endLine();
        } else if (line.size() < MAX_LINE_BYTES) {
          line.write(next);
        }
      }
      return false;
    }

    /** The parser would treat an exception as a malformed response. */
    private void endLine() {
      try {
        count(line.toString(StandardCharsets.UTF_8).strip());
      } catch (IllegalStateException tooSlow) {
        fault = tooSlow.getMessage();
      }
      line.reset();
    }

    private void count(String text) {
      if (text.startsWith(requested.bad().name()) || text.startsWith(requested.all().name())) {
        Sample.parse(text).ifPresent(sample -> {
          bad += requested.bad().matches(sample.name(), sample.labels()) ? sample.value() : 0;
          if (requested.all().matches(sample.name(), sample.labels())) {
            all = OptionalDouble.of(all.orElse(0) + sample.value());
          }
        });
      }
    }

    /** A missing error counter is 0: libraries expose a series only after its first increment. */
    CountedRequests counts() throws IOException {
      parser.endInput();
      endLine();
      requireSuccess();
      return CountedRequests.newBuilder().setBad(bad)
          .setAll(all.orElseThrow(() -> new IOException("the page has no " + requested.all().name()))).build();
    }
  }
}
