package io.swarmd.swarmctl.connection;

import io.grpc.StatusRuntimeException;
import io.swarmd.swarmctl.connection.ApiEndpoint.Connection;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A private unix socket through which {@code docker} uses this process's connection. By itself it would log in with ssh at each
 * of its runs, of which a build needs several.
 */
final class SharedSocket {

  private static final int BUFFER_BYTES = 32 << 10;
  private static final Queue<Path> FILES = new ConcurrentLinkedQueue<>();

  private SharedSocket() {}

  /** Serves until the process exits. Only the user can enter the socket's directory. */
  static Path open(ManagerConnections manager) throws IOException {
    Path directory = Files.createTempDirectory("swarmctl");
    Path path = directory.resolve("api.sock");
    FILES.addAll(List.of(path, directory));
    Runtime.getRuntime().addShutdownHook(new Thread(SharedSocket::deleteAll));
    ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path));
    Thread.startVirtualThread(() -> serve(listener, manager));
    return path;
  }

  static void deleteAll() {
    FILES.forEach(file -> file.toFile().delete());
  }

  private static void serve(ServerSocketChannel listener, ManagerConnections manager) {
    try (listener) {
      while (true) {
        SocketChannel client = listener.accept();
        Thread.ofPlatform().daemon().name("to-docker").start(() -> relay(client, manager));
      }
    } catch (IOException failed) {
      // docker reports that it cannot connect.
    }
  }

  private static void relay(SocketChannel client, ManagerConnections manager) {
    try (client) {
      Connection server = manager.open();
      Thread.ofPlatform().daemon().name("from-docker").start(() -> send(Channels.newInputStream(client), server));
      server.in().transferTo(Channels.newOutputStream(client));
    } catch (IOException | StatusRuntimeException ended) {
      // docker reports the lost connection.
    }
  }

  private static void send(InputStream client, Connection server) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int length = client.read(buffer); length >= 0; length = client.read(buffer)) {
        server.send(Arrays.copyOf(buffer, length));
      }
    } catch (IOException ended) {
      // One side has closed its connection.
    } finally {
      server.close();
    }
  }
}
