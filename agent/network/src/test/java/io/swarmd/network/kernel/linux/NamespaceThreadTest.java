package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that rules, settings and sockets belong to the namespace in which they were created. */
@Tag("longer")
class NamespaceThreadTest {

  @RegisterExtension
  private final Namespaces namespaces = new Namespaces();

  @Test
  void rulesAreScopedToNamespace() {
    Namespaces.needNftables();
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace there = namespaces.create("there")) {
      here.addVeth("only-here", there, "only-there", 1500);
      here.filter("table ip swarmd { chain out { type nat hook output priority -100; oif only-here accept; }; }");
      assertThat(here.listTable("ip", "swarmd")).contains("only-here").startsWith("{");
      assertThat(there.listTable("ip", "swarmd")).isEmpty();
      assertThatThrownBy(() -> there.filter("table ip swarmd { nonsense }"))
          .isInstanceOf(KernelException.class)
          .hasMessageContaining("nonsense").hasMessageContaining(there.path().toString());
    }
  }

  @Test
  void socketsOfOneAddressLiveInEachNamespace() throws IOException {
    InetSocketAddress address = new InetSocketAddress("127.0.0.11", 5353);
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace there = namespaces.create("there");
        DatagramChannel first = here.datagram(address); DatagramChannel second = there.datagram(address);
        DatagramChannel client = there.datagram(new InetSocketAddress("127.0.0.1", 0));
        ServerSocketChannel listening = here.listen(new InetSocketAddress("::", 5353))) {
      client.send(ByteBuffer.wrap(new byte[] {7}), address);
      ByteBuffer received = ByteBuffer.allocate(10);
      assertThat(second.receive(received)).isEqualTo(client.getLocalAddress());
      assertThat(first.configureBlocking(false).isOpen()).isTrue();
      assertThat(first.receive(received)).isNull();
      assertThat(listening.getLocalAddress()).isNotNull();
      assertThatThrownBy(() -> here.listen(new InetSocketAddress("::", 5353)))
          .isInstanceOf(KernelException.class).hasMessageContaining("port 5353 (TCP)");
    }
  }

  @Test
  void connectionsBeginInTheNamespace() throws IOException {
    InetSocketAddress address = new InetSocketAddress("127.0.0.11", 5353);
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace there = namespaces.create("there");
        ServerSocketChannel listening = here.listen(address);
        SocketChannel near = here.stream(new InetSocketAddress("0.0.0.0", 0));
        SocketChannel far = there.stream(new InetSocketAddress("0.0.0.0", 0))) {
      assertThat(near.connect(address)).isTrue();
      assertThat(listening.accept().getRemoteAddress()).isEqualTo(near.getLocalAddress());
      assertThatThrownBy(() -> far.connect(address)).isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void claimHasOneOwnerPerNamespace() {
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace there = namespaces.create("there")) {
      NetworkNamespace.Claim held = here.claim("part").orElseThrow();
      assertThat(here.claim("part")).isEmpty();
      there.claim("part").orElseThrow().close();
      here.claim("other").orElseThrow().close();
      held.close();
      here.claim("part").orElseThrow().close();
    }
  }

  @Test
  void releasedClaimIsAvailableWhileChildProcessesStart() throws Exception {
    try (NetworkNamespace here = namespaces.create("here"); ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Void> starts = thread.submit(() -> {
        for (int i = 0; i < 100; i++) {
          new ProcessBuilder("true").start().waitFor();
        }
        return null;
      });
      while (!starts.isDone()) {
        assertThat(here.claim("part")).hasValueSatisfying(NetworkNamespace.Claim::close);
      }
      starts.get();
    }
  }

  @Test
  void settingsAreThoseOfTheNamespace() {
    try (NetworkNamespace here = namespaces.create("here"); NetworkNamespace there = namespaces.create("there")) {
      here.set("ipv4/ip_forward", "1");
      there.set("ipv4/ip_forward", "0");
      assertThat(setting(here)).isEqualTo("1");
      assertThat(setting(there)).isEqualTo("0");
      assertThatThrownBy(() -> here.set("ipv4/nothing", "1"))
          .isInstanceOf(KernelException.class).hasMessageContaining("ipv4/nothing");
    }
  }

  private static String setting(NetworkNamespace namespace) {
    return ((LinuxNamespace) namespace).inside(() -> {
      try {
        return java.nio.file.Files.readString(java.nio.file.Path.of("/proc/sys/net/ipv4/ip_forward")).strip();
      } catch (IOException failed) {
        throw new java.io.UncheckedIOException(failed);
      }
    });
  }
}
