package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmctl;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A file written for one machine runs on two nodes as it does with Docker Compose, through an update and a reboot. */
@Tag("soak")
@Timeout(1200)
@Needs({Tools.ROOT, "ip", "nsenter", "dockerd", "docker", "docker-compose"})
class OneMachineFilesSoakTest {

  private static final String FILE = """
      x-tools: &tools {image: tools, stop_grace_period: 1s}
      services:
        vpn: {<<: *tools, command: sleep 9999, restart: always, environment: [VERSION], networks: [home.lan]}
        app:
          <<: *tools
          command: serve 80
          restart: always
          network_mode: service:vpn
          container_name: ${NAME}-app
          deploy: {placement: {constraints: [node.hostname==m2]}}
        dns:
          <<: *tools
          command: serve 53
          restart: always
          hostname: dns${VERSION}
          networks: {home.lan: {ipv4_address: "${ADDRESS}"}}
          deploy: {placement: {constraints: ["node.hostname==m${VERSION}"]}}
        client:
          <<: *tools
          command: sleep 9999
          restart: always
          networks: [home.lan]
          deploy: {placement: {constraints: [node.hostname==m1]}}
        seed: {<<: *tools, command: sh -c 'echo ran >> /data/seed', volumes: ["data:/data"], network_mode: none}
        server:
          <<: *tools
          command: sh -c 'trap "exit 0" TERM; sleep 9999 & wait'
          volumes: ["data:/data"]
          network_mode: none
        slow:
          <<: *tools
          command: sh -c 'echo ran >> /data/slow; exec sleep 9999'
          restart: always
          volumes: ["data:/data"]
          network_mode: none
          healthcheck: {test: "[ -e /data/ready ]", interval: 2s, start_period: 1s, retries: 1}
          deploy: {placement: {constraints: [node.hostname==m2]}}
      networks: {home.lan: {ipam: {config: [subnet: "${SUBNET}"]}}}
      volumes: {data: {}}
      """;

  private record Side(String name, String subnet, String address) {}

  private static final Side COMPOSE = new Side("compose", "10.91.0.0/24", "10.91.0.53");
  /** The first free address, which an Engine would give to whichever container starts first. */
  private static final Side SWARM = new Side("swarm", "10.92.0.0/24", "10.92.0.2");
  private static final List<Side> SIDES = List.of(COMPOSE, SWARM);

  private MachineSwarm machines;

  @BeforeEach
  void start() throws IOException {
    machines = MachineSwarm.builder().managers(1).workers(1).executor(TaskExecutor.containers()).start();
    machines.nodes().forEach(node -> EngineImage.importInto(machines.engineOf(node)));
    Files.writeString(machines.directory().resolve("compose.yaml"), FILE);
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  void patternsWorkAsWithCompose() {
    compose(1, "up", "-d");
    deploy(1, "--detach");
    SIDES.forEach(this::finishSlowStart);
    SIDES.forEach(side -> expectWorking(side, 1));
    machines.swarm().awaitRunning("swarm_slow", 1);
    deploy(1, "--wait");
    assertThat(swarmctl().run("status").text()).doesNotContain("swarm_seed");
    machines.nodes().forEach(node -> assertThat(node.docker("exec", "swarm-app", "hostname").orFail())
        .isEqualTo(in(SWARM, "vpn", "hostname")));

    compose(2, "up", "-d", "vpn", "app", "dns");
    // The faults below would undo a deploy that is still being watched.
    deploy(2, "--wait-stable");
    SIDES.forEach(side -> expectWorking(side, 2));
    SIDES.forEach(side -> assertThat(in(side, "slow", "cat /data/slow")).isEqualTo("ran"));

    expectNoRunWithoutOwner();
    expectRestartWithoutManagers();

    machines.engineOf(worker()).stop();
    machines.engineOf(worker()).start();
    expectWorking(SWARM, 2);

    MachineSwarm.cutPower(worker());
    machines.restorePower(worker());
    compose(2, "up", "-d", "server", "app");
    SIDES.forEach(side -> expectWorking(side, 2));
    assertThat(machines.engineOf(worker()).docker("ps", "-aq", "--filter", "name=swarm_app").orFail().lines()).isNotEmpty()
        .map(id -> machines.engineOf(worker()).docker("inspect", "-f", "{{.HostConfig.NetworkMode}}", id))
        .filteredOn(Output::succeeded)
        .allMatch(mode -> mode.text().startsWith("container:"));
  }

  @Test
  void stackGathersOnOneNodeAndKeepsASlowNewService() throws IOException {
    String services = """
        services:
          a: {image: tools, command: sleep 9999, stop_grace_period: 1s, ipc: shareable}
          b: {image: tools, command: sleep 9999, stop_grace_period: 1s, deploy: {replicas: 2}}
        """;
    Path file = Files.writeString(machines.directory().resolve("compose.yaml"), services);
    deploy(1, "--wait");
    assertThat(nodesOf("a", "b")).hasSize(2);

    Files.writeString(file, "x-one-node: true\n" + services + """
          debug: {image: tools, command: sleep 9999, pid: "service:a", ipc: "service:a", network_mode: "container:swarm-a-1"}
          slow:
            image: tools
            command: sh -c 'echo ran >> /data/slow; exec sleep 9999'
            volumes: [/data]
            healthcheck: {test: "[ -e /data/ready ]", interval: 2s, start_period: 1s, retries: 1}
        """);
    deploy(1, "--detach");
    finishSlowStart(SWARM);
    String namespaces = "cd /proc/self/ns; stat -L -c %i net ipc pid";
    eventually("all run together", () -> {
      assertThat(nodesOf("a", "b", "debug", "slow")).hasSize(1);
      assertThat(in(SWARM, "debug", namespaces)).isEqualTo(in(SWARM, "a", namespaces));
      assertThat(in(SWARM, "slow", "cat /data/slow")).isEqualTo("ran");
      assertThat(machines.swarm().running("swarm_slow")).hasSize(1);
    });
    assertThat(swarmctl().shows("stack", "history", "swarm")).doesNotContainIgnoringCase("fail");
  }

  @Test
  void askingForRestartsAppliesToCompleteAndRunningTasks() throws IOException {
    String services = """
        services:
          done: {image: tools, command: sleep 1}
          later: {image: tools, command: sh -c 'until ls /tmp/go; do sleep 1; done'}
        """;
    Path file = Files.writeString(machines.directory().resolve("compose.yaml"), services);
    deploy(1, "--wait");
    eventually("it is complete", () -> assertThat(machines.swarm().tasks("swarm_done")).singleElement()
        .matches(task -> task.getDesiredState() == TaskState.SHUTDOWN));

    Files.writeString(file, services.replace("{image", "{restart: always, image"));
    deploy(1, "--detach");
    eventually("it runs again", () -> assertThat(machines.swarm().tasks("swarm_done")).hasSizeGreaterThan(1));
    assertThat(machines.swarm().tasks("swarm_later")).hasSize(1);
    in(SWARM, "later", "touch /tmp/go");
    eventually("it restarts", () -> assertThat(machines.swarm().tasks("swarm_later")).hasSizeGreaterThan(1));
  }

  private Set<String> nodesOf(String... services) {
    return Stream.of(services).flatMap(service -> machines.swarm().running("swarm_" + service).stream()).map(Task::getNodeId)
        .collect(Collectors.toSet());
  }

  private void finishSlowStart(Side side) {
    eventually("the start period is over", () -> assertThat(machines.nodes()).anySatisfy(node -> assertThat(
        machines.engineOf(node).docker("ps", "-q", "--filter", "health=unhealthy", "--filter", "name=" + side.name())
            .orFail()).isNotEmpty()));
    if (side.equals(SWARM)) {
      eventually("the managers know", () -> assertThat(machines.swarm().tasks("swarm_slow"))
          .anyMatch(task -> TaskReason.of(task).is(ReasonCode.NOT_HEALTHY_YET)));
    }
    in(side, "slow", "touch /data/ready");
  }

  private void expectWorking(Side side, int version) {
    String namespace = "stat -L -c %i /proc/self/ns/net";
    eventually(side.name() + " works", () -> {
      assertThat(in(side, "vpn", "echo $VERSION")).isEqualTo(Integer.toString(version));
      assertThat(in(side, "app", namespace)).isEqualTo(in(side, "vpn", namespace));
      assertThat(in(side, "client", "ask vpn 80")).isEqualTo(in(side, "vpn", "hostname"));
      assertThat(in(side, "client", "ask " + side.address() + " 53")).isEqualTo("dns" + version);
      assertThat(in(side, "app", "ask dns 53")).isEqualTo("dns" + version);
      assertThat(in(side, "server", "cat /data/seed")).isEqualTo("ran");
    });
  }

  /** A mount keeps the abandoned namespace, as a task would that is slow to stop. */
  private void expectNoRunWithoutOwner() {
    int pid = machines.swarm().awaitRunning("swarm_app", 1).getFirst().getStatus().getContainer().getPid();
    String kept = machines.directory().resolve("namespace").toString();
    worker().machine().run("sh", "-c", "touch $0 && mount --bind /proc/$1/ns/net $0", kept, Integer.toString(pid)).orFail();

    manager().docker("service", "scale", "-d", "swarm_vpn=0").orFail();
    eventually("app waits", () -> assertThat(machines.swarm().tasks("swarm_app"))
        .anyMatch(task -> task.getStatus().getErr().startsWith("waits for swarm_vpn")));
    assertThat(machines.engineOf(worker()).containers("swarm_app")).isEmpty();
    assertThat(worker().machine().run("nsenter", "--net=" + kept, "ip", "-o", "link", "show", "up").orFail()).hasLineCount(1);
    assertThat(machines.swarm().tasks("swarm_app")).noneMatch(task -> task.getStatus().getState() == TaskState.FAILED);

    worker().machine().run("umount", kept).orFail();
    manager().docker("service", "scale", "-d", "swarm_vpn=1").orFail();
    expectWorking(SWARM, 2);
  }

  private void expectRestartWithoutManagers() {
    machines.swarm().awaitRunning("swarm_app", 1);
    manager().pause();
    Engine engine = machines.engineOf(worker());
    engine.docker("kill", engine.container("swarm_vpn").orElseThrow()).orFail();
    eventually("app follows", () -> in(SWARM, "vpn", "ask 127.0.0.1 80"));
    manager().resume();
    expectWorking(SWARM, 2);
  }

  private void eventually(String what, Runnable check) {
    try {
      await(what).atMost(Swarm.PATIENCE).pollInterval(Duration.ofSeconds(2)).ignoreExceptions().untilAsserted(check::run);
    } catch (ConditionTimeoutException late) {
      manager().resume();
      throw new AssertionError(late.getMessage() + "\n" + swarmctl().run("task", "ls", "-a", "--format", "wide").text(), late);
    }
  }

  private String in(Side side, String service, String line) {
    return machines.nodes().reversed().stream().map(machines::engineOf).flatMap(engine -> engine
            .docker("ps", "-q", "--filter", "name=" + side.name() + "[-_]" + service).orFail().lines()
            .map(id -> engine.in(id, line).orFail()))
        .findFirst().orElseThrow(() -> new AssertionError(service + " does not run"));
  }

  private void compose(int version, String... words) {
    run(COMPOSE, worker(), version, List.of("docker-compose", "-p", COMPOSE.name()), words);
  }

  private void deploy(int version, String flag) {
    run(SWARM, manager(), version, new BuiltProgram("swarmctl").command(), "-s", manager().socket().toString(), "stack", "deploy",
        "--resolve-image", "never", flag, SWARM.name());
  }

  private void run(Side side, Swarmd node, int version, List<String> program, String... words) {
    List<String> line = new ArrayList<>(List.of("env", "-C", machines.directory().toString(), "VERSION=" + version,
        "NAME=" + side.name(), "SUBNET=" + side.subnet(), "DOCKER_HOST=" + machines.engineOf(node).address(),
        "ADDRESS=" + side.address(), "DOCKER_CONFIG=" + machines.directory()));
    line.addAll(program);
    line.addAll(List.of(words));
    Output.of(node.machine().command(line), new byte[0], Duration.ofMinutes(5)).orFail();
  }

  private Swarmctl swarmctl() {
    return machines.swarm().swarmctl();
  }

  private Swarmd manager() {
    return machines.nodes().getFirst();
  }

  private Swarmd worker() {
    return machines.nodes().getLast();
  }
}
