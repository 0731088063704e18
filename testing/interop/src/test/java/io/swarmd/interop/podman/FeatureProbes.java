package io.swarmd.interop.podman;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.interop.Swarm;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Output;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Verifies the feature table of {@code docs/docker/podman.md} on a node. */
final class FeatureProbes {

  private static final String NETWORK = "everywhere";
  private static final int ENTRY_PORT = 8200;
  private static final int HOST_PORT = 8300;
  private static final int PLAIN_PORT = 8400;
  private static final String ALL = "all-";
  private static final String SERVE = """
      echo begun
      exec perl -MIO::Socket::INET -e '
        my $server = IO::Socket::INET->new(LocalPort => 80, Listen => 16, ReuseAddr => 1) or die "cannot listen: $!";
        while (my $caller = $server->accept) { print $caller "here\\n"; close $caller; }'
      """;

  private final PodmanNodes swarm;
  /** Whether it works on a node, by the row of the table. */
  private final Map<String, Predicate<String>> probes = new LinkedHashMap<>();

  /** Starts a task with secret, config, ports and network on each of the nodes. */
  FeatureProbes(PodmanNodes swarm, List<String> nodes) {
    this.swarm = swarm;
    swarm.docker("network", "create", "--driver", "overlay", "--attachable", NETWORK);
    swarm.secretAndConfig("word", "page");
    for (int number = 0; number < nodes.size(); number++) {
      swarm.createFrom(image(nodes.get(number)), ALL + nodes.get(number), SERVE, PodmanNodes.on(nodes.get(number)),
          "--secret", "word", "--config", "source=page,target=page", "--network", NETWORK,
          "--publish", "published=" + (ENTRY_PORT + number) + ",target=80",
          "--publish", "mode=host,published=" + (HOST_PORT + number) + ",target=80");
    }
    nodes.forEach(node -> swarm.swarm().awaitRunning(ALL + node, 1));
    probes.put("services from images", node -> runs(EngineImage.NAME, node, "sleep 1000"));
    probes.put("`docker service logs`", node -> eventually(() -> swarm.node(PodmanNodes.FOUND)
        .docker("service", "logs", ALL + node).text().contains("begun")));
    probes.put("`swarmctl task exec`", node -> exec(node, "echo $((6 * 7))").text().strip().equals("42"));
    probes.put("secrets and configs", node ->
        exec(node, "cat /run/secrets/word; cat /page /run/configs/page 2> /dev/null").text().contains("hiddenshown"));
    probes.put("volumes", node ->
        runs(image(node), node, "touch /kept/file && sleep 1000", "--mount", "source=kept-" + node + ",target=/kept"));
    probes.put("health checks", node -> !runs(image(node), node, "sleep 1000", "--health-cmd", "exit 1",
        "--health-interval", "500ms", "--health-retries", "1"));
    probes.put("overlay networks, names, virtual IPs", node -> nodes.stream().allMatch(other ->
        eventually(() -> exec(node, "exec 3<> /dev/tcp/" + ALL + other + "/80 && read -r answer <&3 && echo answered").text()
            .contains("answered"))));
    probes.put("ports published on every node", node -> nodes.stream().allMatch(entry ->
        eventually(() -> swarm.query(entry, ENTRY_PORT + nodes.indexOf(node)).text().contains("here"))));
    probes.put("ports published in host mode", node ->
        eventually(() -> swarm.query(node, HOST_PORT + nodes.indexOf(node)).text().contains("here")));
    probes.put("`docker run`", node -> run(node));
    probes.put("`docker run --network` of the swarm", node -> run(node, "--network", NETWORK));
    probes.put("`docker run --network` of the swarm with `--publish`", node ->
        run(node, "--network", NETWORK, "--publish", PLAIN_PORT + ":80"));
    probes.put("`docker network connect` to one of the swarm", this::connects);
  }

  Map<String, Predicate<String>> probes() {
    return probes;
  }

  /** Tasks without an engine are commands of the machine. */
  private static String image(String node) {
    return node.equals(PodmanNodes.PLAIN) ? "host" : EngineImage.NAME;
  }

  private interface Look {
    boolean succeeds();
  }

  /** Names and ports of a task work a moment after it runs. */
  private static boolean eventually(Look look) {
    await().atMost(Swarm.PATIENCE).until(look::succeeds);
    return true;
  }

  private Output exec(String node, String line) {
    return swarm.swarm().swarmctl().run("task", "exec", ALL + node + ".1", "bash", "-c", line);
  }

  private boolean run(String node, String... options) {
    List<String> line = new ArrayList<>(List.of("run", "--rm"));
    line.addAll(List.of(options));
    line.addAll(List.of(EngineImage.NAME, "sh", "-c", "exit 0"));
    return swarm.node(node).docker(line.toArray(String[]::new)).succeeded();
  }

  private boolean connects(String node) {
    if (!swarm.node(node).docker("run", "-d", "--name", "mover", EngineImage.NAME, "sleep", "1000").succeeded()) {
      return false;
    }
    boolean connected = swarm.node(node).docker("network", "connect", NETWORK, "mover").succeeded();
    swarm.node(node).docker("rm", "-f", "mover").orFail();
    return connected;
  }

  /** Whether a task with these options runs, and does not fail or wait for another node. */
  private boolean runs(String image, String node, String line, String... options) {
    List<String> all = new ArrayList<>(List.of(PodmanNodes.on(node), "--restart-condition", "none"));
    all.addAll(List.of(options));
    swarm.createFrom(image, "tried", line, all.toArray(String[]::new));
    Task task = await("the task is decided").atMost(Swarm.PATIENCE).until(() -> swarm.swarm().tasks("tried").stream()
        .filter(tried -> tried.getStatus().getState().getNumber() >= TaskState.RUNNING_VALUE
            || tried.getStatus().getErr().contains("no suitable node")).findFirst(), Optional::isPresent).orElseThrow();
    swarm.swarm().remove("tried");
    return task.getStatus().getState() == TaskState.RUNNING;
  }
}
