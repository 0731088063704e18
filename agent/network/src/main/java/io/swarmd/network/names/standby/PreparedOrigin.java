package io.swarmd.network.names.standby;

import io.swarmd.http.Closeables;
import io.swarmd.network.names.outside.Origin;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Sockets in a task's namespace that were opened in advance, because the standby cannot enter it without privileges. */
public final class PreparedOrigin implements Origin, Closeable {

  private static final int DATAGRAM_SOCKETS = 4;

  /** These cannot be reused. Afterwards, truncated answers are passed on as they are. */
  private static final int STREAM_SOCKETS = 2;

  private static final Duration MAX_WAIT = Duration.ofSeconds(4);

  private final Map<InetAddress, BlockingQueue<DatagramChannel>> datagrams = new HashMap<>();
  private final Queue<SocketChannel> streams = new ConcurrentLinkedQueue<>();
  private final List<Channel> all = new ArrayList<>();

  /** Opens sockets for each server in the namespace of the calling thread. */
  public PreparedOrigin(InetSocketAddress source, List<InetSocketAddress> servers) throws IOException {
    for (InetSocketAddress server : servers) {
      BlockingQueue<DatagramChannel> free = new LinkedBlockingQueue<>();
      for (int i = 0; i < DATAGRAM_SOCKETS; i++) {
        free.add(DatagramChannel.open().bind(source));
      }
      for (int i = 0; i < STREAM_SOCKETS; i++) {
        streams.add(SocketChannel.open().bind(source));
      }
      datagrams.put(server.getAddress(), free);
      all.addAll(free);
    }
    all.addAll(streams);
  }

  @Override
  public DatagramChannel datagram(InetAddress to) throws IOException {
    try {
      return require(datagrams.get(to).poll(MAX_WAIT.toNanos(), TimeUnit.NANOSECONDS));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException(stopped);
    }
  }

  @Override
  public void release(InetAddress to, DatagramChannel channel) {
    datagrams.get(to).add(channel);
  }

  @Override
  public SocketChannel stream(InetAddress to) throws IOException {
    return require(streams.poll());
  }

  private static <C> C require(C socket) throws IOException {
    return Optional.ofNullable(socket).orElseThrow(() -> new IOException("no socket is free"));
  }

  @Override
  public void close() {
    all.forEach(Closeables::closeQuietly);
  }
}
