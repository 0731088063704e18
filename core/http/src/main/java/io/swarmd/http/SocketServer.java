package io.swarmd.http;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Serves each connection on a virtual thread, and then closes it. Connections above the limit are closed at once. */
public final class SocketServer {

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final String name;
  private final int maxConnections;
  private final Consumer<SocketChannel> handler;
  private final Set<SocketChannel> connections = ConcurrentHashMap.newKeySet();

  public SocketServer(String name, int maxConnections, Consumer<SocketChannel> handler) {
    this.name = name;
    this.maxConnections = maxConnections;
    this.handler = handler;
  }

  /** Accepts connections in the background, also after a failure, until the caller closes the listener. */
  public void start(ServerSocketChannel listener, Consumer<IOException> onFailure) {
    Thread.ofVirtual().name(name).start(() -> accept(listener, onFailure));
  }

  private void accept(ServerSocketChannel listener, Consumer<IOException> onFailure) {
    while (listener.isOpen()) {
      try {
        SocketChannel connection = listener.accept();
        connections.add(connection);
        if (connections.size() > maxConnections || !listener.isOpen()) {
          close(connection);
        } else {
          Thread.ofVirtual().name(name + "-call").start(() -> serve(connection));
        }
      } catch (ClosedChannelException closed) {
        return;
      } catch (IOException failure) {
        onFailure.accept(failure);
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }
  }

  private void serve(SocketChannel connection) {
    try {
      handler.accept(connection);
    } finally {
      close(connection);
    }
  }

  private void close(SocketChannel connection) {
    connections.remove(connection);
    Closeables.closeQuietly(connection);
  }

  public void closeConnections() {
    connections.forEach(this::close);
  }
}
