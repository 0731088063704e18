package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Output;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Containers can use their networks from the start, however many start at once. */
@Tag("soak")
@Timeout(1800)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class ManyContainersStartTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(25);
  /**
   * If virtual IPs did not work yet, the kernel would retry the connection after one second, and the call would fail after
   * three.
   */
  private static final String CONNECT_AT_ONCE = "exec 3<> /dev/tcp/catalog/8080";

  private final MachineSwarm machines;

  ManyContainersStartTest(Shop shop) {
    this.machines = shop.machines();
  }

  /** Also after a failure, as they would keep later tests from removing the shop's network. */
  @AfterEach
  void removeServices() {
    await("the services are removed").atMost(Swarm.PATIENCE).until(() -> {
      machines.running().docker("service", "rm", "starts", "crowd");
      Output listed = machines.running().docker("service", "ls", "-q", "-f", "name=starts", "-f", "name=crowd");
      return listed.succeeded() && listed.text().isBlank();
    });
  }

  @Test
  @Tag("containers-1")
  void theFirstProcessReachesAServiceAtOnce() {
    machines.running().docker("service", "create", "-d", "--name", "starts", "--mode", "replicated-job", "--replicas", "200",
        "--max-concurrent", "6", "--network", "shop_back", "--restart-condition", "none", "--no-resolve-image",
        PythonImage.NAME, "bash", "-c", CONNECT_AT_ONCE).orFail();
    await("200 starts").atMost(TIMEOUT).pollInterval(Duration.ofSeconds(3)).untilAsserted(() ->
        assertThat(machines.swarm().tasks("starts")).hasSize(200)
            .allMatch(task -> task.getStatus().getState().getNumber() > TaskState.RUNNING.getNumber()));
    assertThat(machines.swarm().tasks("starts"))
        .allSatisfy(task -> assertThat(task.getStatus().getState()).isEqualTo(TaskState.COMPLETE));
  }

  @Test
  @Tag("containers-2")
  void fiftyThatStartTogetherHaveAddressesOfTheirOwn() {
    machines.running().docker("service", "create", "-d", "--name", "crowd", "--replicas", "50", "--network", "shop_back",
        "--no-resolve-image", PythonImage.NAME, "bash", "-c", CONNECT_AT_ONCE + " && exec sleep 3600").orFail();
    await("50 run").atMost(TIMEOUT).pollInterval(Duration.ofSeconds(3))
        .until(() -> machines.swarm().running("crowd").size() == 50);
    assertThat(machines.swarm().tasks("crowd")).as("none failed").hasSize(50);
    Set<String> given = new HashSet<>();
    for (Task task : machines.swarm().running("crowd")) {
      given.add(task.getNetworks(0).getAddresses(0).replaceAll("/.*", ""));
    }
    Set<String> addresses = new HashSet<>();
    Set<String> hardware = new HashSet<>();
    for (Swarmd node : machines.nodes()) {
      for (String container : machines.engineOf(node).containers("crowd")) {
        String[] own = machines.engineOf(node).docker("inspect", "-f",
            "{{range .NetworkSettings.Networks}}{{.IPAddress}} {{.MacAddress}}{{end}}", container).orFail().split(" ");
        addresses.add(own[0]);
        hardware.add(own[1]);
      }
    }
    assertThat(addresses).hasSize(50).isEqualTo(given);
    assertThat(hardware).hasSize(50);
  }
}
