package io.swarmd.swarmctl.provision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.swarmctl.connection.SshTarget;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlannerTest {

  private static final ServerPackage DEB = new ServerPackage(Path.of("new.deb"), "0.95.10", "amd64", 1, "");
  private static final OptionalInt DEFAULT = OptionalInt.empty();

  private SwarmFacts swarm = SwarmFacts.NONE;
  private List<String> advertised = List.of();

  /** @param changes as "key=value,value;key="; "member=SWARM" stands for a certificate, which is a manager's on m1 */
  static MachineFacts machine(int number, String changes) {
    Map<String, List<String>> values = new HashMap<>();
    String bare = "identity=#;hostname=m#;user=root;architecture=amd64;distribution=debian 13;systemd=yes;missing=docker.io;"
        + "address=eth0 198.51.100.#/24;ssh-address=198.51.100.#;";
    Stream.of((bare + changes).replace("#", "" + number).split(";")).map(fact -> fact.split("=", 2))
        .forEach(fact -> values.compute(fact[0], (_, _) -> fact[1].isEmpty() ? null : List.of(fact[1].split(","))));
    Replies found = new Replies(values);
    return new MachineFacts(SshTarget.parse("m" + number), found,
        found.all("member").stream().findFirst().map(id -> new Membership(id, "n" + number, number == 1)));
  }

  private static MachineFacts member(int number, String changes) {
    return machine(number, "member=ours;state=active;" + changes);
  }

  private void swarmOf(int managers, int nodes) {
    swarm = new SwarmFacts(Cluster.newBuilder().setId("ours").build(), IntStream.rangeClosed(1, nodes).mapToObj(number -> {
      Node.Builder node = Node.newBuilder().setId("n" + number);
      node.getSpecBuilder().setDesiredRole(number <= managers ? NodeRole.MANAGER : NodeRole.WORKER);
      node.getDescriptionBuilder().setHostname("m" + number);
      node.getStatusBuilder().setAddr("198.51.100." + number);
      return node.build();
    }).toList());
  }

  private Planner planner(MachineFacts... machines) {
    return new Planner(List.of(machines), swarm, List.of(DEB),
        AddressChoice.parse(advertised, Stream.of(machines).map(MachineFacts::target).toList()));
  }

  private static String roles(Plan plan) {
    return plan.machines().stream().map(machine -> machine.role().name()).collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource({"1, MANAGER", "2, MANAGER WORKER", "4, MANAGER TO_PROMOTE TO_PROMOTE WORKER"})
  void theFirstOneOrThreeBecomeManagers(int count, String expected) {
    MachineFacts[] machines = IntStream.rangeClosed(1, count).mapToObj(at -> machine(at, "")).toArray(MachineFacts[]::new);
    assertThat(roles(planner(machines).create(DEFAULT))).isEqualTo(expected);
    assertThatThrownBy(() -> planner(machines).create(OptionalInt.of(5))).hasMessageEndingWith("at most " + count);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      member=other                       | is in another swarm (other)
      member=other;state=locked          | is in another swarm
      member=other;unfinished=join ours  | is in another swarm
      state=pending                      | is in another swarm
      state=pending;unfinished=join else | is in another swarm
      member=ours;state=error            | was removed from this swarm
      docker-swarm=yes                   | its Docker Engine is in a swarm
      custom-start=yes                   | its swarmd runs outside systemd
      identity=2                         | is the same machine as m2
      hostname=M2                        | has the host name M2, as does m2
      hostname=m1                        | has the host name m1, as does node n1
      architecture=arm64                 | needs swarmd_VERSION_arm64.deb
      distribution=debian 9              | runs debian 9, but
      distribution=fedora 42             | runs fedora 42, but
      free-mib=9000,1149                 | has 1149 MiB free in /usr or /var, but the installation needs 1150
      free-mib=649;missing=              | has 649 MiB free in /usr or /var, but the installation needs 650
      snap-docker=yes                    | has Docker as a snap
      systemd=                           | does not run systemd
      address=docker0 172.17.0.1/16      | has no address
      address=eth0 198.51.100.2/24       | another machine also has the address""")
  void oneUnsuitableMachineStopsAll(String facts, String problem) {
    swarmOf(1, 1);
    assertThatThrownBy(() -> planner(machine(2, ""), machine(3, facts)).add(DEFAULT)).hasMessageStartingWith("m3: " + problem);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      distribution=ubuntu 24.04                             | install docker.io, swarmd; join
      missing=;version=0.95.9                               | install swarmd (replaces 0.95.9); join
      missing=;version=0.100.1                              | join
      missing=;version=0.100.1;free-mib=1                   | join
      free-mib=1150,-                                       | install docker.io, swarmd; join
      missing=restic;version=0.95.1;distribution=rhel 9     | join
      missing=;version=0.95.10;user=pat;firewall=ufw        | add pat to the group docker; allow the nodes in ufw; join
      missing=;version=0.95.10;user=pat;docker-group=ann,pat | join
      missing=;version=0.96;state=error;unfinished=join ours | repeat the unfinished join""")
  void plansOnlyWhatIsMissing(String facts, String changes) {
    swarmOf(1, 1);
    assertThat(String.join("; ", planner(machine(2, facts)).add(DEFAULT).machines().getFirst().changes(Founding.CREATE)))
        .isEqualTo(changes);
  }

  @Test
  void createContinuesOnlyItsOwnSwarm() {
    MachineFacts founder = member(1, "unfinished=create n1");
    assertThat(Planner.existingManager(List.of(machine(2, ""), founder))).contains(founder);
    assertThat(Planner.existingManager(List.of(member(2, ""), member(1, "")))).contains(member(1, ""));
    assertThat(Planner.existingManager(List.of(machine(2, ""), member(1, "")))).isEmpty();
    assertThat(Planner.existingManager(List.of(machine(2, ""), member(1, "unfinished=create earlier")))).isEmpty();
    swarmOf(1, 2);
    assertThatThrownBy(() -> planner(machine(3, ""), member(1, "unfinished=create")).create(DEFAULT))
        .hasMessageStartingWith("m1: is in another swarm");
  }

  @Test
  void createAfterReinstallationSuggestsNodeAdd() {
    assertThatThrownBy(() -> planner(machine(3, ""), member(2, ""), member(1, "")).create(DEFAULT))
        .hasMessageStartingWith("m2: is in another swarm (ours): extend that one with 'swarmctl -H ssh://m1 node add m3'")
        .hasMessageNotContaining("leave");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      1 | first run 'swarmctl node rm n2'. Otherwise, run 'hostnamectl
      2 | first run 'swarmctl node demote n2' and 'swarmctl node rm n2', then add it with --managers 2. Otherwise""")
  void explainsHowToReplaceNodeThatIsDown(int managers, String advice) {
    swarmOf(managers, 2);
    Node.Builder down = swarm.nodes().getLast().toBuilder();
    down.getStatusBuilder().setState(NodeStatus.State.DOWN);
    swarm = new SwarmFacts(swarm.cluster(), List.of(swarm.nodes().getFirst(), down.build()));

    assertThatThrownBy(() -> planner(machine(2, "")).add(DEFAULT)).hasMessageContainingAll("node n2, which is down", advice);
  }

  @Test
  void explainsHowToReplaceNodeThatIsNotDownYet() {
    swarmOf(3, 3);
    assertThatThrownBy(() -> planner(machine(3, "")).add(DEFAULT))
        .hasMessageContainingAll("wait until 'swarmctl node ls' shows it as down", "node demote n3", "--managers 3");
  }

  @Test
  void anotherOrderKeepsTheNumberOfManagers() {
    swarmOf(2, 3);
    assertThat(roles(planner(machine(4, ""), member(3, ""), member(2, ""), member(1, "unfinished=create n1")).create(DEFAULT)))
        .isEqualTo("TO_PROMOTE WORKER MANAGER MANAGER");
  }

  @Test
  void aFinishedSwarmIsLeftAlone() {
    swarmOf(1, 3);
    assertThat(planner(member(1, "version=0.4"), member(2, "firewall=ufw"), member(3, "")).create(DEFAULT).changesMachines())
        .isFalse();
  }

  @Test
  void aNodeThatHasConnectedIsNeverReset() {
    swarmOf(1, 2);
    assertThat(planner(member(2, "state=error;unfinished=join ours")).add(DEFAULT).changesMachines()).isFalse();
    assertThatThrownBy(() -> planner(member(2, "state=;unfinished=join ours")).add(DEFAULT)).hasMessageContaining("is stopped");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      address=eth0 198.51.100.#/24,eth0 10.19.0.#/16,eth1 10.1.0.#/20   |                | 10.1.0.1
      address=eth1 10.#.0.5/24,eth0 198.51.100.#/24                     |                | 198.51.100.1
      address=eth0 10.0.2.15/24,eth1 192.0.2.#/24;ssh-address=10.0.2.15 |                | 192.0.2.1
      address=eth0 2001:db8::#/64                                       |                | 2001:db8::1
      address=eth0 198.51.100.#/24,tun0 10.8.0.#                        | tun0           | 10.8.0.1
      address=eth0 198.51.100.#/24,eth1 10.1.0.#/32                     | 10.1.0.0/16    | 10.1.0.1
      address=eth0 10.1.0.#/24                                          | m1=203.0.113.7 | 203.0.113.7""")
  void choosesTheAddress(String facts, String flag, String address) {
    advertised = Stream.ofNullable(flag).toList();
    assertThat(planner(machine(1, facts), machine(2, facts)).create(DEFAULT).machines().getFirst().address())
        .hasToString(address);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      2 | /32;route=eth0 default,eth1 10.0.0.0/16,eth1 10.0.0.254 | 10.0.0.1
      1 | /32;route=eth1 10.0.0.0/16                              | 10.0.0.1
      1 | /20                                                     | 10.0.0.1
      1 | /32                                                     | 198.51.100.1
      2 | /32;route=eth0 10.0.0.0/16,eth1 0.0.0.0/1               | 198.51.100.1""")
  void usesARoutedPrivateNetwork(int count, String facts, String address) {
    Plan plan = planner(IntStream.rangeClosed(1, count)
        .mapToObj(at -> machine(at, "firewall=ufw;address=eth0 198.51.100.#/32,eth1 10.0.0.#" + facts))
        .toArray(MachineFacts[]::new)).create(DEFAULT);

    assertThat(plan.machines().getFirst().address()).hasToString(address);
    assertThat(plan.warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"10.9.0.0", "10.9.0.0/24", "fd00::/16", "0.0.0.0/0"})
  void rejectsUnusablePools(String pool) {
    assertThatThrownBy(() -> AddressPools.parse(List.of(pool))).hasMessageContaining("--default-addr-pool");
  }
}
