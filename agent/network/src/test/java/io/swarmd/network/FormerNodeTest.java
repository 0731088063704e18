package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.NodeNetworks.FormerNode;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.NetworkNamespace;
import org.junit.jupiter.api.Test;

class FormerNodeTest {

  private final FakeKernel kernel = new FakeKernel();

  private void leave(String name, NetworkNamespace machine) {
    kernel.create(name).addVeth("port", machine, name, 1500);
  }

  /** Nodes in containers may share a directory of namespace files, so they see those of other nodes. */
  @Test
  void recreatedNodeRemovesOnlyItsOwnLeftovers() {
    leave("swarmd-first-n-net7", kernel.own());
    kernel.create("swarmd-first-t-ended");
    leave("swarmd-other-n-net7", kernel.create("another-machine"));
    leave("swarmd-second-n-net7", kernel.own());

    FormerNode.remove(kernel, new KernelNames("second"));

    assertThat(kernel.names("swarmd-")).containsExactlyInAnyOrder("swarmd-other-n-net7", "swarmd-second-n-net7");
  }
}
