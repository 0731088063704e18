package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.network.kernel.KernelException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which WireGuard is used, and what users are told when there is none. */
class WireGuardsTest {

  private static final Optional<WireGuardGo> PROGRAM = Optional.of(new WireGuardGo(Path.of("/usr/bin/wireguard-go")));

  private static Optional<KernelException> kernelError(int errno) {
    return Optional.of(new KernelException("no", errno));
  }

  @Test
  void prefersKernelWireGuard() {
    assertThat(WireGuards.choose(Optional.empty(), PROGRAM).name()).isEqualTo("the kernel");
    assertThat(WireGuards.choose(kernelError(Errno.EOPNOTSUPP), PROGRAM).name()).isEqualTo("wireguard-go");
  }

  @Test
  @Tag("encrypted-networks-4")
  void suggestsFixWhenUnavailable() {
    assertThatThrownBy(() -> WireGuards.choose(kernelError(Errno.EOPNOTSUPP), Optional.empty())).hasMessage(
        "the kernel has no WireGuard (it came with Linux 5.6, and is off in FIPS mode), and wireguard-go is not installed: "
            + "apt-get install wireguard-go");
    assertThatThrownBy(() -> WireGuards.choose(kernelError(Errno.EPERM), PROGRAM))
        .hasMessage("this process may not create WireGuard interfaces: run swarmd as root");
  }
}
