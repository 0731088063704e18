package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import io.grpc.Status.Code;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.PortConfig;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.network.GetNetworkExtraOptions;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkDrivers;
import io.swarmd.model.network.SubnetUse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Creating and removing networks (control sheet, section 8). */
class NetworkCallsTest {

  private final ControlFixture control = new ControlFixture();

  @AfterEach
  void close() {
    control.close();
  }

  private static NetworkSpec.Builder spec(String name) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    return spec;
  }

  private Network create(NetworkSpec.Builder spec) {
    return control.call(stub -> stub.createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build()))
        .getNetwork();
  }

  private void refused(Code code, String text, NetworkSpec.Builder spec) {
    control.refused(code, text, stub -> stub.createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build()));
  }

  private void removalRefused(String text, String id) {
    control.refused(Code.FAILED_PRECONDITION, text,
        stub -> stub.removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(id).build()));
  }

  @Tag("control-27")
  @Test
  void onlyOneIngressNetworkExistsAndStaysWhileNeeded() {
    refused(Code.INVALID_ARGUMENT, "ingress network cannot be attachable",
        spec("in").setIngress(true).setAttachable(true));
    Network ingress = create(spec("in").setIngress(true));
    refused(Code.ALREADY_EXISTS, "ingress network (in) is already present",
        spec("in2").setIngress(true));
    ServiceSpec.Builder web = ControlFixture.spec("web");
    web.getEndpointBuilder().addPorts(PortConfig.newBuilder().setTargetPort(80));
    Service user = control.create(web);

    removalRefused("ingress network cannot be removed because service web depends on it",
        ingress.getId());
  }

  @Tag("control-28")
  @Test
  void predefinedNetworksCannotBeChanged() {
    NetworkSpec.Builder labelled = spec("bridge");
    labelled.getAnnotationsBuilder().putLabels("com.docker.swarm.predefined", "true");
    refused(Code.PERMISSION_DENIED, "label com.docker.swarm.predefined is for internally created predefined networks "
        + "and cannot be applied by users", labelled);
    control.store.commit(Network.newBuilder().setId("b").setSpec(labelled).build());

    removalRefused("network bridge is a swarm predefined network and cannot be removed", "b");
  }

  @Tag("control-29")
  @ParameterizedTest
  @CsvSource(delimiter = ';', value = {
      "10.0.0.0; ; ; invalid subnet 10.0.0.0", "''; ; ; 'invalid subnet '",
      "10.1.0.0/16; 10.1; ; invalid range 10.1",
      "10.1.0.0/16; 10.2.0.0/24; ; subnet 10.1.0.0/16 does not contain range 10.2.0.0/24",
      "fd00:9::/64; ; ; 'subnet fd00:9::/64 is IPv6, which requires ipv6_enabled (--ipv6)'",
      "224.1.0.0/16; ; ; 'subnet 224.1.0.0/16 has addresses of 224.0.0.0/4, which no task can have'",
      "10.1.0.0/16; ; gate; invalid gateway gate",
      "10.1.0.0/16; ; 10.2.0.1; subnet 10.1.0.0/16 does not contain gateway 10.2.0.1"})
  void addressesMustBeInTheSubnet(String subnet, String range, String gateway, String text) {
    IPAMConfig.Builder config = IPAMConfig.newBuilder().setSubnet(subnet);
    if (range != null) {
      config.setRange(range);
    }
    if (gateway != null) {
      config.setGateway(gateway);
    }
    NetworkSpec.Builder spec = spec("net");
    spec.getIpamBuilder().addConfigs(config);

    refused(Code.INVALID_ARGUMENT, "ipam configuration: " + text, spec);
  }

  @Test
  void auxiliaryAddressesMustBeInTheSubnet() {
    NetworkSpec.Builder spec = spec("net");
    spec.getIpamBuilder().addConfigsBuilder().setSubnet("10.1.0.0/16").putReserved("router", "10.2.0.1");
    refused(Code.INVALID_ARGUMENT,
        "ipam configuration: subnet 10.1.0.0/16 does not contain auxiliary address router=10.2.0.1", spec);
    spec.getIpamBuilder().getConfigsBuilder(0).putReserved("router", "here");
    refused(Code.INVALID_ARGUMENT, "ipam configuration: invalid auxiliary address router=here", spec);
  }

  /** Sent only on request, like Docker Engine does. */
  @Test
  void allocatedAddressesAreCounted() {
    Network.Builder network = Network.newBuilder().setId("n").setSpec(spec("net"));
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.1.0.0/24").setGateway("10.1.0.1").putReserved("a", "10.1.0.9");
    Task.Builder task = Task.newBuilder().setId("t").setDesiredState(TaskState.RUNNING);
    task.addNetworksBuilder().addAddresses("10.1.0.3/24").setNetwork(network);
    Task.Builder ended = task.clone().setId("old");
    ended.getStatusBuilder().setState(TaskState.FAILED);
    ended.getNetworksBuilder(0).setAddresses(0, "10.1.0.4/24");
    Service.Builder service = Service.newBuilder().setId("s").setSpec(ControlFixture.spec("web"));
    service.getEndpointBuilder().addVirtualIpsBuilder().setNetworkId("n").setAddr("10.1.0.2/24");
    control.store.commit(network.build(), task.build(), ended.build(), service.build());

    GetNetworkRequest.Builder request = GetNetworkRequest.newBuilder().setNetworkId("n");
    assertThat(control.call(stub -> stub.getNetwork(request.build())).getNetwork().hasExtra()).isFalse();
    request.setAppdata(Any.pack(GetNetworkExtraOptions.newBuilder().setWithIpamStatus(true).build()));
    Any extra = control.call(stub -> stub.getNetwork(request.build())).getNetwork().getExtra();
    assertThat(SubnetUse.unpacked(extra))
        .containsExactly(new SubnetUse(Subnet.parse("10.1.0.0/24").orElseThrow(), 6, 250));
    assertThat(control.call(stub -> stub.listNetworks(ListNetworksRequest.newBuilder().setAppdata(request.getAppdata())
        .build())).getNetworks(0).getExtra()).isEqualTo(extra);
  }

  @Test
  void aThirdPartyDriverNeedsLocalScopeOnAllNodesThatReportIt() {
    report("first", "acme/near:1=local,acme/mixed:1=local");
    report("second", "acme/mixed:1=global");
    NetworkSpec.Builder network = spec("net");
    network.getDriverConfigBuilder().setName("acme/near");
    refused(Code.INVALID_ARGUMENT, "plugin acme/near not supported: swarmd's nodes have acme/mixed:1, acme/near:1", network);
    network.getDriverConfigBuilder().setName("acme/mixed:1");
    refused(Code.INVALID_ARGUMENT, NetworkDrivers.globalScopeError("acme/mixed:1"), network);
    network.getDriverConfigBuilder().setName("acme/near:1");
    assertThat(create(network).getDriverState().getName()).isEqualTo("acme/near:1");
  }

  private void report(String nodeId, String drivers) {
    Node.Builder node = Node.newBuilder().setId(nodeId);
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkDrivers.LABEL, drivers);
    control.store.commit(node.build());
  }

  @Test
  void unknownDriversAreRefused() {
    NetworkSpec.Builder foo = spec("net");
    foo.getDriverConfigBuilder().setName("foo");
    refused(Code.INVALID_ARGUMENT, "plugin foo not supported", foo);
    NetworkSpec.Builder narrow = spec("net").setIpv6Enabled(true);
    narrow.getDriverConfigBuilder().setName("overlay").putOptions("com.docker.network.driver.mtu", "1000");
    refused(Code.INVALID_ARGUMENT, "driver option com.docker.network.driver.mtu: IPv6 needs at least 1280, not 1000", narrow);
    NetworkSpec.Builder secret = spec("net");
    secret.getDriverConfigBuilder().setName("overlay").putOptions("encrypted", "").putOptions("swarmd.encryption", "tls");
    refused(Code.INVALID_ARGUMENT, "driver option swarmd.encryption: must be wireguard or esp, not tls", secret);
    NetworkSpec.Builder overlay = spec("net");
    overlay.getDriverConfigBuilder().setName("overlay");
    assertThat(create(overlay).getId()).hasSize(25);
    refused(Code.UNKNOWN, "name conflicts with an existing object", overlay);
  }

  @Test
  void usedNetworkCannotBeRemoved() {
    Network network = create(spec("net"));
    ServiceSpec.Builder web = ControlFixture.spec("web");
    web.getTaskBuilder().addNetworksBuilder().setTarget(network.getId());
    Service user = control.create(web);
    removalRefused("network net is in use by service web", network.getId());

    control.store.delete(io.swarmd.store.Table.SERVICE, user.getId());
    Task.Builder task = Task.newBuilder().setId("t").setDesiredState(TaskState.RUNNING);
    task.getSpecBuilder().addNetworksBuilder().setTarget(network.getId());
    control.store.commit(task.build());
    removalRefused("network net is in use by task t", network.getId());

    String other = control.create(ControlFixture.spec("other")).getId();
    control.store.commit(task.setServiceId(other).build());
    removalRefused("network net is in use by task t", network.getId());

    control.store.commit(task.setDesiredState(TaskState.SHUTDOWN).build());
    control.store.commit(task.setId("of-removed").setServiceId(user.getId()).setDesiredState(TaskState.RUNNING).build());
    control.call(stub -> stub.removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(network.getId()).build()));
    assertThat(control.store.view().all(io.swarmd.store.Table.NETWORK)).isEmpty();
  }
}
