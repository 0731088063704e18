package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code swarmctl} on a manager runs commands in a process on a worker, with and without a terminal. */
@Timeout(400)
class ProcessAccessTest {

  private static final String PAGES = "python3 -m http.server 8000 --bind 127.0.0.1";

  private static MachineSwarm machines;
  private static Swarmd manager;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(1).start();
    manager = machines.nodes().getFirst();
    manager.docker("network", "create", "-d", "overlay", "own").orFail();
    // It has its own network, so other processes cannot reach its port on localhost.
    manager.docker("service", "create", "-d", "--name", "web", "--constraint", "node.hostname==m2", "--network", "own",
        "--hostname", "lonely", "--user", "daemon", "--no-resolve-image", "host", "sh", "-c", "cd /usr; " + PAGES).orFail();
    machines.swarm().awaitRunning("web", 1);
  }

  @AfterAll
  static void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  private static List<String> swarmctl(String... words) {
    List<String> line = new ArrayList<>(new BuiltProgram("swarmctl").command());
    line.addAll(List.of("--socket", manager.socket().toString()));
    line.addAll(List.of(words));
    return line;
  }

  private static Output exec(String... words) {
    List<String> line = swarmctl("task", "exec");
    line.addAll(List.of(words));
    return manager.machine().run(line.toArray(String[]::new));
  }

  @Test
  void commandRunsInTaskEnvironment() {
    Output output = await("the shell has started Python").atMost(Swarm.PATIENCE).until(
        () -> exec("-w", "/tmp", "web", "sh", "-c", "hostname; id -un; pwd; ps -e -o comm=; exit 7"),
        seen -> seen.text().contains("python3"));
    assertThat(output.text().lines().map(String::strip)).startsWith("lonely", "daemon", "/tmp").contains("python3")
        .doesNotContain("java");
    assertThat(output.exitCode()).isEqualTo(7);
    assertThat(exec("-u", "0:0", "web.1", "id", "-un").orFail()).isEqualTo("root");
    assertThat(exec("web", "no-such-program").exitCode()).isEqualTo(127);
  }

  @Test
  void terminalForwardsSizeAndKeys() throws Exception {
    String there = "tty; stty size; read line; echo got $line; trap 'echo caught; exit 3' INT; echo waiting; sleep 60 & wait";
    Path typed = Files.writeString(machines.directory().resolve("typed"), "stty rows 33 cols 99\nexec "
        + swarmctl("task", "exec", "-it", "web", "sh", "-c", there).stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'").collect(Collectors.joining(" ")) + "\n");
    Process process = manager.machine().command(
        List.of("script", "--quiet", "--return", "--command", "sh " + typed, "/dev/null")).start();
    try (InputStream screen = process.getInputStream(); OutputStream keyboard = process.getOutputStream()) {
      keyboard.write("a word\r".getBytes(StandardCharsets.US_ASCII));
      keyboard.flush();
      StringBuilder shown = new StringBuilder();
      for (int next = screen.read(); next >= 0 && !shown.toString().endsWith("waiting"); next = screen.read()) {
        shown.append((char) next);
      }
      keyboard.write(3); // Ctrl-C
      keyboard.flush();
      assertThat(shown).contains("/dev/pts/", "33 99", "got a word");
      assertThat(new String(screen.readAllBytes(), StandardCharsets.UTF_8)).contains("caught");
      assertThat(process.waitFor()).isEqualTo(3);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void aPortInTheTasksOwnNetworkIsReached() {
    Daemon forwarding = manager.machine().daemon(machines.directory().resolve("forwarding"),
        swarmctl("port-forward", "web", "8088:8000"));
    try {
      await("the port leads there").atMost(Swarm.PATIENCE).until(() ->
          Shop.get(manager.machine(), "localhost:8088").text().contains("Directory listing"));
    } finally {
      forwarding.kill();
    }
  }
}
