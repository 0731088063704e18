package io.swarmd.model.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class ShownTaskTest {

  private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
  private static final Predicate<String> UP = "another"::equals;
  private static final Predicate<String> DOWN = "n1"::equals;

  private static Task.Builder task(TaskState state, TaskState desired) {
    Task.Builder task = Task.newBuilder().setNodeId("n1").setDesiredState(desired);
    task.getMetaBuilder().setUpdatedAt(WireTime.timestamp(NOON));
    task.getStatusBuilder().setState(state);
    task.getSpecBuilder().getContainerBuilder().setStopGracePeriod(WireTime.span(Duration.ofSeconds(30)));
    return task;
  }

  @Test
  void stoppingTaskShowsRemainingGracePeriod() {
    Task stopping = task(TaskState.RUNNING, TaskState.SHUTDOWN).build();
    assertThat(ShownTask.error(stopping, UP, NOON.plusMillis(1))).isEqualTo("stopping, killed in 30 s");
    assertThat(ShownTask.error(stopping, UP, NOON.plusSeconds(29))).isEqualTo("stopping, killed in 2 s");
    assertThat(ShownTask.error(stopping, UP, NOON.plusSeconds(95))).isEqualTo("stopping for 95 s");
    assertThat(ShownTask.error(task(TaskState.RUNNING, TaskState.REMOVE).build(), UP, NOON)).startsWith("stopping");
  }

  @Test
  void othersShowTheirErrorOnly() {
    assertThat(ShownTask.error(task(TaskState.RUNNING, TaskState.RUNNING).build(), UP, NOON)).isEmpty();
    assertThat(ShownTask.error(task(TaskState.SHUTDOWN, TaskState.SHUTDOWN).build(), UP, NOON)).isEmpty();
    assertThat(ShownTask.error(task(TaskState.PENDING, TaskState.SHUTDOWN).build(), UP, NOON)).isEmpty();
    Task.Builder failed = task(TaskState.RUNNING, TaskState.SHUTDOWN);
    failed.getStatusBuilder().setErr("it hangs");
    assertThat(ShownTask.error(failed.build(), UP, NOON)).isEqualTo("it hangs");
  }

  @Test
  void showsImageSourceDuringTransfer() {
    Task.Builder task = Task.newBuilder().setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setState(TaskState.PREPARING).setMessage("preparing");
    assertThat(ShownTask.error(task.build(), UP, Instant.EPOCH)).isEmpty();
    task.getStatusBuilder().setMessage("myapp:1 from w2: 120 of 223 MB");
    assertThat(ShownTask.error(task.build(), UP, Instant.EPOCH)).isEqualTo("myapp:1 from w2: 120 of 223 MB");
    task.getStatusBuilder().setErr("no node has it");
    assertThat(ShownTask.error(task.build(), UP, Instant.EPOCH)).isEqualTo("no node has it");
    task.getStatusBuilder().clearErr().setState(TaskState.RUNNING);
    assertThat(ShownTask.error(task.build(), UP, Instant.EPOCH)).isEmpty();
  }

  @Test
  void taskStateIsUnknownOnDownNode() {
    Task stopping = task(TaskState.RUNNING, TaskState.SHUTDOWN).build();
    assertThat(ShownTask.error(stopping, DOWN, NOON)).isEqualTo("its node is down");
    assertThat(ShownTask.error(stopping, DOWN, NOON.plusSeconds(95))).isEqualTo("its node is down");
    Task.Builder preparing = task(TaskState.PREPARING, TaskState.RUNNING);
    preparing.getStatusBuilder().setMessage("myapp:1 from w2: 120 of 223 MB");
    assertThat(ShownTask.error(preparing.build(), DOWN, NOON)).isEqualTo("its node is down");
    preparing.getStatusBuilder().setErr("no node has it");
    assertThat(ShownTask.error(preparing.build(), DOWN, NOON)).isEqualTo("its node is down");
  }

  @Test
  void aTaskThatEndedBeforeItsNodeWentDownKeepsItsError() {
    Task.Builder failed = task(TaskState.FAILED, TaskState.SHUTDOWN);
    failed.getStatusBuilder().setErr("task: non-zero exit (1)");
    assertThat(ShownTask.error(failed.build(), DOWN, NOON)).isEqualTo("task: non-zero exit (1)");
    assertThat(ShownTask.error(task(TaskState.SHUTDOWN, TaskState.SHUTDOWN).build(), DOWN, NOON)).isEmpty();
  }
}
