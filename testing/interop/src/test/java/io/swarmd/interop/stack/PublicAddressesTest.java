package io.swarmd.interop.stack;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.model.release.Release;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import io.swarmd.testtools.program.ReleasedBuild;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three servers with public addresses (docs/reference/data-plane.md, 7). */
@Timeout(600)
class PublicAddressesTest {

  private static final int VXLAN = 4789;
  private static final int TUNNEL = 51_820;

  @BeforeEach
  void needPrograms() {
    Machine.needPrograms();
    Tools.need("wireguard-go", "tcpdump");
  }

  private static MachineSwarm start(BuiltProgram program) throws Exception {
    return MachineSwarm.builder().managers(1).workers(2).program(program).flags("--live-restore").network(directory -> {
      Lan lan = Lan.withPublicAddresses(directory);
      lan.count(VXLAN);
      return lan;
    }).start();
  }

  @Test
  @Tag("encrypted-networks-31")
  void newSwarmNeverSendsClearText() throws Exception {
    try (MachineSwarm machines = start(new BuiltProgram("swarmd"))) {
      Eavesdropper eavesdropper = new Eavesdropper(machines);

      new SteadyCalls(machines).assertNoneFailed();

      assertThat(eavesdropper.hasRead(SteadyCalls.PAYLOAD)).isFalse();
      assertThat(machines.lan().counted()).as("VXLAN packets since the machines started").isZero();
      assertThat(status(machines)).doesNotContain("Unencrypted");
      // Without the options of TCP, as ss shows it.
      assertThat(machines.running().machine().run("bash", "-c",
          "for task in /run/netns/swarmd-*-t-*; do nsenter --net=$task ss -Hti; done").orFail()).contains(" mss:1318 ");
      awaitClearTextRefused(machines);
    }
  }

  @Test
  @Tag("soak")
  @Tag("encrypted-networks-32")
  void upgradeEncryptsOnceThePortIsOpen() throws Exception {
    try (MachineSwarm machines = start(ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd"))) {
      machines.heartbeat("60s");
      SteadyCalls calls = new SteadyCalls(machines);
      // Two nodes switch during the upgrade, and the third one later.
      Swarmd closed = machines.nodes().getLast();
      closePort(closed);
      assertThat(new Eavesdropper(machines).hasRead(SteadyCalls.PAYLOAD)).isTrue();

      for (Swarmd node : machines.nodes()) {
        node.upgrade();
        restart(node);
        calls.assertNoneFailed();
      }
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(status(machines))
          .contains("m1 and m3: Unencrypted", "m2 and m3: Unencrypted", "open UDP port 51820").doesNotContain("m1 and m2"));
      restart(closed);
      calls.assertNoneFailed();

      closed.machine().run("nft", "delete table inet provider").orFail();
      awaitClearTextRefused(machines);
      calls.assertNoneFailed();
      int inClear = machines.lan().counted();
      assertThat(new Eavesdropper(machines).hasRead(SteadyCalls.PAYLOAD)).isFalse();
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(status(machines)).doesNotContain("Unencrypted"));
      restart(closed);
      calls.assertNoneFailed();

      closePort(closed);
      restart(closed);
      await().atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(status(machines)).contains("overlay traffic is lost; check that UDP port 51820"));
      assertThat(machines.lan().counted()).as("VXLAN packets").isEqualTo(inClear);
    }
  }

  /** Waits until all pairs have switched, and each node's filter lists no sender but the node itself. */
  private static void awaitClearTextRefused(MachineSwarm machines) {
    for (Swarmd node : machines.nodes()) {
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
        assertThat(Files.readAllLines(node.state().resolve("worker/encrypted-peers"))).hasSize(2)
            .allMatch(line -> line.endsWith(" BOTH_ENCRYPTED"));
        String rules = node.machine().run("nft", "list chain ip swarmd_vxlan arriving").orFail();
        assertThat(machines.nodes()).filteredOn(sender -> rules.contains(machines.ipv4(sender.machine()))).containsExactly(node);
      });
    }
  }

  private static void closePort(Swarmd node) {
    node.machine().run("nft", "add table inet provider; add chain inet provider input { type filter hook input priority 0; }; "
        + "add rule inet provider input udp dport " + TUNNEL + " drop").orFail();
  }

  private static void restart(Swarmd node) throws Exception {
    node.stop();
    int before = Files.readString(node.log()).length();
    node.start();
    await("the restart").atMost(Swarm.PATIENCE)
        .until(() -> Files.readString(node.log()).indexOf("registered with a manager", before) >= 0);
  }

  private static String status(MachineSwarm machines) {
    return machines.swarm().swarmctl().run("status").text();
  }
}
