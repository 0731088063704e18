package io.swarmd.network;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.NodeDescription;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.NetworkNamespace;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes behind routers with NAT. Nodes 1 to 3 are on the common network, so that all others reach them. Most tests only wait. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("longer")
class SitesTest extends TunnelMachines {

  private Site site(int number) {
    return new Site(machines, number);
  }

  @Test
  @Tag("encrypted-networks-6")
  void aNodeBehindARouterReachesOthersAndIsReached() throws Exception {
    node(1);
    node(11, site(101));
    NetworkNamespace there = run(5, 11, PLAIN);
    NetworkNamespace here = run(6, 1, PLAIN);

    awaitResponse(here, PLAIN, 5);
    awaitResponse(there, PLAIN, 6);

    assertThat(machines.clearPackets()).as("plain networks are encrypted between sites").isZero();
  }

  @Test
  @Tag("encrypted-networks-7")
  void nodesBehindOneRouterReachEachOtherDirectly() throws Exception {
    Site site = site(101);
    node(11, site);
    node(12, site);
    NetworkNamespace one = run(5, 11, ENCRYPTED);
    run(6, 12, ENCRYPTED);
    site.connect(false);

    awaitResponse(one, ENCRYPTED, 6);
  }

  @Test
  @Tag("encrypted-networks-8")
  @Tag("encrypted-networks-9")
  void nodesBehindDifferentRoutersUseARelayAndAnotherOnceItFails() throws Exception {
    node(1);
    node(2);
    managers.relays(1, 2);
    node(11, site(101));
    node(12, site(102));
    NetworkNamespace one = run(5, 11, ENCRYPTED);
    NetworkNamespace other = run(6, 12, ENCRYPTED);
    awaitResponse(one, ENCRYPTED, 6);
    awaitResponse(other, ENCRYPTED, 5);

    for (int relay = 1; relay <= 2; relay++) {
      managers.down(relay, true);
      machines.disconnect(Machines.address(relay));
      awaitResponse(one, ENCRYPTED, 6, Duration.ofSeconds(5));
      awaitResponse(other, ENCRYPTED, 5, Duration.ofSeconds(5));
      machines.heal();
      managers.down(relay, false);
    }
  }

  /** The relay still reaches the managers, so they do not know that packets are dropped. */
  @Test
  void aRelayThatOneEndDoesNotReachIsReplacedAtBoth() throws Exception {
    node(1);
    node(2);
    managers.relays(1, 2);
    Site first = site(101);
    node(11, first);
    node(12, site(102));
    NetworkNamespace one = run(5, 11, ENCRYPTED);
    run(6, 12, ENCRYPTED);
    awaitResponse(one, ENCRYPTED, 6);

    for (int relay = 1; relay <= 2; relay++) {
      machines.cut(first.outside(), Machines.address(relay));
      awaitResponse(one, ENCRYPTED, 6);
      machines.heal();
    }
  }

  @Test
  @Tag("encrypted-networks-10")
  void aRouterThatMovesThePortInterruptsForOneKeepaliveAtMost() throws Exception {
    node(1);
    Site site = site(101);
    node(11, site);
    run(5, 11, ENCRYPTED);
    NetworkNamespace caller = run(6, 1, ENCRYPTED);
    awaitResponse(caller, ENCRYPTED, 5);

    site.movePorts();

    awaitResponse(caller, ENCRYPTED, 5, Duration.ofSeconds(30));
  }

  @Test
  @Tag("encrypted-networks-11")
  void aRouterThatChoosesPortsAtRandomMakesNoDifference() throws Exception {
    node(1);
    managers.relays(1);
    Site site = site(101);
    site.choosePortsAtRandom();
    node(11, site);
    node(12, site(102));
    NetworkNamespace one = run(5, 11, ENCRYPTED);
    NetworkNamespace other = run(6, 12, ENCRYPTED);
    NetworkNamespace open = run(7, 1, ENCRYPTED);

    awaitResponse(one, ENCRYPTED, 6);
    awaitResponse(other, ENCRYPTED, 5);
    awaitResponse(open, ENCRYPTED, 5);
  }

  @Test
  void aSiteThatWasCutOffIsBackAtOnce() throws Exception {
    node(1);
    managers.relays(1);
    Site site = site(101);
    node(11, site);
    node(12, site(102));
    NetworkNamespace one = run(5, 11, ENCRYPTED);
    run(6, 12, ENCRYPTED);
    awaitResponse(one, ENCRYPTED, 6);
    try (Pings pings = new Pings(one, ENCRYPTED, 6)) {
      site.connect(false);
      await().atMost(FAILOVER_TIME.plus(WAIT_TIMEOUT)).until(() -> !unreachable(11).isEmpty());
      site.connect(true);
      pings.begin();
      pings.awaitMore(10);
      assertInterruptedLessThan(pings, Duration.ofSeconds(15));
    }
  }

  private List<String> unreachable(int node) {
    return nodes.get(node).describe(NodeDescription.getDefaultInstance()).getTunnel().getUnreachableNodeIdsList();
  }

  @Test
  @Tag("encrypted-networks-12")
  void aMachineThatRestartsIsFoundAgainByThoseBehindRouters() throws Exception {
    node(1);
    node(11, site(101));
    NetworkNamespace caller = run(5, 11, ENCRYPTED);
    run(6, 1, ENCRYPTED);
    awaitResponse(caller, ENCRYPTED, 6);

    reboot(1);
    NetworkNamespace again = run(7, 1, ENCRYPTED);

    awaitResponse(again, ENCRYPTED, 5, Duration.ofSeconds(10));
  }

  @Test
  @Tag("encrypted-networks-13")
  void aRestartKeepsTheRelay() throws Exception {
    node(1);
    node(2);
    managers.relays(1);
    node(3);
    NetworkNamespace one = run(5, 2, ENCRYPTED);
    run(6, 3, ENCRYPTED);
    machines.cut(Machines.address(2), Machines.address(3));
    awaitResponse(one, ENCRYPTED, 6);

    try (Pings pings = new Pings(one, ENCRYPTED, 6)) {
      pings.awaitMore(10);
      restart(2);
      restart(3);
      pings.awaitMore(100);
      assertInterruptedLessThan(pings, Duration.ofSeconds(1));
    }
  }

  /** The machines use a large MTU, but the internet drops such packets. */
  @Test
  void fragmentsLargePacketsToOtherSites() throws Exception {
    for (int number = 1; number <= 2; number++) {
      Kernel machine = machines.plugIn(number);
      machines.raiseMtu(number, machine, Provider.MAX_MTU);
      node(number, machine, Machines.address(number), Machines.address(number), "");
    }
    Site site = site(101);
    site.raiseMtu(1500);
    node(11, site);
    NetworkNamespace near = run(5, 1, PLAIN);
    NetworkNamespace neighbour = run(6, 2, PLAIN);
    NetworkNamespace far = run(7, 11, PLAIN);
    awaitResponse(near, PLAIN, 7);

    assertThat(transfer(near, neighbour, address(PLAIN, 6), 3_000_000)).isEqualTo(3_000_000);
    assertThat(transfer(near, far, address(PLAIN, 7), 3_000_000)).isEqualTo(3_000_000);
    assertThat(transfer(far, near, address(PLAIN, 5), 3_000_000)).isEqualTo(3_000_000);
  }

  @Test
  void aForwardedPortMakesARelayUnnecessary() throws Exception {
    Site site = site(101);
    site.forward(7000, 11);
    node(11, site.plugIn(11), site.inside(11), site.outside(), site.outside() + ":7000");
    node(12, site(102));
    NetworkNamespace one = run(5, 11, ENCRYPTED);
    run(6, 12, ENCRYPTED);

    awaitResponse(one, ENCRYPTED, 6);
  }
}
