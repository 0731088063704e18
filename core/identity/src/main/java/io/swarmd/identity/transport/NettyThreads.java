package io.swarmd.identity.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The network I/O threads, shared by all servers and socket channels of the process. They end with the process, or when an
 * embedding program has no more nodes.
 */
public final class NettyThreads {

  private static final int LAST_WORK_SECONDS = 5;

  private static EventLoopGroup accept;
  private static EventLoopGroup transport;

  private NettyThreads() {}

  static synchronized EventLoopGroup accept() {
    accept = accept != null ? accept : group("accept", 1);
    return accept;
  }

  static synchronized EventLoopGroup transport() {
    transport = transport != null ? transport
        : group("transport", Math.max(2, Runtime.getRuntime().availableProcessors()));
    return transport;
  }

  private static EventLoopGroup group(String name, int threads) {
    return new MultiThreadIoEventLoopGroup(
        threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
  }

  /** Ends the threads, once all servers and channels are closed. New ones are created on demand. */
  public static synchronized void end() {
    end(accept);
    end(transport);
    accept = null;
    transport = null;
  }

  private static void end(EventLoopGroup ended) {
    if (ended != null) {
      ended.shutdownGracefully(0, LAST_WORK_SECONDS, TimeUnit.SECONDS);
    }
  }
}
