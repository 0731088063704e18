package io.swarmd.agent.docker.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.api.Task;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineNamesTest {

  private static final DNSConfig COMPANY = DNSConfig.newBuilder().addNameservers("10.0.0.2").addOptions("ndots:1").build();

  @Test
  void readsEngineStartupConfig() {
    assertThat(EngineNames.of(List.of("dockerd", "-H", "fd://"), "{\"dns\": [\"10.0.0.2\"], \"dns-opts\": [\"ndots:1\"]}"))
        .isEqualTo(COMPANY);
    assertThat(EngineNames.of(List.of("dockerd", "--dns=10.0.0.2", "--dns-opt", "ndots:1"), "")).isEqualTo(COMPANY);
    assertThat(EngineNames.of(List.of("dockerd"), "{\"debug\": true}")).isEqualTo(DNSConfig.getDefaultInstance());
  }

  private static DNSConfig given(Task.Builder task) {
    return EngineNames.withDefaultDns(task.build(), COMPANY).getSpec().getContainer().getDnsConfig();
  }

  private static Task.Builder in(String network) {
    Task.Builder task = Task.newBuilder();
    task.addNetworksBuilder().getNetworkBuilder().getSpecBuilder().setIngress(network.equals("ingress"))
        .setInternal(network.equals("internal")).getDriverConfigBuilder()
        .setName(network.equals("bridge") ? "bridge" : "overlay");
    return task;
  }

  @Test
  void clusterTasksInheritDnsUnlessOverridden() {
    assertThat(given(in("back"))).isEqualTo(COMPANY);
    assertThat(given(in("internal")).getNameserversList()).as("there is no way to it").isEmpty();
    assertThat(given(in("ingress"))).as("the Engine does it by itself").isEqualTo(DNSConfig.getDefaultInstance());
    assertThat(given(in("bridge"))).isEqualTo(DNSConfig.getDefaultInstance());
    Task.Builder wishing = in("back");
    wishing.getSpecBuilder().getContainerBuilder().getDnsConfigBuilder().addNameservers("192.0.2.1");
    assertThat(given(wishing)).isEqualTo(DNSConfig.newBuilder().addNameservers("192.0.2.1").addOptions("ndots:1").build());
  }
}
