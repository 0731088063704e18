package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A node that fails to start leaves nothing open: docker may request another one from the same process. */
@Isolated("others have nodes of their own meanwhile")
@Tag("longer")
class FailedStartTest {

  private static final Set<String> LOOPS =
      Set.of("node", "agent-session", "agent-worker", "agent-logs", "manager-supervisor", "store", "leadership");

  @TempDir
  private Path base;
  private LocalSwarm swarm;
  private Set<Thread> before;

  @BeforeEach
  void initSwarm() throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
    swarm.stop("m1");
    before = threads();
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  /** Threads that libraries keep for the next node are left out. */
  private static Set<Thread> threads() {
    return Thread.getAllStackTraces().keySet().stream().filter(thread -> LOOPS.contains(thread.getName()))
        .collect(Collectors.toSet());
  }

  @Test
  void theManagerCannotServeItsSocket() throws IOException {
    Files.createFile(base.resolve("m1.sock"));
    assertStartFails("the file exists and is not a socket");
    Files.delete(base.resolve("m1.sock"));
    assertStarts();
  }

  @Test
  void theTasksCannotBeRead() throws IOException {
    Path tasks = base.resolve("m1").resolve("worker").resolve("tasks");
    Files.move(tasks, base.resolve("kept"));
    Files.createFile(tasks);
    assertStartFails("task database " + tasks + " cannot be used");
    Files.delete(tasks);
    Files.move(base.resolve("kept"), tasks);
    assertStarts();
  }

  private void assertStartFails(String why) {
    assertThatThrownBy(() -> swarm.start("m1")).hasMessageContaining(why);
    await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(threads()).isSubsetOf(before));
  }

  private void assertStarts() throws IOException {
    swarm.start("m1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
  }
}
