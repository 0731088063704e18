package io.swarmd.agent.access;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.model.rollout.ErrorCounters;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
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

/**
 * Reads two counters from the Prometheus page of a task (dispatch sheet, 14.3). It asks by HTTP/1.0, so that the answer has no
 * chunks, and keeps one line at a time. No HTTP client takes a socket that was opened in another network namespace.
 */
public final class MetricsPage {

  private static final Duration TIME_LIMIT = Duration.ofSeconds(5);
  private static final int MAX_MEBIBYTES = 16;
  private static final int MAX_LINE_BYTES = 64 << 10;
  private static final int MAX_PROBLEM = 200;
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})\\b");
  private static final Pattern LENGTH = Pattern.compile("(?i)content-length: *([0-9]{1,18})");

  private MetricsPage() {}

  /** Does not block, and never fails: the result has the problem. */
  public static CompletableFuture<CountedRequests> read(TaskAccess task, ErrorCounters asked) {
    return read(task, asked, TIME_LIMIT);
  }

  static CompletableFuture<CountedRequests> read(TaskAccess task, ErrorCounters asked, Duration limit) {
    CompletableFuture<CountedRequests> counts = new CompletableFuture<>();
    Thread.ofVirtual().name("metrics-page").start(() -> {
      try (TaskConnection connection = task.connect(asked.port())) {
        counts.thenRun(connection::close);
        counts.complete(ask(connection, asked));
      } catch (IOException | InterruptedException | RuntimeException failure) {
        counts.complete(problem(asked, Objects.requireNonNullElse(failure.getMessage(), failure.toString())));
      }
    });
    return counts.completeOnTimeout(
        problem(asked, "no whole answer within " + limit.toSeconds() + " s"), limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static CountedRequests problem(ErrorCounters asked, String why) {
    String text = asked.port() + asked.path() + ": " + why;
    return CountedRequests.newBuilder().setProblem(text.substring(0, Math.min(text.length(), MAX_PROBLEM))).build();
  }

  private static CountedRequests ask(TaskConnection connection, ErrorCounters asked) throws IOException, InterruptedException {
    Answer answer = new Answer(asked, connection);
    connection.write(("GET " + asked.path() + " HTTP/1.0\r\nHost: localhost:" + asked.port()
        + "\r\nAccept: text/plain;version=0.0.4, */*;q=0.1\r\nUser-Agent: swarmd\r\nConnection: close\r\n\r\n")
        .getBytes(StandardCharsets.US_ASCII));
    try {
      connection.listen(answer);
    } catch (IOException ended) {
      if (!answer.isWhole()) {
        throw ended;
      }
    }
    return answer.counts();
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

  private static final class Answer implements TaskConnection.Listener {

    private enum Part { STATUS, HEADERS, BODY }

    private final ErrorCounters asked;
    private final TaskConnection connection;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private Part part = Part.STATUS;
    private long received;
    private long bodyBytes;
    private long announcedBytes = -1;
    private double bad;
    private OptionalDouble all = OptionalDouble.empty();

    Answer(ErrorCounters asked, TaskConnection connection) {
      this.asked = asked;
      this.connection = connection;
    }

    @Override
    public void output(byte[] bytes, int length) throws IOException {
      received += length;
      if (received > MAX_MEBIBYTES << 20) {
        throw new IOException("the page is larger than " + MAX_MEBIBYTES + " MiB");
      }
      for (int at = 0; at < length && !isWhole(); at++) {
        bodyBytes += part == Part.BODY ? 1 : 0;
        if (bytes[at] == '\n') {
          endLine();
        } else if (line.size() < MAX_LINE_BYTES) {
          line.write(bytes[at]);
        }
      }
      if (isWhole()) {
        connection.close(); // some servers keep it open
      }
    }

    @Override
    public void errorOutput(byte[] bytes, int length) {
      // A port has none.
    }

    boolean isWhole() {
      return part == Part.BODY && bodyBytes == announcedBytes;
    }

    private void endLine() throws IOException {
      String text = line.toString(StandardCharsets.UTF_8).strip();
      line.reset();
      switch (part) {
        case STATUS -> status(text);
        case HEADERS -> header(text);
        case BODY -> count(text);
      }
    }

    private void count(String text) {
      if (text.startsWith(asked.bad().name()) || text.startsWith(asked.all().name())) {
        Sample.parse(text).ifPresent(sample -> {
          bad += asked.bad().matches(sample.name(), sample.labels()) ? sample.value() : 0;
          if (asked.all().matches(sample.name(), sample.labels())) {
            all = OptionalDouble.of(all.orElse(0) + sample.value());
          }
        });
      }
    }

    private void status(String text) throws IOException {
      Matcher status = STATUS.matcher(text);
      if (!status.lookingAt()) {
        throw new IOException("the answer is not HTTP");
      }
      if (!status.group(1).equals("200")) {
        throw new IOException("HTTP status " + status.group(1));
      }
      part = Part.HEADERS;
    }

    private void header(String text) {
      Matcher length = LENGTH.matcher(text);
      if (length.matches()) {
        announcedBytes = Long.parseLong(length.group(1));
      } else if (text.isEmpty()) {
        part = Part.BODY;
      }
    }

    /** A counter of errors that is absent is 0: libraries show a series from its first count. */
    CountedRequests counts() throws IOException {
      endLine();
      if (part != Part.BODY || bodyBytes < announcedBytes) {
        throw new IOException("the answer broke off");
      }
      return CountedRequests.newBuilder().setBad(bad)
          .setAll(all.orElseThrow(() -> new IOException("the page has no " + asked.all().name()))).build();
    }
  }
}
