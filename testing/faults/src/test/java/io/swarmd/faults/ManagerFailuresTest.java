package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.cluster.Daemon;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.cluster.SmallDisk;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What users are told when a manager itself fails. */
@Tag("on-change")
@Needs("docker")
@Timeout(600)
class ManagerFailuresTest {
  private static final String LARGE = "x".repeat(900_000);
  private static final int MAX_CONFIGS = 300;

  private final List<Daemon> all = new ArrayList<>();
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path base;

  private Daemon start(String name, String executor) throws IOException {
    all.add(new Daemon(base.resolve(name), executor));
    return all.getLast();
  }

  @AfterEach
  void stop() {
    all.forEach(Daemon::close);
  }

  @Test
  void aDaemonWithoutHeapExitsAndItsTasksKeepRunning() throws IOException {
    Daemon manager = start("m1", "process");
    manager.enter("init");
    manager.docker("service create -d --no-resolve-image --name steady host sleep 1000");
    manager.await("service ps steady --format {{.CurrentState}}", "Running");
    String task = manager.docker("service ps -q steady");
    manager.kill();
    manager.start(Duration.ZERO, "-Xmx80m");
    manager.awaitHealthy();

    for (int number = 0; number < MAX_CONFIGS && manager.exitCode().isEmpty(); number++) {
      manager.docker("config create large-" + number + " -", LARGE);
    }

    assertThat(manager.exitCode()).hasValue(3);
    assertThat(base.resolve("m1/log")).content().contains("Terminating due to java.lang.OutOfMemoryError");
    manager.start(Duration.ZERO);
    manager.awaitHealthy();
    manager.await("node ls", "Ready");
    assertThat(manager.docker("service ps -q steady")).isEqualTo(task);
    assertThat(manager.docker("service ps steady --format {{.CurrentState}}")).startsWith("Running");
  }

  @Test
  void everyClientNamesAFullDisk() throws IOException {
    Tools.need(Tools.ROOT);
    try (SmallDisk disk = SmallDisk.mount(base.resolve("m1/state"), 100)) {
      Daemon manager = start("m1", "hollow");
      manager.enter("init");

      disk.fill();
      Polling.until("a refusal", () -> manager.docker("config create c" + System.nanoTime() + " -", LARGE).contains("stopped"));

      String reason = manager.docker("info --format {{.Swarm.Error}}");
      assertThat(reason).startsWith("the manager is stopped until its store works again").contains("no space left on device");
      assertThat(manager.docker("node ls")).isEqualTo("Error response from daemon: " + reason);
      assertThat(manager.swarmctl("--host", manager.host(), "status")).contains(reason);
      Polling.until("the reason on the control socket",
          () -> manager.swarmctl("--socket", base.resolve("m1/control").toString(), "status").contains(reason));

      disk.free();
      manager.awaitHealthy();
      manager.await("node ls", "Leader");
    }
  }

  @Test
  void aManagerThatCannotStartOnAFullDiskSaysSo() throws IOException {
    Tools.need(Tools.ROOT);
    try (SmallDisk disk = SmallDisk.mount(base.resolve("m1/state"), 100)) {
      Daemon manager = start("m1", "hollow");
      manager.enter("init");
      manager.docker("service create -d --no-resolve-image --name steady image");
      manager.await("service ps steady --format {{.CurrentState}}", "Running");
      manager.kill();
      disk.fill();

      manager.start(Duration.ZERO);

      manager.awaitInfo("error", "space left on device");
      Polling.until("the reason on the control socket", () -> manager
          .swarmctl("--socket", manager.controlSocket().toString(), "status").matches("(?s).*failed to start.*space left.*"));
      disk.free();
      manager.awaitHealthy();
      assertThat(manager.swarmctl("--socket", manager.controlSocket().toString(), "service", "ls")).contains("steady");
    }
  }

  @Test
  void aManagerWhoseStateDirectoryWasEmptiedSaysWhatToDo() throws IOException {
    Daemon leader = start("m1", "hollow");
    leader.enter("init");
    Daemon other = start("m2", "hollow");
    other.join(leader, "manager");
    start("m3", "hollow").join(leader, "manager");

    Path gone = Files.createDirectory(base.resolve("gone"));
    for (String name : leader.state().toFile().list()) {
      Files.move(leader.state().resolve(name), gone.resolve(name));
    }

    leader.awaitInfo("swarm-node.key is missing", "empty its state directory and join again");
    assertThat(leader.docker("node ls")).contains("swarm-node.key is missing");
    Polling.until("the status", () -> other.swarmctl("--host", other.host(), "status").contains("swarm-node.key is missing"));
    assertThat(other.swarmctl("--host", other.host(), "status")).contains("join again");
  }
}
