package io.swarmd.network.probe;

import io.swarmd.agent.system.Sockets;
import io.swarmd.api.v1.ProbeAnswer;
import io.swarmd.api.v1.ProbeTarget;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Probes the paths from one namespace to several targets. It sends datagrams to ports where nobody listens, which any kernel
 * answers with "port unreachable". The calling thread serves all sockets.
 */
final class ProbeRun implements AutoCloseable {

  /** Kernels may limit these replies to one per host per second. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

  /** A kernel sends at most 1,000 such replies per second in total, and many nodes may probe the same target. */
  private static final Duration SEND_INTERVAL = Duration.ofMillis(2);

  private static final int MAX_OPEN = 200;

  /** Ports above those that Linux gives to clients. */
  private static final int FIRST_PORT = 61_000;
  private static final int PORTS = 4_000;

  /** Identifies the packet in captures. */
  private static final byte[] SMALL = "swarmctl network check".getBytes(StandardCharsets.US_ASCII);

  private static final int IPV4_HEADERS = 28;
  private static final int IPV6_HEADERS = 48;

  private final Environment environment;
  private final NetworkNamespace namespace;
  private final int mtu;
  private final long began;
  private final Selector selector;
  private final List<ProbedPath> paths = new ArrayList<>();
  private final PriorityQueue<ProbedPath> open = new PriorityQueue<>(Comparator.comparing((ProbedPath path) -> path.due));

  /** @param mtu the size of the largest packet that the namespace may send in the network */
  ProbeRun(Environment environment, NetworkNamespace namespace, int mtu) throws IOException {
    this.environment = environment;
    this.namespace = namespace;
    this.mtu = mtu;
    this.began = environment.monotonicNanos();
    this.selector = Selector.open();
  }

  private Duration elapsed() {
    return Duration.ofNanos(environment.monotonicNanos() - began);
  }

  /** Uses a random order, so that nodes which run a test at the same time do not all send to the same target. */
  List<ProbeAnswer> test(Map<ProbeTarget, IpAddress> targets) throws IOException {
    targets.forEach((target, address) -> paths.add(new ProbedPath(address, PathProbe.of(target.getTaskId()))));
    Collections.shuffle(paths, Random.from(environment.random()));
    Iterator<ProbedPath> waiting = paths.iterator();
    Duration pausedUntil = Duration.ZERO;
    while (waiting.hasNext() || !open.isEmpty()) {
      while (waiting.hasNext() && open.size() < MAX_OPEN) {
        open.add(waiting.next());
      }
      Duration left = Collections.max(List.of(open.element().due, pausedUntil)).minus(elapsed());
      if (left.isPositive()) {
        selector.select(key -> ((Runnable) key.attachment()).run(), Math.max(1, left.toMillis()));
      } else if (open.remove().proceed()) {
        pausedUntil = elapsed().plus(SEND_INTERVAL);
      }
    }
    return paths.stream().map(path -> path.test.result()).toList();
  }

  @Override
  public void close() throws IOException {
    paths.forEach(ProbedPath::close);
    selector.close();
  }

  /** The test of the path to one target, with its sockets. */
  private final class ProbedPath {

    private final IpAddress address;
    private PathProbe test;
    private Duration due = Duration.ZERO;
    private Duration sentAt = Duration.ZERO;
    private Duration connectedAt = Duration.ZERO;
    private Optional<DatagramChannel> datagrams = Optional.empty();
    private Optional<SocketChannel> connection = Optional.empty();

    ProbedPath(IpAddress address, PathProbe test) {
      this.address = address;
      this.test = test;
    }

    /** Sends the next packet. Returns false if the test is over. */
    boolean proceed() {
      if (test.isFinished()) {
        close();
        return false;
      }
      if (test.needsTcp() && connection.isEmpty()) {
        connect();
      }
      send();
      due = elapsed().plus(REPLY_TIMEOUT);
      open.add(this);
      return true;
    }

    /** Uses a new socket for each packet, so that a late answer to an earlier one does not count. */
    private void send() {
      datagrams.ifPresent(Sockets::close);
      DatagramChannel channel = namespace.datagram(own());
      datagrams = Optional.of(channel);
      int largest = mtu - (address.isIpv4() ? IPV4_HEADERS : IPV6_HEADERS);
      ByteBuffer packet = ByteBuffer.wrap(test.sendsLarge() ? Arrays.copyOf(SMALL, largest) : SMALL);
      test = test.sent();
      sentAt = elapsed();
      try {
        channel.connect(target());
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, (Runnable) this::receive);
        channel.write(packet);
      } catch (IOException refused) {
        test = test.failed(refused.getMessage());
      }
    }

    private InetSocketAddress own() {
      return new InetSocketAddress(address.isIpv4() ? "0.0.0.0" : "::", 0);
    }

    private InetSocketAddress target() {
      return new InetSocketAddress(address.toString(), FIRST_PORT + environment.random().nextInt(PORTS));
    }

    private void receive() {
      DatagramChannel channel = datagrams.orElseThrow();
      try {
        if (channel.read(ByteBuffer.allocate(1)) == 0) {
          return;
        }
      } catch (PortUnreachableException answer) {
        // This is the expected reply.
      } catch (IOException lost) {
        // Once the kernel learns that a packet was too large, it fragments the next one.
        test = test.failed(lost.getMessage());
        proceedNow();
        return;
      }
      test = test.answered(microsecondsSince(sentAt));
      proceedNow();
    }

    private void proceedNow() {
      datagrams.ifPresent(Sockets::close);
      open.remove(this);
      due = Duration.ZERO;
      open.add(this);
    }

    private int microsecondsSince(Duration moment) {
      return (int) Math.max(1, TimeUnit.NANOSECONDS.toMicros(elapsed().minus(moment).toNanos()));
    }

    private interface Step {
      boolean isConnected() throws IOException;
    }

    private void connect() {
      SocketChannel channel = namespace.stream(own());
      connection = Optional.of(channel);
      connectedAt = elapsed();
      runStep(() -> {
        channel.configureBlocking(false).register(
            selector, SelectionKey.OP_CONNECT, (Runnable) () -> runStep(channel::finishConnect));
        return channel.connect(target());
      });
    }

    /** A refused connection also counts as a reply. */
    private void runStep(Step step) {
      boolean isAnswered;
      try {
        isAnswered = step.isConnected();
      } catch (ConnectException refused) {
        isAnswered = true;
      } catch (IOException unreachable) {
        isAnswered = false;
      }
      if (isAnswered) {
        connection.ifPresent(Sockets::close);
        test = test.answeredByTcp(microsecondsSince(connectedAt));
      }
    }

    void close() {
      datagrams.ifPresent(Sockets::close);
      connection.ifPresent(Sockets::close);
    }
  }
}
