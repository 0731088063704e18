package io.swarmd.scheduler.filter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which tasks each kind of node rejects, and with which message. */
class NetworkFilterTest {

  private static final Map<String, String> WIREGUARD = Map.of(NetworkCarrier.EXECUTOR_LABEL, "process",
      NetworkLabels.CARRIES, NetworkLabels.OVERLAY, NetworkLabels.ENCRYPTS, NetworkLabels.WIREGUARD);
  private static final Map<String, Map<String, String>> NODES = Map.of(
      "engine", Map.of(),
      "carries", Map.of(NetworkCarrier.EXECUTOR_LABEL, "docker", NetworkLabels.CARRIES, NetworkLabels.OVERLAY,
          NetworkLabels.ENCRYPTS, NetworkLabels.NONE, NetworkLabels.ENCRYPTS_MISSING, "port 51820 is in use"),
      "encrypts", WIREGUARD,
      "copied", WIREGUARD,
      "joining", WIREGUARD,
      "esp", Map.of(NetworkCarrier.EXECUTOR_LABEL, "process", NetworkLabels.CARRIES, NetworkLabels.OVERLAY,
          NetworkLabels.ENCRYPTS, NetworkLabels.ESP),
      "rootless", Map.of(NetworkCarrier.EXECUTOR_LABEL, "process", NetworkLabels.CARRIES, NetworkLabels.NONE,
          NetworkLabels.MISSING, "swarmd does not run as root"),
      "mute", Map.of(NetworkCarrier.EXECUTOR_LABEL, "process", NetworkLabels.CARRIES, NetworkLabels.NONE),
      "ipv4", Map.of(NetworkCarrier.EXECUTOR_LABEL, "process", NetworkLabels.CARRIES, NetworkLabels.OVERLAY,
          NetworkLabels.IPV6, NetworkLabels.NONE),
      "old", Map.of(NetworkCarrier.EXECUTOR_LABEL, "docker"));

  private final Hosts hosts = new Hosts();

  private Host host(String kind) {
    Node.Builder node = Node.newBuilder().setId(kind);
    node.getStatusBuilder().setState(State.READY);
    node.getDescriptionBuilder().getEngineBuilder().putAllLabels(NODES.get(kind));
    if (kind.equals("engine")) {
      node.getDescriptionBuilder().getEngineBuilder().addPluginsBuilder().setType("Network").setName("overlay");
    }
    switch (kind) {
      case "encrypts" -> node.getTunnelBuilder().setPublicKey(ByteString.copyFromUtf8("its key"));
      case "copied" -> node.getTunnelBuilder().setRefusal("node n1 has the same key");
      default -> { }
    }
    hosts.describe(node.build());
    return hosts.find(kind).orElseThrow();
  }

  private static Task task(String serviceId, String... networks) {
    Task.Builder task = Task.newBuilder().setId("of-" + serviceId).setServiceId(serviceId);
    for (String name : networks) {
      Network.Builder network = task.addNetworksBuilder().getNetworkBuilder().setId("id-" + name);
      network.getSpecBuilder().getAnnotationsBuilder().setName(name);
      network.getSpecBuilder().setIngress(name.equals("ingress")).setIpv6Enabled(name.equals("six"));
      network.getDriverStateBuilder().setName(name.equals("bridge") ? "bridge" : "overlay");
      if (name.equals("secret") || name.equals("ipsec")) {
        network.getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");
      }
      if (name.equals("secret")) {
        network.getDriverStateBuilder().putOptions("swarmd.encryption", "wireguard");
      }
    }
    return task.build();
  }

  private static String rejectionReason(Task task, Host host) {
    Filters filters = Filters.of(task);
    int failed = filters.firstFailed(host);
    return failed < 0 ? "" : filters.explain(filters.reason(failed, host), 1);
  }

  @ParameterizedTest
  @CsvSource({
      "engine, back, ''",
      "engine, ingress, ''",
      "carries, back, ''",
      "carries, ingress, ''",
      "carries, six, ''",
      "engine, six, ''",
      "ipv4, back, ''",
      "ipv4, six, 'network six has IPv6, which the kernel there does not support: overlay networks not available on 1 node'",
      "rootless, back, 'swarmd does not run as root: overlay networks not available on 1 node'",
      "rootless, ingress, 'swarmd does not run as root: published ports not available on 1 node'",
      "mute, back, 'swarmd there does not support networks: overlay networks not available on 1 node'",
      "old, back, 'its swarmd is too old to support networks: overlay networks not available on 1 node'"})
  void aNodeTakesTasksWhoseNetworksItSupports(String kind, String network, String refusal) {
    assertThat(rejectionReason(task("web", network), host(kind))).isEqualTo(refusal);
  }

  @ParameterizedTest
  @CsvSource({
      "encrypts, secret, ''",
      "engine, secret, 'WireGuard, which Docker Engines do not support'",
      "carries, secret, 'WireGuard, and port 51820 is in use'",
      "ipv4, secret, 'WireGuard, and swarmd there does not support it'",
      "copied, secret, 'WireGuard, and node n1 has the same key'",
      "joining, secret, 'WireGuard, and the managers have not accepted its key yet'",
      "esp, secret, 'WireGuard, and swarmd there does not support it'",
      "engine, ipsec, ''",
      "encrypts, ipsec, 'IPsec, which only Docker Engines support'",
      "esp, ipsec, 'IPsec, which only Docker Engines support'"})
  @Tag("encrypted-networks-4")
  @Tag("encrypted-networks-16")
  @Tag("encrypted-networks-18")
  @Tag("encrypted-networks-27")
  void aNodeTakesTasksWhoseNetworksItCanEncrypt(String kind, String network, String needs) {
    assertThat(rejectionReason(task("web", network), host(kind))).isEqualTo(needs.isEmpty() ? ""
        : "network " + network + " needs " + needs + ": overlay networks not available on 1 node");
  }

  /**
   * Managers of earlier releases place tasks of all encrypted networks on Docker Engines and on nodes that report ESP. No
   * {@code swarmd} does, so while there are no Engines, such a task waits.
   */
  @ParameterizedTest
  @ValueSource(strings = {"encrypts", "carries", "copied", "joining", "ipv4"})
  @Tag("encrypted-networks-28")
  void managersOfEarlierReleasesPlaceNoEncryptedTaskOnSwarmd(String kind) {
    Host host = host(kind);
    Map<String, String> labels = host.node().getDescription().getEngine().getLabelsMap();
    assertThat(host.carrier() == NetworkCarrier.DOCKER_ENGINE || "esp".equals(labels.get("swarmd.network.encrypted"))).isFalse();
  }

  @Test
  void nodeLocalNetworksNeedNoCarrier() {
    Node.Builder node = Node.newBuilder().setId("n");
    node.getStatusBuilder().setState(State.READY);
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker")
        .addPluginsBuilder().setType("Network").setName("bridge");
    hosts.describe(node.build());
    assertThat(rejectionReason(task("web", "bridge"), hosts.find("n").orElseThrow())).isEmpty();
    assertThat(rejectionReason(task("web"), host("old"))).isEmpty();
  }

  @Test
  void aNodeKnowsWhatItAttachesAContainerTo() {
    Task.Builder attachment = task("", "secret").toBuilder();
    attachment.getSpecBuilder().getAttachmentBuilder().setContainerId("c1");
    for (String kind : new String[] {"old", "rootless", "carries"}) {
      assertThat(rejectionReason(attachment.build(), host(kind))).isEmpty();
    }
  }

  @Test
  void reportsOfNodesAreCutToOneLine() {
    Node.Builder node = Node.newBuilder().setId("n");
    node.getStatusBuilder().setState(State.READY);
    node.getDescriptionBuilder().getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker")
        .putLabels(NetworkLabels.CARRIES, "none").putLabels(NetworkLabels.MISSING, "x".repeat(1000) + "\ny");
    hosts.describe(node.build());
    assertThat(rejectionReason(task("web", "back"), hosts.find("n").orElseThrow()))
        .startsWith("x".repeat(200) + ": ").doesNotContain("\n");
  }
}
