package io.swarmd.agent.logs;

import static io.swarmd.agent.TestTasks.assigned;
import static io.swarmd.agent.TestTasks.complete;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.Agent;
import io.swarmd.agent.AgentListener;
import io.swarmd.agent.AgentSettings;
import io.swarmd.agent.NodeFeatures;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.session.FakeDispatcher;
import io.swarmd.agent.worker.ScriptedExecutor;
import io.swarmd.agent.worker.ScriptedLogs;
import io.swarmd.api.LogSelector;
import io.swarmd.api.PublishLogsMessage;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.Task;
import io.swarmd.api.v1.PastLogs;
import io.swarmd.api.v1.TeamStack;
import io.swarmd.csi.NodeStorage;
import io.swarmd.loop.SimulatedEnvironment;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An agent whose task "old" of the service "web" was removed, and whose task "new" runs
 * (docs/reference/dispatch/logs-and-engines.md, 7.9 and 7.10).
 */
class PastLogsTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeDispatcher dispatcher = new FakeDispatcher(environment);
  private final ScriptedExecutor executor = new ScriptedExecutor();

  @BeforeEach
  void removeTheOldTask(@TempDir Path directory) {
    List.of("old", "new").forEach(id -> executor.logs.put(id, new ScriptedLogs()));
    dispatcher.first = complete("1", ofWeb("old"), ofWeb("new"));
    NodeFeatures features = new NodeFeatures(dispatcher);
    features.saveLogsIn(directory);
    new Agent(environment, AgentSettings.defaults(), features, executor, NodeStorage.NONE, new MemoryTaskDatabase(),
        AgentListener.NONE).start();
    environment.runDue();
    dispatcher.send(complete("2", ofWeb("new")));
    write("old", "last words");
  }

  private static Task ofWeb(String id) {
    Task.Builder task = assigned(id).toBuilder().setSlot(1);
    task.getServiceAnnotationsBuilder().setName("web");
    return task.build();
  }

  private void write(String task, String line) {
    environment.runDue();
    ScriptedLogs.Reading reading = executor.logs.get(task).readings.getLast();
    reading.line(line);
    reading.sink.ended();
    environment.runDue();
  }

  private List<String> read(PastLogs.Builder past) {
    dispatcher.send(SubscriptionMessage.newBuilder().setId("s").setSelector(LogSelector.newBuilder().addServiceIds("service"))
        .setPast(past).build());
    write("new", "hello");
    assertThat(dispatcher.published).filteredOn(PublishLogsMessage::getClose).hasSize(1);
    return dispatcher.published.stream().flatMap(message -> message.getMessagesList().stream())
        .map(line -> line.getContext().getTaskName() + " " + line.getData().toStringUtf8().strip()).toList();
  }

  @Test
  void savedLogsComeBeforeThoseOfPresentTasks() {
    assertThat(read(PastLogs.newBuilder().addServiceNames("web"))).containsExactly("web.1 last words", "web.1 hello");
  }

  @Test
  void aTeamThatOwnsTheServiceNowGetsNoSavedLogsOfOthers() {
    TeamStack own = TeamStack.newBuilder().setTeam("blue").setStack("shop").build();

    assertThat(read(PastLogs.newBuilder().addServiceNames("web").addOnlyOf(own))).containsExactly("web.1 hello");
  }
}
