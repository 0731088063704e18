package io.swarmd.agent;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.database.RocksTaskDatabase;
import io.swarmd.agent.process.ProcessExecutor;
import io.swarmd.agent.session.FakeDispatcher;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.testtools.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the agent with real threads, a real disk and real processes. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class AgentRestartTest {

  private final Environment environment = new RealEnvironment();

  @TempDir Path directory;

  /** One run of the agent, until it is killed. */
  private final class Life {

    final FakeDispatcher dispatcher = new FakeDispatcher(environment);
    final RocksTaskDatabase database = RocksTaskDatabase.open(directory.resolve("tasks"));
    final Agent agent;

    Life(FakeDispatcher.Mood mood, Task... tasks) throws Exception {
      this(mood, CompletableFuture.completedFuture(null), tasks);
    }

    /** @param managers completes when the agent may connect to managers */
    Life(FakeDispatcher.Mood mood, CompletableFuture<Void> managers, Task... tasks) throws Exception {
      dispatcher.sessionMood = mood;
      dispatcher.first = TestTasks.complete("1", tasks);
      agent = new Agent(
          environment,
          AgentSettings.defaults(),
          dispatcher,
          ProcessExecutor.open(directory.resolve("processes")),
          database,
          AgentListener.NONE);
      CompletableFuture<Void> started = agent.start(managers);
      if (managers.isDone()) {
        started.join();
      }
    }

    Optional<TaskStatus> status() {
      return agent.tasks().join().stream().map(Task::getStatus).findFirst();
    }

    TaskStatus await(TaskState state) {
      return Waits.await().until(() -> status().filter(current -> current.getState() == state),
          Optional::isPresent).orElseThrow();
    }

    /** Kills the agent: its loops stop, and the disk keeps its contents. */
    void die() {
      agent.crash();
      database.close();
    }
  }

  private boolean lives(int pid) {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
  }

  @Test
  @Tag("dispatch-56")
  void aProcessOutlivesItsAgentAndIsAdoptedWithoutAManager() throws Exception {
    Task task = TestTasks.command("a", "sh", "-c", "echo begun; exec sleep 300");
    Life first = new Life(FakeDispatcher.Mood.ANSWERS, task);
    int pid = first.await(TaskState.RUNNING).getContainer().getPid();
    // A task counts as running before its command has done anything.
    await().ignoreExceptions().until(() -> Files.size(directory.resolve("processes/a/stdout.log")) > 0);
    first.die();
    assertThat(lives(pid)).isTrue();
    Life second = new Life(FakeDispatcher.Mood.HANGS);
    assertThat(second.await(TaskState.RUNNING).getContainer().getPid()).isEqualTo(pid);
    second.agent.stop(Duration.ZERO).join();
    await().until(() -> !lives(pid));
    assertThat(directory.resolve("processes/a/stdout.log")).content().isEqualTo("begun\n");
  }

  /** A node that leaves waits a minute for its tasks. Then it goes on, and may join another swarm. */
  @Test
  void theDatabaseIsFreeAfterALeaveThatTookTooLong() throws Exception {
    Path ready = directory.resolve("ready");
    Task.Builder task = TestTasks.command("a", "sh", "-c",
        "trap '' TERM; touch " + ready + "; while [ -e " + ready + " ]; do sleep 0.05; done").toBuilder();
    task.getSpecBuilder().getContainerBuilder().getStopGracePeriodBuilder().setSeconds(300);
    Life first = new Life(FakeDispatcher.Mood.ANSWERS, task.build());
    int pid = first.await(TaskState.RUNNING).getContainer().getPid();
    await().until(() -> Files.exists(ready));
    try {
      CompletableFuture<Void> leaving = first.agent.leave();
      first.agent.detach().join();
      assertThat(leaving).isNotDone();
      RocksTaskDatabase.open(directory.resolve("tasks")).close();
      assertThat(first.agent.detach()).as("a second time").isCompleted();
    } finally {
      Files.delete(ready);
      await().until(() -> !lives(pid)
          && (Files.exists(directory.resolve("processes/a/exit")) || Files.notExists(directory.resolve("processes/a"))));
    }
  }

  @Test
  void tasksAreTakenUpWhileTheNodesOwnManagerStarts() throws Exception {
    Task task = TestTasks.command("a", "sleep", "300");
    Life first = new Life(FakeDispatcher.Mood.ANSWERS, task);
    int pid = first.await(TaskState.RUNNING).getContainer().getPid();
    first.die();
    CompletableFuture<Void> managers = new CompletableFuture<>();
    Life second = new Life(FakeDispatcher.Mood.ANSWERS, managers, task);

    assertThat(second.await(TaskState.RUNNING).getContainer().getPid()).isEqualTo(pid);
    assertThat(second.agent.ready()).isNotDone();

    managers.complete(null);
    assertThat(second.agent.ready()).succeedsWithin(WAIT_TIMEOUT);
    second.agent.stop(Duration.ZERO).join();
  }

  @Test
  void whatEndedMeanwhileIsFoundOut() throws Exception {
    Path go = directory.resolve("go");
    Task task = TestTasks.command("a", "sh", "-c", "while [ ! -e " + go + " ]; do sleep 0.05; done; exit 9");
    Life first = new Life(FakeDispatcher.Mood.ANSWERS, task);
    first.await(TaskState.RUNNING);
    first.die();
    Files.createFile(go);
    await().until(() -> Files.exists(directory.resolve("processes/a/exit")));
    Life second = new Life(FakeDispatcher.Mood.ANSWERS, task);
    assertThat(second.await(TaskState.FAILED).getContainer().getExitCode()).isEqualTo(9);
    second.agent.leave().join();
    assertThat(directory.resolve("processes/a")).doesNotExist();
  }
}
