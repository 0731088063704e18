package io.swarmd.model.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.release.Release;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EncryptionStatusesTest {

  private static final String PUBLIC = "198.51.100.2";

  private static Node.Builder engine(String name, String address) {
    Node.Builder node = Node.newBuilder().setId(name);
    node.getStatusBuilder().setState(NodeStatus.State.READY).setAddr(address);
    node.getDescriptionBuilder().setHostname(name);
    return node;
  }

  private static Node.Builder swarmd(String name, String... unencrypted) {
    Node.Builder node = engine(name, PUBLIC);
    node.getDescriptionBuilder().setCanManage(true).setRelease(Release.CURRENT.number()).getEngineBuilder()
        .putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    node.getDescriptionBuilder().getTunnelBuilder().setPort(51_821);
    node.getDescriptionBuilder().getNetworkBuilder().addAllUnencryptedNodeIds(List.of(unencrypted));
    return node;
  }

  private static List<String> alerts(Node.Builder... nodes) {
    return EncryptionStatuses.of(Stream.of(nodes).map(Node.Builder::build).toList())
        .flatMap(status -> status.getAlertsList().stream()).map(alert -> Webhook.subject(alert) + ": " + alert.getText())
        .toList();
  }

  @Test
  void eachPairInClearTextNamesItsPortOnce() {
    assertThat(alerts(swarmd("a", "b", "removed"), swarmd("b", "a"), swarmd("c"))).containsExactly("path between a and b: task "
        + "traffic crosses the internet in clear text, because full-size packets do not pass UDP port 51821");
  }

  @Test
  void stockEnginesAreListedIfAnyAddressIsPublic() {
    assertThat(alerts(swarmd("a"), engine("e", "10.0.0.2"))).containsExactly(
        "path between e and other nodes: e cannot encrypt task traffic over the internet: it is a stock Docker Engine");
    assertThat(alerts(engine("d", "10.0.0.1"), engine("e", "10.0.0.2"))).isEmpty();
  }

  @Test
  void missingWireGuardIsAProblemUnlessAUserHasDisabledIt() {
    Node.Builder without = swarmd("b");
    without.getDescriptionBuilder().clearTunnel().getEngineBuilder().putLabels(NetworkLabels.ENCRYPTS_MISSING, "no WireGuard");
    assertThat(alerts(swarmd("a"), without)).singleElement().asString().endsWith("over the internet: no WireGuard");
    assertThat(alerts(without)).as("a single node").isEmpty();

    without.getDescriptionBuilder().getNetworkBuilder().setTunnelDisabled(true);
    assertThat(alerts(swarmd("a"), without)).isEmpty();
  }
}
