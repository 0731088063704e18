package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.stack.Shop;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Management tools that mount Docker's socket. They make the same calls as widely used ones. */
@Timeout(400)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
@Tag("on-change")
class CommunityStackTest {

  private static final String NAME = "community";

  private final MachineSwarm machines;

  CommunityStackTest(Shop shop) {
    this.machines = shop.machines();
  }

  @Test
  void agentsProxiesAndTimersFindTheSwarmBehindDockersSocket() throws URISyntaxException {
    Swarmd manager = machines.running();
    Path compose = Path.of(CommunityStackTest.class.getResource("/community/compose.yml").toURI());
    manager.machine().run("env", "IMAGE=" + PythonImage.NAME, "docker", "-H", manager.dockerHost(), "stack", "deploy",
        "--detach=true", "--resolve-image=never", "-c", compose.toString(), NAME).orFail();
    try {
      awaitLines("agent", "agents on " + machines.nodes().size() + " nodes");
      awaitLines("proxy", "virtual address 200", "task on m\\d 200");
      awaitLines("timer", "run 1", "run 2");
      assertThat(machines.engineOf(manager).docker("inspect", "--format", "{{range .Mounts}}{{.Source}} {{end}}",
          machines.engineOf(manager).container(NAME + "_agent").orElseThrow()).orFail())
          .contains(manager.dockerHost().replace("unix://", ""));
    } finally {
      manager.docker("stack", "rm", NAME).orFail();
      List.of("agent", "proxy", "timer", "page", "job").forEach(service -> machines.swarm().remove(NAME + "_" + service));
    }
  }

  private void awaitLines(String service, String... patterns) {
    await(service).atMost(Swarm.PATIENCE).untilAsserted(() -> {
      List<String> lines = machines.running().docker("service", "logs", "--raw", NAME + "_" + service).text().lines().toList();
      for (String pattern : patterns) {
        assertThat(lines).anyMatch(line -> line.matches(pattern));
      }
    });
  }
}
