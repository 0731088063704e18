package io.swarmd.controlapi.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.MachineNetwork;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.model.node.NetworkLabels;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetworkStatusesTest {

  private static Node node(String name, MachineNetwork.Builder machine) {
    return Node.newBuilder().setId(name).setDescription(NodeDescription.newBuilder().setHostname(name).setNetwork(machine))
        .build();
  }

  private static Network network(String name, String subnet) {
    Network.Builder network = Network.newBuilder().setId(name);
    network.getSpecBuilder().setIngress(name.equals("ingress")).getAnnotationsBuilder().setName(name);
    network.getIpamBuilder().addConfigsBuilder().setSubnet(subnet);
    return network.build();
  }

  @Test
  void namesEachOverlappingNetworkOnce() {
    MachineNetwork.Builder machine = MachineNetwork.newBuilder().addRoutes("10.0.0.0/16");
    List<Network> networks = List.of(network("ingress", "10.0.0.0/24"), network("a", "10.0.1.0/24"), network("b", "10.1.0.0/24"));

    assertThat(NetworkStatuses.of(List.of(node("w1", machine), node("m1", machine)), networks))
        .extracting(status -> status.getName() + " " + status.getReason())
        .containsExactly("a overlaps the route 10.0.0.0/16 of m1: its tasks cannot reach machines in 10.0.1.0/24");
  }

  @Test
  void aMissingAddressMattersOnlyBesideOtherNodes() {
    Node faulty =
        node("m1", MachineNetwork.newBuilder().addFaults(NetworkFault.newBuilder().setCode(NetworkFault.Code.ADDRESS_MISSING)));

    assertThat(NetworkStatuses.of(List.of(faulty), List.of())).isEmpty();
    assertThat(NetworkStatuses.of(List.of(faulty, node("w1", MachineNetwork.newBuilder())), List.of()))
        .extracting(ObjectStatus::getState).containsExactly("Network problem");
  }

  @Test
  void aPublishedPortThatANodeCannotTakeIsShownWithItsCause() {
    Node.Builder node = node("m1", MachineNetwork.newBuilder()).toBuilder();
    node.getDescriptionBuilder().getTunnelBuilder().setPort(51_820);
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkLabels.PORTS_BUSY, "53/udp,80/tcp,51820/udp");

    assertThat(NetworkStatuses.of(List.of(node.build()), List.of())).satisfiesExactly(tunnel -> {
      assertThat(tunnel.getReason()).isEqualTo("does not answer on published port 51820/udp: in use by swarmd's tunnel");
      assertThat(tunnel.getNextStep()).contains("--tunnel-port");
    }, program -> assertThat(program.getReason())
        .isEqualTo("does not answer on published ports 53/udp, 80/tcp: in use by another program or container"));
  }
}
