package io.swarmd.allocator;

import static io.swarmd.allocator.Samples.dualStack;
import static io.swarmd.allocator.Samples.moved;
import static io.swarmd.allocator.Samples.network;
import static io.swarmd.allocator.Samples.node;
import static io.swarmd.allocator.Samples.service;
import static io.swarmd.allocator.Samples.task;
import static io.swarmd.allocator.Samples.vip;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Cluster;
import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.LoopOnState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Networks that have IPv6 in addition to IPv4. */
class Ipv6AllocationTest extends AllocatorFixture {

  private static final String VNI_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

  private List<IPAMConfig> configs(String id) {
    return network1(id).getIpam().getConfigsList();
  }

  private List<String> addresses(String taskId) {
    return task1(taskId).getNetworks(0).getAddressesList();
  }

  private static Task taskRequesting(String id, String networkId, String... addresses) {
    Task.Builder task = task(id, "", networkId).toBuilder();
    task.getSpecBuilder().getNetworksBuilder(0).addAllAddresses(List.of(addresses));
    return task.build();
  }

  @Test
  void tasksAndServicesGetAnAddressOfEachFamily() {
    cluster.put(Table.NODE, node("n1")).put(Table.NETWORK, dualStack("n", "fd00:9::/64")).settle();
    assertThat(configs("n")).containsExactly(
        IPAMConfig.newBuilder().setFamily(IPAMConfig.AddressFamily.IPV4).setSubnet("10.0.0.0/24").setGateway("10.0.0.1")
            .build(),
        IPAMConfig.newBuilder().setSubnet("fd00:9::/64").setGateway("fd00:9::1").build());
    assertThat(network1("n").getDriverState().getOptionsMap()).containsEntry(VNI_OPTION, "4096");

    cluster.put(Table.SERVICE, service("s", vip(), "n")).put(Table.TASK, task("t", "s", "n")).settle();

    assertThat(service1("s").getEndpoint().getVirtualIpsList()).extracting(VirtualIP::getAddr)
        .containsExactly("10.0.0.2/24", "fd00:9::3/64");
    assertThat(addresses("t")).containsExactly("10.0.0.3/24", "fd00:9::4/64");
    cluster.put(Table.TASK, moved(task1("t"), TaskState.RUNNING, "n1")).settle();
    assertThat(cluster.get(Table.NODE, "n1").getAttachments(0).getAddressesList()).containsExactly("10.0.0.4/24");
  }

  @Test
  void automaticSubnetsUseClusterPrefix() {
    Cluster one = Cluster.newBuilder().setId("one").build();
    String first = localSubnet(one, "a");
    assertThat(first).matches("fd[0-9a-f]{2}(:[0-9a-f]{1,4}){1,3}::/64").isEqualTo(localSubnet(one, "a"))
        .isNotEqualTo(localSubnet(one, "b")).isNotEqualTo(localSubnet(one.toBuilder().setId("two").build(), "a"));
  }

  private static String localSubnet(Cluster of, String networkId) {
    return new LoopOnState(new Allocator(), dualStack(networkId), of).start().settle().get(Table.NETWORK, networkId)
        .getIpam().getConfigs(1).getSubnet();
  }

  @Test
  void addressesUsedByEnginesAreReserved() {
    Network.Builder named = dualStack("n", "fd00:9::/64").toBuilder();
    named.getSpecBuilder().getIpamBuilder().getConfigsBuilder(0).setGateway("fd00:9::2");
    cluster.put(Table.NETWORK, named.build()).put(Table.TASK, task("t", "", "n"), taskRequesting("u", "n", "fd00:9::1")).settle();
    assertThat(addresses("t")).contains("fd00:9::3/64");
    assertThat(stateOf("u")).isEqualTo(TaskState.NEW);
  }

  @Test
  void requestedAddressDoesNotConstrainOtherFamily() {
    cluster.put(Table.NETWORK, dualStack("n", "10.9.0.0/24", "fd00:9::/64"), network("old", "10.8.0.0/24"))
        .put(Table.TASK, taskRequesting("a", "n", "fd00:9::dead:beef:0:1"),
            taskRequesting("b", "n", "10.9.0.77", "fd00:9::77/64"),
            taskRequesting("taken", "n", "fd00:9::77"), taskRequesting("foreign", "old", "fd00:9::5")).settle();
    assertThat(addresses("a")).containsExactly("10.9.0.2/24", "fd00:9::dead:beef:0:1/64");
    assertThat(addresses("b")).containsExactly("10.9.0.77/24", "fd00:9::77/64");
    assertThat(task1("taken").getStatus().getErr()).startsWith("could not find an available IP in network ");
    assertThat(task1("foreign").getStatus().getErr())
        .isEqualTo("network net-old has no IPv6 addresses, but fd00:9::5 was requested");
    cluster.delete(Table.TASK, "b").settle();
    assertThat(addresses("taken")).hasSize(2).contains("fd00:9::77/64");
  }

  @Test
  void newLeaderRestoresAllocationsOfBothFamilies() {
    cluster.put(Table.NETWORK, dualStack("n")).put(Table.SERVICE, service("s", vip(), "n"))
        .put(Table.TASK, task("t", "s", "n")).settle();
    LoopOnState late = new LoopOnState(new Allocator(), cluster.state()).start().settle();
    assertThat(late.unitsWritten()).isZero();
    late.put(Table.NETWORK, dualStack("other")).put(Table.TASK, task("u", "s", "n")).settle();
    assertThat(late.get(Table.NETWORK, "other").getIpam().getConfigs(1).getSubnet())
        .isNotEqualTo(configs("n").get(1).getSubnet());
    assertThat(late.get(Table.TASK, "u").getNetworks(0).getAddressesList()).doesNotContainAnyElementsOf(addresses("t"));
  }

  /** Earlier releases allocated only IPv4 to such a network, and refused IPv6 subnets afterwards. */
  @Test
  void aNetworkOfAnEarlierReleaseStaysAsItIs() {
    Network.Builder before = dualStack("before").toBuilder();
    before.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setFamily(IPAMConfig.AddressFamily.IPV4)
        .setSubnet("10.5.0.0/24").setGateway("10.5.0.1")).getDriverBuilder().setName("default");
    before.getDriverStateBuilder().setName("overlay").putOptions(VNI_OPTION, "4097");
    LoopOnState opened = new LoopOnState(new Allocator(), before.build(), network("refused", "fd00:5::/64"),
        service("s", vip(), "before"), task("t", "s", "before"), task("u", "", "refused")).start().settle();
    assertThat(opened.get(Table.NETWORK, "before").getIpam()).isEqualTo(before.getIpam());
    assertThat(opened.get(Table.SERVICE, "s").getEndpoint().getVirtualIpsCount()).isEqualTo(1);
    assertThat(opened.get(Table.TASK, "t").getNetworks(0).getAddressesList()).containsExactly("10.5.0.3/24");
    assertThat(opened.get(Table.TASK, "u").getStatus().getErr()).isEqualTo(
        "network refused is not allocated: its subnet fd00:5::/64 is IPv6, which is not enabled for it");
  }

  @Test
  void failedProposalReleasesIpv6Allocations() {
    cluster.put(Table.NETWORK, dualStack("n", "fd00:9::/64"));
    cluster.conflictNext();
    cluster.delete(Table.NETWORK, "n").put(Table.NETWORK, dualStack("other", "fd00:9::/56")).settle();
    assertThat(configs("other").get(1).getSubnet()).isEqualTo("fd00:9::/56");
  }
}
