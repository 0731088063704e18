package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.TaskState;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real swarms of the quick run, with sockets, mutual TLS, Raft, disks and processes. The others are in the longer run. */
class EndToEndTest {

  @TempDir private Path base;
  private LocalSwarm swarm;
  private JoinTokens tokens;

  @BeforeEach
  void startAManager() throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1");
    await("a cluster").ignoreException(StatusRuntimeException.class)
        .until(() -> swarm.control("m1").listClusters(ListClustersRequest.getDefaultInstance()).getClustersCount() == 1);
    tokens = swarm.cluster("m1").getRootCa().getJoinTokens();
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  @Test
  void threeManagersFailOver() throws IOException {
    swarm.join("m2", "m1", tokens.getManager());
    swarm.join("m3", "m1", tokens.getManager());
    swarm.awaitApplied();
    swarmctl("m2", "service", "create", "--name", "before", "--image", "host", "--replicas", "0");

    swarm.stop("m1");

    await("a new leader").ignoreException(StatusRuntimeException.class).until(() -> services("m2").equals(List.of("before")));
    await("the other manager follows it").ignoreException(StatusRuntimeException.class).until(() -> !services("m3").isEmpty());
    swarmctl("m3", "service", "create", "--name", "after", "--image", "host", "--replicas", "0");
    assertThat(services("m2")).containsExactlyInAnyOrder("before", "after");
  }

  @Test
  void aWorkerJoinsAndRunsAProcess() throws IOException {
    swarm.start("w1", "--executor", "process", "--join-addr", swarm.address("m1"), "--join-token", tokens.getWorker());
    Path greeting = base.resolve("greeting");

    swarmctl("m1", "service", "create", "--name", "hello", "--constraint", "node.role==worker", "--restart-condition", "none",
        "--env", "NODE={{.Node.Hostname}}", "host", "sh", "-c", "echo hello from $NODE > " + greeting);

    await("the task is complete").until(() -> swarm.control("m1").listTasks(ListTasksRequest.getDefaultInstance()).getTasksList()
        .stream().anyMatch(task -> task.getStatus().getState() == TaskState.COMPLETE));
    assertThat(Files.readString(greeting)).isEqualTo("hello from w1\n");
    assertThat(swarmctl("m1", "node", "ls").lines()).anyMatch(line -> line.contains(" w1 ") && line.contains(" READY "));
  }

  private List<String> services(String manager) {
    return swarm.control(manager).listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .map(service -> service.getSpec().getAnnotations().getName()).toList();
  }

  /** Runs a command on the control socket of a manager, and returns its output. */
  private String swarmctl(String manager, String... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
    int code = SwarmctlMain.program(new CommandContext(InputStream.nullInputStream(), both, both, Map.<String, String>of()::get,
        _ -> swarm.channel(manager), Instant::now, System::nanoTime, Thread::sleep)).run(arguments);
    assertThat(code).as(output.toString(StandardCharsets.UTF_8)).isZero();
    return output.toString(StandardCharsets.UTF_8);
  }
}
