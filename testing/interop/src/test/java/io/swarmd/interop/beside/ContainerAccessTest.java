package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.interop.stack.Shop;
import io.swarmd.model.task.TaskName;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The docker commands for a container, used through a manager that is not the leader, for a task on a third machine. */
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ContainerAccessTest {

  private static final int MACHINES = 3;
  /** Prints the names of the services that the socket in a task shows. */
  private static final String LIST_SERVICES = """
      import http.client, json, socket
      api = http.client.HTTPConnection("swarm")
      api.sock = socket.socket(socket.AF_UNIX)
      api.sock.connect("/team/api.sock")
      api.request("GET", "/services")
      print(*(service["Spec"]["Name"] for service in json.load(api.getresponse())))
      """;
  /** Prints the first line of the endless stats of a container. */
  private static final String READ_STATS = """
      import http.client, socket, sys
      api = http.client.HTTPConnection("swarm")
      api.sock = socket.socket(socket.AF_UNIX)
      api.sock.connect(sys.argv[1])
      api.request("GET", f"/containers/{sys.argv[2]}/stats")
      print(api.getresponse().readline())
      """;

  private static MachineSwarm machines;
  /** A manager that is not the leader and does not run the task. */
  private static Swarmd entry;
  private static Swarmd runner;
  private static String container;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(MACHINES).executor(TaskExecutor.containers())
        .setUp((_, directory) -> List.of("--listen-engine-api", "unix://" + teamSocket(directory) + ",team=shop",
            "--listen-engine-api", "unix://" + directory.resolve("view.sock") + ",role=viewer"))
        .start();
    Swarmd leader = machines.leader();
    List<Swarmd> others = machines.nodes().stream().filter(node -> node != leader).toList();
    entry = others.getFirst();
    runner = others.getLast();
    entry.docker("service", "create", "-d", "--name", "talking", "--constraint",
        "node.hostname==" + runner.machine().name(), "--no-resolve-image", "--env", "COLOUR=blue", PythonImage.NAME,
        "bash", "-c", "while :; do echo line $((++n)); sleep 0.2; done").orFail();
    Task task = machines.swarm().awaitRunning("talking", 1).getFirst();
    container = TaskName.of(task);
    assertThat(entry.docker("ps", "-q").orFail()).as("it runs elsewhere").isEmpty();
  }

  @AfterAll
  static void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  /** Runs a shell line on the machine, whose {@code docker} command uses its manager. */
  private static Output shell(String line) {
    return entry.machine().run("bash", "-c", "docker() { command docker -H " + entry.dockerHost() + " \"$@\"; }; " + line);
  }

  @Test
  @Order(1)
  void aCommandRunsThereAndItsExitCodeComesBack() {
    Output output = entry.docker("exec", "-e", "SIZE=large", "-w", "/tmp", container, "bash", "-c",
        "echo $COLOUR $SIZE $PWD; exit 7");
    assertThat(output).isEqualTo(new Output(7, "blue large /tmp\n"));
    assertThat(entry.docker("exec", container, "no-such-program").exitCode()).isIn(126, 127);
    assertThat(shell("docker exec -i " + container + " sh -c 'exit 3' < /dev/zero").exitCode()).as("unread input").isEqualTo(3);
  }

  @Test
  @Order(2)
  void largeInputAndOutputAreUnchanged() throws IOException {
    byte[] much = new byte[20 << 20];
    new Random(1).nextBytes(much);
    Path file = Files.write(machines.directory().resolve("much"), much);
    assertThat(shell("docker exec -i " + container + " cat < " + file + " | cmp - " + file)).isEqualTo(new Output(0, ""));
    shell("docker cp " + file + " " + container + ":/tmp/copied").orFail();
    shell("docker cp " + container + ":/tmp/copied " + file + ".back && cmp " + file + " " + file + ".back").orFail();
  }

  @Test
  @Order(3)
  void terminalIsForwardedWithItsSize() {
    String there = "until [ $LINES.$COLUMNS = 33.99 ]; do sleep 0.05; done; read line; [ -t 0 ] && echo got $line; exit 3";
    String exec = "docker -H " + entry.dockerHost() + " exec -it " + container + " bash -O checkwinsize -c \"$THERE\"";
    Output typed = entry.machine().run("env", "THERE=" + there, "bash", "-c",
        "echo a word | script --quiet --return --command 'stty rows 33 cols 99; " + exec + "' /dev/null");
    assertThat(typed.text()).contains("got a word");
    assertThat(typed.exitCode()).isEqualTo(3);
  }

  @Test
  @Order(4)
  void itCanBeInspectedLikeAnyContainer() throws IOException {
    String id = machines.swarm().running("talking").getFirst().getStatus().getContainer().getContainerId();
    // Each Engine has imported an image of its own, so the one that the manager resolved gets another tag there.
    assertThat(entry.docker("inspect", "--format", "{{.Id}} {{.Config.Image}}", id.substring(0, 12)).orFail())
        .matches(id + " " + PythonImage.NAME + "(-sha256-[0-9a-f]{12})?");
    assertThat(entry.docker("logs", "--tail", "2", container).orFail()).matches("line \\d+\nline \\d+");
    assertThat(entry.docker("top", container).orFail()).contains("bash");
    assertThat(entry.docker("stats", "--no-stream", "--format", "{{.Name}}", container).orFail()).isEqualTo(container);
    Path toTask = machines.directory().resolve("followed");
    Daemon following = entry.machine().daemon(toTask,
        List.of("docker", "-H", entry.dockerHost(), "logs", "-f", "--tail", "1", container));
    await("lines come").atMost(Swarm.PATIENCE)
        .untilAsserted(() -> assertThat(Files.readAllLines(toTask)).hasSizeGreaterThan(5));
    following.kill();
  }

  @Test
  @Order(5)
  void taskIsFoundByIdAndSwarmOwnsContainerLifecycle() {
    Task task = machines.swarm().running("talking").getFirst();
    assertThat(entry.docker("inspect", "--format", "{{.Status.ContainerStatus.ContainerID}}", task.getId()).orFail())
        .isEqualTo(task.getStatus().getContainer().getContainerId());
    assertThat(entry.docker("exec", task.getId(), "true").text()).contains("its container is " + container);
    assertThat(entry.docker("stop", container).text()).contains("the swarm starts and stops its tasks");
    assertThat(entry.docker("rm", "-f", container).text()).contains("the swarm starts and stops its tasks");
    assertThat(entry.docker("inspect", "nobody").text()).containsIgnoringCase("no such object");
    assertThat(machines.swarm().running("talking")).extracting(Task::getId).containsExactly(task.getId());
  }

  @Test
  @Order(6)
  void swarmctlReachesContainersAndTheirPorts() throws IOException {
    List<String> swarmctl = new ArrayList<>(new BuiltProgram("swarmctl").command());
    swarmctl.addAll(List.of("--socket", entry.socket().toString()));
    List<String> exec = new ArrayList<>(swarmctl);
    exec.addAll(List.of("task", "exec", "talking.1", "bash", "-c", "echo out; echo err >&2; exit 7"));
    Output output = entry.machine().run(exec.toArray(String[]::new));
    assertThat(output.text().lines()).containsExactlyInAnyOrder("out", "err");
    assertThat(output.exitCode()).isEqualTo(7);

    entry.docker("exec", "-d", container, "python3", "-m", "http.server", "8000", "--bind", "127.0.0.1").orFail();
    List<String> forward = new ArrayList<>(swarmctl);
    forward.addAll(List.of("port-forward", "talking", "8088:8000"));
    Daemon forwarding = entry.machine().daemon(machines.directory().resolve("forwarding"), forward);
    try {
      await("the port leads there").atMost(Swarm.PATIENCE).until(() ->
          Shop.get(entry.machine(), "localhost:8088").text().contains("Directory listing"));
    } finally {
      forwarding.kill();
    }
  }

  private static Path teamSocket(Path directory) {
    return directory.resolve("team/api.sock");
  }

  private static List<String> swarmctl(String... words) {
    return Stream.concat(new BuiltProgram("swarmctl").command().stream(), Stream.of(words)).toList();
  }

  private static void access(String command, String... words) {
    entry.machine().run(Stream.concat(swarmctl("--socket", entry.socket().toString(), "access", command).stream(),
        Stream.of(words)).toArray(String[]::new)).orFail();
  }

  @Test
  @Order(7)
  @Tag("teams-17")
  void aMemberReachesItsOwnContainersAndItsTaskSeesItsTeamAlone() throws IOException {
    Path mounted = teamSocket(runner.socket().getParent()).getParent();
    Path policy = Files.writeString(machines.directory().resolve("access.yml"), """
        teams:
          shop: {members: [nobody], stacks: [shop], allow: {mounts: [%s]}}
          pay: {members: [bob], stacks: [pay]}
        """.formatted(mounted));
    entry.docker("service", "create", "-d", "--name", "pay_web", "--replicas", "0", "--no-resolve-image", "pay:1").orFail();
    access("apply", policy.toString());
    try {
      member("service", "create", "-d", "--name", "shop_web", "--constraint", "node.hostname==" + runner.machine().name(),
          "--mount", "type=bind,src=" + mounted + ",dst=/team", "--no-resolve-image", "--workdir", "/tmp", PythonImage.NAME,
          "python3", "-u", "-m", "http.server", "8000", "--bind", "127.0.0.1").orFail();
      String own = TaskName.of(machines.swarm().awaitRunning("shop_web", 1).getFirst());
      assertThat(member("exec", own, "python3", "-c", LIST_SERVICES).orFail()).isEqualTo("shop_web");
      assertThat(member("exec", container, "cat", "/etc/passwd").text()).contains("No such container");

      member("cp", policy.toString(), own + ":/tmp/copied").orFail();
      member("cp", own + ":/tmp/copied", policy + ".back").orFail();
      assertThat(Path.of(policy + ".back")).hasSameTextualContentAs(policy);

      Daemon forwarding = entry.machine().daemon(machines.directory().resolve("member-forwarding"),
          asNobody(swarmctl("-H", entry.dockerHost(), "port-forward", "shop_web", "8089:8000")));
      try {
        await("the port leads there").atMost(Swarm.PATIENCE).untilAsserted(() ->
            assertThat(Shop.get(entry.machine(), "localhost:8089").text()).contains("copied"));
      } finally {
        forwarding.kill();
      }
      await("the request is logged").atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(member("service", "logs", "shop_web").orFail()).contains("GET /"));
    } finally {
      access("off", "--force");
    }
  }

  @Test
  @Order(2)
  @Tag("teams-35")
  void theSocketForViewersShowsTheContainersOfItsNodeWithoutContents() {
    runner.docker("exec", container, "bash", "-c", "echo blue").orFail();
    assertThat(viewer("ps --no-trunc").orFail()).contains(container, "Up ").doesNotContain("sleep");
    assertThat(viewer("inspect " + container).orFail()).contains("\"com.docker.swarm.service.name\": \"talking\"")
        .doesNotContain("blue", "sleep");
    assertThat(viewer("stats --no-stream --format {{.Name}}").orFail()).contains(container);
    assertThat(runner.machine().run("python3", "-c", READ_STATS, viewerSocket(), container).orFail()).contains("cpu_stats");
    assertThat(viewer("images --format {{.Repository}}:{{.Tag}}").orFail()).contains(PythonImage.NAME);
    assertThat(viewer("network ls").orFail()).contains("host");
    assertThat(viewer("events --since 600s --until 0s").orFail()).contains("container exec_start").doesNotContain("blue");
    assertThat(viewer("stats --no-stream none").text()).contains("No such container");
    for (String command : List.of("logs %s", "top %s", "export %s", "exec %s id", "kill %s", "volume create %s")) {
      assertThat(viewer(command.formatted(container)).text()).as(command).contains("a client of the socket for viewers may not");
    }
  }

  private static Output viewer(String command) {
    return runner.machine().run(("docker -H unix://" + viewerSocket() + " " + command).split(" "));
  }

  private static String viewerSocket() {
    return runner.socket().resolveSibling("view.sock").toString();
  }

  private static Output member(String... words) {
    List<String> docker = Stream.concat(Stream.of("docker", "-H", entry.dockerHost()), Stream.of(words)).toList();
    return entry.machine().run(asNobody(docker).toArray(String[]::new));
  }

  /** The account may still open the files of the build and of this test, which are root's. */
  private static List<String> asNobody(List<String> command) {
    return Stream.concat(Stream.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--securebits=+no_setuid_fixup",
        "--inh-caps=+dac_override", "--ambient-caps=+dac_override"), command.stream()).toList();
  }

  @Test
  @Order(8)
  void aCommandContinuesWhenTheLeaderIsKilled() throws Exception {
    Process process = entry.machine().command(List.of("docker", "-H", entry.dockerHost(), "exec", "-i", container, "cat"))
        .start();
    try (BufferedReader fromTask = process.inputReader(); OutputStream toTask = process.getOutputStream()) {
      send(toTask, "before");
      assertThat(fromTask.readLine()).isEqualTo("before");
      Swarmd leader = machines.leader();
      leader.kill();
      await("another leads").atMost(Swarm.PATIENCE).ignoreExceptions().until(() -> entry.swarm().nodes().stream()
          .anyMatch(node -> node.getManagerStatus().getLeader()
              && !node.getDescription().getHostname().equals(leader.machine().name())));
      send(toTask, "after");
      assertThat(fromTask.readLine()).isEqualTo("after");
      toTask.close();
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isZero();
    } finally {
      process.destroyForcibly();
    }
    // The node may not have found the new leader yet.
    await("the new leader asks nodes, too").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() ->
        assertThat(entry.docker("exec", container, "bash", "-c", "echo again").orFail()).isEqualTo("again"));
  }

  private static void send(OutputStream stream, String line) throws IOException {
    stream.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    stream.flush();
  }
}
