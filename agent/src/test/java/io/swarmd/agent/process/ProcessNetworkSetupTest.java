package io.swarmd.agent.process;

import static io.swarmd.agent.TestTasks.command;
import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.ProcessNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.Driver;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs processes in their own network namespace, which is empty here. */
@Timeout(TEST_SECONDS)
@Tag("longer")
class ProcessNetworkSetupTest {

  private static final PortStatus PORTS = PortStatus.newBuilder()
      .addPorts(PortConfig.newBuilder().setTargetPort(80).setPublishedPort(8080)).build();

  @TempDir Path directory;
  private final String name = "swarmd-own-network-test-" + ProcessHandle.current().pid();
  private final OneNamespace networks = new OneNamespace(Path.of("/run/netns", name));

  /** Gives every task the same namespace and records the calls. */
  private record OneNamespace(Path file, List<String> opened) implements TaskNetworks {

    OneNamespace(Path file) {
      this(file, new CopyOnWriteArrayList<>());
    }

    @Override
    public ProcessNetwork open(Task task) {
      opened.add(task.getId());
      return new ProcessNetwork(file, List.of("nameserver 127.0.0.11"), List.of("10.0.1.7 lonely"), PORTS);
    }

    @Override
    public boolean isNeededBy(Task task) {
      return task.getNetworksCount() > 0;
    }

    @Override
    public NodeDescription describe(NodeDescription description) {
      return description;
    }

    @Override
    public void update(NetworksMessage message) {}

    @Override
    public void configure(Node node) {}

    @Override
    public void sweep(Set<String> knownTaskIds) {}

    @Override
    public String connect(ContainerEndpoint endpoint) {
      throw new UnsupportedOperationException("no containers here");
    }

    @Override
    public void disconnect(String endpointId) {}

    @Override
    public void open(Task task, ContainerNetwork network) {}

    @Override
    public CompletableFuture<Void> withdraw(String taskId) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void release(String taskId) {}

    @Override
    public void close() {}
  }

  @BeforeEach
  void createNamespace() throws Exception {
    Tools.need(Tools.ROOT, "unshare", "umount");
    assumeThat(Namespaces.ofThisMachine().available()).as("namespaces for tasks").isTrue();
    Files.createDirectories(networks.file().getParent());
    Files.createFile(networks.file());
    assertThat(new ProcessBuilder("unshare", "--net=" + networks.file(), "true").start().waitFor()).isZero();
  }

  @AfterEach
  void deleteNamespace() throws Exception {
    if (Files.exists(networks.file())) {
      new ProcessBuilder("umount", networks.file().toString()).start().waitFor();
      Files.delete(networks.file());
    }
  }

  private static Task networked(String id, String... command) {
    Network overlay = Network.newBuilder().setId("n1").setDriverState(Driver.newBuilder().setName("overlay")).build();
    return command(id, command).toBuilder()
        .addNetworks(NetworkAttachment.newBuilder().setNetwork(overlay)).build();
  }

  private TaskController ended(ProcessExecutor executor, Task task) {
    TaskController controller = executor.controller(task, NoDependencies.INSTANCE);
    controller.prepare().join();
    controller.start().join();
    controller.awaitEnd().join();
    return controller;
  }

  @Test
  void aProcessRunsInItsOwnNetworkWithItsNames() throws IOException {
    ProcessExecutor executor = ProcessExecutor.open(directory.resolve("tasks"), Optional.of(networks));
    Path seen = directory.resolve("seen");

    TaskController controller = ended(executor, networked("t1", "sh", "-c",
        "{ grep -c : /proc/net/dev; cat /etc/resolv.conf /etc/hosts; } >" + seen));

    assertThat(Files.readAllLines(seen)).containsExactly("1", "nameserver 127.0.0.11", "10.0.1.7 lonely");
    assertThat(controller.portStatus()).contains(PORTS);
    assertThat(networks.opened()).containsExactly("t1");
    controller.remove().join();
  }

  @Test
  void processWithoutNetworksUsesHostNetwork() throws IOException {
    ProcessExecutor executor = ProcessExecutor.open(directory.resolve("tasks"), Optional.of(networks));
    Path seen = directory.resolve("seen");

    ended(executor, command("t1", "sh", "-c", "cat /etc/hosts >" + seen)).remove().join();

    assertThat(seen).hasSameTextualContentAs(Path.of("/etc/hosts"));
    assertThat(networks.opened()).isEmpty();
  }

  @Test
  void aHealthCheckRunsInTheNetworkToo() throws IOException {
    Task task = networked("t1", "sleep", "60");
    Task.Builder checked = task.toBuilder();
    checked.getSpecBuilder().getContainerBuilder().getHealthcheckBuilder().setRetries(1000)
        .addTest("CMD-SHELL").addTest("test $(grep -c : /proc/net/dev) = 1 && grep -q 127.0.0.11 /etc/resolv.conf")
        .getIntervalBuilder().setNanos(50_000_000);
    ProcessExecutor executor = ProcessExecutor.open(directory.resolve("tasks"), Optional.of(networks));
    TaskController controller = executor.controller(checked.build(), NoDependencies.INSTANCE);

    controller.prepare().join();
    controller.start().join();

    assertThat(controller.containerStatus()).isPresent();
    controller.remove().join();
  }

  @Test
  void restartedAgentAdoptsNetworkOfRunningProcess() throws IOException {
    Task task = networked("t1", "sleep", "60");
    ProcessExecutor executor = ProcessExecutor.open(directory.resolve("tasks"), Optional.of(networks));
    TaskController first = executor.controller(task, NoDependencies.INSTANCE);
    first.prepare().join();
    first.start().join();
    first.close();

    TaskController next = ProcessExecutor.open(directory.resolve("tasks"), Optional.of(networks))
        .controller(task, NoDependencies.INSTANCE);
    CompletableFuture<Void> end = next.awaitEnd();
    // An earlier shutdown would leave nothing to adopt.
    await().untilAsserted(() -> assertThat(networks.opened()).containsExactly("t1", "t1"));
    next.shutdown().join();

    assertThatThrownBy(end::join).hasMessageContaining("143");
    next.remove().join();
  }

  /** The previous daemon may have provided no networks. A server that published a port there keeps running. */
  @Test
  void aProcessStartedInTheMachinesNetworkStaysThere() throws IOException {
    Task task = networked("t1", "sleep", "60");
    TaskController first = ProcessExecutor.open(directory.resolve("tasks")).controller(
        task.toBuilder().clearNetworks().build(), NoDependencies.INSTANCE);
    first.prepare().join();
    first.start().join();
    first.close();

    TaskController next = ProcessExecutor.open(directory.resolve("tasks"), Optional.of(networks))
        .controller(task, NoDependencies.INSTANCE);
    CompletableFuture<Void> end = next.awaitEnd();
    next.shutdown().join();

    assertThatThrownBy(end::join).hasMessageContaining("143");
    assertThat(networks.opened()).isEmpty();
    next.remove().join();
  }
}
