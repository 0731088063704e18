package io.swarmd.interop.stack;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The application in the directory {@code shop}: a page that needs two services. One of these needs a store that a worker
 * fills. It is deployed with {@code docker stack deploy}, with its programs as configs.
 *
 * @param image the image of its tasks
 */
public record Shop(MachineSwarm machines, String image) {

  public static final int PAGE_PORT = 8080;
  public static final int DATAGRAM_PORT = 9000;
  public static final int HOST_PORT = 9100;

  private static final String NAME = "shop";
  /** The services with their numbers of tasks. */
  private static final Map<String, Integer> SERVICES =
      Map.of("web", 3, "catalog", 2, "visits", 1, "worker", 2, "store", 1);

  /** Deploys a release, which updates the services that differ. */
  public void deploy(String release) {
    Swarmd manager = machines.running();
    manager.machine().run("env", "IMAGE=" + image, "RELEASE=" + release, "CHECK_INTERVAL=" + checkInterval(), "docker",
        "-H", manager.dockerHost(), "stack", "deploy", "--detach=true", "--resolve-image=never", "-c",
        file("compose.yml").toString(), NAME).orFail();
  }

  private String checkInterval() {
    return image.equals("host") ? "1s" : "5s";
  }

  public void remove() {
    machines.running().docker("stack", "rm", NAME).orFail();
  }

  static Path file(String name) {
    try {
      return Path.of(Shop.class.getResource("/shop/" + name).toURI());
    } catch (URISyntaxException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  public static String service(String name) {
    return NAME + "_" + name;
  }

  /** Waits until each service has all its tasks and every machine serves the complete page. */
  public void awaitOpen() {
    SERVICES.forEach((name, tasks) -> machines.swarm().awaitRunning(service(name), tasks));
    machines.nodes().stream().filter(Swarmd::isAlive).forEach(node -> awaitPage(machines.ipv4(node.machine())));
  }

  /** Waits until a machine serves the complete page. */
  void awaitPage(String host) {
    await("the page of " + host).atMost(Swarm.PATIENCE).ignoreExceptions()
        .until(() -> page(host).get("goods").startsWith("apples"));
  }

  /** Waits until all tasks of the page have this release and no others run. */
  public void awaitRelease(String release) {
    await("release " + release).atMost(Swarm.PATIENCE).ignoreExceptions().until(() ->
        machines.swarm().running(service("web")).stream().allMatch(task ->
            task.getSpec().getContainer().getEnvList().contains("RELEASE=" + release)));
    awaitOpen();
  }

  /** The page that a machine serves to the client, as a map from the first word of each line to the rest. */
  public Map<String, String> page(Swarmd entry) {
    return page(machines.ipv4(entry.machine()));
  }

  public Map<String, String> page(String host) {
    Output page = get(machines.client(), host + ":" + PAGE_PORT);
    return page.orFail().lines().map(line -> line.split(":? ", 2)).collect(Collectors.toMap(
        words -> words[0], words -> words[1]));
  }

  /** Sends an HTTP request from a machine. */
  public static Output get(Machine machine, String host) {
    return machine.run("/usr/bin/python3", "-c",
        "import sys, urllib.request; print(urllib.request.urlopen(sys.argv[1], timeout=30).read().decode())",
        "http://" + host + "/");
  }

  /** A running task of a service. */
  public Task task(String service) {
    return machines.swarm().running(service(service)).getFirst();
  }

  /** Runs a command in the network and file system of a task's first process. */
  public Output in(Task task, String... command) {
    List<String> line = new ArrayList<>(List.of("nsenter", "--target",
        Integer.toString(task.getStatus().getContainer().getPid()), "--net", "--mount"));
    line.addAll(List.of(command));
    return node(task).machine().run(line.toArray(String[]::new));
  }

  /** The node that runs a task. */
  public Swarmd node(Task task) {
    String host = machines.swarm().nodes().stream().filter(node -> node.getId().equals(task.getNodeId())).findFirst()
        .orElseThrow().getDescription().getHostname();
    return machines.nodes().stream().filter(node -> node.machine().name().equals(host)).findFirst().orElseThrow();
  }
}
