package io.swarmd.allocator;

import static io.swarmd.allocator.Samples.ingress;
import static io.swarmd.allocator.Samples.moved;
import static io.swarmd.allocator.Samples.network;
import static io.swarmd.allocator.Samples.node;
import static io.swarmd.allocator.Samples.port;
import static io.swarmd.allocator.Samples.service;
import static io.swarmd.allocator.Samples.task;
import static io.swarmd.allocator.Samples.vip;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Network;
import io.swarmd.api.TaskState;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Recently released resources are not allocated next, also after a change of leader. */
class DelayedReuseTest {

  private static final String VNI_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

  private LoopOnState cluster = new LoopOnState(new Allocator()).start();

  /** Creates the objects one after the other. */
  private <T extends Message> void put(Table<T> table, T object) {
    cluster.pass(Duration.ofSeconds(1));
    cluster.put(table, object).settle();
  }

  private void newLeader() {
    cluster = new LoopOnState(new Allocator(), cluster.state(), cluster.now()).start().settle();
  }

  private Network network1(String id) {
    return cluster.get(Table.NETWORK, id);
  }

  private String subnet(String id) {
    return network1(id).getIpam().getConfigs(0).getSubnet();
  }

  @Test
  void recreatedNetworkGetsNextSubnetAndId() {
    put(Table.NETWORK, ingress());
    put(Table.NETWORK, network("n1"));
    cluster.delete(Table.NETWORK, "n1").settle();
    put(Table.NETWORK, network("n2"));
    assertThat(subnet("n2")).isEqualTo("10.0.2.0/24");
    assertThat(network1("n2").getDriverState().getOptionsOrThrow(VNI_OPTION)).isEqualTo("4098");
  }

  @Test
  void newLeaderContinuesAfterLatestNetwork() {
    put(Table.NETWORK, ingress());
    put(Table.NETWORK, network("n1"));
    put(Table.NETWORK, network("n2"));
    put(Table.NETWORK, network("asked", "10.200.0.0/24"));
    cluster.delete(Table.NETWORK, "n1").settle();
    newLeader();
    put(Table.NETWORK, network("n3"));
    assertThat(subnet("n3")).isEqualTo("10.0.3.0/24");
    assertThat(network1("n3").getDriverState().getOptionsOrThrow(VNI_OPTION)).isEqualTo("4100");
  }

  /** Docker Engines are about 10 s behind, and refuse a network that overlaps an existing one. */
  @Test
  void newLeaderSkipsSubnetThatNodesMayStillHave() {
    put(Table.NETWORK, ingress());
    put(Table.NETWORK, network("n1"));
    put(Table.NODE, node("w"));
    put(Table.TASK, task("t", "", "n1"));
    put(Table.TASK, moved(cluster.get(Table.TASK, "t"), TaskState.RUNNING, "w"));
    cluster.delete(Table.TASK, "t").delete(Table.NETWORK, "n1").settle();
    newLeader();
    put(Table.NETWORK, network("n2"));
    assertThat(subnet("n2")).isEqualTo("10.0.2.0/24");
  }

  @Test
  void newLeaderSkipsSubnetStillAttachedToNodes() {
    put(Table.NETWORK, ingress());
    put(Table.NETWORK, network("n1"));
    put(Table.NODE, node("w"));
    put(Table.TASK, task("t", "", "n1"));
    put(Table.TASK, moved(cluster.get(Table.TASK, "t"), TaskState.RUNNING, "w"));
    cluster.delete(Table.TASK, "t").delete(Table.NETWORK, "n1");
    newLeader();
    put(Table.NETWORK, network("n2"));
    assertThat(subnet("n2")).isEqualTo("10.0.2.0/24");
  }

  @Test
  void newLeaderContinuesAfterLatestAddressesAndPorts() {
    put(Table.NETWORK, ingress());
    put(Table.NETWORK, network("n1"));
    put(Table.SERVICE, service("a", vip(port(0, 80)), "n1"));
    put(Table.SERVICE, service("b", vip(port(0, 80)), "n1"));
    put(Table.TASK, task("t", "", "n1"));
    put(Table.TASK, moved(cluster.get(Table.TASK, "t"), TaskState.FAILED, "w"));
    cluster.delete(Table.SERVICE, "a").settle();
    newLeader();
    put(Table.SERVICE, service("c", vip(port(0, 80)), "n1"));
    assertThat(cluster.get(Table.SERVICE, "c").getEndpoint().getPorts(0).getPublishedPort()).isEqualTo(30_002);
    assertThat(cluster.get(Table.SERVICE, "c").getEndpoint().getVirtualIpsList())
        .anyMatch(vip -> vip.getNetworkId().equals("n1") && vip.getAddr().equals("10.0.1.5/24"));
  }
}
