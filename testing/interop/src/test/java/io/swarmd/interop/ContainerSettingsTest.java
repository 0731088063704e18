package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.agent.exec.DeviceFiles;
import io.swarmd.api.Task;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Settings that Docker's services lack, from Compose files, on two nodes: a {@code swarmd} with an Engine beside it, and a stock
 * Engine that joined.
 */
@Timeout(400)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs({Tools.ROOT, "ip", "nsenter", "dockerd", "docker"})
class ContainerSettingsTest {

  private static final boolean HAS_CDI = System.getenv("OTHER_ENGINE") != null;

  private ToyDevices toys;
  private Folder directory;
  private Lan lan;
  private Engine beside;
  private Swarmd manager;

  @BeforeAll
  void startSwarm() throws IOException {
    directory = Folder.create();
    lan = new Lan(directory.path());
    Path cdi = Files.createDirectories(directory.path().resolve("cdi"));
    Files.writeString(cdi.resolve("toy.json"), ToyDevices.TOY);
    beside = HAS_CDI ? engine("able", "--cdi-spec-dir", cdi.toString()) : engine("able");
    // A directory of devices like /dev/dri, which only this machine sees.
    beside.machine().run("bash", "-c", "[ ! -d /dev/net ] || { mount -t tmpfs tmpfs /dev/net && mknod /dev/net/toy c 1 5; }")
        .orFail();
    Path home = directory.path().resolve("manager");
    manager = new Swarmd(beside.machine(), lan.address(beside.machine()), home, "--executor", "docker", "--engine-addr",
        beside.address(), "--data-path-addr", "none", "--listen-engine-api", "unix://" + home.resolve("docker.sock"));
    manager.enter("init");
    manager.swarm().awaitReady("able");
    Engine joined = engine("stock");
    Commands.joinedOrJoining(joined.join(manager.docker("swarm", "join-token", "-q", "worker").orFail(),
        lan.address(joined.machine()), manager.address()));
    manager.swarm().awaitReady("stock");
    toys = new ToyDevices(manager.swarm(), (container, line) -> beside.in(container, line).orFail());
  }

  private Engine engine(String name, String... flags) {
    Engine engine = new Engine(lan.machine(name), directory.path().resolve(name), Engine.program(flags));
    EngineImage.importInto(engine);
    return engine;
  }

  @AfterEach
  void removeServices() {
    manager.swarm().removeAll();
  }

  @AfterAll
  void stopSwarm() throws IOException {
    if (manager != null) {
      manager.close();
    }
    lan.close();
    directory.close();
  }

  private String file(String attributes) throws IOException {
    return Files.writeString(directory.path().resolve("compose.yml"), """
        version: "3.8"
        services:
          web:
            image: %s
            command: [sleep, "1000"]
            stop_grace_period: 1s
            %s
        networks: {default: {external: true, name: host}}
        """.formatted(EngineImage.NAME, attributes)).toString();
  }

  private void deployByDocker(String labels) throws IOException {
    manager.docker("stack", "deploy", "-d", "--resolve-image", "never", "-c", file("deploy: {labels: {" + labels + "}}"), "shop")
        .orFail();
  }

  private String container() {
    manager.swarm().awaitRunning("shop_web", 1);
    return beside.container("shop_web").orElseThrow();
  }

  private void assertAllSettings(String container) {
    assertThat(beside.docker("inspect", "-f", "{{.HostConfig.ShmSize}} {{.HostConfig.PidMode}} {{.HostConfig.CpusetCpus}}",
        container).orFail()).isEqualTo("33554432 host 0");
    assertThat(beside.in(container, "ls /dev/toy && cat /proc/mounts").orFail()).contains("/dev/toy")
        .containsPattern("/dev/shm tmpfs .*size=32768k");
  }

  @Test
  @Tag("compose-files-20")
  void containerHasComposeFileSettings() throws IOException {
    String file = file("""
        devices: [/dev/null:/dev/toy]
            shm_size: 32m
            pid: host
            cpuset: "0"
            volumes: [./new:/new]""");
    manager.swarm().swarmctl().shows("stack", "deploy", "-d", "--resolve-image", "never", "-c", file, "shop");
    String container = container();
    assertAllSettings(container);
    beside.in(container, "touch /new/file").orFail();
    assertThat(directory.path().resolve("new/file")).as("the node made the folder").exists();
  }

  @Test
  @Tag("compose-files-21")
  @Tag("compose-files-22")
  void labelsApplySettingsAndChangesReplaceContainer() throws IOException {
    String labels = "swarmd.devices: '/dev/null:/dev/toy', swarmd.pid: host, swarmd.cpuset: '0'";
    deployByDocker(labels + ", swarmd.shm-size: 32m");
    String container = container();
    assertAllSettings(container);

    deployByDocker(labels + ", swarmd.shm-size: 32768k, swarmd.avoid: spot, com.example.team: blue");
    deployByDocker(labels + ", swarmd.shm-size: 16m");
    await().atMost(Swarm.PATIENCE).until(() -> beside.container("shop_web").filter(now -> !now.equals(container)).isPresent());
    assertThat(manager.swarm().tasks("shop_web")).as("one replacement for two updates").hasSize(2);
    assertThat(beside.docker("inspect", "-f", "{{.HostConfig.ShmSize}}", container()).orFail()).isEqualTo("16777216");
  }

  /** Some test machines cannot start privileged containers, so it is inspected even if it did not start. */
  @Test
  @Tag("compose-files-20")
  void aContainerIsPrivileged() throws IOException {
    manager.swarm().swarmctl().shows("stack", "deploy", "-d", "--resolve-image", "never", "-c", file("privileged: true"), "shop");
    await().atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() -> assertThat(beside.docker("ps", "-aq", "--filter",
        "label=com.docker.swarm.service.name=shop_web").orFail().lines()).isNotEmpty().allSatisfy(container ->
            assertThat(beside.docker("inspect", "-f", "{{.HostConfig.Privileged}}", container).orFail()).isEqualTo("true")));
  }

  /** The GPUs are added while the node runs. */
  @Test
  @Tag("automation-40")
  @Tag("automation-41")
  void anEngineWithCdiGivesItsDevices() throws IOException {
    assumeTrue(HAS_CDI, "needs OTHER_ENGINE with Docker Engine 28.2 or later");
    toys.checkToy();
    Path gpus = Files.writeString(directory.path().resolve("cdi/gpus.yaml"), ToyDevices.GPUS);
    try {
      toys.checkGpus("able");
      manager.swarm().remove("chat");
      toys.create("whole", "swarmd.gpus=all", 1);
      for (String order : List.of("start-first", "stop-first")) {
        Task old = manager.swarm().awaitRunning("whole", 1).getFirst();
        manager.docker("service", "update", "--detach", "--force", "--update-order", order, "whole").orFail();
        await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(manager.swarm().running("whole")).singleElement()
            .matches(task -> !task.getId().equals(old.getId())).extracting(TaskGpus::of).isEqualTo(List.of("0", "1")));
      }
    } finally {
      Files.delete(gpus);
    }
  }

  @Test
  @Tag("automation-42")
  @Tag("automation-43")
  @Tag("automation-44")
  void onlyANodeWithTheDeviceGetsTheTask() {
    assumeTrue(DeviceFiles.isHostDev() && Files.isDirectory(Path.of("/dev/net")), "needs the /dev of a machine");
    toys.create("has", "swarmd.devices=/dev/net", 2);
    assertThat(manager.swarm().awaitRunning("has", 2)).map(task -> toys.in(task, ": < /dev/net/toy && ls /dev/net"))
        .containsOnly("toy");
    assertThat(manager.docker("service", "create", "--detach", "--no-resolve-image", "--name", "lacks", "--label",
        "swarmd.devices=/dev/net/other", EngineImage.NAME).text()).contains("no node fits (no device /dev/net/other, no swarmd)");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(manager.docker("service", "ps", "--no-trunc", "lacks").orFail())
        .contains("no device /dev/net/other: ", "no swarmd: "));
  }

  @Test
  @Tag("compose-files-23")
  void taskWaitsForCapableNode() throws IOException {
    String able = manager.swarm().awaitReady("able").getId();
    manager.swarm().swarmctl().shows("node", "drain", able);
    deployByDocker("swarmd.shm-size: 32m");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(manager.docker("stack", "ps", "--no-trunc", "--format",
        "{{.Error}}", "shop").orFail()).startsWith("\"swarmd.shm-size=32m: no suitable node (")
        .contains("no swarmd: labels of the service not satisfied on 1 node"));
    manager.swarm().swarmctl().shows("node", "activate", able);
    assertThat(beside.docker("inspect", "-f", "{{.HostConfig.ShmSize}}", container()).orFail()).isEqualTo("33554432");

    deployByDocker("swarmd.gpus: all");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(manager.docker("stack", "ps", "--no-trunc", "--format",
        "{{.Error}}", "shop").orFail()).contains("swarmd.gpus=all: no suitable node (", "no GPU: "));
  }
}
