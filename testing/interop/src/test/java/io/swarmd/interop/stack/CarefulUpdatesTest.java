package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Service;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmctl;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blue-green updates and canaries of processes behind a published port, under continuous requests. */
@Timeout(400)
class CarefulUpdatesTest {

  private static final Path PROGRAMS = Path.of("src/test/resources/versions").toAbsolutePath();
  private static final String PYTHON = "/usr/bin/python3";
  private static final int ENOUGH = 100;

  private MachineSwarm machines;
  private Swarmctl swarmctl;
  private Daemon client;

  private void start(int nodes, int replicas, String... flags) throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(nodes - 1).start();
    swarmctl = machines.swarm().swarmctl();
    machines.running().docker("network", "create", "--driver", "overlay", "back").orFail();
    swarmctl.shows(Stream.of(
        List.of("service", "create", "--name", "web", "--replicas", "" + replicas, "--env", "VERSION=blue", "--network", "back"),
        List.of("--publish", "8080:8000", "--update-monitor", "1s", "--stop-grace-period", "1s"), List.of(flags),
        List.of("--health-cmd", "exec bash -c ': < /dev/tcp/127.0.0.1/8000'", "--health-interval", "500ms"),
        List.of("--health-start-period", "1m", "--wait", "host", PYTHON, PROGRAMS.resolve("server.py").toString()))
        .flatMap(List::stream).toArray(String[]::new));
    List<String> command = new ArrayList<>(List.of(PYTHON, PROGRAMS.resolve("client.py").toString()));
    machines.nodes().forEach(node -> command.add(machines.ipv4(node.machine())));
    client = machines.client().daemon(machines.directory().resolve("answers"), command);
    awaitResponses("blue");
  }

  @AfterEach
  void stop() throws IOException {
    if (client != null) {
      client.kill();
    }
    if (machines != null) {
      machines.close();
    }
  }

  private List<String> responses() throws IOException {
    String written = Files.readString(machines.directory().resolve("answers"));
    return written.substring(0, written.lastIndexOf('\n') + 1).lines().toList();
  }

  private void awaitResponses(String version) throws IOException {
    int before = responses().size();
    await("answers of " + version).atMost(Swarm.PATIENCE)
        .until(() -> responses().stream().skip(before).filter(version::equals).count() >= ENOUGH);
  }

  /** The responses on new connections, without repetitions. */
  private List<String> transitions() throws IOException {
    List<String> transitions = new ArrayList<>();
    responses().stream().filter(answer -> !answer.startsWith("open"))
        .filter(answer -> transitions.isEmpty() || !transitions.getLast().equals(answer)).forEachOrdered(transitions::add);
    return transitions;
  }

  private String queryFromTask(String name) {
    return swarmctl.shows("task", "exec", machines.swarm().running("web").getFirst().getId(), PYTHON, "-c",
        "import http.client as h; c = h.HTTPConnection('" + name + "', 8000); c.request('GET', '/'); "
            + "print(c.getresponse().read().decode())");
  }

  private Service web() {
    return machines.swarm().service("web").orElseThrow();
  }

  @Test
  @Tag("automation-32")
  void aPromotionMovesAllTrafficAtOnce() throws IOException {
    start(1, 2, "--blue-green");
    assertThat(swarmctl.shows("service", "update", "web", "--env", "VERSION=green", "--wait")).contains("service promote web");
    assertThat(Stream.of("next.web", "web", "tasks.web").map(this::queryFromTask)).containsExactly("green", "blue", "blue");
    assertThat(transitions()).containsExactly("blue");
    assertThat(swarmctl.shows("service", "ls")).contains("2/2");

    swarmctl.shows("service", "promote", "web", "--wait");
    awaitResponses("green");
    assertThat(Stream.of("web", "tasks.web").map(this::queryFromTask)).containsExactly("green", "green");
    assertThat(transitions()).containsExactly("blue", "green");

    swarmctl.shows("service", "rollback", "web");
    awaitResponses("blue");
    assertThat(transitions()).containsExactly("blue", "green", "blue");
    assertThat(responses()).filteredOn(answer -> answer.startsWith("open")).containsOnly("open blue");
  }

  /** One task in each set, so that nodes have to pass connections on while they learn of the change. */
  @Test
  @Tag("soak")
  void noRequestFailsWhileSeveralNodesFollow() throws IOException {
    start(3, 1, "--blue-green");
    swarmctl.shows("service", "update", "web", "--env", "VERSION=green", "--wait");
    swarmctl.shows("service", "promote", "web");
    for (int round = 0; round < 10; round++) {
      awaitResponses("green");
      swarmctl.shows("service", "rollback", "web");
      awaitResponses("blue");
      swarmctl.shows("service", "rollback", "web");
    }
    System.out.println(responses().size() + " answers changed their version " + (transitions().size() - 1)
        + " times in 21 moves");
    assertThat(responses()).noneMatch(answer -> answer.contains("failed"));
  }

  @Test
  @Tag("automation-30")
  void canaryWithMoreErrorsIsRolledBack() throws IOException {
    start(1, 3);
    swarmctl.shows("service", "update", "web", "--env", "VERSION=bad", "--canary", "1", "--canary-errors",
        "8000/metrics requests_total{code=~\"5..\"} requests_total", "--wait");
    awaitResponses("bad");
    await("the first shares").atMost(Duration.ofMinutes(1)).until(() -> swarmctl.shows("service", "status", "web"),
        status -> status.contains("0.0% of") || !web().getRollout().hasTrial());

    await("the rollback").atMost(Duration.ofMinutes(2))
        .until(() -> web().getUpdateStatus().getState() == UpdateState.ROLLBACK_COMPLETED);
    assertThat(web().getUpdateStatus().getMessage()).contains("rolled back due to errors in");
    assertThat(machines.swarm().awaitRunning("web", 3))
        .allMatch(task -> task.getSpec().getContainer().getEnvList().contains("VERSION=blue"));
  }
}
