package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Gives a manager and a worker the work that their start-up caches record. Both run a deployed stack. Then the manager handles
 * much work, adds another manager and holds elections with it: code that is busy then is optimized early at each later start.
 */
final class Training {

  /** Begins the lines of the output that the build shows. */
  static final String NOTICE = "NOTICE ";
  static final Duration MAX_WORK_TIME = Duration.ofMinutes(8);

  private static final BuiltProgram PROGRAM = new BuiltProgram("swarmd");
  private static final int HOLLOW_WORKERS = 5;

  private final Path jar;
  private final Path base;
  private final SampleMachines machines;
  private final Daemon manager;
  private final Daemon worker;
  private final DockerSocket docker;

  private Training(Path jar, Path base, SampleMachines machines) throws IOException {
    this.jar = jar;
    this.base = base;
    this.machines = machines;
    this.manager = new Daemon(base, "m1", machines.managerHost());
    this.worker = new Daemon(base, "w0", machines.workerHost());
    this.docker = new DockerSocket(base.resolve("docker.sock"));
  }

  /** The arguments are the program's jar, an empty directory, and whether this process has namespaces for networks. */
  public static void main(String... arguments) throws Exception {
    Path base = Path.of(arguments[1]);
    try (SampleMachines machines = new SampleMachines(base, Boolean.parseBoolean(arguments[2]))) {
      new Training(Path.of(arguments[0]), base, machines).run();
    }
    Runtime.getRuntime().halt(0);
  }

  /** A daemon writes its cache when it stops, so one whose training was cut short still gets a good part of it. */
  private void run() throws InterruptedException {
    FutureTask<Void> work = new FutureTask<>(() -> {
      work();
      return null;
    });
    Thread.ofPlatform().daemon().start(work);
    try {
      work.get(MAX_WORK_TIME.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      work.cancel(true);
      failure.printStackTrace();
      System.out.println(NOTICE + "its training ended early");
    }
    worker.end();
    manager.end();
  }

  private void work() throws Exception {
    manager.start(flags -> PROGRAM.trainingRun(jar, "manager", Main.class.getName(), flags).start(), "--executor", "docker",
        "--engine-addr", machines.managerEngine().address(), "--listen-engine-api", "unix://" + docker.path());
    assertThat(docker.initSwarm(manager.address())).contains("200 OK");
    awaitWhileRunning(manager).ignoreExceptions().until(() -> reachableManagers() == 1);
    JoinTokens tokens =
        manager.control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa().getJoinTokens();
    deployWithWorker(tokens.getWorker());
    try (LocalSwarm workers = new LocalSwarm(base); Daemon second = new Daemon(base, "m2")) {
      for (int number = 1; number <= HOLLOW_WORKERS; number++) {
        workers.start("w" + number, "--join-addr", manager.address(), "--join-token", tokens.getWorker());
      }
      SampleWork work = new SampleWork(manager);
      work.dockerCommands(docker, times(150));
      work.joins(times(10), tokens.getWorker(), base);
      work.services(times(2000), 1);
      work.services(times(4000), 16);
      work.tasks(times(1000));
      work.tasks(times(1000));
      second.start("--join-addr", manager.address(), "--join-token", tokens.getManager());
      awaitWhileRunning(manager, second).ignoreExceptions().until(() -> reachableManagers() == 2);
      work.services(times(500), 16);
      elect(second);
      manager.end();
    }
  }

  private void deployWithWorker(String token) throws IOException, InterruptedException {
    DockerSocket ofWorker = new DockerSocket(base.resolve("worker-docker.sock"));
    worker.start(flags -> machines.onWorker(PROGRAM.trainingRun(jar, "worker", Main.class.getName(), flags)).start(),
        "--executor", "docker", "--engine-addr", machines.workerEngineAddress(),
        "--listen-engine-api", "unix://" + ofWorker.path(), "--join-addr", manager.address(), "--join-token", token);
    awaitWhileRunning(manager, worker)
        .until(() -> nodes().stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count() == 2);
    ofWorker.exchange("GET /v1.47/info", "");
    SampleStack stack = new SampleStack(manager, docker, base);
    stack.deployAndUpdate(machines.hasNetworks());
    assertThat(stack.swarmctl("stack", "rm", "shop")).isEmpty();
    assertThat(stack.swarmctl("node", "update", "--availability", "pause", worker.name())).isEmpty();
    // It writes its cache while the manager goes on.
    worker.stop();
  }

  private static int times(int inFullTraining) {
    return BuiltProgram.CLASSES_ONLY ? Math.ceilDiv(inFullTraining, 30) : inFullTraining;
  }

  /** Without the other manager there is no majority; once it is back, the two hold an election. */
  private void elect(Daemon other) throws IOException, InterruptedException {
    other.kill();
    other.awaitEnd();
    awaitWhileRunning(manager).until(() -> !hasLeader());
    other.start();
    awaitWhileRunning(manager, other).ignoreExceptions().until(() -> reachableManagers() == 2);
  }

  private static ConditionFactory awaitWhileRunning(Daemon... daemons) {
    return await().atMost(MAX_WORK_TIME).failFast("a node has exited", () -> Stream.of(daemons).anyMatch(Daemon::hasExited));
  }

  private boolean hasLeader() {
    try {
      return reachableManagers() > 0;
    } catch (StatusRuntimeException noLeader) {
      return false;
    }
  }

  private long reachableManagers() {
    return nodes().stream().filter(node -> node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE)
        .count();
  }

  private List<Node> nodes() {
    return manager.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }
}
