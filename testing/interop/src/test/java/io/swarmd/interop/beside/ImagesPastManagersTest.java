package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.testtools.engine.Engine;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** One worker fetches an image from another: directly if possible, otherwise through the manager. */
@Timeout(600)
@ExtendWith(SharedEngines.class)
@ResourceLock(SharedEngines.LOCK)
class ImagesPastManagersTest {

  private static final long BYTES = 30_000_000;

  private static MachineSwarm machines;
  private static Swarmd manager;
  private static Swarmd source;
  private static Swarmd reader;

  @BeforeAll
  static void start(MachineSwarm shared) {
    machines = shared;
    manager = machines.nodes().get(0);
    source = machines.nodes().get(1);
    reader = machines.nodes().get(2);
  }

  /** Adds a layer to an image on the first worker and has both workers run it. */
  private static void run(String name) {
    Engine engine = machines.engineOf(source);
    engine.docker("run", "--name", "building", PythonImage.NAME, "bash", "-c",
        "python3 -c 'import os; os.write(1, os.urandom(" + BYTES + "))' > /layer").orFail();
    engine.docker("commit", "--change", "CMD [\"bash\", \"-c\", \"sleep 1000\"]", "building", name + ":1").orFail();
    engine.docker("rm", "building").orFail();
    manager.docker("service", "create", "-d", "--name", name, "--mode", "global", "--constraint", "node.role==worker",
        "--stop-grace-period", "0s", name + ":1").orFail();
    machines.swarm().awaitRunning(name, 2);
    machines.swarm().remove(name);
  }

  /** Returns how many bytes a machine has received. */
  private static long received(Swarmd node) {
    return Arrays.stream(node.machine().run("cat", "/proc/net/dev").orFail().split("\n")).map(String::strip)
        .filter(line -> line.startsWith("eth0:")).mapToLong(line -> Long.parseLong(line.split("[: ]+")[1])).findFirst()
        .orElseThrow();
  }

  @Test
  @Tag("images-between-nodes-5")
  void imageBypassesManagers() {
    long atManager = received(manager);
    long atReader = received(reader);

    run("direct");

    assertThat(received(reader) - atReader).isGreaterThan(BYTES);
    assertThat(received(manager) - atManager).isLessThan(BYTES / 10);
  }

  @Test
  void anImageComesThroughTheManagerWhereNodesDoNotReachEachOther() {
    List<String> overlay = List.of("INPUT", "-p", "udp", "--dport", "4789", "-j", "DROP");
    iptables("-I", overlay);
    long atManager = received(manager);
    try {
      run("carried");
    } finally {
      iptables("-D", overlay);
    }
    assertThat(received(manager) - atManager).isGreaterThan(BYTES);
  }

  private static void iptables(String verb, List<String> rule) {
    reader.machine().run(Stream.concat(Stream.of("iptables", "-w", verb), rule.stream()).toArray(String[]::new)).orFail();
  }
}
