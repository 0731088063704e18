package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.NetworkFault;
import io.swarmd.api.v1.Problem;
import io.swarmd.model.node.ExecutorFailure;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.release.Release;
import io.swarmd.model.status.NextStep;
import io.swarmd.simulation.machine.SimulatedMachine;
import io.swarmd.store.Table;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeAdviceTest extends AdvisedSwarm {
  private void report(Consumer<NodeDescription.Builder> change) {
    NodeDescription.Builder description = describe("w1").toBuilder();
    change.accept(description);
    node("w1").changeHardware(description.build());
  }

  @Test
  void lostMachine() {
    cluster.crash(node("w1"), true);
    awaitAdvice(NextStep.CHECK_MACHINE, "w1");
    awaitAdvice(NextStep.BRING_NODE_BACK, "w1");
    cluster.start(node("w1"));
  }

  @Test
  void hungEngine() {
    node("w1").changeHardware(ExecutorFailure.addTo(describe("w1"), new IOException("the Engine hangs")));
    advance(5);
    cluster.crash(node("w1"), false);
    awaitAdvice(NextStep.CHECK_ENGINE, "w1");
    report(_ -> { });
    cluster.start(node("w1"));
  }

  @Test
  void olderNode() {
    Node.Builder older = store().view().get(Table.NODE, "w1").orElseThrow().toBuilder();
    older.getDescriptionBuilder().setRelease(Release.PREVIOUS.number()).clearVersion();
    var _ = store().update(tx -> tx.update(Table.NODE, older.build()));
    awaitAdvice(NextStep.UPGRADE_NODES);
    cluster.crash(node("w1"), false);
    cluster.start(node("w1"));
  }

  @Test
  void stoppedManager() {
    cluster.crash(cluster.managers().getLast());
    awaitAdvice(NextStep.START_MANAGER);
    cluster.start(cluster.managers().getLast());
  }

  @Test
  void managerAtAnotherAddress() {
    NodeDescription.Builder moved = describe("manager-3").toBuilder();
    moved.getNetworkBuilder().addAddresses(SimulatedMachine.ADDRESS);
    node("manager-3").changeHardware(moved.build());
    cluster.crash(cluster.managers().getLast());
    awaitAdvice(NextStep.ADVERTISE_ADDRESS, "manager-3", "192.0.2.3:4242", SimulatedMachine.ADDRESS + ":4242");
    cluster.start(cluster.managers().getLast());
  }

  @Test
  void blockedPath() {
    report(node -> node.getEngineBuilder().putLabels(NetworkLabels.BROKEN_PATHS, "manager-1=vxlan"));
    awaitAdvice(NextStep.CHECK_PATHS);
    report(_ -> { });
  }

  @Test
  void unencryptedTraffic() {
    Consumer<NodeDescription.Builder> onInternet =
        node -> node.getEngineBuilder().putLabels(NetworkLabels.ADDRESS, "198.51.100.2");
    report(onInternet);
    awaitAdvice(NextStep.ENABLE_WIREGUARD, "w1");
    report(onInternet.andThen(node -> node.getEngineBuilder().removeLabels(NetworkLabels.CARRIES)
        .removeLabels(NetworkCarrier.EXECUTOR_LABEL)));
    awaitAdvice(NextStep.REPLACE_ENGINE, "w1");
    NodeDescription.Builder manager = describe("manager-1").toBuilder();
    manager.getTunnelBuilder().setPort(51_820).setPublicKey(ByteString.copyFromUtf8("m".repeat(32)));
    node("manager-1").changeHardware(manager.build());
    report(onInternet.andThen(node -> {
      node.getTunnelBuilder().setPort(51_820).setPublicKey(ByteString.copyFromUtf8("w".repeat(32)));
      node.getNetworkBuilder().addUnencryptedNodeIds("manager-1");
    }));
    awaitAdvice(NextStep.OPEN_TUNNEL_PORT, 51_820);
    report(_ -> { });
  }

  @Test
  void overlappingNetwork() {
    swarmctl("network create --name front --driver overlay");
    advance(2);
    report(node -> node.getNetworkBuilder().addRoutes("10.0.0.0/16"));
    awaitAdvice(NextStep.CHANGE_SUBNET);
    swarmctl("network rm front");
    swarmctl("network create --name front --driver overlay");
  }

  @Test
  void allProblemsOfANodeAreShown() {
    report(node -> Stream.of(1, 3, 3).forEach(code -> node.getNetworkBuilder().addFaults(NetworkFault.newBuilder()
        .setCodeValue(code).setText("fault " + node.getNetwork().getFaultsCount()).setNextStep("fix " + code))));
    advance(5);
    assertThat(status("w1").getReason()).isEqualTo("fault 0; also: fault 1; fault 2");
    assertThat(status("w1").getNextStep()).isEqualTo("fix 1; also: fix 3");
    assertThat(status("w1").getAlertsList()).extracting(Problem::getId).hasSize(2).doesNotHaveDuplicates();
    report(_ -> { });
  }
}
