package io.swarmd.network.proxy;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.RouteCounters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What HAProxy has counted for one route and its tasks (docs/reference/routes.md, 7).
 *
 * @param unanswered what proxy.lua has counted, if it runs: by server the requests without a response, and for {@link #BACKEND}
 *     those of them whose client got no status. With the suffix {@code :aborted}, those that {@code srv_abrt} also has.
 */
record BackendStats(List<Map<String, String>> rows, Optional<Map<String, Long>> unanswered) {

  /** The server name of the row for the whole backend. */
  static final String BACKEND = "BACKEND";

  private static final int STATUS_CLASSES = 5;
  private static final int SUCCESSES = 1;
  private static final int SERVER_ERRORS = 4;

  /** Blocks. */
  static BackendStats read(HaproxySocket socket, String backend) throws IOException {
    List<Map<String, String>> rows = socket.table("show stat " + backend + " 6 -1", ",");
    boolean used = rows.stream().anyMatch(row -> number(row, "stot") > 0);
    return new BackendStats(rows, used ? readUnanswered(socket, backend) : Optional.empty());
  }

  /** The lines are {@code POINTER BACKEND/SERVER/THREAD COUNT}. */
  private static Optional<Map<String, Long>> readUnanswered(HaproxySocket socket, String backend) throws IOException {
    String entries = socket.query("show map " + socket.path().resolveSibling("failures"));
    if (!entries.lines().allMatch(line -> line.startsWith("0x"))) {
      return Optional.empty();
    }
    return Optional.of(entries.lines().filter(line -> line.contains(" " + backend + "/")).map(line -> line.split("[ /]", -1))
        .collect(Collectors.toMap(words -> words[2], words -> Long.parseLong(words[4]), Long::sum)));
  }

  /** Whether one of the current tasks has responded. */
  boolean answered() {
    return tasks().flatMap(row -> responseCounts(row).stream()).anyMatch(count -> count > 0);
  }

  /** @param route its name and problem */
  void addTo(DoorCounters.Builder counters, RouteCounters route) {
    rows.stream().filter(row -> row.get("svname").equals(BACKEND)).forEach(row -> counters.addRoutes(route.toBuilder()
        .setAnswered(answered()).addAllAnswers(routeAnswers(row)).setResponseMillis((int) number(row, "rtime"))));
    tasks().forEach(row -> addTask(row, counters));
  }

  private Stream<Map<String, String>> tasks() {
    return rows.stream().filter(row -> !Set.of(BACKEND, Haproxy.WAITING_SERVER).contains(row.get("svname")));
  }

  private static List<Long> responseCounts(Map<String, String> row) {
    return IntStream.rangeClosed(1, STATUS_CLASSES).mapToObj(digit -> number(row, "hrsp_" + digit + "xx")).toList();
  }

  /** Responses that were cut and requests without a status count as server errors. */
  private List<Long> routeAnswers(Map<String, String> row) {
    List<Long> answers = new ArrayList<>(responseCounts(row));
    long cut = Math.min(cut(row), answers.get(SUCCESSES));
    answers.set(SUCCESSES, answers.get(SUCCESSES) - cut);
    answers.set(SERVER_ERRORS, answers.get(SERVER_ERRORS) + cut + count(BACKEND));
    return answers;
  }

  private void addTask(Map<String, String> row, DoorCounters.Builder counters) {
    long responses = responseCounts(row).stream().mapToLong(Long::longValue).sum();
    long failed = broken(row) + number(row, "econ") + number(row, "wredis");
    if (row.get("status").startsWith("DOWN") && responses == 0) {
      // It gets no more requests that could fail, so each second counts as one.
      failed += number(row, "downtime");
    }
    long bad = number(row, "hrsp_5xx") + failed;
    String taskId = ProxyPlan.Server.taskOf(row.get("svname"));
    CountedRequests others = counters.getTasksOrDefault(taskId, CountedRequests.getDefaultInstance());
    counters.putTasks(taskId, CountedRequests.newBuilder().setBad(others.getBad() + bad)
        .setAll(others.getAll() + responses + failed).build());
  }

  /** Missing and cut responses. {@code eresp} misses some and counts others twice, but it alone has malformed bodies. */
  private long broken(Map<String, String> row) {
    long errors = number(row, "eresp");
    return Math.max(count(row.get("svname")) + cut(row), unanswered.isPresent() ? Math.ceilDiv(errors, 2) : errors);
  }

  private long cut(Map<String, String> row) {
    return Math.max(0, number(row, "srv_abrt") - count(row.get("svname") + ":aborted"));
  }

  private long count(String key) {
    return unanswered.orElse(Map.of()).getOrDefault(key, 0L);
  }

  private static long number(Map<String, String> row, String column) {
    String text = row.getOrDefault(column, "");
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }
}
