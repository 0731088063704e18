package io.swarmd.interop.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Commands;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moves different kinds of swarms to {@code swarmd}, and one of them back. */
@Timeout(900)
@Tag("on-change")
class TakeOverAndBackTest {

  private static final String WAITING = "trap 'exit 0' TERM; while :; do sleep 1000 & wait; done";

  @BeforeEach
  void enginesCanRun() {
    Machine.needPrograms();
  }

  private static Set<String> createEverywhere(MoveFromDocker swarm, String... names) {
    swarm.engine("m1").docker("service", "create", "-d", "--no-resolve-image", "--name", "all", "--mode", "global",
        EngineImage.NAME, "sh", "-c", WAITING).orFail();
    await("one on each machine").atMost(Swarm.PATIENCE)
        .until(() -> Stream.of(names).allMatch(name -> swarm.engine(name).containers("all").size() == 1));
    return swarm.containers(names);
  }

  @Test
  @Tag("takeover-16")
  @Tag("takeover-19")
  void threeManagersAreMovedAndComeBack() throws IOException {
    String[] names = {"m1", "m2", "m3"};
    try (MoveFromDocker swarm = new MoveFromDocker(MachineSwarm.builder().stockManagers(names))) {
      Set<String> before = createEverywhere(swarm, names);
      Engine last = swarm.machines().anotherEngine(MoveFromDocker.LAST);
      swarm.joinAsLast(last, swarm.address(MoveFromDocker.LAST));
      swarm.demote(last, names);
      last.stop();
      Swarmd taking = swarm.takeOver(last, "swarmd");
      Stream.of(names).forEach(taking.swarm()::awaitReady);
      taking.docker("service", "create", "-d", "--name", "later", "--replicas", "3", EngineImage.NAME, "sh", "-c", WAITING)
          .orFail();
      taking.swarm().awaitRunning("later", 3);
      assertThat(swarm.containers(names)).containsAll(before).hasSize(before.size() + 3);

      taking.stop();
      last.start();
      await("the old swarm again").atMost(Swarm.PATIENCE).until(() ->
          last.docker("node", "promote", names[0], names[1], names[2]).succeeded());
      await("without what came later").atMost(Swarm.PATIENCE).until(() -> swarm.containers(names).equals(before));
      await("managers").atMost(Swarm.PATIENCE).until(() ->
          swarm.engine("m2").docker("node", "ls", "--filter", "role=manager", "-q").text().lines().count() == 4);
    }
  }

  /** The second Engine has its own address on the machine, like an Engine in a container. */
  @Test
  @Tag("takeover-17")
  void oneMachineIsEnough() throws IOException {
    try (MoveFromDocker swarm = new MoveFromDocker(MachineSwarm.builder().stockManagers("m1"))) {
      Set<String> before = createEverywhere(swarm, "m1");
      Machine machine = swarm.engine("m1").machine();
      String forward = "PREROUTING -t nat -p tcp -d " + swarm.address("m1") + " --dport " + Swarmd.PORT
          + " -j DNAT --to-destination 192.0.2.2";
      String forwardOwn = forward.replace("PREROUTING", "OUTPUT");
      run(machine, "ip netns add inner", "ip link add outer0 type veth peer name eth0 netns inner",
          "ip address add 192.0.2.1/24 dev outer0", "ip link set outer0 up", "ip -n inner address add 192.0.2.2/24 dev eth0",
          "ip -n inner link set eth0 up", "ip -n inner link set lo up", "ip -n inner route add default via 192.0.2.1",
          "iptables -t nat -A POSTROUTING -s 192.0.2.0/24 -j MASQUERADE",
          "iptables -t nat -A POSTROUTING -d 192.0.2.2 -j MASQUERADE",
          "iptables -I FORWARD -j ACCEPT", "iptables -A " + forward, "iptables -A " + forwardOwn,
          // Otherwise the machine's first Engine would be considered lost.
          "nsenter --net=/run/netns/inner iptables -A OUTPUT -p tcp --dport 7946 -j REJECT");
      Engine last = swarm.machines().anotherEngine(MoveFromDocker.LAST, machine,
          Stream.concat(Stream.of("nsenter", "--net=/run/netns/inner"), Engine.program().stream()).toList());
      swarm.joinAsLast(last, "0.0.0.0");
      Commands.retryOnConflict(() -> last.docker("node", "demote", idOf(swarm.engine("m1")))).orFail();
      await("one manager").atMost(Swarm.PATIENCE).until(() ->
          last.docker("node", "ls", "--filter", "role=manager", "-q").text().lines().count() == 1);
      swarm.awaitWorker("m1");
      last.stop();
      run(machine, "iptables -D " + forward, "iptables -D " + forwardOwn);
      Swarmd taking = swarm.takeOver(last, "swarmd");
      taking.swarm().awaitReady("m1");
      taking.docker("service", "update", "-d", "--label-add", "a=b", "all").orFail();
      assertThat(swarm.containers("m1")).isEqualTo(before);
      assertThat(Files.readAllLines(swarm.engine("m1").log()))
          .filteredOn(line -> line.contains("is the new incarnation of")).isEmpty();
    }
  }

  private static String idOf(Engine engine) {
    return engine.docker("info", "-f", "{{.Swarm.NodeID}}").orFail();
  }

  private static void run(Machine machine, String... lines) {
    List.of(lines).forEach(line -> machine.run(line.split(" ")).orFail());
  }
}
