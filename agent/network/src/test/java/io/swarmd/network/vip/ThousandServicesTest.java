package io.swarmd.network.vip;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.MapEntry;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.state.ClusterNetworks;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how much is written to the kernel for 1,000 services with 10 tasks each. A benchmark measures the time. */
@Tag("longer")
class ThousandServicesTest {

  private static final int SERVICES = 1_000;
  private static final int TASKS = 10;

  private final Kernel kernel = new LinuxKernel();
  private final String name = "vip-test-" + UUID.randomUUID().toString().substring(0, 8);
  private NetworkNamespace namespace;
  /** A second handle of the namespace, which counts the changes of the first as foreign. */
  private NetworkNamespace witness;

  @BeforeEach
  void start() {
    Namespaces.needNftables();
    namespace = kernel.create(name);
    witness = kernel.open(namespace.path());
  }

  @AfterEach
  void stop() {
    if (namespace != null) {
      namespace.close();
      witness.close();
      kernel.delete(name);
    }
  }

  private static NetworkChange task(int number, boolean serving) {
    return NetworkChange.newBuilder().setEndpoint(NetworkEndpoint.newBuilder().setTaskId("task" + number).setNetworkId("net")
        .setNodeId("n").setServiceId("service" + number / TASKS).setServing(serving)
        .addAddresses("10.1." + number / 250 + "." + number % 250 + "/16")).build();
  }

  private static ClusterNetworks all() {
    NetworksMessage.Builder message = NetworksMessage.newBuilder().setComplete(true);
    message.addChangesBuilder().setNode(NetworkNode.newBuilder().setNodeId("n").setReady(true));
    for (int service = 0; service < SERVICES; service++) {
      message.addChangesBuilder().setService(NetworkService.newBuilder().setServiceId("service" + service)
          .setNetworkId("net").setName("s")
          .addVirtualAddresses("10.1." + (100 + service / 250) + "." + service % 250));
    }
    for (int task = 0; task < SERVICES * TASKS; task++) {
      message.addChanges(task(task, true));
    }
    return ClusterNetworks.NOTHING.after(message.build());
  }

  private VirtualIps started() {
    VirtualIps virtualIps = new VirtualIps(false);
    virtualIps.add("t", namespace, Set.of("net"), "");
    virtualIps.update(all());
    return virtualIps;
  }

  /** Reads this many entries. Right after many were added, the kernel's listing misses some for a moment. */
  private Set<MapEntry> entries(int count) {
    Set<MapEntry> entries = new HashSet<>();
    await().untilAsserted(() -> {
      entries.clear();
      VipRules.MAPS.forEach(map -> entries.addAll(namespace.readMap(VipRules.TABLE, true, map)));
      assertThat(entries).size().isEqualTo(count);
    });
    return entries;
  }

  @Test
  @Tag("data-plane-8")
  void aChangeIsOneStepAndARebuildIsAFew() {
    VirtualIps virtualIps = started();
    Set<MapEntry> whole = entries(SERVICES * TASKS + SERVICES);
    int steps = witness.foreignChanges();

    virtualIps.update(all().after(NetworksMessage.newBuilder().addChanges(task(5_009, false)).build()));

    assertThat(witness.foreignChanges() - steps).isEqualTo(1);
    Set<MapEntry> changed = entries(whole.size() - 1);
    changed.removeAll(whole);
    assertThat(changed).as("the service has another chain").hasSize(1);

    steps = witness.foreignChanges();
    started();
    assertThat(witness.foreignChanges() - steps).as("after a restart: rules, and what changed").isEqualTo(2);
    assertThat(entries(whole.size()).equals(whole)).isTrue();

    witness.filter("delete table ip swarmd\n");
    steps = witness.foreignChanges();
    assertThat(virtualIps.repair()).isEqualTo(1);
    assertThat(witness.foreignChanges() - steps).as("from nothing").isLessThan(10);
    entries(whole.size() - 1);
  }
}
