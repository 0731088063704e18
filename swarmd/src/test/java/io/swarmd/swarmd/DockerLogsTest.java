package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.dockerapi.http.UnixRequest;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code docker service logs} for tasks that run as processes. */
@Timeout(300)
@Tag("longer")
class DockerLogsTest {

  private static final String TALK = "i=0; while [ $i -lt 9 ]; do i=$((i + 1)); echo line $i; done; exec sleep 1000";

  private static DockerDrivenNode node;

  @BeforeAll
  static void start() throws IOException {
    node = new DockerDrivenNode(LocalSwarm.temporaryDirectory(), "alpha", "--executor", "process").createSwarm();
    node.output("service", "create", "-d", "--no-resolve-image", "--name", "w", "--replicas", "2", "host", "sh", "-c", TALK);
    await().atMost(WAIT_TIMEOUT).until(() -> node.docker("service", "logs", "w").out().lines().count() == 18);
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.output("service", "rm", "w");
      await().atMost(WAIT_TIMEOUT).until(() -> node.output("node", "ps", "-q").isEmpty());
      node.close();
    }
  }

  @Test
  @Tag("engine-35")
  @Tag("engine-36")
  void linesOfAllTasks() {
    assertThat(node.output("service", "logs", "--tail", "2", "w").lines()).hasSize(4)
        .allMatch(line -> line.matches("w\\.[12]\\.[0-9a-z]{12}@alpha +\\| line [89]"));
    assertThat(node.output("service", "logs", "--raw", "--timestamps", "w").lines())
        .allMatch(line -> line.matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}Z line \\d"));
  }

  @Test
  @Tag("engine-39")
  void linesOfOneTask() {
    String task = node.output("service", "ps", "-q", "--no-trunc", "w").lines().findFirst().orElseThrow();
    assertThat(node.output("service", "logs", "--raw", task).lines()).hasSize(9);
  }

  @Test
  @Tag("engine-38")
  void aTerminalHasNoFrames() throws IOException {
    UnixRequest requests = new UnixRequest(node.socket());
    String lines = "/logs?stdout=1&stderr=1&tail=1";
    assertThat(requests.ask("GET /services/w" + lines)).contains("application/vnd.docker.multiplexed-stream")
        .contains("\1\0\0\0\0\0\0\7line 9\n");
    assertThat(requests.ask("GET /v1.41/services/w" + lines)).contains("application/vnd.docker.raw-stream");
    assertThat(requests.ask("GET /services/w/logs")).startsWith("HTTP/1.1 400")
        .contains("must specify at least one of 'stdout' or 'stderr'");
  }
}
