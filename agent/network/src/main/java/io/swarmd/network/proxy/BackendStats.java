package io.swarmd.network.proxy;

import io.swarmd.api.v1.CountedRequests;
import io.swarmd.api.v1.DoorCounters;
import io.swarmd.api.v1.RouteCounters;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What HAProxy has counted for one route and its tasks (docs/reference/routes.md, 7). */
record BackendStats(List<Map<String, String>> rows) {

  private static final int STATUS_CLASSES = 5;

  /** Blocks. */
  static BackendStats read(HaproxySocket socket, String backend) throws IOException {
    return new BackendStats(socket.table("show stat " + backend + " 6 -1", ","));
  }

  /** Whether one of the current tasks has responded. */
  boolean answered() {
    return tasks().flatMap(row -> responseCounts(row).stream()).anyMatch(count -> count > 0);
  }

  /** Whether one of the current tasks has refused a connection. */
  boolean refused() {
    return tasks().anyMatch(row -> number(row, "econ") + number(row, "wredis") + number(row, "wretr") > 0);
  }

  /** @param route its name and problem */
  void addTo(DoorCounters.Builder counters, RouteCounters route) {
    RouteCounters state = route.toBuilder().setAnswered(answered()).build();
    rows.forEach(row -> add(state, row, counters));
  }

  private Stream<Map<String, String>> tasks() {
    return rows.stream().filter(row -> !Set.of("BACKEND", Haproxy.WAITING_SERVER).contains(row.get("svname")));
  }

  private static List<Long> responseCounts(Map<String, String> row) {
    return IntStream.rangeClosed(1, STATUS_CLASSES).mapToObj(digit -> number(row, "hrsp_" + digit + "xx")).toList();
  }

  private static void add(RouteCounters route, Map<String, String> row, DoorCounters.Builder counters) {
    List<Long> answers = responseCounts(row);
    String server = row.get("svname");
    if (server.equals("BACKEND")) {
      counters.addRoutes(route.toBuilder().addAllAnswers(answers).setResponseMillis((int) number(row, "rtime")));
    } else if (!server.equals(Haproxy.WAITING_SERVER)) {
      // Aborted responses and failed connections have no status but count as failures.
      long broken = number(row, "eresp") + number(row, "econ") + number(row, "wredis");
      if (row.get("status").startsWith("DOWN") && answers.stream().allMatch(count -> count == 0)) {
        // It gets no more requests that could fail, so each second counts as one.
        broken += number(row, "downtime");
      }
      String taskId = ProxyPlan.Server.taskOf(server);
      CountedRequests others = counters.getTasksOrDefault(taskId, CountedRequests.getDefaultInstance());
      counters.putTasks(taskId, CountedRequests.newBuilder().setBad(others.getBad() + answers.getLast() + broken)
          .setAll(others.getAll() + answers.stream().mapToLong(Long::longValue).sum() + broken).build());
    }
  }

  private static long number(Map<String, String> row, String column) {
    String text = row.getOrDefault(column, "");
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }
}
