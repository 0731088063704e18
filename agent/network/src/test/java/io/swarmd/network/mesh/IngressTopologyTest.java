package io.swarmd.network.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Task;
import io.swarmd.network.LocalTask;
import io.swarmd.network.OutsideLink;
import io.swarmd.network.state.ClusterNetworks;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each change of the topology has a node read its whole network. */
class IngressTopologyTest {

  private static final Task WITH_PORT = Samples.task("web", true, PublishMode.INGRESS, 8080).task();
  private static final LocalTask FIRST = container(Task.getDefaultInstance(), "172.18.0.2");

  private static LocalTask container(Task task, String address) {
    return new LocalTask(task, new OutsideLink("docker_gwbridge", List.of(Samples.address(address))), true);
  }

  private static IngressTopology of(LocalTask... tasks) {
    return IngressTopology.of(ClusterNetworks.NOTHING, Node.getDefaultInstance(), List.of(tasks), Set.of());
  }

  @Test
  void aNewBridgeOrAContainerWithPortsChangesIt() {
    assertThat(of(FIRST)).isNotEqualTo(of()).isNotEqualTo(of(FIRST, container(WITH_PORT, "172.18.0.3")));
  }

  @Test
  void aContainerWithoutPortsOrNotYetOnItsBridgeDoesNot() {
    assertThat(of(FIRST, container(Task.getDefaultInstance(), "172.18.0.3"), new LocalTask(WITH_PORT, OutsideLink.NONE, false)))
        .isEqualTo(of(FIRST));
  }
}
