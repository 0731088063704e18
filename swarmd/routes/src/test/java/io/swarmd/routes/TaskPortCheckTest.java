package io.swarmd.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.ProxyChecks;
import io.swarmd.api.v1.RouteCheck;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskPortCheckTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      OPEN OPEN               | 1   | OK      | 2 of 2 tasks accept
      OPEN -                  | 1   | UNKNOWN | 1 of 2 tasks is not checked yet
      REFUSED REFUSED REFUSED | 29  | UNKNOWN | may still be starting
      REFUSED REFUSED REFUSED | 31  | FAILED  | 3 of 3 tasks refuse port 80: specify
      OPEN REFUSED            | 119 | UNKNOWN | may still be starting
      OPEN REFUSED            | 121 | FAILED  | 1 of 2 tasks refuse port 80: see
      OPEN CLOSED             | 15  | FAILED  | 1 of 2 tasks refuse port 80: see
      NO_RESPONSE OPEN        | 999 | UNKNOWN | 1 of 2 tasks did not respond
      NO_RESPONSE NO_RESPONSE | 29  | UNKNOWN | 2 of 2 tasks did not respond
      NO_RESPONSE NO_RESPONSE | 31  | FAILED  | 2 of 2 tasks did not respond
      EXPECTS_TLS             | 1   | FAILED  | expect TLS
      """)
  void addsUpTheRunningTasks(String results, int ageSeconds, RouteCheck.State state, String detail) {
    ProxyChecks.Builder report = ProxyChecks.newBuilder().putPorts("stopping:80", ProxyChecks.Port.CLOSED);
    List<Task> tasks = new ArrayList<>();
    for (String result : results.split(" ", -1)) {
      tasks.add(Task.newBuilder().setId("task" + tasks.size()).build());
      if (!result.equals("-")) {
        report.putPorts(tasks.getLast().getId() + ":80", ProxyChecks.Port.valueOf(result));
      }
    }

    RouteCheck check = new TaskPortCheck(tasks, 80, List.of(report.build()), Instant.ofEpochSecond(ageSeconds)).of("a", "web");

    assertThat(check.getState()).isEqualTo(state);
    assertThat(check.getDetail()).contains(detail);
  }
}
