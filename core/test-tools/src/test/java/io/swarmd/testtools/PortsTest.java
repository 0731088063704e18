package io.swarmd.testtools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {

  /** Two instances share nothing but the kernel, as two processes do. */
  @Test
  void twoProcessesGetDifferentPortsThatTheKernelDoesNotChoose() throws IOException {
    Ports one = new Ports();
    Ports other = new Ports();
    List<Integer> ports = new ArrayList<>();
    for (int round = 0; round < 250; round++) {
      ports.add(one.take());
      ports.add(other.take());
    }
    assertThat(ports).doesNotHaveDuplicates();
    for (int port : ports) {
      assertThat(Ports.overlapsEphemeralRange(port, port)).as("port %d", port).isFalse();
    }
    try (ServerSocket chosen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(Ports.overlapsEphemeralRange(chosen.getLocalPort(), chosen.getLocalPort())).isTrue();
    }
  }

  @Test
  void skipsPortInUse() throws IOException {
    Ports ports = new Ports();
    try (ServerSocket server = new ServerSocket(ports.take() + 1, 1, InetAddress.getLoopbackAddress())) {
      assertThat(ports.take()).isGreaterThan(server.getLocalPort());
    }
  }
}
