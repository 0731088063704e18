package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Networks with all options of docker, and removing unused ones. */
class NetworkCommandsTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @Test
  void dockersNetworkOptionsWork() {
    line.shows("network", "create", "--name", "back", "-d", "overlay", "-o", "encrypted=", "--attachable", "--internal",
        "--ipv6", "--label", "team=x", "--subnet", "10.1.0.0/16,10.2.0.0/16", "--ipam-opt", "a=b");

    NetworkSpec spec = ((CreateNetworkRequest) line.control.changes.getLast()).getSpec();
    assertThat(spec.getAttachable() && spec.getInternal() && spec.getIpv6Enabled()).isTrue();
    assertThat(spec.getIngress()).isFalse();
    assertThat(spec.getAnnotations().getLabelsMap()).containsEntry("team", "x");
    assertThat(spec.getDriverConfig().getOptionsMap()).containsEntry("encrypted", "");
    assertThat(spec.getIpam().getConfigsList()).hasSize(2);
    assertThat(spec.getIpam().getDriver().getName()).isEqualTo("default");
    assertThat(spec.getIpam().getDriver().getOptionsMap()).containsEntry("a", "b");
  }

  @Test
  void addressesOfBothFamiliesAreShown() {
    Service.Builder service = Service.newBuilder().setId("web-id");
    service.getSpecBuilder().getAnnotationsBuilder().setName("web");
    for (String address : new String[] {"10.0.1.2/24", "fd00:6::3/64"}) {
      service.getEndpointBuilder().addVirtualIpsBuilder().setNetworkId("six-id").setAddr(address);
    }
    line.control.services.add(service.build());
    Task.Builder task = Task.newBuilder().setId("task-id").setServiceId("web-id");
    task.addNetworksBuilder().addAddresses("10.0.1.3/24").addAddresses("fd00:6::4/64").getNetworkBuilder().getSpecBuilder()
        .getAnnotationsBuilder().setName("six");
    line.control.tasks.add(task.build());

    assertThat(line.shows("service", "inspect", "web")).contains("Virtual IPs", "  six-id: 10.0.1.2/24 fd00:6::3/64\n");
    assertThat(line.shows("task", "inspect", "task-id")).contains("Addresses", "  six: 10.0.1.3/24 fd00:6::4/64\n");
  }

  private void network(String name, boolean ingress) {
    Network.Builder network = Network.newBuilder().setId(name + "-id");
    network.getSpecBuilder().setIngress(ingress).getAnnotationsBuilder().setName(name);
    line.control.networks.add(network.build());
  }

  @Test
  void pruneRemovesOnlyUnusedNetworks() {
    network("ingress", true);
    network("used", false);
    network("free", false);
    line.control.refusal = Status.FAILED_PRECONDITION.withDescription("in use");
    line.control.refused = request -> ((RemoveNetworkRequest) request).getNetworkId().equals("used-id");
    assertThat(line.shows("network", "prune", "--force")).isEqualTo("free\n");
  }

  @Test
  void pruneNeedsConfirmation() {
    network("free", false);
    line.typed = "n\n";
    assertThat(line.run("network", "prune")).isEqualTo(255);
    assertThat(line.err).endsWith("Continue? [y/N] Error: nothing was removed\n");
    assertThat(line.control.changes).isEmpty();
    line.typed = "y\n";
    assertThat(line.shows("network", "prune")).isEqualTo("free\n");
  }
}
