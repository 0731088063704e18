package io.swarmd.network.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.kernel.FakeKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedKeyTest {

  private static final List<String> MACHINE = List.of("10.0.0.1", "192.0.2.1");

  @Test
  void onlyTheSameNodeOnTheSameAddressGetsAnIntactKey(@TempDir Path directory) throws IOException {
    FakeKernel kernel = new FakeKernel();
    TunnelDevice device = new FakeWireGuard().open(kernel.own(), kernel.create("tunnel"), "wg0", TunnelSettings.DEFAULT_PORT);
    Path file = directory.resolve("key");
    assertThat(new SavedKey(file, "n1").load(MACHINE)).isEmpty();

    new SavedKey(file, "n1").save(device, "192.0.2.1");

    assertThat(new SavedKey(file, "n1").load(MACHINE).orElseThrow()).isEqualTo(device.privateKey());
    assertThat(new SavedKey(file, "n1").load(List.of("10.0.0.1", "192.0.2.9"))).as("a clone").isEmpty();
    assertThat(new SavedKey(file, "n2").load(MACHINE)).as("after joining again").isEmpty();
    Files.writeString(file, Files.readString(file).substring(0, 40));
    assertThat(new SavedKey(file, "n1").load(MACHINE)).isEmpty();
  }
}
