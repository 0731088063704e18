package io.swarmd.gossip.net;

import io.swarmd.gossip.GossipSettings;
import io.swarmd.gossip.member.Membership;
import io.swarmd.gossip.member.Transport;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Envelopes;
import io.swarmd.gossip.wire.Keyring;
import io.swarmd.gossip.wire.Malformed;
import io.swarmd.gossip.wire.Message;
import io.swarmd.gossip.wire.MessageWriter;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP and TCP sockets of a member. Their own threads decrypt and parse messages, so the event loop gets only valid messages
 * from members that have a key.
 */
final class Sockets implements Transport, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Sockets.class);
  private static final int MAX_DATAGRAM_BYTES = 1 << 16;
  /**
   * The maximum number of connections at a time. Further ones wait and are not refused, because containers on Engines may
   * depend on them.
   */
  private static final int MAX_CONNECTIONS = 256;
  private static final int BACKLOG = 1024;
  /** Large enough for many members that send at the same time. */
  private static final int RECEIVE_BUFFER = 2 << 20;

  private final EventLoop loop;
  private final LongSupplier nanos;
  private final UnknownSenders unknownSenders;
  private final DatagramChannel datagrams;
  private final ServerSocket connections;
  private final Semaphore connectionPermits = new Semaphore(MAX_CONNECTIONS);
  private volatile Keyring keyring;
  private volatile List<Thread> receivers = List.of();

  /** @param nanos a monotonic clock */
  Sockets(GossipSettings settings, EventLoop loop, LongSupplier nanos, Keyring keyring, UnknownSenders unknownSenders)
      throws IOException {
    this.loop = loop;
    this.nanos = nanos;
    this.keyring = keyring;
    this.unknownSenders = unknownSenders;
    InetSocketAddress listen = socketAddress(new Address(settings.listen(), settings.port()));
    this.datagrams = DatagramChannel.open();
    this.connections = new ServerSocket();
    try {
      datagrams.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER);
      datagrams.bind(listen);
      connections.bind(listen, BACKLOG);
    } catch (IOException taken) {
      close();
      throw new IOException("cannot listen on " + listen.getAddress().getHostAddress() + ":" + listen.getPort()
          + " for the gossip of Docker Engines: " + taken.getMessage(), taken);
    }
  }

  private static InetSocketAddress socketAddress(Address address) throws IOException {
    return new InetSocketAddress(InetAddress.getByAddress(address.ip().bytes()), address.port());
  }

  void keys(Keyring newKeys) {
    keyring = newKeys;
  }

  /** Starts the threads that receive messages. */
  void serve(Membership member) {
    receivers = List.of(Thread.ofVirtual().name("gossip-udp").start(() -> receive(member)),
        Thread.ofVirtual().name("gossip-tcp").start(() -> accept(member)));
  }

  private void receive(Membership member) {
    ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_DATAGRAM_BYTES);
    while (datagrams.isOpen()) {
      try {
        InetSocketAddress from = (InetSocketAddress) datagrams.receive(buffer.clear());
        byte[] sealed = new byte[buffer.flip().remaining()];
        buffer.get(sealed);
        received(member, new Address(ip(from.getAddress()), from.getPort()), sealed);
      } catch (IOException | Malformed | RuntimeException garbage) {
        log.trace("a datagram is dropped", garbage);
      }
    }
  }

  private void received(Membership member, Address from, byte[] sealed) throws Malformed {
    Optional<byte[]> plain = keyring.openDatagram(sealed);
    if (plain.isPresent()) {
      List<Message> messages = Envelopes.datagram(plain.get());
      loop.execute(() -> member.received(from, messages));
    } else {
      reportUnknown(from.ip());
    }
  }

  /** Before the first keys are set, all senders are unknown and not reported. */
  private void reportUnknown(IpAddress from) {
    if (!keyring.isEmpty()) {
      unknownSenders.sent(from);
    }
  }

  private static IpAddress ip(InetAddress address) throws Malformed {
    return Address.ip(address.getAddress());
  }

  private void accept(Membership member) {
    while (!connections.isClosed()) {
      try {
        Socket socket = connections.accept();
        connectionPermits.acquireUninterruptibly();
        Thread.ofVirtual().name("gossip-connection").start(() -> {
          serve(member, socket);
          connectionPermits.release();
        });
      } catch (IOException failure) {
        log.trace("a connection is lost", failure);
      }
    }
  }

  private void serve(Membership member, Socket socket) {
    try (socket) {
      Frames frames = new Frames(socket, nanos);
      Optional<Message> query = frames.read(keyring);
      if (query.isEmpty()) {
        reportUnknown(ip(socket.getInetAddress()));
        return;
      }
      CompletableFuture<Optional<Message>> answer = new CompletableFuture<>();
      loop.execute(() -> answer.complete(member.respond(query.get())));
      Optional<Message> reply = answer.orTimeout(Frames.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
      if (reply.isPresent()) {
        frames.write(keyring, reply.get());
      }
    } catch (IOException | Malformed | RuntimeException garbage) {
      log.debug("a connection from {} is dropped: {}", socket.getInetAddress(), garbage.getMessage());
    }
  }

  @Override
  public void send(Address to, byte[] datagram) {
    try {
      datagrams.send(ByteBuffer.wrap(keyring.sealDatagram(datagram)), socketAddress(to));
    } catch (IOException unreachable) {
      log.trace("cannot send to {}", to, unreachable);
    }
  }

  @Override
  public CompletableFuture<Message> request(Address to, Message query) {
    return connect(to, frames -> {
      frames.write(keyring, query);
      return frames.read(keyring).orElseThrow(() -> new IOException("no key decrypts the response"));
    });
  }

  @Override
  public CompletableFuture<Void> sendByTcp(Address to, Message message) {
    return connect(to, frames -> {
      frames.write(keyring, message);
      return null;
    });
  }

  /** An exchange over one connection. */
  private interface Conversation<T> {

    T hold(Frames frames) throws IOException, Malformed;
  }

  private <T> CompletableFuture<T> connect(Address to, Conversation<T> conversation) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    Thread.ofVirtual().name("gossip-call").start(() -> {
      try (Socket socket = new Socket()) {
        // Uses the same source address as datagrams.
        socket.bind(new InetSocketAddress(connections.getInetAddress(), 0));
        socket.connect(socketAddress(to), (int) Frames.TIMEOUT.toMillis());
        T result = conversation.hold(new Frames(socket, nanos));
        loop.execute(() -> outcome.complete(result));
      } catch (IOException | Malformed | RuntimeException failure) {
        log.debug("cannot send to {} over TCP: {}", to, failure.getMessage());
        loop.execute(() -> outcome.completeExceptionally(failure));
      }
    });
    return outcome;
  }

  @Override
  public void close() throws IOException {
    datagrams.close();
    connections.close();
  }

  /** After {@link #close}, waits until the receiving threads have ended, which frees the port. */
  void awaitFreePort(Duration timeout) throws InterruptedException {
    for (Thread receiver : receivers) {
      receiver.join(timeout);
    }
  }

  /**
   * Messages on one TCP connection. The whole exchange must end within ten seconds, so that nobody can keep the connection
   * open. Memory is allocated only as bytes arrive, and only eight long messages are read at a time; others wait.
   */
  private static final class Frames {

    static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_SMALL_MESSAGE_BYTES = 1 << 18;
    private static final int FIRST_READ = 1 << 12;
    private static final Semaphore LARGE_MESSAGE_PERMITS = new Semaphore(8);

    private final Socket socket;
    private final LongSupplier nanos;
    private final long endNanos;

    /** @param nanos a monotonic clock */
    Frames(Socket socket, LongSupplier nanos) {
      this.socket = socket;
      this.nanos = nanos;
      this.endNanos = nanos.getAsLong() + TIMEOUT.toNanos();
    }

    void write(Keyring keyring, Message message) throws IOException {
      socket.getOutputStream().write(keyring.sealStream(MessageWriter.stream(message)));
    }

    /** Returns empty when no key decrypts the message. */
    Optional<Message> read(Keyring keyring) throws IOException, Malformed {
      byte[] header = bytes(Keyring.STREAM_HEADER);
      int length = Keyring.streamLength(header);
      boolean isLong = length > MAX_SMALL_MESSAGE_BYTES;
      if (isLong) {
        acquirePermit();
      }
      try {
        Optional<byte[]> plain = keyring.openStream(header, bytes(length));
        return plain.isEmpty() ? Optional.empty() : Optional.of(Envelopes.stream(plain.get()));
      } finally {
        if (isLong) {
          LARGE_MESSAGE_PERMITS.release();
        }
      }
    }

    private void acquirePermit() throws IOException {
      try {
        if (!LARGE_MESSAGE_PERMITS.tryAcquire(remainingMillis(), TimeUnit.MILLISECONDS)) {
          throw new SocketTimeoutException("too many long messages at once");
        }
      } catch (InterruptedException ended) {
        throw new InterruptedIOException();
      }
    }

    private int remainingMillis() throws IOException {
      long left = Duration.ofNanos(endNanos - nanos.getAsLong()).toMillis();
      if (left <= 0) {
        throw new SocketTimeoutException("timed out reading a message");
      }
      return (int) left;
    }

    private byte[] bytes(int count) throws IOException {
      InputStream in = socket.getInputStream();
      byte[] bytes = new byte[Math.min(count, FIRST_READ)];
      int size = 0;
      while (size < count) {
        if (size == bytes.length) {
          bytes = Arrays.copyOf(bytes, Math.min(count, 2 * size));
        }
        socket.setSoTimeout(remainingMillis());
        int read = in.read(bytes, size, bytes.length - size);
        if (read < 0) {
          throw new EOFException("truncated message");
        }
        size += read;
      }
      return bytes;
    }
  }
}
