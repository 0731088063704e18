package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeDescription;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.simulation.DeployedStack.Program;
import io.swarmd.simulation.cluster.SimulatedWorker;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deploys whose published ports nodes cannot take (docs/reference/data-plane.md, 4.3). */
@Tag("longer")
class PortsInUseTest {

  private final DeployedStack shop = new DeployedStack(1, 1);

  private void given(ServiceSpec.Builder spec) {
    assertThat(shop.deploy(spec).getState()).isEqualTo(State.SUCCEEDED);
    shop.started.clear();
  }

  private ServiceSpec.Builder publishing(int version) {
    ServiceSpec.Builder spec = shop.spec("worker", version, Program.WORKER);
    spec.getEndpointBuilder().addPortsBuilder().setProtocol(PortConfig.Protocol.UDP).setPublishedPort(53).setTargetPort(53);
    return spec;
  }

  private void reportBusyPort(List<SimulatedWorker> nodes) {
    for (SimulatedWorker node : nodes) {
      NodeDescription.Builder description = node.machine().describe().join().toBuilder();
      description.getEngineBuilder().putLabels(NetworkLabels.PORTS_BUSY, "53/udp");
      node.changeHardware(description.build());
    }
  }

  @Test
  void aPortThatNoNodeTakesFailsTheDeploy() {
    given(shop.spec("worker", 1, Program.WORKER));
    shop.submit(shop.request(publishing(2)));
    reportBusyPort(shop.swarm.cluster.workers());

    assertThat(shop.outcome().getFailure().getMessage()).contains("no node can publish port 53/udp", "another program");
    assertThat(shop.running()).containsExactly("worker:1");
  }

  @Test
  void aPortThatIsTakenFailsTheDeployAlsoAfterTheSwitch() {
    given(shop.spec("web", 1, Program.GOOD));
    shop.submit(shop.request(shop.spec("web", 2, Program.GOOD).setEndpoint(publishing(2).getEndpoint())));
    shop.await(() -> shop.newest().getState() == State.WATCHING);
    reportBusyPort(shop.swarm.cluster.workers());

    assertThat(shop.outcome().getFailure().getMessage()).contains("no node can publish port 53/udp");
    assertThat(shop.running()).containsExactly("web:1");
  }

  @Test
  void aPortThatIsKnownToBeTakenFailsTheDeployBeforeAnyChange() {
    given(publishing(1));
    reportBusyPort(shop.swarm.cluster.workers().subList(0, 1));
    given(publishing(2));
    reportBusyPort(shop.swarm.cluster.workers());
    shop.advance(5);

    assertThat(shop.deploy(publishing(3)).getFailure().getMessage())
        .contains("no node can publish port 53/udp");
    assertThat(shop.started).isEmpty();
  }
}
