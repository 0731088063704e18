package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.FakeNamespace;
import io.swarmd.network.rules.Listing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoundServersTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeNamespace namespace = (FakeNamespace) new FakeKernel().createAnonymous(Map.of());

  @BeforeEach
  void openTaskWithTwoPorts() {
    Task.Builder task = Task.newBuilder().setId("web");
    NetworkAttachment.Builder attachment = task.addNetworksBuilder().addAddresses("10.0.1.5/24");
    attachment.getNetworkBuilder().setId("front").getDriverStateBuilder().setName("overlay");
    task.getEndpointBuilder().addPortsBuilder().setPublishedPort(80).setTargetPort(3000);
    task.getEndpointBuilder().addPortsBuilder().setPublishedPort(81).setTargetPort(3001);
    OutsideLink outside = new OutsideLink("docker_gwbridge", List.of(address("172.18.0.3")));
    OpenTask open = new OpenTask(task.build(), namespace, outside, Optional.empty());
    new BoundServers(environment.newLoop("networks"), _ -> Optional.of(open)).watch("web");
  }

  private static IpAddress address(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  private long rulesAfter(Map<Integer, Set<IpAddress>> listeners) {
    namespace.setListeners(listeners);
    environment.runFor(Duration.ofSeconds(1));
    return Listing.rulesIn(namespace.listTable("ip", BoundServers.TABLE));
  }

  @Test
  void eachPortIsRedirectedOnceItsServerListensAtTheHostName() {
    Set<IpAddress> hostName = Set.of(address("10.0.1.5"));

    assertThat(rulesAfter(Map.of(9229, hostName))).isZero();
    assertThat(rulesAfter(Map.of(3000, hostName))).isOne();
    assertThat(rulesAfter(Map.of(3000, hostName, 3001, hostName))).isEqualTo(2);
    assertThat(namespace.listTable("ip", BoundServers.TABLE)).containsSubsequence("172.18.0.3", "10.0.1.5");
  }

  @Test
  void aRangeGetsOneRule() {
    Task.Builder task = Task.newBuilder().setId("ftp");
    NetworkAttachment.Builder attachment = task.addNetworksBuilder().addAddresses("10.0.1.5/24");
    attachment.getNetworkBuilder().setId("front").getDriverStateBuilder().setName("overlay");
    IntStream.range(5000, 6000)
        .forEach(port -> task.getEndpointBuilder().addPortsBuilder().setPublishedPort(port).setTargetPort(port));
    OutsideLink outside = new OutsideLink("docker_gwbridge", List.of(address("172.18.0.3")));
    OpenTask open = new OpenTask(task.build(), namespace, outside, Optional.empty());
    new BoundServers(environment.newLoop("ranges"), _ -> Optional.of(open)).watch("ftp");

    assertThat(rulesAfter(Map.of(5001, Set.of(address("10.0.1.5")), 5002, Set.of(address("10.0.1.5"))))).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "127.0.0.1", "172.18.0.3"})
  void otherServersGetNoRule(String bound) {
    assertThat(rulesAfter(Map.of(3000, Set.of(address(bound))))).isZero();
  }
}
