package io.swarmd.agent.docker;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.agent.docker.data.VolumeMoves;
import io.swarmd.agent.docker.engine.ContainerEvents;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.RecentAnswers;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.docker.request.TaskLabels;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.network.EngineCopy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the calls that a task costs a fake Engine, which has its container and its network already. */
@Timeout(TEST_SECONDS)
class EngineCallsTest {

  /** The last part of each path: {@code json} inspects the container. */
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private volatile String state = "created";
  private volatile String api = "1.41";
  @TempDir
  private Path logs;
  private HttpServer server;
  private Engine engine;
  private DockerController controller;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
    engine = new Engine("tcp://127.0.0.1:" + server.getAddress().getPort());
    Task.Builder task = TestTasks.task("t1", spec -> spec.setImage("sha256:" + "a".repeat(64)).getInitBuilder().setValue(false))
        .addNetworks(RealEngine.network("n1", "net", "overlay"));
    task.getStatusBuilder().setState(TaskState.PREPARING);
    DockerExecutorContext context = new DockerExecutorContext(engine,
        new ContainerEvents(engine, "", TaskLabels.TASK_ID, Runnable::run, () -> { }), Runnable::run, new LocalNetworks(engine),
        Optional.empty(), Optional.empty(), Optional.empty(), false, Optional.empty(), Optional.empty(), new RecentAnswers<>(),
        new VolumeMoves(engine), new ContainerDefaults(engine, "n1", () -> 0), new RuntimeCheck(engine, "n1", Runnable::run),
        Optional.empty(), new HashSet<>());
    controller = new DockerController(TaskContainer.of(task.build(), true), null, null, null, context);
  }

  private void respond(HttpExchange exchange) throws IOException {
    String call = exchange.getRequestURI().getPath().replaceAll(".*/", "");
    calls.add(call);
    state = call.equals("start") ? "running" : call.equals("stop") ? "exited" : state;
    String json = call.equals("net") ? "{\"Labels\": {\"%s\": \"n1\"}}".formatted(EngineCopy.LABEL) : """
        {"Id": "c1", "OfNewerEngines": 1, "State": {"Status": "%s", "ExitCode": 3}, "Config": {"Labels": {"%s": "t1"}},
         "NetworkSettings": {"Networks": {"net": {}}}, "LogPath": "%s/log"}""".formatted(state, TaskLabels.TASK_ID, logs);
    try (exchange) {
      exchange.getResponseHeaders().set("Api-Version", api);
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write((call.equals("logs") ? "" : json).getBytes(StandardCharsets.UTF_8));
    }
  }

  @AfterEach
  void stop() {
    engine.close();
    server.stop(0);
  }

  @Test
  void existingNetworkCostsOneCallAndOldOptionNone() {
    controller.prepare().join();

    assertThat(calls).containsExactly("net", "json");
  }

  @Test
  void aContainerWithoutHealthCheckIsNotWaitedFor() {
    controller.start().join();
    controller.shutdown().join();

    assertThat(calls).containsExactly("json", "start", "json", "json", "stop", "json");
  }

  @ParameterizedTest
  @CsvSource({"1.51, log.1, json logs _ping heap", "1.41, log.1, json logs _ping", "1.51, log, json logs"})
  void aNewerEngineIsMadeToCloseRotatedLogFiles(String version, String file, String expected) throws IOException {
    api = version;
    Files.createFile(logs.resolve(file));
    DockerNode.Taken lines = new DockerNode.Taken();

    controller.logs().orElseThrow().read(LogOptions.of(LogSubscriptionOptions.newBuilder().setTail(-2).build()), lines);

    assertThat(lines.all).isCompletedWithValue(List.of());
    assertThat(calls).containsExactly(expected.split(" "));
  }

  @Test
  void exitedContainerIsNotStopped() {
    state = "exited";

    controller.shutdown().join();

    assertThat(calls).containsExactly("json");
    assertThat(controller.containerStatus().orElseThrow().getExitCode()).isEqualTo(3);
  }
}
