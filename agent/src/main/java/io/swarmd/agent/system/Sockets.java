package io.swarmd.agent.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** Operations on sockets, without the checked exception. */
public final class Sockets {

  private Sockets() {}

  /** Whether a program accepts connections at this Unix socket. */
  public static boolean isServed(Path path) {
    try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      return probe.isConnected();
    } catch (IOException | IllegalArgumentException nobody) {
      return false;
    }
  }

  public static void close(Channel socket) {
    try {
      socket.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
