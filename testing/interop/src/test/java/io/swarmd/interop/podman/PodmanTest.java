package io.swarmd.interop.podman;

import static io.swarmd.interop.podman.PodmanNodes.DOCKER;
import static io.swarmd.interop.podman.PodmanNodes.FOUND;
import static io.swarmd.interop.podman.PodmanNodes.LINKED;
import static io.swarmd.interop.podman.PodmanNodes.PLAIN;
import static io.swarmd.interop.podman.PodmanNodes.on;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmctl;
import io.swarmd.interop.ToyDevices;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.stack.Restarts;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** User scenarios for services that run on Podman (docs/docker/podman.md). */
@Needs({Tools.ROOT, "podman", "dockerd", "docker", "containerd", "ip", "nsenter", "unshare", "bash"})
@Timeout(600)
class PodmanTest {

  private static final String WAIT = "exec sleep 10000";
  /** Sends each client the address it calls from. */
  private static final String ECHO_ADDRESS = """
      exec perl -MIO::Socket::INET -e '
        my $server = IO::Socket::INET->new(LocalPort => 80, Listen => 16, ReuseAddr => 1) or die "cannot listen: $!";
        while (my $caller = $server->accept) { print $caller $caller->peerhost, "\\n"; close $caller; }'
      """;

  private static PodmanNodes swarm;

  @BeforeAll
  static void start() throws IOException {
    swarm = PodmanNodes.start();
  }

  @AfterAll
  static void stop() throws IOException {
    swarm.close();
  }

  @AfterEach
  void removeServices() {
    swarm.swarm().removeAll();
  }

  private static Task only(String service) {
    return swarm.swarm().awaitRunning(service, 1).getFirst();
  }

  private static void awaitOther(String service, Task former) {
    await("another task of " + service).atMost(Swarm.PATIENCE).until(() -> swarm.swarm().running(service).stream()
        .anyMatch(task -> !task.getId().equals(former.getId())));
  }

  @Test
  @Tag("soak")
  @Tag("automation-38")
  void volumeMovesFromPodmanToDockerAndBackWithItsOwners() {
    List<String> way = List.of(PodmanNodes.LINKED, PodmanNodes.DOCKER, PodmanNodes.LINKED, PodmanNodes.FOUND);
    String list = "cd /work && stat -c '%N %u:%g %a %h %Y' * d/* && stat -c %u:%g . && cat h";
    List<String> nodes = List.of(PodmanNodes.FOUND, PodmanNodes.LINKED, PodmanNodes.DOCKER, PodmanNodes.PLAIN);
    try {
      nodes.stream().filter(node -> !node.equals(way.getFirst())).forEach(node -> availability(node, "pause"));
      swarm.create("moving", WAIT, "--label", "swarmd.sticky=move", "--mount", "type=volume,target=/work");
      only("moving");
      String before = swarm.in(way.getFirst(), "moving", """
          cd /work && mkdir d && echo kept > d/f && perl -e 'link "d/f", "h"; symlink "d/f", "s"; chown 70, 71, "d", "h"' &&
          chmod 4750 h && perl -e 'chown 999, 999, "."' && touch -h -d @1000000000 * &&\s""" + list).orFail();
      assertThat(before).contains("70:71 4750 2 1000000000", "999:999");
      for (int step = 1; step < way.size(); step++) {
        Task former = only("moving");
        availability(way.get(step), "active");
        availability(way.get(step - 1), "drain");
        awaitOther("moving", former);
        assertThat(swarm.in(way.get(step), "moving", list).orFail()).as(way.get(step)).isEqualTo(before);
      }
    } finally {
      nodes.forEach(node -> availability(node, "active"));
    }
  }

  @Test
  @Tag("soak")
  void secretsAreVariablesAlsoOfOneOffCommands() {
    swarm.secretAndConfig("variable", "setting");
    for (String node : List.of(FOUND, LINKED)) {
      swarm.create("web", WAIT, on(node), "--env", "WORD=plain", "--label", "swarmd.secret-env=WORD=variable",
          "--mount", "type=volume,source=notes-" + node + ",target=/work");
      String container = only("web").getStatus().getContainer().getContainerId();
      assertThat(swarm.in(node, "web", "echo $WORD; echo kept > /work/note").orFail()).isEqualTo("hidden");
      assertThat(swarm.docker("inspect", container)).contains("WORD=(secret)").doesNotContain("hidden");
      assertThat(swarm.node(node).docker("inspect", container).orFail()).contains("WORD=(secret)").doesNotContain("hidden");

      String swarmctl = Checkout.ROOT.resolve("bin/swarmctl") + " -s " + swarm.node(FOUND).socket() + " service run ";
      Map.of(swarmctl + "web -- sh -c 'echo $WORD; cat /work/note; exit 3'; echo $?", "hidden\nkept\n3",
          swarmctl + "web -- sh -c 'echo wrong >&2' 2>&1 > /dev/null", "wrong",
          "echo piped | " + swarmctl + "-i web -- cat", "piped",
          swarmctl + "web -- /missing 2> /dev/null || echo failed", "failed",
          "script -qec \"" + swarmctl + "-it web -- sh -c 'test -t 0 && echo terminal'\" /dev/null | tail -n 1", "terminal")
          .forEach((line, shown) -> assertThat(swarm.node(FOUND).machine().run("bash", "-c", line).text().strip())
              .as("%s on %s", line, node).isEqualTo(shown));
      swarm.swarm().removeAll();
    }
  }

  @Test
  @Tag("soak")
  void largeDirectoryIsUploadedThroughPodmanAndReachesBothKindsOfEngine(@TempDir Path project) throws IOException {
    Files.writeString(project.resolve("compose.yaml"), """
        services:
          web:
            image: %s
            command: [sleep, '10000']
            stop_grace_period: 0s
            volumes: ['./site:/site:ro']
            deploy: {mode: global, placement: {constraints: [node.hostname != %s]}}
        """.formatted(EngineImage.NAME, PodmanNodes.PLAIN));
    Machine manager = swarm.node(FOUND).machine();
    String deploy = Checkout.ROOT.resolve("bin/swarmctl") + " -s " + swarm.node(FOUND).socket()
        + " stack deploy --resolve-image never --wait --timeout 50s blog";
    manager.run("bash", "-c", "cd $0; mkdir site; head -c 3000000 /dev/urandom > site/video", project.toString()).orFail();
    for (String version : List.of("one", "two")) {
      assertThat(manager.run("bash", "-c", "cd $0; echo $1 > site/index.html; " + deploy + " 2>&1", project.toString(), version)
          .orFail()).contains("Uploading ./site: " + (version.equals("one") ? "2" : "1") + " of 2 files");
      for (String node : List.of(FOUND, LINKED, PodmanNodes.DOCKER)) {
        assertThat(swarm.in(node, "blog_web", "cat /site/index.html; stat -c %s /site/video").orFail()).as(node)
            .isEqualTo(version + "\n3000000");
      }
    }
  }

  private static void availability(String node, String wanted) {
    swarm.docker("node", "update", "--availability", wanted, node);
  }

  @Test
  @Tag("podman-1")
  @Tag("on-change")
  void podmanIsFoundWithoutOptions() {
    String version = swarm.podman(FOUND).docker("version", "--format", "{{.Server.Version}}").orFail();
    for (String node : List.of(FOUND, LINKED)) {
      var engine = swarm.swarm().awaitReady(node).getDescription().getEngine();
      assertThat(engine.getLabelsMap()).containsEntry("executor", "docker");
      assertThat(engine.getEngineVersion()).isEqualTo(version);
    }
  }

  @Test
  @Needs("curl")
  @Tag("automation-48")
  @Tag("on-change")
  void workerExportsContainerUsage() {
    swarm.create("measured", ECHO_ADDRESS, on(LINKED), "--publish", "8099:80");
    String container = only("measured").getStatus().getContainer().getContainerId();
    swarm.awaitResponse(LINKED, 8099);
    List<String> figures = swarm.node(LINKED).machine().run("curl", "-s", "http://127.0.0.1:9323/metrics").orFail().lines()
        .filter(line -> line.contains("id=\"/docker/" + container + "\"") && !line.endsWith(" 0.0"))
        .map(line -> line.substring(0, line.indexOf('{'))).toList();
    assertThat(figures).contains("container_cpu_usage_seconds_total", "container_memory_working_set_bytes",
        "container_network_transmit_bytes_total", "container_start_time_seconds");
  }

  @Test
  @Tag("automation-40")
  @Tag("automation-41")
  void containersGetCdiDevicesAndGpusOfTheirOwn() {
    ToyDevices toys = new ToyDevices(swarm.swarm(),
        (container, line) -> swarm.podman(LINKED).docker("exec", container, "sh", "-c", line).orFail());
    toys.checkToy();
    toys.checkGpus(LINKED);
  }

  @Test
  @Tag("podman-2")
  void aContainerThatFailsIsReplaced() {
    swarm.create("quits", "while [ ! -e /tmp/quit ]; do sleep 0.1; done; exit 3", on(FOUND));
    Task first = only("quits");
    // The container may end before this command does, and then kills it.
    swarm.in(FOUND, "quits", "touch /tmp/quit");
    awaitOther("quits", first);
    assertThat(swarm.swarm().tasks("quits")).anySatisfy(task -> {
      assertThat(task.getStatus().getState()).isEqualTo(TaskState.FAILED);
      assertThat(task.getStatus().getContainer().getExitCode()).isEqualTo(3);
    });
  }

  @Test
  @Tag("podman-3")
  @Tag("on-change")
  void aContainerThatSomebodyRemovesIsReplaced() {
    swarm.create("removed", WAIT, on(LINKED));
    Task first = only("removed");
    swarm.podman(LINKED).run("rm", "-f", "-t", "0", first.getStatus().getContainer().getContainerId()).orFail();
    awaitOther("removed", first);
  }

  /** This machine has no systemd, without which Podman itself runs no health checks. */
  @Test
  @Tag("podman-4")
  @Tag("on-change")
  void aTaskRunsWhileItsHealthCheckSucceeds() {
    swarm.create("checked", WAIT, on(FOUND), "--health-cmd", "[ -e '/tmp/all is well' ] || { echo no file; exit 1; }",
        "--health-interval", "500ms", "--health-retries", "2", "--health-start-period", "2m");
    await("it starts").atMost(Swarm.PATIENCE).until(() -> swarm.swarm().tasks("checked").stream()
        .anyMatch(task -> task.getStatus().getState() == TaskState.STARTING)
        && !swarm.podman(FOUND).container("checked").isEmpty());
    assertThat(swarm.swarm().running("checked")).isEmpty();
    swarm.in(FOUND, "checked", "touch '/tmp/all is well'").orFail();
    Task healthy = only("checked");
    swarm.in(FOUND, "checked", "rm '/tmp/all is well'").orFail();
    await("it is given up").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.swarm().tasks("checked")).anySatisfy(
        task -> assertThat(task.getStatus().getErr()).contains("unhealthy container").contains("no file")));
    assertThat(swarm.swarm().running("checked")).doesNotContain(healthy);
  }

  @Test
  @Tag("on-change")
  void aTaskThatWaitsForHealthOutlivesFailedChecksAndFindsItself() {
    List<String> nodes = List.of(FOUND, DOCKER);
    swarm.docker("network", "create", "--driver", "overlay", "own");
    for (String node : nodes) {
      swarm.create("slow-" + node, "exec serve 80", on(node), "--network", "own", "--label", "swarmd.wait-for-health=true",
          "--health-cmd", "[ -e /tmp/set-up ] && ask slow-" + node + " 80", "--health-interval", "500ms", "--health-retries",
          "1");
    }
    for (String node : nodes) {
      String name = "slow-" + node;
      await(name + " says why it waits").atMost(Swarm.PATIENCE).until(() -> swarm.swarm().tasks(name).stream()
          .anyMatch(task -> task.getStatus().getErr().startsWith("not healthy yet: ")));
      String first = swarm.swarm().tasks(name).getFirst().getId();
      swarm.in(node, name, "touch /tmp/set-up").orFail();
      assertThat(only(name).getId()).isEqualTo(first);

      swarm.in(node, name, "rm /tmp/set-up");
      await(name + " is stopped once it was healthy").atMost(Swarm.PATIENCE).until(() -> swarm.swarm().tasks(name).stream()
          .anyMatch(task -> task.getStatus().getErr().contains("unhealthy container")));
    }
  }

  @Test
  @Tag("on-change")
  void logsOutliveTheirTasksOnEveryKindOfNode() {
    String line = "trap 'echo last words >&2; exit' TERM; echo hello; sleep 10000 & wait";
    List<String> nodes = List.of(FOUND, DOCKER, PLAIN);
    nodes.forEach(node -> swarm.createFrom(node.equals(PLAIN) ? "host" : EngineImage.NAME, "gone_" + node, line, on(node),
        "--label", "com.docker.stack.namespace=gone"));
    nodes.forEach(node -> only("gone_" + node));
    Swarmctl swarmctl = swarm.swarm().swarmctl();
    await("all have begun").atMost(Swarm.PATIENCE).until(() -> swarmctl.shows("stack", "logs", "gone").lines().count() == 3);

    swarmctl.shows("stack", "rm", "gone");
    await("the tasks are removed").atMost(Swarm.PATIENCE).until(() -> nodes.stream().allMatch(node -> swarm.node(node).machine()
        .run("bash", "-c", "zgrep -qa gone_ \"$0\"/worker/logs/*.gz", swarm.node(node).state().toString()).succeeded()));

    assertThat(swarmctl.run("stack", "logs", "--past", "gone").text().lines()).containsExactlyInAnyOrderElementsOf(nodes.stream()
        .flatMap(node -> Stream.of("hello", "last words").map(text -> "gone_" + node + ".1@" + node + "❯ " + text)).toList());
  }

  @Test
  @Tag("soak")
  void logFileIsLimitedByDefault() {
    swarm.create("flood", "perl -e 'print \"x\" x 7999, \"\\n\" for 1..15000'; echo last; " + WAIT, on(FOUND));
    String container = only("flood").getStatus().getContainer().getContainerId();
    await("the last line").atMost(Swarm.PATIENCE)
        .until(() -> swarm.docker("service", "logs", "--raw", "--tail", "1", "flood").contains("last"));

    String file = swarm.podman(FOUND).run("inspect", "--format", "{{.HostConfig.LogConfig.Path}}", container).orFail();
    assertThat(Long.parseLong(swarm.node(FOUND).machine().run("stat", "-c", "%s", file).orFail())).isLessThan(100L << 20);
  }

  @Test
  @Tag("on-change")
  void dockerNamesForLogsAndHostWork() {
    swarm.create("prepared", WAIT, on(FOUND), "--publish", "8088:80", "--host", "machine:host-gateway", "--log-driver",
        "json-file", "--log-opt", "max-size=1m", "--log-opt", "max-file=3");
    swarm.create("bridged", WAIT, on(FOUND), "--host", "machine:host-gateway");
    for (String service : List.of("prepared", "bridged")) {
      only(service);
      String address = swarm.in(FOUND, service, "getent hosts machine").orFail().split(" ", 2)[0];
      assertThat(swarm.node(FOUND).machine().run("ip", "address").orFail()).contains("inet " + address + "/");
    }
  }

  @Test
  @Tag("on-change")
  void servicesThatShareAnImageOfAnotherNodeStartAtOnce() {
    swarm.node(DOCKER).docker("run", "--name", "base", EngineImage.NAME, "touch", "/built").orFail();
    swarm.node(DOCKER).docker("commit", "base", "app:1").orFail();
    List<String> names = List.of("web", "worker", "mailer");
    availability(LINKED, "pause");
    try {
      names.forEach(name -> swarm.createFrom("app:1", name, WAIT, on(LINKED)));
    } finally {
      availability(LINKED, "active");
    }
    names.forEach(PodmanTest::only);

    assertThat(names).allSatisfy(name -> assertThat(swarm.swarm().tasks(name)).hasSize(1));
  }

  /** This machine has no SELinux. The tests of the module agent-docker with this tag show that Podman is to label the files. */
  @Test
  @Tag("podman-5")
  @Tag("on-change")
  void secretsAndConfigsAreFiles() {
    swarm.secretAndConfig("secret", "config");
    swarm.create("reader", WAIT, on(FOUND), "--secret", "secret", "--config", "source=config,target=/etc/page", "--publish",
        "8085:80");
    only("reader");
    assertThat(swarm.in(FOUND, "reader", "cat /run/secrets/secret /etc/page").orFail()).isEqualTo("hiddenshown");
    assertThat(swarm.in(FOUND, "reader", "cat /proc/mounts").orFail().lines().filter(mount -> mount.contains(" /etc/page ")))
        .as("scripts can be run, although the node's /run forbids it").singleElement().asString().doesNotContain("noexec");
  }

  @Test
  @Tag("podman-6")
  @Tag("podman-7")
  @Tag("on-change")
  void nodesWithPodmanAndDockerShareANetwork() {
    swarm.docker("network", "create", "--driver", "overlay", "inner");
    swarm.create("talk", "exec serve 80", "--mode", "global", "--network", "inner", "--hostname", "at-{{.Node.Hostname}}",
        "--constraint", "node.hostname!=" + PLAIN);
    swarm.swarm().awaitRunning("talk", 3);
    for (String node : List.of(FOUND, LINKED, DOCKER)) {
      Set<String> heard = new TreeSet<>();
      await(node + " reaches all").atMost(Swarm.PATIENCE).until(() -> {
        heard.add(swarm.in(node, "talk", "ask talk 80").text().strip());
        return heard.containsAll(List.of("at-" + FOUND, "at-" + LINKED, "at-" + DOCKER));
      });
      assertThat(swarm.in(node, "talk", "getent ahostsv4 tasks.talk").orFail().lines()
          .map(line -> line.split(" ")[0]).distinct()).hasSize(3);
      assertThat(swarm.in(node, "talk", "getent hosts $(hostname)").orFail()).as("its own name").endsWith("at-" + node);
    }
    swarm.swarm().remove("talk");
    await("the network is free").atMost(Swarm.PATIENCE)
        .until(() -> swarm.node(FOUND).docker("network", "rm", "inner").succeeded());
  }

  @Test
  @Tag("podman-8")
  @Tag("on-change")
  void aPublishedPortShowsTheAddressOfTheClient() {
    swarm.create("who", ECHO_ADDRESS, on(FOUND), "--publish", "8081:80", "--publish", "mode=host,published=8082,target=80");
    only("who");
    String client = swarm.machines().ipv4(swarm.machines().client());
    for (String entry : List.of(FOUND, LINKED, DOCKER)) {
      swarm.awaitResponse(entry, 8081);
      assertThat(swarm.query(entry, 8081).text().strip()).isEqualTo(client);
    }
    swarm.awaitResponse(FOUND, 8082);
    assertThat(swarm.query(FOUND, 8082).text().strip()).isEqualTo(client);
  }

  @Test
  @Tag("podman-9")
  @Tag("on-change")
  void tasksKeepRunningWhilePodmanIsReplaced() {
    swarm.create("lasting", WAIT, on(FOUND));
    Task lasting = only("lasting");
    swarm.create("ending", WAIT, on(FOUND));
    Task ending = only("ending");
    swarm.podman(FOUND).stop();
    swarm.node(FOUND).machine().run("kill", "-9", Integer.toString(ending.getStatus().getContainer().getPid())).orFail();
    swarm.podman(FOUND).start();
    awaitOther("ending", ending);
    assertThat(swarm.swarm().running("lasting")).extracting(Task::getId).containsExactly(lasting.getId());
  }

  @Test
  @Tag("podman-10")
  @Tag("on-change")
  void trafficContinuesWhileSwarmdRestarts() {
    swarm.create("page", "exec serve 80", on(LINKED), "--publish", "8083:80");
    Task task = only("page");
    swarm.awaitResponse(LINKED, 8083);
    int failures = swarm.failuresDuring(LINKED, 8083, () -> {
      swarm.node(LINKED).kill();
      Restarts.start(List.of(swarm.node(LINKED)));
      swarm.swarm().awaitReady(LINKED);
    });
    assertThat(failures).isZero();
    assertThat(only("page").getId()).isEqualTo(task.getId());
  }

  @Test
  @Tag("podman-11")
  @Tag("on-change")
  void servicesReturnWithTheirMachine() {
    swarm.create("back", "exec serve 80", on(LINKED), "--publish", "8084:80");
    Task before = only("back");
    MachineSwarm.cutPower(swarm.node(LINKED));
    swarm.machines().restorePower(swarm.node(LINKED));
    awaitOther("back", before);
    // The node itself must see that the container is gone: it may be back before the manager has missed it.
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.docker("inspect", "--format",
        "{{.Status.ContainerStatus.ExitCode}}", before.getId())).isEqualTo("255"));
    swarm.awaitResponse(LINKED, 8084);
  }

  @Test
  @Tag("podman-12")
  @Tag("on-change")
  void anUpdateThatStartsFirstFailsNoRequest() {
    swarm.create("updated", "exec serve 80", on(FOUND), "--publish", "8086:80", "--update-order", "start-first",
        "--update-monitor", "1s", "--health-cmd", "ask 127.0.0.1 80", "--health-interval", "1s", "--health-retries", "60");
    Task former = only("updated");
    swarm.awaitResponse(LINKED, 8086);
    assertThat(swarm.failuresDuring(LINKED, 8086, () -> {
      swarm.docker("service", "update", "--detach", "--no-resolve-image", "--env-add", "RELEASE=2", "updated");
      awaitOther("updated", former);
      only("updated");
    })).isZero();
  }

  @Test
  @Tag("podman-13")
  @Tag("on-change")
  void podmanMayExitWhileIdle() {
    swarm.podman(LINKED).stop();
    swarm.podman(LINKED).startOnDemand(1);
    try {
      swarm.create("woken", WAIT, on(LINKED));
      Task first = only("woken");
      swarm.podman(LINKED).run("rm", "-f", "-t", "0", first.getStatus().getContainer().getContainerId()).orFail();
      awaitOther("woken", first);
    } finally {
      swarm.podman(LINKED).stop();
      swarm.podman(LINKED).start();
    }
  }

  @Test
  @Tag("podman-14")
  @Tag("on-change")
  void aContainerStartedByHandIsInANetworkOfTheSwarm() {
    swarm.docker("network", "create", "--driver", "overlay", "--attachable", "hand");
    swarm.create("db", "exec serve 80", on(DOCKER), "--network", "hand", "--hostname", "the-db");
    only("db");
    swarm.node(FOUND).docker("run", "-d", "--name", "tool", "--network", "hand", EngineImage.NAME, "sleep", "1000").orFail();
    await("it reaches the service").atMost(Swarm.PATIENCE)
        .until(() -> swarm.podman(FOUND).docker("exec", "tool", "ask", "db", "80").text().strip().equals("the-db"));
    await("the service finds it").atMost(Swarm.PATIENCE).until(() -> swarm.in(DOCKER, "db", "getent hosts tool").succeeded());
    swarm.node(FOUND).docker("rm", "-f", "tool");
    swarm.swarm().remove("db");
    await("its address is given back").atMost(Swarm.PATIENCE)
        .until(() -> swarm.node(FOUND).docker("network", "rm", "hand").succeeded());
  }

  /** The table says what works with a Docker Engine, with Podman and with neither. */
  @Test
  @Tag("soak")
  void manualFeatureTableIsAccurate() throws IOException {
    List<String> nodes = List.of(DOCKER, FOUND, PLAIN);
    List<List<String>> rows = Files.readAllLines(Checkout.file("docs/docker/podman.md")).stream()
        .filter(line -> line.startsWith("| "))
        .map(line -> List.of(line.substring(2).split(" \\| ?"))).filter(row -> row.size() == nodes.size() + 1).skip(1).toList();
    Map<String, Predicate<String>> trials = new FeatureProbes(swarm, nodes).probes();
    assertThat(rows).extracting(List::getFirst).containsExactlyElementsOf(trials.keySet());
    for (List<String> row : rows) {
      for (int column = 1; column <= nodes.size(); column++) {
        assertThat(trials.get(row.getFirst()).test(nodes.get(column - 1))).as(row.getFirst() + " on " + nodes.get(column - 1))
            .isEqualTo(row.get(column).startsWith("yes"));
      }
    }
  }

  @Test
  @Tag("podman-15")
  @Tag("on-change")
  void nothingIsLeftOfARemovedService() {
    swarm.create("passing", WAIT, on(FOUND), "--publish", "8087:80");
    Task task = only("passing");
    assertThat(remains(task)).hasSize(3);
    swarm.swarm().remove("passing");
    await("nothing is left").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(remains(task)).isEmpty());
  }

  /** The container of a task, its network namespace, and its directory of files. */
  private static List<String> remains(Task task) {
    Output namespaces = swarm.node(FOUND).machine().run("ip", "netns", "list");
    Output files = swarm.node(FOUND).machine().run("bash", "-c", "ls -d /run/swarmd-*/* 2> /dev/null || true");
    return Stream.of(swarm.podman(FOUND).run("ps", "-a", "--format", "{{.Names}}").orFail(), namespaces.text(), files.text())
        .flatMap(String::lines).filter(line -> line.contains(task.getId())).toList();
  }
}
