package io.swarmd.bench.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.kernel.Kernel;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.WireGuards;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EncryptionTest {

  private final Kernel kernel = new LinuxKernel();

  @AfterEach
  void removeMachines() {
    List.of("machine-3", "machine-4", "wire", "swarmd-m3-", "swarmd-m4-")
        .forEach(prefix -> kernel.names(prefix).forEach(kernel::delete));
  }

  @Test
  @Needs({Tools.ROOT, "nsenter", "wireguard-go"})
  void bothStreamsArrive() throws IOException {
    assertThat(Encryption.measure(kernel, WireGuards.ofThisMachine(), 1, 50).detail())
        .matches("[1-9][0-9]* and [1-9][0-9]* Mbit/s; encrypted by .+");
  }
}
