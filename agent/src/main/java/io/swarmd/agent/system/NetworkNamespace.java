package io.swarmd.agent.system;

import io.swarmd.agent.access.SocketConnection;
import io.swarmd.agent.access.TaskConnection;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A network namespace.
 *
 * @param file refers to the namespace, such as {@code /proc/PID/ns/net}
 */
public record NetworkNamespace(Path file) {

  private static final Path OWN = Path.of("/proc/self/ns/net");
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final List<String> LOCALHOST = List.of("127.0.0.1", "::1");

  /** The same as {@link #connect}, as a task connection. */
  public TaskConnection connection(int port) throws IOException {
    return new SocketConnection(connect(port));
  }

  /**
   * Connects to a TCP port on localhost in the namespace.
   *
   * @throws IOException with the reason if the port is closed or this process may not enter the namespace
   */
  SocketChannel connect(int port) throws IOException {
    return open(() -> connectHere(port));
  }

  /** Opens a TCP socket in the namespace, without connecting it. The caller closes it. */
  public SocketChannel socket() throws IOException {
    return open(SocketChannel::open);
  }

  private interface Opener<S> {
    S open() throws IOException;
  }

  private <S> S open(Opener<S> socket) throws IOException {
    if (Files.isSameFile(file, OWN)) {
      return socket.open();
    }
    CompletableFuture<S> connected = new CompletableFuture<>();
    // The thread ends in the namespace, because returning to the old one might fail. The socket keeps working.
    Thread.ofPlatform().name("task-port").daemon().start(() -> {
      try {
        enter();
        connected.complete(socket.open());
      } catch (Throwable failure) {
        connected.completeExceptionally(failure);
      }
    });
    try {
      return connected.join();
    } catch (CompletionException failed) {
      throw new IOException(failed.getCause().getMessage(), failed.getCause());
    }
  }

  /** Moves only the calling thread into the namespace. */
  private void enter() throws IOException {
    int namespace = SystemCalls.require(SystemCalls.open(file.toString()), "open " + file);
    try {
      SystemCalls.require(SystemCalls.enterNetwork(namespace), "enter the network of the task");
    } finally {
      SystemCalls.close(namespace);
    }
  }

  private static SocketChannel connectHere(int port) throws IOException {
    IOException connectFailure = new ConnectException();
    for (String address : LOCALHOST) {
      SocketChannel socket = SocketChannel.open();
      try {
        socket.socket().connect(new InetSocketAddress(InetAddress.getByName(address), port), TIMEOUT_MILLIS);
        return socket;
      } catch (IOException refused) {
        socket.close();
        connectFailure = connectFailure.getMessage() == null ? refused : connectFailure;
      }
    }
    throw new ConnectException("port " + port + " of the task accepts no connection: " + connectFailure.getMessage());
  }
}
