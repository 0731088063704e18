package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Debian's HAProxy in front of Docker's socket, configured like docker-socket-proxy: clients may read but not change anything.
 */
@Timeout(400)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
@Tag("on-change")
class CommunityGuardTest {

  private static final String GUARDED = "tcp://127.0.0.1:2375";

  private final MachineSwarm machines;
  private final Swarmd manager;

  CommunityGuardTest(Shop shop) {
    this.machines = shop.machines();
    this.manager = machines.running();
  }

  private Output guarded(String line) {
    List<String> words = new ArrayList<>(List.of("docker", "-H", GUARDED));
    words.addAll(List.of(line.split(" ")));
    return manager.machine().run(words.toArray(String[]::new));
  }

  @Test
  void programsSeeTheSwarmAndChangeNothing() throws IOException {
    assumeTrue(Files.isExecutable(Path.of("/usr/sbin/haproxy")), "no HAProxy");
    Path eventLog = Files.createDirectories(machines.directory().resolve("guard")).resolve("events");
    Path configuration = Files.writeString(eventLog.resolveSibling("haproxy.cfg"), Files.readString(
        CommunityImages.file("haproxy.cfg")).replace("SOCKET", manager.dockerHost().replace("unix://", "")));
    Daemon proxy = manager.machine().daemon(eventLog.resolveSibling("log"),
        List.of("/usr/sbin/haproxy", "-db", "-f", configuration.toString()));
    try {
      await("the proxy").atMost(Swarm.PATIENCE).until(() -> guarded("version").succeeded());
      assertThat(guarded("node ls --format {{.Hostname}}").orFail().lines()).containsExactlyInAnyOrder("m1", "m2", "m3");
      assertThat(guarded("service ps " + Shop.service("store") + " --format {{.CurrentState}}").orFail()).contains("Running");
      receivesEvents(eventLog);
      assertThat(guarded("service rm " + Shop.service("store")).text()).contains("403");
      assertThat(guarded("secret ls").text()).contains("403");
    } finally {
      proxy.kill();
    }
  }

  private void receivesEvents(Path eventLog) {
    Daemon events = manager.machine().daemon(eventLog, List.of("docker", "-H", GUARDED, "events", "--filter", "type=network",
        "--filter", "scope=swarm", "--format", "{{.Action}} {{.Actor.Attributes.name}}"));
    try {
      await("events").atMost(Swarm.PATIENCE).untilAsserted(() -> {
        manager.docker("network", "create", "--driver", "overlay", "seen").orFail();
        manager.docker("network", "rm", "seen").orFail();
        assertThat(Files.readAllLines(eventLog)).contains("create seen", "remove seen");
      });
    } finally {
      events.kill();
    }
  }
}
