package io.swarmd.agent.worker;

import static io.swarmd.agent.TestTasks.assigned;
import static io.swarmd.agent.TestTasks.complete;
import static io.swarmd.agent.TestTasks.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SurvivalCheckTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final ScriptedExecutor executor = new ScriptedExecutor();
  private final List<TaskStatus> reports = new ArrayList<>();

  private void startMonitoredTask() {
    EventLoop loop = environment.newLoop("worker");
    Worker worker = new Worker(loop, environment, Duration.ofSeconds(1), executor, new MemoryTaskDatabase(),
        batch -> reports.addAll(batch.values()), fatal -> {
          throw fatal;
        });
    Task task = assigned("a").toBuilder().setMonitor(WireTime.span(Duration.ofSeconds(5))).build();
    loop.execute(() -> worker.apply(Assigned.of(complete("1", task))));
    environment.runFor(Duration.ofSeconds(4));
  }

  @Test
  void nodeConfirmsOnlyWhatItHasSeenAfterThePeriod() {
    startMonitoredTask();
    executor.fail("checkRunning a", new IllegalStateException("the Engine is busy"));
    environment.runFor(Duration.ofSeconds(20));
    TaskStatus started = reports.getLast();
    assertThat(started.getMonitored()).isTrue();

    executor.succeed("checkRunning a");
    environment.runFor(Duration.ofSeconds(2));

    assertThat(reports.getLast()).isEqualTo(started.toBuilder().clearMonitored().build());
  }

  @Test
  void endedTaskIsNotChecked() {
    var end = executor.answer("awaitEnd a");
    startMonitoredTask();

    end.complete(null);
    environment.runFor(Duration.ofSeconds(20));

    assertThat(reports.getLast().getMonitored()).isFalse();
    assertThat(executor.calls).doesNotContain("checkRunning a");
  }
}
