package io.swarmd.network.mesh;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves clients of {@code ::1}, whose connections the kernel cannot redirect to another machine. It connects them to the same
 * port on another loopback address. All other connections to these sockets are refused: they come only when a port has no tasks.
 */
final class LoopbackProxy {

  private static final Logger log = LoggerFactory.getLogger(LoopbackProxy.class);
  private static final int MAX_CONNECTIONS = 256;
  private static final int CHUNK_BYTES = 16 << 10;
  private static final String IPV4_LOOPBACK = "127.0.0.1";

  /** Not 127.0.0.1, because a port may be open to clients of {@code ::1} but closed to those of 127.0.0.1. */
  static final IpAddress UPSTREAM = IpAddress.ofIpv4(0x7F5D_0001);

  private final NetworkNamespace node;
  private final Executor threads;
  private final Semaphore free = new Semaphore(MAX_CONNECTIONS);

  /** @param threads provides a thread for each socket and connection, since they block */
  LoopbackProxy(NetworkNamespace node, Executor threads) {
    this.node = node;
    this.threads = threads;
  }

  /** Serves a listening socket until it is closed. The result completes when the port is free again. */
  CompletableFuture<Void> serve(ServerSocketChannel server) {
    return CompletableFuture.runAsync(() -> {
      try {
        while (true) {
          SocketChannel caller = server.accept();
          threads.execute(() -> connect(caller, server));
        }
      } catch (IOException closed) {
        log.trace("a published port was released", closed);
      }
    }, threads);
  }

  private void connect(SocketChannel caller, ServerSocketChannel server) {
    boolean served = false;
    try (caller) {
      InetSocketAddress from = (InetSocketAddress) caller.getRemoteAddress();
      served = from.getAddress().isLoopbackAddress() && from.getAddress() instanceof Inet6Address && free.tryAcquire();
      if (!served) {
        caller.setOption(StandardSocketOptions.SO_LINGER, 0);
        return;
      }
      int port = ((InetSocketAddress) server.getLocalAddress()).getPort();
      try (SocketChannel task = node.stream(new InetSocketAddress(IPV4_LOOPBACK, 0))) {
        task.connect(new InetSocketAddress(UPSTREAM.toString(), port));
        CompletableFuture<Void> answers = CompletableFuture.runAsync(() -> relay(task, caller), threads);
        relay(caller, task);
        answers.join();
      }
    } catch (IOException broken) {
      log.trace("a connection by ::1 ended", broken);
    } finally {
      if (served) {
        free.release();
      }
    }
  }

  /** Copies one direction of a connection until it ends. */
  private static void relay(SocketChannel from, SocketChannel to) {
    ByteBuffer part = ByteBuffer.allocate(CHUNK_BYTES);
    try {
      while (from.read(part) >= 0) {
        part.flip();
        while (part.hasRemaining()) {
          to.write(part);
        }
        part.clear();
      }
      to.shutdownOutput();
    } catch (IOException broken) {
      log.trace("one side disconnected", broken);
    }
  }
}
