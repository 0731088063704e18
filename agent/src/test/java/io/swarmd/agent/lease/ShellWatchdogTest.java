package io.swarmd.agent.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Needs(Tools.ROOT)
class ShellWatchdogTest {

  @TempDir
  Path directory;

  private final Map<Path, Process> tasks = new HashMap<>();

  private Process startInCgroup(String name) throws IOException {
    Path root = Path.of("/sys/fs/cgroup");
    Path cgroup = Files.createDirectories((Files.isDirectory(root.resolve("pids")) ? root.resolve("pids") : root).resolve(name));
    Process process = new ProcessBuilder("cat").start();
    tasks.put(cgroup, process);
    Files.writeString(cgroup.resolve("cgroup.procs"), Long.toString(process.pid()));
    return process;
  }

  @AfterEach
  void removeTasks() throws Exception {
    for (Map.Entry<Path, Process> task : tasks.entrySet()) {
      task.getValue().destroyForcibly().waitFor();
      Files.delete(task.getKey());
    }
  }

  @Test
  void theDeadlineOfTheLatestAgentKillsOnlyItsTask() throws Exception {
    String containerId = "0123456789abcdef".repeat(4);
    Process container = startInCgroup("docker-" + containerId + ".scope");
    Process other = startInCgroup("b".repeat(25));
    Watchdog first = new ShellWatchdog(directory);
    first.killAfter("a".repeat(25), containerId, Duration.ofHours(1));
    first.killAfter("b".repeat(25), "", Duration.ofHours(1)).get();

    new ShellWatchdog(directory).killAfter("a".repeat(25), containerId, Duration.ZERO);
    Waits.await().until(() -> !container.isAlive());
    assertThat(other.isAlive()).isTrue();
    assertThat(first.hasKilled("a".repeat(25))).isTrue();
    assertThat(first.hasKilled("b".repeat(25))).isFalse();
    first.forgetKill("a".repeat(25));
    assertThat(first.hasKilled("a".repeat(25))).isFalse();

    long shell = ProcessHandle.current().children()
        .filter(child -> child.info().commandLine().orElse("").endsWith("b".repeat(25))).findAny().orElseThrow().pid();
    Waits.await().until(() -> Files.readString(Path.of("/proc/" + shell + "/cgroup")).contains("/swarmd-watchdog"));

    first.killAfter("b".repeat(25), "", Duration.ZERO);
    Waits.await().until(() -> !other.isAlive() && Files.notExists(directory.resolve("b".repeat(25))));
    assertThat(other.exitValue()).isEqualTo(137);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sh", "sleep", "grep"})
  void failsWithoutAProgram(String missing) throws IOException {
    Path programs = Files.createDirectory(directory.resolve("bin"));
    for (String program : List.of("sh", "sleep", "grep")) {
      Files.createSymbolicLink(programs.resolve(program), Path.of("/bin", program));
    }
    Files.delete(programs.resolve(missing));
    Watchdog watchdog = new ShellWatchdog(directory, Map.of("PATH", programs.toString()));

    assertThatThrownBy(watchdog.killAfter("c".repeat(25), "", Duration.ZERO)::get).hasMessageContaining(missing + ": ");
  }

  @Test
  void failsIfTheDeadlineCannotBeWritten() throws IOException {
    Watchdog watchdog = new ShellWatchdog(Files.createFile(directory.resolve("file")));

    assertThat(watchdog.killAfter("c".repeat(25), "", Duration.ZERO)).isCompletedExceptionally();
  }
}
