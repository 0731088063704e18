package io.swarmd.swarmd.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.EncryptionKey;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkNode;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A worker that managers select to inform Docker Engines. */
class WorkerGossipTest {

  private static final EncryptionKey KEY =
      EncryptionKey.newBuilder().setSubsystem("networking:gossip").setLamportTime(1).build();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final List<RecordingGossip> members = new ArrayList<>();
  private final List<Boolean> besideEngine = new ArrayList<>();
  private boolean taken;
  private final WorkerGossip gossip = new WorkerGossip(environment, (beside, listener) -> {
    besideEngine.add(beside);
    if (taken) {
      throw new IOException("taken");
    }
    members.add(new RecordingGossip());
    return members.getLast();
  });

  private static ClusterNetworks chosenAmong(String engine) {
    return ClusterNetworks.NOTHING.after(NetworksMessage.newBuilder().addGossipKeys(KEY).addChanges(NetworkChange.newBuilder()
        .setNode(NetworkNode.newBuilder().setNodeId(engine).setDataAddress(engine).setEngine(true).setReady(true))).build());
  }

  private void sendUpdate(ClusterNetworks networks) {
    gossip.update(networks);
    environment.runFor(Duration.ofSeconds(1));
  }

  @Test
  void participatesWhileSelected() {
    sendUpdate(ClusterNetworks.NOTHING);
    assertThat(members).isEmpty();

    sendUpdate(chosenAmong("192.0.2.9"));
    assertThat(members.getFirst().engines).containsExactly(IpAddress.parse("192.0.2.9").orElseThrow());

    sendUpdate(ClusterNetworks.NOTHING);
    assertThat(members).singleElement().matches(member -> member.closed);
  }

  @Test
  void callerDoesNotWaitForShutdown() {
    sendUpdate(chosenAmong("192.0.2.9"));

    gossip.update(ClusterNetworks.NOTHING);

    assertThat(members.getFirst().closed).isFalse();
  }

  @Test
  void anEngineThatComesToThisMachineFindsItsPortFree() {
    sendUpdate(chosenAmong("192.0.2.9"));
    sendUpdate(chosenAmong("127.0.0.1"));

    assertThat(besideEngine).containsExactly(false, true);
    assertThat(members).extracting(member -> member.closed).containsExactly(true, false);
  }

  @Test
  void aPortThatIsTakenIsTriedAgain() {
    taken = true;
    sendUpdate(chosenAmong("192.0.2.9"));
    taken = false;
    environment.runFor(Duration.ofSeconds(10));

    assertThat(members.getFirst().keys.ring()).hasSize(1);
  }
}
