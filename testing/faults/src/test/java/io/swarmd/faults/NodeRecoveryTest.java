package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.cluster.Daemon;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes start with wrong clocks, after a year, and with damaged files. */
@Tag("soak")
@Needs("docker")
@Timeout(900)
class NodeRecoveryTest {

  private static final Duration YEAR = Duration.ofDays(366);
  private static final String NODES = "node ls --format {{.Hostname}}:{{.Status}}:{{.ManagerStatus}};";

  private final List<Daemon> all = new ArrayList<>();
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path base;

  private Daemon start(String name, String executor) throws IOException {
    all.add(new Daemon(base.resolve(name), executor));
    return all.getLast();
  }

  @AfterEach
  void stop() {
    all.forEach(Daemon::close);
  }

  private static void reboot(Duration offset, Daemon... nodes) throws IOException {
    Stream.of(nodes).forEach(Daemon::kill);
    for (Daemon node : nodes) {
      node.start(offset);
    }
  }

  @Test
  void oneManagerAndAWorkerSurviveWrongClocks() throws IOException {
    Daemon manager = start("m1", "hollow");
    Daemon worker = start("w1", "hollow");
    manager.enter("init");
    worker.join(manager, "worker");

    reboot(YEAR, worker);
    worker.awaitInfo("this machine's clock shows", "the manager's certificate has expired: check both clocks");
    reboot(YEAR, manager);
    all.forEach(Daemon::awaitHealthy);

    // Both certificates now begin in the future.
    reboot(Duration.between(Instant.now(), Instant.EPOCH).plusDays(1), manager);
    manager.awaitInfo("[error:", "1970", "clock is probably wrong");
    all.forEach(node -> node.clock().set(Duration.ZERO));
    all.forEach(Daemon::awaitHealthy);
    manager.docker("service create -d --no-resolve-image --mode global --name web host");
    manager.await("service ls", "2/2");
  }

  @Test
  void aLockedSwarmStartsAfterAYearWithoutItsFormerManagers() throws IOException {
    Daemon first = start("m1", "hollow");
    first.enter("init --autolock");
    for (String name : List.of("m2", "m3", "demoted", "removed")) {
      start(name, "hollow").join(first, "manager");
      first.await(NODES, name + ":Ready:Reachable");
    }
    List<Daemon> managers = List.copyOf(all);
    Daemon demoted = all.get(3);
    Daemon removed = all.get(4);
    start("w1", "hollow").join(first, "worker");
    String key = first.docker("swarm unlock-key -q");
    demoted.kill();
    removed.kill();
    for (String name : List.of("demoted", "removed")) {
      first.await("node demote " + name, "demoted in the swarm");
      first.await("node inspect --format {{.ManagerStatus}} " + name, "<nil>");
    }
    assertThat(first.docker("node rm --force removed")).isEqualTo("removed");

    reboot(YEAR, all.toArray(Daemon[]::new));
    // Without its store, this one has no CA key. The leader readmits it.
    Directories.deleteTree(managers.getFirst().state().resolve("raft"));
    // The former managers come first, when nobody can tell them.
    for (Daemon manager : managers.reversed()) {
      manager.awaitInfo("locked");
      assertThat(manager.docker("swarm unlock", key)).doesNotContain("Error");
    }
    all.stream().filter(node -> !node.equals(removed)).forEach(Daemon::awaitHealthy);
    removed.awaitInfo("was removed from its swarm");
    first.await(NODES, "m1:Ready:Reachable", "m2:Ready", "m3:Ready", "w1:Ready:;", "demoted:Ready:;");
    assertThat(first.docker(NODES)).doesNotContain("removed");
    assertThat(StoredNode.in(demoted.state()).isManager()).isFalse();
    assertThat(managers.subList(0, 3)).allMatch(manager -> StoredNode.in(manager.state()).isLocked());
  }

  @Test
  void aWorkerKeepsItsTaskDespiteDamagedFiles() throws IOException {
    Daemon manager = start("m1", "hollow");
    Daemon worker = start("w1", "process");
    manager.enter("init --availability drain");
    worker.join(manager, "worker");
    // The worker must not count as down while it restarts.
    manager.await("swarm update --dispatcher-heartbeat 1m", "Swarm updated");
    manager.docker("service create -d --no-resolve-image --name web host sleep 900");
    manager.await("service ls", "1/1");
    String task = manager.docker("service ps -q web");
    ProcessHandle process = ProcessHandle.of(Long.parseLong(
        manager.docker("inspect --type task --format {{.Status.ContainerStatus.PID}} " + task))).orElseThrow();

    worker.kill();
    for (String file : List.of("state.json", "worker/tasks/CURRENT", "engine-api.flags")) {
      Files.write(worker.state().resolve(file), new byte[16]);
    }
    String root = "certificates/swarm-root-ca.crt";
    Files.delete(worker.state().resolve(root));
    worker.start(Duration.ZERO);
    worker.awaitInfo("[error:", root + " is missing");
    Files.copy(manager.state().resolve(root), worker.state().resolve(root));
    worker.awaitHealthy();
    manager.await("node inspect w1", "engine-api.flags, state.json, tasks");
    manager.docker("service scale -d web=2");
    manager.await("service ls", "2/2");
    assertThat(manager.docker("service ps -q web").lines()).hasSize(2).contains(task);
    assertThat(process.isAlive()).isTrue();

    worker.kill();
    Files.delete(worker.state().resolve("certificates/swarm-node.key"));
    worker.swarmd("leave", "--force");
    assertThat(worker.state()).isEmptyDirectory();
  }
}
