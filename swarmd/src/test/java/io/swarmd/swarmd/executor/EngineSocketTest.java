package io.swarmd.swarmd.executor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineSocketTest {

  @TempDir
  private Path directory;

  @Test
  void engineIsLocalIfItsSocketIsInThisNamespace() throws IOException {
    Path socket = directory.resolve("e.sock");
    try (ServerSocketChannel engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      engine.bind(UnixDomainSocketAddress.of(socket));
      Path link = Files.createSymbolicLink(directory.resolve("link.sock"), socket);

      assertThat(EngineSocket.isInThisNetwork("unix://" + link)).isTrue();
      assertThat(EngineSocket.isInThisNetwork("unix://" + directory.resolve("other.sock"))).isFalse();
      assertThat(EngineSocket.isInThisNetwork("tcp://192.0.2.1:2375")).isFalse();
    }
  }
}
