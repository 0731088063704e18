package io.swarmd.network.names;

import io.swarmd.http.Closeables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that waits for data on many sockets. Each socket is served briefly in turn, so that a flooded one does not delay the
 * others.
 */
final class Receiver implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Receiver.class);

  /** Without free file descriptors, a socket with a new connection stays ready, so this pause avoids a busy loop. */
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(10);

  /** Handles a ready socket. Must not block or take long. */
  interface Handler {
    void take() throws IOException;
  }

  private record Closing(Collection<? extends Channel> channels, CompletableFuture<Void> done) {}

  private final Selector selector;
  private final Queue<Closing> closings = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile boolean closed;

  Receiver() {
    try {
      selector = Selector.open();
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
    Thread.ofPlatform().name("names").daemon().start(this::run);
  }

  /** Adds a socket. From now on, this object owns and closes it. */
  void add(SelectableChannel channel, int operation, Handler handler) {
    try {
      channel.configureBlocking(false).register(selector, operation, handler);
      selector.wakeup();
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
  }

  /** Stops reading from sockets, which stay open for answers. */
  void ignore(Collection<? extends SelectableChannel> channels) {
    channels.stream().map(channel -> channel.keyFor(selector)).filter(Objects::nonNull).forEach(key -> key.interestOps(0));
    awaitTurn();
  }

  /** Waits until the thread has finished the read in progress. */
  void awaitTurn() {
    close(List.of());
  }

  /** Closes sockets. Their addresses are then free, unless a child process that is just starting still has copies of them. */
  void close(Collection<? extends Channel> channels) {
    Closing closing = new Closing(channels, new CompletableFuture<>());
    closings.add(closing);
    selector.wakeup();
    CompletableFuture.anyOf(closing.done(), ended).join();
  }

  private void run() {
    try {
      while (!closed) {
        selector.select(Receiver::dispatch);
        closePending();
      }
      List.copyOf(selector.keys()).forEach(key -> Closeables.closeQuietly(key.channel()));
      selector.close();
    } catch (IOException | RuntimeException broken) {
      LOG.error("the name server of this node has stopped", broken);
    } finally {
      ended.complete(null);
    }
  }

  private void closePending() throws IOException {
    for (Closing closing = closings.poll(); closing != null; closing = closings.poll()) {
      closing.channels().forEach(Closeables::closeQuietly);
      selector.selectNow(Receiver::dispatch); // the kernel frees the sockets only now
      closing.done().complete(null);
    }
  }

  private static void dispatch(SelectionKey key) {
    try {
      ((Handler) key.attachment()).take();
    } catch (IOException | RuntimeException failed) {
      LOG.debug("a socket of the resolver failed: {}", failed.toString());
      LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
    }
  }

  @Override
  public void close() {
    closed = true;
    selector.wakeup();
    ended.join();
  }
}
