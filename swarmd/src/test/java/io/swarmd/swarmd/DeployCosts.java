package io.swarmd.swarmd;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.NodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Counts for {@link BudgetsTest} what deploys of ten services cost. It needs namespaces of its own. */
final class DeployCosts {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  /** Timers cause these, so their number depends on how long a deploy takes. */
  private static final List<String> PERIODIC =
      List.of("GET /_ping", "GET /info", "GET /plugins", "GET /version", "GET /containers/json (running)");

  private final Path base;
  private final SampleMachines machines;

  private DeployCosts(Path base, SampleMachines machines) {
    this.base = base;
    this.machines = machines;
  }

  /** The argument is an empty directory. */
  public static void main(String... arguments) throws Exception {
    Path base = Path.of(arguments[0]);
    try (SampleMachines machines = new SampleMachines(base, true);
        Daemon manager = new Daemon(base, "m1", machines.managerHost());
        Daemon worker = new Daemon(base, "w1", machines.workerHost())) {
      new DeployCosts(base, machines).count(manager, worker);
    }
    System.exit(0);
  }

  private void count(Daemon manager, Daemon worker) throws IOException, InterruptedException {
    DockerSocket docker = new DockerSocket(base.resolve("docker.sock"));
    manager.start(flags -> program(manager, flags).start(), "--executor", "docker", "--engine-addr",
        machines.managerEngine().address(), "--listen-engine-api", "unix://" + docker.path());
    docker.initSwarm(manager.address());
    awaitReadyNodes(manager, 1);
    SampleStack stack = new SampleStack(manager, docker, base);
    BudgetsTest.report("Engine requests for a first deploy", countRequests(stack));
    // A node also has work of its own after a deploy, such as saving images for rollbacks. That misses one of three.
    long fewest = Long.MAX_VALUE;
    for (int deploy = 0; deploy < 3; deploy++) {
      fewest = Math.min(fewest, countRequests(stack));
    }
    BudgetsTest.report("Engine requests for an unchanged deploy", fewest);

    String token = manager.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa()
        .getJoinTokens().getWorker();
    worker.start(flags -> machines.onWorker(program(worker, flags)).start(), "--executor", "docker", "--engine-addr",
        machines.workerEngineAddress(), "--listen-engine-api", "unix://" + base.resolve("worker-docker.sock"),
        "--join-addr", manager.address(), "--join-token", token);
    awaitReadyNodes(manager, 2);
    stack.deploy(tenServices("placement: {constraints: [node.role==worker]}"));
    countClasses(manager, "a manager");
    countClasses(worker, "a worker");
  }

  private ProcessBuilder program(Daemon daemon, List<String> flags) {
    ProcessBuilder program = Daemon.command(flags.toArray(String[]::new)).inheritIO();
    program.command().add(1, "-Xlog:class+load:file=" + classLog(daemon));
    return program;
  }

  private Path classLog(Daemon daemon) {
    return base.resolve(daemon.name() + ".classes");
  }

  private static void awaitReadyNodes(Daemon manager, int count) {
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> manager.control().listNodes(ListNodesRequest.getDefaultInstance())
        .getNodesList().stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count() == count);
  }

  private static String tenServices(String deploy) {
    return IntStream.range(0, 10).mapToObj(number -> "  web%d: {image: \"web:1\", ports: [%s], deploy: {%s}}\n"
            .formatted(number, number == 0 ? "\"8080:80\"" : "", deploy))
        .collect(Collectors.joining("", "services:\n", ""));
  }

  private long countRequests(SampleStack stack) throws IOException, InterruptedException {
    machines.managerEngine().takeRequests();
    stack.deploy(tenServices(""));
    List<String> requests = machines.managerEngine().takeRequests().stream().filter(each -> !PERIODIC.contains(each)).toList();
    requests.forEach(System.out::println);
    return requests.size();
  }

  private void countClasses(Daemon daemon, String role) throws IOException {
    BudgetsTest.report("classes of " + role, Files.readAllLines(classLog(daemon)).size());
  }
}
