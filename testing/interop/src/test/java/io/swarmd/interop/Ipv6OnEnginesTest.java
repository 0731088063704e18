package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A network with IPv6 on Docker Engines, which support IPv6 only within a machine. */
@Timeout(400)
@ExtendWith(SharedSwarm.class)
@ResourceLock(SharedSwarm.OURS)
class Ipv6OnEnginesTest {

  private static final String SERVE = "use IO::Socket::IP; my $server = IO::Socket::IP->new(LocalHost => '::', "
      + "LocalPort => 80, V6Only => 0, Listen => 9) or die $@; while (my $caller = $server->accept) { print $caller "
      + "`hostname`; close $caller }";

  private final MachineSwarm engines;
  private final Swarm swarm;

  Ipv6OnEnginesTest(MachineSwarm engines) {
    this.engines = engines;
    this.swarm = engines.swarm();
  }

  @AfterEach
  void removeServices() {
    swarm.removeAll();
  }

  private static String bare(String address) {
    return address.replaceAll("/.*", "");
  }

  /** The IPv6 addresses of an Engine's tasks, as the Engine reports them. */
  private static List<String> shown(Engine engine) {
    return engine.containers("web").stream().map(container -> engine.docker("inspect", "-f",
        "{{.NetworkSettings.Networks.six.GlobalIPv6Address}}", container).orFail()).toList();
  }

  @Test
  void tasksRunAndReachEachOtherWhereTheyCan() {
    Swarmd manager = engines.running();
    manager.docker("network", "create", "--driver", "overlay", "--attachable", "--ipv6", "--subnet", "fd00:6::/64",
        "six").orFail();
    assertThat(manager.docker("service", "create", "--detach", "--no-resolve-image", "--name", "web", "--network", "six",
        "--endpoint-mode", "dnsrr", "--replicas", "3", EngineImage.NAME, "perl", "-e", SERVE).orFail()).contains("network "
            + "six: tasks on Docker Engines reach those of other machines by IPv4 only");
    List<Task> tasks = swarm.awaitRunning("web", 3);
    // Each Engine also assigns an address to itself, the same on all.
    assertThat(tasks).extracting(task -> task.getNetworks(0).getAddresses(1))
        .containsExactlyInAnyOrder("fd00:6::3/64", "fd00:6::4/64", "fd00:6::5/64");
    Set<String> shown = new HashSet<>();
    for (Engine engine : engines.stockNodes()) {
      List<String> containers = engine.containers("web");
      List<String> here = shown(engine);
      shown.addAll(here);
      here.forEach(address -> containers.forEach(container -> await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(engine.in(container, "ask " + address + " 80").text().strip()).matches("[0-9a-f]{12}"))));
    }
    assertThat(shown).hasSize(3).isEqualTo(new HashSet<>(tasks.stream()
        .map(task -> bare(task.getNetworks(0).getAddresses(1))).toList()));
    Engine engine = engines.engine("engine2");
    engine.docker("run", "-d", "--name", "guest", "--network", "six", "--ip6", "fd00:6::77", EngineImage.NAME, "sleep",
        "1000").orFail();
    assertThat(engine.docker("inspect", "-f", "{{.NetworkSettings.Networks.six.GlobalIPv6Address}}", "guest").orFail())
        .isEqualTo("fd00:6::77");
    assertThat(engine.in("guest", "ask " + shown(engine).getFirst() + " 80").orFail()).matches("[0-9a-f]{12}");
    engine.docker("rm", "-f", "guest").orFail();
    swarm.removeAll();
    manager.docker("network", "rm", "six").orFail();
  }
}
