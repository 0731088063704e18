package io.swarmd.swarmctl.provision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.swarmctl.connection.KnownSwarm.Member;
import io.swarmd.swarmctl.provision.RunningServices.Count;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MaintenanceRulesTest {

  private static final List<ServerPackage> PACKAGES = Stream.of("amd64", "arm64")
      .map(architecture -> new ServerPackage(Path.of(architecture), "0.6.10", architecture, 1, "")).toList();

  /** @param roles for the nodes 0, 1...: Leader, Manager, Unreachable manager or Worker */
  private static SwarmFacts swarm(String roles) {
    return new SwarmFacts(Cluster.newBuilder().setId("ours").build(), IntStream.range(0, roles.length()).mapToObj(number -> {
      char role = roles.charAt(number);
      Node.Builder node = Node.newBuilder().setId("" + number);
      node.getStatusBuilder().setState(NodeStatus.State.READY);
      if (role != 'W') {
        node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
        node.getManagerStatusBuilder().setLeader(role == 'L')
            .setReachability(role == 'U' ? RaftMemberStatus.Reachability.UNREACHABLE : RaftMemberStatus.Reachability.REACHABLE);
      }
      return node.build();
    }).toList());
  }

  @Test
  void aBrokenNodeComesFirstAndTheLeaderLast() {
    assertThat(new RestartRules(swarm("LWMUM")).order(List.of("0", "1", "2", "3"))).extracting(Node::getId)
        .containsExactly("3", "2", "1", "0");
  }

  @ParameterizedTest
  @CsvSource({"L, false, true", "ML, false, true", "WL, false, false", "MLM, false, false", "MLU, true, false",
      "ULM, false, false", "WLMU, false, false", "MLMU, true, false", "MLMMU, false, false", "MLMUU, true, false"})
  void theQuorumDecidesWhetherTheFirstMayStop(String roles, boolean isRisky, boolean pauses) {
    RestartRules rules = new RestartRules(swarm(roles));
    assertThat(rules.quorumRisk("0").isPresent()).isEqualTo(isRisky);
    assertThat(rules.pause(List.of("0")).isPresent()).isEqualTo(pauses);
  }

  private static String packageFor(String facts) {
    return ClusterUpgrade.packageFor(PlannerTest.machine(1, "deb=yes;" + facts), "0.6.10", PACKAGES)
        .map(ServerPackage::architecture).orElse("none");
  }

  @ParameterizedTest
  @CsvSource({"version=0.5.99, amd64", "version=0.6.9;architecture=arm64, arm64", "version=0.6.10, none", "version=, amd64"})
  void eachMachineGetsItsPackage(String facts, String expected) {
    assertThat(packageFor(facts)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"version=0.7.1, which is newer", "architecture=riscv64, VERSION_riscv64.deb", "deb=, by hand", "free-mib=9, 9 MiB"})
  void aMachineThatCannotBeUpgradedIsRefused(String facts, String expected) {
    assertThatThrownBy(() -> packageFor(facts)).hasMessageContaining(expected);
  }

  private static Count count(long running, long desired, boolean isGlobal) {
    return new Count(running, desired, isGlobal, Set.of());
  }

  @Test
  void aRebootNoteCountsForAnHourAfterTheBootThatItNames() {
    String note = "unfinished-reboot=first;";
    assertThat(Stream.of("recent-note=reboot;boot=second", "recent-note=reboot;boot=first", "boot=second"))
        .map(facts -> PlannerTest.machine(1, note + facts).wasRebooted()).containsExactly(true, false, false);
  }

  @Test
  void onlyLostTasksAreAwaited() {
    RunningServices before = new RunningServices(Map.of("lost", count(2, 2, false), "broken", count(1, 2, false),
        "scaled", count(3, 3, false), "global", count(3, 3, true)));
    RunningServices now = new RunningServices(Map.of("lost", count(1, 2, false), "broken", count(0, 2, false),
        "scaled", count(1, 1, false), "global", count(2, 2, true), "new", count(0, 1, false)));
    assertThat(now.worseThan(before.complete(), 0)).containsExactlyInAnyOrder("lost", "global");
    assertThat(now.worseThan(before.complete(), 1)).as("a worker is off").containsExactly("lost");
  }

  @Test
  void aContextKeepsTheNewestAddressOfEachNodeAndManagersFirst() {
    assertThat(swarm("WLM").known(List.of(new Member("0", "a"), new Member("1", "b"), new Member("1", "old"),
        new Member("2", "a"), new Member("removed", "c"))).members()).containsExactly(new Member("1", "b"), new Member("0", "a"));
  }
}
