package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Daemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Long-running docker commands at a manager that is not the leader continue when the leader is killed. */
@Tag("soak")
@Timeout(300)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.OURS)
class StreamingCommandsTest {

  /** Writes numbered lines that contain the release. */
  private static final String COUNTING =
      "trap 'exit 0' TERM; n=0; while :; do n=$((n + 1)); echo \"$HOSTNAME release$RELEASE $n\"; sleep 0.2; done";

  private final MachineSwarm engines;
  private final List<Daemon> commands = new ArrayList<>();

  StreamingCommandsTest(MachineSwarm engines) {
    this.engines = engines;
  }

  @AfterEach
  void end() {
    commands.forEach(Daemon::kill);
    engines.swarm().removeAll();
  }

  /** A command that runs in the background during the test. */
  private final class Command {
    private final Path outputFile;
    private final Daemon daemon;

    Command(Swarmd manager, String name, String... words) {
      outputFile = engines.directory().resolve("docker-" + name);
      List<String> line = new ArrayList<>(List.of("docker", "-H", manager.dockerHost()));
      line.addAll(List.of(words));
      daemon = manager.machine().daemon(outputFile, line);
      commands.add(daemon);
    }

    List<String> lines() {
      try {
        return Files.readAllLines(outputFile);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }

    void awaitLine(String part) {
      await(outputFile + " tells " + part).atMost(Swarm.PATIENCE)
          .untilAsserted(() -> assertThat(lines()).anyMatch(line -> line.contains(part)));
    }
  }

  @Test
  void commandsContinueWhenTheLeaderIsKilled() {
    engines.swarm().create(Services.running("talking", 2, COUNTING).build());
    engines.swarm().awaitRunning("talking", 2);
    Swarmd leader = engines.leader();
    Swarmd other = engines.nodes().stream().filter(manager -> manager != leader).findFirst().orElseThrow();
    Command logs = new Command(other, "logs", "service", "logs", "--follow", "--raw", "talking");
    Command events = new Command(other, "events", "events", "--filter", "type=service");
    logs.awaitLine("release ");

    Command update = new Command(other, "update", "service", "update", "--env-add", "RELEASE=2", "talking");
    events.awaitLine("updatestate.new=updating");
    leader.kill();
    update.awaitLine("converged");
    events.awaitLine("updatestate.new=completed");
    logs.awaitLine("release2 ");
    assertThat(logs.daemon.isAlive()).isTrue();
    assertThat(events.daemon.isAlive()).isTrue();
    assertThat(logs.lines()).doesNotHaveDuplicates().noneMatch(line -> line.contains("Error"));
    leader.start();
    leader.swarm().awaitReady("engine1");
  }
}
