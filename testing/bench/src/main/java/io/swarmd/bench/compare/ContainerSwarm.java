package io.swarmd.bench.compare;

import io.swarmd.bench.cluster.Commands;
import io.swarmd.bench.cluster.EngineMachine;
import io.swarmd.bench.cluster.Polling;
import io.swarmd.model.route.Route;
import io.swarmd.model.route.RouteProxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A manager and a worker that both run real containers, driven by the {@code docker} command. Engine events signal the end of a
 * step, because polling would take CPU time from it.
 */
final class ContainerSwarm implements Measured {

  static final String IMAGE = "sleeper:1";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final EngineMachine manager;
  private final EngineMachine worker;
  private final boolean hasSwarmd;
  private final AtomicInteger started = new AtomicInteger();
  private final AtomicInteger created = new AtomicInteger();
  private final AtomicInteger destroyed = new AtomicInteger();

  private ContainerSwarm(Path root, Optional<Path> checkout) {
    this.manager = new EngineMachine(root, checkout);
    this.worker = new EngineMachine(root, checkout);
    this.hasSwarmd = checkout.isPresent();
  }

  /** @param checkout whose {@code swarmd} manages the swarm; if empty, the Engines do */
  static ContainerSwarm start(Path root, Optional<Path> checkout) {
    ContainerSwarm swarm = new ContainerSwarm(root, checkout);
    try {
      swarm.form();
      return swarm;
    } catch (RuntimeException failed) {
      swarm.close();
      throw failed;
    }
  }

  private void form() {
    for (EngineMachine machine : List.of(manager, worker)) {
      machine.awaitStart();
      loadImage(machine);
      machine.watchContainers(this::count);
    }
    manager.swarm("swarm", "init", "--advertise-addr", manager.address(), "--listen-addr", manager.address() + ":2377");
    worker.swarm("swarm", "join", "--advertise-addr", worker.address(), "--listen-addr", worker.address() + ":2377",
        "--token", manager.swarm("swarm", "join-token", "--quiet", "worker"), manager.address() + ":2377");
    if (hasSwarmd) {
      // As "swarmctl node add" does, for the JVM's settings of a worker.
      worker.restartSwarmd();
    }
    Polling.until("two nodes READY", POLL_INTERVAL, TIMEOUT,
        () -> manager.swarm("node", "ls", "--format={{.Status}}").equals("Ready\nReady"));
    manager.swarm("network", "create", "--driver=overlay", "net");
  }

  /** Each import would give the image another id, and swarmd would then send it from node to node. */
  static void loadImage(EngineMachine machine) {
    Path saved = Path.of(System.getProperty("java.io.tmpdir"), "sleeper.tar");
    if (Files.exists(saved)) {
      machine.engine("load", "--input", saved.toString());
    } else {
      String files = saved + ".files";
      // Unless busybox is linked statically, it needs its libraries.
      Commands.run(List.of("sh", "-c",
          "cd \"$(dirname \"$(command -v busybox)\")\" && tar -chf \"$0\" busybox $(ldd ./busybox | grep -o '/[^ ]*')", files));
      machine.engine("import", files, IMAGE);
      machine.engine("save", "--output", saved.toString(), IMAGE);
    }
  }

  private void count(String event) {
    switch (event) {
      case "create" -> created.incrementAndGet();
      case "start" -> started.incrementAndGet();
      case "destroy" -> destroyed.incrementAndGet();
      default -> { }
    }
  }

  /**
   * Seconds until the container of a new service runs. It has no virtual IP: Docker needs IPVS for that, and would be measured
   * with its errors on a kernel without.
   *
   * @param constraint where its tasks may run
   */
  double create(String service, String constraint) {
    return create(service, constraint, IMAGE);
  }

  private double create(String service, String constraint, String image) {
    return untilStarted(1, "service", "create", "--detach", "--name", service, "--network=net", "--endpoint-mode=dnsrr",
        "--constraint", constraint, "--no-resolve-image", "--stop-signal=KILL", "--update-parallelism=0", image,
        "/busybox", "sleep", "1000000");
  }

  /** Seconds until a service of one container has this many. */
  double scaleUp(String service, int replicas) {
    return untilStarted(replicas - 1, "service", "scale", "--detach", service + "=" + replicas);
  }

  /** Like {@link #scaleUp}, with a tag that names another image on each machine. The service is removed afterwards. */
  double scaleUpAfterImports(int replicas) {
    int others = created.get() - destroyed.get();
    String image = "imported:" + created.get();
    for (EngineMachine machine : List.of(worker, manager)) {
      machine.engine("import", Path.of(System.getProperty("java.io.tmpdir"), "sleeper.tar.files").toString(), image);
    }
    create("imported", "node.role==manager", image);
    manager.swarm("service", "update", "--detach", "--no-resolve-image", "--constraint-rm=node.role==manager", "imported");
    double seconds = scaleUp("imported", replicas);
    remove("imported", others);
    return seconds;
  }

  /** Each publishes a port, and the first has a route. Docker gets host ports, which need no IPVS. */
  void createWebServers(int count) {
    for (int number = 0; number < count; number++) {
      untilStarted(1, "service", "create", "--detach", "--name=web" + number, "--network=net", "--no-resolve-image",
          "--endpoint-mode=" + (hasSwarmd ? "vip" : "dnsrr"), "--stop-signal=KILL",
          "--publish=target=80,published=" + (8080 + number) + ",mode=" + (hasSwarmd ? "ingress" : "host"),
          number == 0 ? "--label=" + Route.LABEL + "=web.test:80 plain" : "--label=web", IMAGE, "/busybox", "httpd", "-f");
    }
  }

  /** Seconds until all containers of a service are replaced. */
  double replace(String service, int replicas) {
    return untilStarted(replicas, "service", "update", "--detach", "--force", "--no-resolve-image", service);
  }

  /**
   * Seconds until the containers of a service are gone, also those that had stopped before.
   *
   * @param others how many containers other services have
   */
  double remove(String service, int others) {
    return seconds(destroyed, created.get() - others, "service", "rm", service);
  }

  /** Seconds for three common list commands. */
  double list(String service) {
    long start = System.nanoTime();
    manager.swarm("service", "ls");
    manager.swarm("service", "ps", service);
    manager.swarm("node", "ls");
    return (System.nanoTime() - start) / 1e9;
  }

  private double untilStarted(int containers, String... command) {
    double seconds = seconds(started, started.get() + containers, command);
    // A container that exits immediately must not count, and this step must not overlap with the next.
    Polling.until("all tasks RUNNING", POLL_INTERVAL, TIMEOUT,
        () -> manager.swarm("service", "ls", "--format={{.Replicas}}").lines().allMatch(line -> line.matches("(\\d+)/\\1")));
    return seconds;
  }

  private double seconds(AtomicInteger events, int goal, String... command) {
    long start = System.nanoTime();
    manager.swarm(command);
    Polling.until("the end of docker " + command[0] + " " + command[1], Duration.ofMillis(5), TIMEOUT,
        () -> events.get() >= goal);
    return (System.nanoTime() - start) / 1e9;
  }

  EngineMachine manager() {
    return manager;
  }

  EngineMachine worker() {
    return worker;
  }

  @Override
  public List<Long> pids() {
    return List.of(manager.pid(), worker.pid());
  }

  @Override
  public void close() {
    try (manager; worker) {
      // A container that ends with its machine leaves its control groups behind.
      if (created.get() > destroyed.get()) {
        seconds(destroyed, created.get(), ("service rm " + ownServices()).split("\\s+"));
      }
    }
  }

  /** The proxy's service is removed with the last route. */
  private String ownServices() {
    return manager.swarm("service", "ls", "--format={{.Name}}").replace(RouteProxy.NAME, "");
  }
}
