package io.swarmd.embed;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.model.SwarmNodeState;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Task;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("longer")
class SwarmTest {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void servesDockerClients(boolean onDisk) {
    SwarmBuilder builder = Swarm.builder().managers(3).workers(2);
    try (Swarm swarm = onDisk ? builder.directory(directory).start() : builder.start()) {
      assertThat(swarm.docker().listSwarmNodesCmd().exec()).hasSize(5)
          .allMatch(node -> node.getStatus().getState() == SwarmNodeState.READY);
      Services report = new Services(swarm, "report").create(10);
      swarm.awaitService("report");
      assertThat(report.running()).hasSize(10);
      assertThat(ControlGrpc.newBlockingStub(swarm.control()).listNodes(ListNodesRequest.getDefaultInstance())
          .getNodesList()).extracting(node -> node.getDescription().getHostname())
          .containsExactlyInAnyOrder("manager-1", "manager-2", "manager-3", "worker-1", "worker-2");
    }
  }

  @Test
  void aDirectoryKeepsTheSwarmForTheNextStart() throws Exception {
    SwarmBuilder builder = Swarm.builder().managers(3).workers(1).directory(directory);
    String id;
    try (Swarm swarm = builder.start()) {
      new Services(swarm, "report").create(3);
      id = swarm.node("worker-1").id();
    }
    for (String manager : List.of("manager-1", "manager-2", "manager-3")) {
      assertThat(Integer.parseInt(Files.readString(directory.resolve(manager + ".port")).strip()))
          .as("Linux gives ports from 32768 on to any client while %s is stopped", manager).isLessThan(32_768);
    }
    try (Swarm swarm = builder.start()) {
      await().untilAsserted(() -> assertThat(new Services(swarm, "report").running()).hasSize(3));
      assertThat(swarm.node("worker-1").id()).isEqualTo(id);
    }
    assertThatThrownBy(Swarm.builder().directory(directory)::start).isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("manager-2").hasMessageContaining("use as many managers and workers");
  }

  @Test
  void swarmsInOneProgramAreIsolated() {
    List<Swarm> swarms = IntStream.range(0, 5).parallel().mapToObj(number -> Swarm.builder().workers(1).start()).toList();
    try {
      new Services(swarms.getFirst(), "report").create(2);
      assertThat(swarms).extracting(swarm -> swarm.docker().listServicesCmd().exec().size()).containsExactly(1, 0, 0, 0, 0);
      assertThat(swarms).extracting(Swarm::dockerHost).doesNotHaveDuplicates();
    } finally {
      swarms.forEach(Swarm::close);
    }
  }

  @Test
  void leaderFailsOverOnlyWithQuorum() {
    try (Swarm swarm = Swarm.builder().managers(3).start()) {
      Services report = new Services(swarm, "report");
      swarm.node("manager-1").kill();
      report.create(2);
      swarm.node("manager-2").kill();
      assertThatThrownBy(() -> new Services(swarm, "other").create(1)).hasMessageContaining("leader");
      swarm.node("manager-1").start();
      new Services(swarm, "other").create(1);
      assertThat(swarm.docker().listServicesCmd().exec()).hasSize(2);
    }
  }

  @Test
  void invalidArgumentsAreRejectedByName() throws Exception {
    assertThatThrownBy(() -> Swarm.builder().managers(0)).hasMessageStartingWith("managers: 0");
    assertThatThrownBy(() -> Swarm.builder().workers(-1)).hasMessageStartingWith("workers: -1");
    Path file = Files.writeString(directory.resolve("file"), "");
    assertThatThrownBy(Swarm.builder().directory(file)::start).hasMessageStartingWith("directory: " + file);
    try (Swarm swarm = Swarm.builder().start()) {
      assertThatThrownBy(() -> swarm.node("worker-1")).hasMessage("there is no node worker-1, but [manager-1]");
      assertThatThrownBy(() -> swarm.awaitService("report")).hasMessage("there is no service report");
      swarm.close();
      assertThatThrownBy(swarm::docker).hasMessage("the swarm is closed");
    }
  }

  @Test
  void awaitServiceReportsAFailedUpdateAlthoughTheOldTaskRuns() {
    TaskRunner runner = new TaskRunner() {
      @Override
      public void prepare(Task task) {
        if (task.getSpec().getContainer().getImage().equals("report:2")) {
          throw new IllegalStateException("broken image");
        }
      }

      @Override
      public void run(RunningTask task) throws InterruptedException {
        new CountDownLatch(1).await();
      }
    };
    try (Swarm swarm = Swarm.builder().runner(runner).start()) {
      new Services(swarm, "report").create(1);
      swarm.awaitService("report");
      var service = swarm.docker().inspectServiceCmd("report").exec();
      service.getSpec().getTaskTemplate().getContainerSpec().withImage("report:2");
      swarm.docker().updateServiceCmd(service.getId(), service.getSpec()).withVersion(service.getVersion().getIndex()).exec();

      assertThatThrownBy(() -> swarm.awaitService("report")).hasMessageContainingAll("update of report failed", "broken image");
    }
  }
}
