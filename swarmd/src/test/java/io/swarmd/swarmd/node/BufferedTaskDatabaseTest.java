package io.swarmd.swarmd.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.database.DatabaseFailure;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.database.TaskDatabase;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.loop.SimulatedEnvironment;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BufferedTaskDatabaseTest {

  private static final TaskStatus RUNNING = TaskStatus.newBuilder().setState(TaskState.RUNNING).build();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final TaskDatabase disk = new MemoryTaskDatabase();
  private boolean failing;
  @TempDir
  private Path directory;

  private TaskDatabase start() {
    return new BufferedTaskDatabase(environment.newLoop("node"), directory.resolve("marker"), this::open, () -> true);
  }

  private TaskDatabase open() {
    return (TaskDatabase) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {TaskDatabase.class},
        (_, method, arguments) -> {
          if (failing && !method.getName().equals("close")) {
            throw new DatabaseFailure("no space left", new IOException());
          }
          return method.invoke(disk, arguments);
        });
  }

  private static Task task(String id) {
    return Task.newBuilder().setId(id).build();
  }

  @Test
  void noDefaultMethodDiscardsData() {
    assertThat(BufferedTaskDatabase.class.getMethods()).as("override these, and add their data to copy()")
        .noneMatch(Method::isDefault);
  }

  @Test
  void databaseThatMissedWritesAllowsNoRestartWithoutManagers() {
    start().putLastContact(Optional.of(environment.now()));
    TaskDatabase database = start();
    assertThat(database.lastContact()).isPresent();
    failing = true;
    database.apply(List.of(), Map.of(), List.of("removed"));
    failing = false;
    assertThat(start().lastContact()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changesDuringAFailureAreSavedAfterIt(boolean closesFirst) {
    disk.apply(List.of(task("kept"), task("removed")), Map.of("kept", RUNNING), List.of());
    disk.putVolume(VolumeAssignment.newBuilder().setId("old").build());
    TaskDatabase database = start();

    failing = true;
    database.apply(List.of(task("new")), Map.of(), List.of("removed"));
    database.putStatuses(Map.of("new", RUNNING));
    database.removeVolume("old");
    database.putVolume(VolumeAssignment.newBuilder().setId("new").build());
    environment.runFor(Duration.ofMinutes(1));
    assertThat(database.status("kept")).contains(RUNNING);
    assertThat(database.status("new")).contains(RUNNING);

    failing = false;
    if (closesFirst) {
      database.close();
    }
    environment.runFor(Duration.ofSeconds(6));
    assertThat(disk.entries()).extracting(entry -> entry.task().getId()).containsExactly("kept", "new");
    assertThat(disk.status("new")).contains(RUNNING);
    assertThat(disk.volumes()).extracting(VolumeAssignment::getId).containsExactly("new");
  }
}
