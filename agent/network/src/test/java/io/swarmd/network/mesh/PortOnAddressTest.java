package io.swarmd.network.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.LocalTask;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.Route;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Ports that a label publishes only on some addresses of the nodes. The client is another machine. */
@Tag("longer")
class PortOnAddressTest extends MeshMachines {

  private static final String REFUSED = "Connection refused";

  private static ClusterNetworks networks(int nodes, String... addresses) {
    NetworksMessage.Builder message = NetworksMessage.newBuilder();
    message.addChangesBuilder().setPort(
        IngressPort.newBuilder().setPublishedPort(8080).setTargetPort(80).addAllHostAddresses(List.of(addresses)));
    return Samples.networks(nodes, Map.of(1, 1)).after(message.build());
  }

  @Test
  void ingressPortListensOnlyOnGivenAddress() throws IOException {
    List<Machine> nodes = List.of(node(1), node(2));
    start(nodes.getFirst(), "t1", PublishMode.INGRESS, 8080);
    nodes.forEach(machine -> machine.apply(networks(2, "127.0.0.1")));

    for (Machine machine : nodes) {
      NetworkNamespace own = machine.kernel().own();
      assertThat(call(own, "127.0.0.1", 8080)).startsWith("t1 ");
      assertThat(call(own, "192.0.2." + machine.number(), 8080)).isEqualTo(REFUSED);
      assertThat(call(own, "::1", 8080)).isEqualTo(REFUSED);
      assertThat(call(client, "192.0.2." + machine.number(), 8080)).isEqualTo(REFUSED);
      assertThat(call(client, "2001:db8::" + machine.number(), 8080)).isEqualTo(REFUSED);
    }

    nodes.forEach(machine -> machine.apply(networks(2)));
    assertThat(call(client, "192.0.2.2", 8080)).as("without the label").startsWith("t1 ");
  }

  @ParameterizedTest
  @CsvSource({"::1, ::1", "192.0.2.1, 192.0.2.1", "2001:db8::1, 2001:db8::1", "0.0.0.0, 127.0.0.1 192.0.2.1",
      "::, ::1 2001:db8::1"})
  void servesOnlyListedAddresses(String named, String open) throws IOException {
    Machine machine = node(1);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    machine.apply(networks(1, named));

    for (String address : List.of("127.0.0.1", "::1", "192.0.2.1", "2001:db8::1")) {
      String expected = List.of(open.split(" ")).contains(address) ? "t1" : REFUSED;
      assertThat(call(machine.kernel().own(), address, 8080).replaceAll("t1 .*", "t1")).as(address).isEqualTo(expected);
      if (!address.equals("127.0.0.1") && !address.equals("::1")) {
        assertThat(call(client, address, 8080).replaceAll("t1 .*", "t1")).as(address).isEqualTo(expected);
      }
    }
  }

  @Test
  void hostModePortIsClosedToOtherMachines() throws IOException {
    Machine machine = node(1);
    LocalTask started = start(machine, "t1", PublishMode.HOST, 8082);
    Task.Builder task = started.task().toBuilder();
    task.getServiceAnnotationsBuilder().putLabels("swarmd.host-ip", "127.0.0.1:8082:80,[::1]:8082:80");
    machine.apply(Samples.networks(1, Map.of()));
    machine.mesh().open(task.build(), started.outside());

    assertThat(call(machine.kernel().own(), "127.0.0.1", 8082)).startsWith("t1 ");
    assertThat(call(machine.kernel().own(), "::1", 8082)).startsWith("t1 ");
    assertThat(call(client, "192.0.2.1", 8082)).isEqualTo(REFUSED);
    assertThat(call(client, "2001:db8::1", 8082)).isEqualTo(REFUSED);
  }

  @ParameterizedTest
  @EnumSource(Family.class)
  void noNodeRoutesOtherMachinesToThePort(Family family) throws IOException {
    List<Machine> nodes = List.of(node(1), node(2));
    LocalTask task = start(nodes.getFirst(), "t1", PublishMode.INGRESS, 8080);
    nodes.forEach(machine -> machine.apply(networks(2, "127.0.0.1")));

    routeClientThrough(2, family);
    IpAddress inIngress = new IngressPeer("n1", Samples.address("10.0.0.1")).address(family);
    assertThat(call(client, inIngress.toString(), 8080)).isEqualTo(REFUSED);

    routeClientThrough(1, family);
    IpAddress ofTask = task.outside().addresses().stream().filter(family::has).findFirst().orElseThrow();
    assertThat(call(client, ofTask.toString(), 80)).isEqualTo(REFUSED);
  }

  private void routeClientThrough(int node, Family family) {
    IpAddress router = Samples.address((family == Family.IPV4 ? "192.0.2." : "2001:db8::") + node);
    client.change(List.of(), List.of(new Route(Route.MAIN, new Subnet(family.any(), 0), Optional.of(router), Lan.UPLINK)));
  }
}
