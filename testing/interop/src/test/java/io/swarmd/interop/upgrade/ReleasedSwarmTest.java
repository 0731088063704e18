package io.swarmd.interop.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Node;
import io.swarmd.api.RaftMemberStatus.Reachability;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Released;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three managers and a worker that {@code bin/record-swarm} has stopped start with today's program. The Engine is new, so the
 * stack's image, uploaded directory and data can only come from the release's backup.
 */
@Timeout(600)
class ReleasedSwarmTest {

  @TempDir
  private Path directory;
  private Machine machine;

  static List<Release> releases() {
    return Release.released().stream().filter(release -> release.number() >= 7).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theSwarmStartsAndRestoresItsStackBackup(Release release) throws IOException {
    Machine.needPrograms();
    Tools.need("restic");
    Output.of(new ProcessBuilder("tar", "-xz", "-C", directory.toString()), Released.bytes(release, "swarm.tgz")).orFail();
    try (Machine started = Machine.start("m1", directory)) {
      machine = started;
      machine.run("mount", "--bind", directory.toString(), "/var/backups").orFail();
      try (Engine engine = new Engine(machine, directory.resolve("engine"));
          Swarmd m1 = start("m1", 11, "--engine-addr", engine.address());
          Swarmd _ = start("m2", 12, "--executor", "hollow");
          Swarmd _ = start("m3", 13, "--executor", "hollow");
          Swarmd _ = start("w1", 14, "--executor", "hollow")) {
        assertSameNodes(m1.swarm());
        m1.swarm().awaitRunning("everywhere", 3);
        assertRestored(m1.swarm(), engine);
      }
    }
  }

  private Swarmd start(String name, int lastByte, String... executor) {
    return new Swarmd(machine, "127.0.0." + lastByte, directory.resolve(name), Stream.concat(Stream.of(executor),
        Stream.of("--hostname", name, "--data-path-addr", "none", "--election-tick", "50")).toArray(String[]::new));
  }

  /** The recorded state already lists the nodes as ready. */
  private void assertSameNodes(Swarm swarm) throws IOException {
    await("all nodes have registered").atMost(Swarm.PATIENCE).ignoreExceptions().until(() -> swarm.nodes().stream()
        .allMatch(node -> Release.of(node.getDescription()).equals(Optional.of(Release.CURRENT))));
    assertThat(swarm.nodes()).map(node -> node.getId() + " " + node.getDescription().getHostname())
        .containsExactlyInAnyOrderElementsOf(Files.readAllLines(directory.resolve("nodes")));
    await("three managers").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.nodes()).map(Node::getManagerStatus)
        .filteredOn(status -> status.getReachability() == Reachability.REACHABLE).hasSize(3));
  }

  private void assertRestored(Swarm swarm, Engine engine) {
    assertThat(swarm.swarmctl().shows("stack", "restore", "--force", "site"))
        .contains("volume site_rows on m1 is restored", "directory /var/backups/invoices on m1 is restored");
    await("the task runs").atMost(Swarm.PATIENCE).until(() -> !engine.docker("ps", "--quiet").orFail().isEmpty());
    String container = engine.docker("ps", "--quiet").orFail();
    String root = "/proc/" + engine.docker("inspect", "--format", "{{.State.Pid}}", container).orFail() + "/root/";
    assertThat(Stream.of("small/setting", "large/page", "rows/all", "invoices/first"))
        .map(file -> machine.run("cat", root + file).orFail()).containsExactly("a setting", "a page", "one row", "one invoice");
  }
}
