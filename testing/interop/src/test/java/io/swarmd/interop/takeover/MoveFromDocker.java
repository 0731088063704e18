package io.swarmd.interop.takeover;

import static org.awaitility.Awaitility.await;

import io.swarmd.api.NodeRole;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.SwarmBuilder;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The steps that move a swarm from Docker Engines to {@code swarmd}. The first manager is {@code m1}. */
final class MoveFromDocker implements AutoCloseable {

  static final String LAST = "last";
  private static final String IDENTITY = "{{.Name}} {{.Id}} {{.State.Pid}} {{.State.StartedAt}}";
  private static final String PORT = ":" + Swarmd.PORT;

  private final MachineSwarm machines;
  private final List<Swarmd> managers = new ArrayList<>();

  /** Starts the swarm with a long heartbeat period, which is the first step of a move. */
  MoveFromDocker(SwarmBuilder stockSwarm) throws IOException {
    machines = stockSwarm.heartbeat("30s").start();
  }

  MachineSwarm machines() {
    return machines;
  }

  Engine engine(String name) {
    return machines.engine(name);
  }

  String address(String name) {
    return machines.ipv4(machines.machine(name));
  }

  /** Joins an Engine as the manager that will be the last one. It runs no tasks. */
  void joinAsLast(Engine last, String listen) {
    long before = machines.swarm().nodes().stream().filter(node -> node.getSpec().getDesiredRole() == NodeRole.MANAGER).count();
    last.docker("swarm", "join", "--availability", "drain", "--token", machines.token("manager"), "--advertise-addr",
        machines.ipv4(last.machine()) + PORT, "--listen-addr", listen + PORT, machines.managerAddress()).orFail();
    awaitManagers(last, (int) before + 1);
  }

  /** Demotes managers one at a time, each when all nodes are healthy. */
  void demote(Engine last, String... names) {
    for (String name : names) {
      int before = managers(last).size();
      await(name + " is demoted").atMost(Swarm.PATIENCE).until(() -> last.docker("node", "demote", name).succeeded());
      awaitManagers(last, before - 1);
      awaitWorker(name);
    }
  }

  /** Waits until a demoted manager has its new certificate. */
  void awaitWorker(String name) {
    StoredNode files = StoredNode.in(directory(engine(name)));
    await(name + " is a worker").atMost(Swarm.PATIENCE).until(() -> !files.isManager());
  }

  private static List<String> managers(Engine through) {
    return through.docker("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}").orFail().lines()
        .filter(node -> node.matches("Ready (Leader|Reachable)")).toList();
  }

  private static void awaitManagers(Engine through, int count) {
    await(count + " managers").atMost(Swarm.PATIENCE).ignoreExceptions().until(() -> managers(through).size() == count
        && through.docker("node", "ls", "--format", "{{.Status}}").orFail().lines().allMatch("Ready"::equals));
  }

  static Path directory(Engine engine) {
    return engine.certificates().getParent();
  }

  /** Starts {@code swarmd} in place of the last manager, whose Engine has stopped. */
  Swarmd takeOver(Engine last, String name) {
    Path directory = machines.directory().resolve(name);
    Swarmd manager = new Swarmd(last.machine(), machines.ipv4(last.machine()), directory, "--hostname", name, "--executor",
        "hollow", "--take-over", directory(last).toString(), "--listen-engine-api", "unix://" + directory.resolve("docker.sock"));
    managers.add(manager);
    return manager;
  }

  /** The containers that run on these machines, with their start times. Containers that end during the query are left out. */
  Set<String> containers(String... names) {
    Set<String> all = new TreeSet<>();
    for (String name : names) {
      Engine engine = engine(name);
      engine.docker("ps", "-q", "--no-trunc").orFail().lines()
          .map(id -> engine.docker("inspect", "-f", IDENTITY, id)).filter(Output::succeeded)
          .forEach(container -> all.add(name + " " + container.orFail()));
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    managers.forEach(Swarmd::close);
    machines.close();
  }
}
