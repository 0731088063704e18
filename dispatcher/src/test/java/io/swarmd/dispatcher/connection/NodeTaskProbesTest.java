package io.swarmd.dispatcher.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.RouteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeTaskProbesTest {

  @Test
  void requestsGoToTheAddressesThatProxiesAndServicesUse() {
    Task.Builder task = Task.newBuilder();
    task.addNetworksBuilder().addAddresses("10.0.0.5/24").getNetworkBuilder().getSpecBuilder().setIngress(true);
    task.addNetworksBuilder().addAddresses("fd00::7/64").addAddresses("10.0.1.7/24");

    assertThat(NodeTaskProbes.addressed(List.of(RouteRequest.getDefaultInstance()), task.build()).getRequests(0)
        .getAddressesList()).containsExactly("10.0.1.7");
  }
}
