package io.swarmd.network.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client uses a node as its router, to reach a database in the node's private network. */
@Tag("longer")
class TransitTest extends MeshMachines {

  private static final String DATABASE = "172.30.0.2";
  private static final int DROPPED_MILLIS = 1000;

  private Machine machine;
  private NetworkNamespace node;

  @BeforeEach
  void connectDatabase() {
    machine = node(1);
    node = machine.kernel().own();
    NetworkNamespace database = lan.task("database");
    node.addVeth("eth1", database, Lan.UPLINK, 1500);
    configure(node, "eth1", "172.30.0.1");
    configure(database, Lan.UPLINK, DATABASE);
    database.change(List.of(), List.of(Lan.defaultRoute("172.30.0.1")));
    client.change(List.of(), List.of(Lan.defaultRoute("192.0.2.1")));
    open.add(new Echo("database", database));
  }

  private static void configure(NetworkNamespace namespace, String link, String address) {
    namespace.change(List.of(),
        List.of(new Link(link, 0, Optional.empty(), Optional.empty()), new LinkAddress(link, Samples.address(address), 24)));
  }

  private void publish(String forwarding) throws IOException {
    node.set("ipv4/ip_forward", forwarding);
    start(machine, "t1", PublishMode.INGRESS, 8080);
    machine.apply(Samples.networks(1, Map.of(1, 1)));
    assertThat(call(client, "192.0.2.1", 8080)).startsWith("t1 ");
  }

  private String callDatabase(int millis) {
    return Echo.call(Protocol.TCP, client, Samples.address(DATABASE), Echo.PORT, millis);
  }

  @Test
  void nodeDoesNotBecomeARouter() throws IOException {
    publish("0");
    assertThat(callDatabase(DROPPED_MILLIS)).doesNotStartWith("database");

    machine.mesh().close();
    Mesh restarted = new Mesh(machine.kernel(), _ -> Optional.empty());
    open.add(restarted);
    new Machine(1, machine.kernel(), restarted, machine.gateway(), machine.tasks()).apply(Samples.networks(1, Map.of(1, 1)));
    node.filter("flush ruleset");
    restarted.repair().join();
    assertThat(callDatabase(DROPPED_MILLIS)).as("after a restart and a flush").doesNotStartWith("database");
  }

  @Test
  void nodeDoesNotBecomeARouterByLeaving() throws IOException {
    publish("0");

    machine.mesh().erase();

    assertThat(node.setting("ipv4/ip_forward")).isEqualTo("1");
    assertThat(callDatabase(DROPPED_MILLIS)).doesNotStartWith("database");
  }

  @Test
  void routerStaysARouter() throws IOException {
    publish("1");
    assertThat(callDatabase(CONNECT_MILLIS)).startsWith("database");
  }
}
