package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.model.node.NetworkLabels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A network that Docker Engines encrypt, which this node does not support. */
@Tag("longer")
class EncryptedNetworkTest extends OverlayMachines {

  @Test
  @Tag("data-plane-16")
  void rejectsTasksAndLeaksNoPackets() {
    Task.Builder task = task(5).toBuilder();
    task.getNetworksBuilder(0).getNetworkBuilder().getSpecBuilder().getDriverConfigBuilder().putOptions("encrypted", "");

    assertThatThrownBy(() -> nodes.get(1).open(task.build()))
        .hasMessage("network net7 is encrypted by IPsec, which only Docker Engines can do");

    KernelNames names = new KernelNames(machines.id(1));
    assertThat(kernels.get(1).names(names.overlayPrefix())).isEmpty();
    assertThat(kernels.get(1).names(names.taskPrefix())).isEmpty();
    assertThat(nodes.get(1).describe(NodeDescription.getDefaultInstance()).getEngine().getLabelsMap())
        .containsEntry(NetworkLabels.ENCRYPTS, NetworkLabels.NONE);
  }
}
