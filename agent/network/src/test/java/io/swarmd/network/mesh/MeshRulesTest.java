package io.swarmd.network.mesh;

import static io.swarmd.network.mesh.Samples.address;
import static io.swarmd.network.mesh.Samples.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.rules.RuleTable;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MeshRulesTest {

  private static final PortRange WEB = new PortRange(Protocol.TCP, 8080);
  private static final PortRange NAMES = new PortRange(Protocol.UDP, 53);
  private static final ListenAddresses EVERYWHERE = new ListenAddresses(Set.of());

  private static RuleTable common() {
    return new MeshRules(Family.IPV4, Gateways.of(List.of("docker_gwbridge"), Set.of()), peers(3), List.of()).common();
  }

  private static Target target(String address, int port, int weight) {
    return new Target(address(address), port, weight);
  }

  @Test
  void forwardedConnectionGoesToLocalTask() {
    RuleTable table = PortRules.ingress(Family.IPV4, WEB, new PortTargets(
        List.of(target("172.18.0.5", 80, 1)), List.of(target("10.0.0.3", 8080, 3))), true, EVERYWHERE);

    assertThat(table.chains().get("any_tcp_8080").rules()).containsExactly(
        "meta l4proto tcp dnat to numgen random mod 4 map { 0 : 172.18.0.5 . 80, 1-3 : 10.0.0.3 . 8080 }");
    assertThat(table.chains().get("here_tcp_8080").rules()).containsExactly(
        "meta l4proto tcp dnat to numgen random mod 1 map { 0 : 172.18.0.5 . 80 }");
    assertThat(table.dispatches().get("published").chains()).containsEntry("tcp . 8080", "any_tcp_8080");
    assertThat(table.dispatches().get("here").chains()).containsEntry("tcp . 8080", "here_tcp_8080");
  }

  @Test
  void aPortWithoutTasksRefusesAtOnce() {
    PortTargets nobody = new PortTargets(List.of(), List.of());

    assertThat(PortRules.ingress(Family.IPV4, WEB, nobody, false, EVERYWHERE).chains().get("any_tcp_8080").rules())
        .containsExactly("meta l4proto tcp reject with tcp reset");
    assertThat(PortRules.ingress(Family.IPV4, NAMES, nobody, false, EVERYWHERE).chains().get("any_udp_53").rules())
        .containsExactly("meta l4proto udp reject");
  }

  @Test
  void hostModePortIgnoresForwardedConnections() {
    HostPort port = new HostPort("t1", NAMES, 5353, EVERYWHERE, "swarmd-gw",
        List.of(target("172.31.0.2", 5353, 1), target("fd00::2", 5353, 1)));
    RuleTable table = PortRules.hostMode(Family.IPV4, port);

    assertThat(table.chains().get("host_udp_t1_5353_53").rules())
        .containsExactly("meta l4proto udp dnat to numgen random mod 1 map { 0 : 172.31.0.2 . 5353 }");
    assertThat(table.dispatches().get("published").chains()).containsEntry("udp . 53", "host_udp_t1_5353_53");
    assertThat(table.dispatches().get("here").chains()).isEmpty();
  }

  @Test
  void marksConnectionsWithEntryNode() {
    assertThat(common().chains().get("c_mark").rules()).contains(
        "iifname \"swarmd-ingress\" ct state new ct mark set ether saddr map { 02:42:0a:00:00:03 : "
            + 0x5d000003 + " }");
  }
}
