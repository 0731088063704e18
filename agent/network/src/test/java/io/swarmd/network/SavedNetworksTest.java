package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedNetworksTest {

  private static final Node NODE = Node.newBuilder().setId("here").setVXLANUDPPort(4790).build();

  @TempDir Path directory;
  private SavedNetworks saved;
  private final NetworksMessage.Builder message = new Cluster().node("here", "192.0.2.1", true).with(Cluster.network(7))
      .service(7, "web", 100).task(7, "web", "here", 5, true).message().toBuilder();

  @BeforeEach
  void addPortAndRoute() {
    saved = new SavedNetworks(directory.resolve("networks"), new SimulatedEnvironment(1).newLoop("networks"));
    message.addChangesBuilder().getPortBuilder().setPublishedPort(80).setServiceId("web");
    message.addChangesBuilder().getShareBuilder().setPublishedPort(80).setNodeId("here").setTasks(1);
    message.addChangesBuilder().getDoorBuilder().setHttpsPort(443);
    message.addChangesBuilder().getRouteBuilder().setName("a.example").setPlain(true);
  }

  private ClusterNetworks save() {
    ClusterNetworks state = ClusterNetworks.NOTHING.after(message.build());
    saved.saveSoon(new SavedNetworks.Snapshot(NODE, state));
    saved.flush();
    return state;
  }

  @Test
  void loadsWhatWasSaved() {
    assertThat(saved.load()).isEmpty();
    ClusterNetworks state = save();
    assertThat(saved.load()).contains(new SavedNetworks.Snapshot(NODE, state));
  }

  @Test
  void omitsKeys() {
    message.addGossipKeysBuilder().setLamportTime(1);
    message.addChangesBuilder().getCertificateBuilder().setHost("a.example").setPem("private");
    save();
    ClusterNetworks loaded = saved.load().orElseThrow().state();
    assertThat(loaded.gossipKeys()).isEmpty();
    assertThat(loaded.proxy()).isEqualTo(ClusterNetworks.NOTHING.proxy());
  }

  @Test
  void omitsPasswords() {
    message.addChangesBuilder().getRouteBuilder().setName("b.example").addLogins("digest");
    save();
    assertThat(saved.load().orElseThrow().state().proxy()).isEqualTo(ClusterNetworks.NOTHING.proxy());
  }

  @Test
  void omitsHashedPasswords() {
    message.addChangesBuilder().getRouteBuilder().setName("b.example").getAccessBuilder().addHashedUsers("ann:{SHA}x");
    save();
    assertThat(saved.load().orElseThrow().state().proxy()).isEqualTo(ClusterNetworks.NOTHING.proxy());
  }

  @Test
  void ignoresDamagedFile() throws IOException {
    save();
    byte[] bytes = Files.readAllBytes(directory.resolve("networks"));
    byte[] truncated = Arrays.copyOf(bytes, bytes.length - 1);
    bytes[bytes.length / 2]++;
    for (byte[] damaged : List.of(bytes, truncated, new byte[0])) {
      Files.write(directory.resolve("networks"), damaged);
      assertThat(saved.load()).isEmpty();
    }
  }
}
