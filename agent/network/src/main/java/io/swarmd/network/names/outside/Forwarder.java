package io.swarmd.network.names.outside;

import io.swarmd.loop.Environment;
import io.swarmd.network.names.wire.Answer;
import io.swarmd.network.names.wire.Received.Question;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Header;
import org.xbill.DNS.Rcode;

/**
 * Forwards the queries of one task to other DNS servers. The limits apply per task, so a task with too many queries delays only
 * itself. Identical concurrent queries are sent once.
 */
public final class Forwarder implements Upstream {

  private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

  /** The maximum number of servers to try per query. */
  private static final int MAX_SERVERS = 3;

  /** The maximum number of concurrent queries. Others wait for a permit until the timeout. */
  private static final int MAX_PENDING = 256;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  /** After a timeout, a server is tried after the others for this time, or not at all if it is optional. */
  private static final Duration SUSPENSION = Duration.ofSeconds(30);

  private final Environment environment;
  private final Origin origin;
  private final Supplier<List<InetSocketAddress>> servers;
  private final boolean optional;
  private final Semaphore permits = new Semaphore(MAX_PENDING);
  private final Map<ByteBuffer, CompletableFuture<Optional<byte[]>>> pending = new ConcurrentHashMap<>();
  private final Map<InetSocketAddress, Long> timedOutAt = new ConcurrentHashMap<>();
  private final NegativeAnswers negativeCache;

  /**
   * Creates a forwarder to servers of which at least one should answer.
   *
   * @param servers in the order to try them
   */
  public Forwarder(Environment environment, Origin origin, Supplier<List<InetSocketAddress>> servers) {
    this(environment, origin, servers, false);
  }

  /** Creates a forwarder to an optional server. While it does not answer, queries skip it. */
  public static Forwarder toOptional(Environment environment, Origin origin, InetSocketAddress server) {
    return new Forwarder(environment, origin, () -> List.of(server), true);
  }

  private Forwarder(
      Environment environment, Origin origin, Supplier<List<InetSocketAddress>> servers, boolean optional) {
    this.environment = environment;
    this.origin = origin;
    this.servers = servers;
    this.optional = optional;
    this.negativeCache = new NegativeAnswers(environment);
  }

  /** Returns the first answer of any server. */
  @Override
  public Optional<byte[]> query(Question question) {
    Optional<byte[]> known = negativeCache.find(question.key());
    if (known.isPresent()) {
      return known;
    }
    CompletableFuture<Optional<byte[]>> ours = new CompletableFuture<>();
    CompletableFuture<Optional<byte[]>> others = pending.putIfAbsent(question.key(), ours);
    if (others != null) {
      return others.join();
    }
    Optional<byte[]> answer = Optional.empty();
    try {
      answer = queryWithPermit(question);
      answer.ifPresent(bytes -> negativeCache.cache(question.key(), bytes));
    } finally {
      pending.remove(question.key());
      ours.complete(answer);
    }
    return answer;
  }

  private Optional<byte[]> queryWithPermit(Question question) {
    try {
      if (!permits.tryAcquire(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
        return Optional.empty();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    try {
      return firstAnswer(question);
    } finally {
      permits.release();
    }
  }

  private Optional<byte[]> firstAnswer(Question question) {
    for (InetSocketAddress address : servers.get().stream().limit(MAX_SERVERS)
        .filter(server -> !optional || !isSuspended(server))
        .sorted(Comparator.comparing(this::isSuspended)).toList()) {
      try {
        byte[] answer = new Server(address, origin).query(question);
        timedOutAt.remove(address);
        if (isAnswer(answer)) {
          return Optional.of(answer);
        }
      } catch (IOException silent) {
        timedOutAt.put(address, environment.monotonicNanos());
        LOG.debug("the name server {} does not respond: {}", address, silent.toString());
      }
    }
    return Optional.empty();
  }

  private boolean isSuspended(InetSocketAddress address) {
    Long since = timedOutAt.get(address);
    return since != null && environment.monotonicNanos() - since < SUSPENSION.toNanos();
  }

  /** Returns whether the answer is final. After an error of one server, the next one is tried. */
  private static boolean isAnswer(byte[] answer) {
    int code = NegativeAnswers.code(answer);
    return code != Rcode.SERVFAIL && code != Rcode.REFUSED;
  }

  /** Another DNS server. */
  private record Server(InetSocketAddress address, Origin origin) {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** UDP packets may get lost, so the query is repeated at this interval. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int FLAGS = 2;
    private static final int TRUNCATED = 0x02;

    /**
     * Returns the server's answer, by TCP if it is too long for UDP.
     *
     * @throws IOException also when no answer comes within four seconds
     */
    byte[] query(Question question) throws IOException {
      byte[] ours = question.bytes().clone();
      int id = RANDOM.nextInt(1 << 16); // a random id, so that others cannot fake an answer
      ours[0] = (byte) (id >> 8);
      ours[1] = (byte) id;
      byte[] answer = byUdp(ours, Math.max(Answer.MAX_PACKET_BYTES, question.packetLimit()));
      if ((answer[FLAGS] & TRUNCATED) == 0) {
        return answer;
      }
      try {
        return byTcp(ours);
      } catch (IOException notByTcp) {
        return answer;
      }
    }

    private byte[] byUdp(byte[] question, int maxBytes) throws IOException {
      try (DatagramChannel channel = origin.datagram(address.getAddress())) {
        channel.connect(address);
        DatagramSocket socket = channel.socket();
        socket.setSoTimeout((int) RETRY_INTERVAL.toMillis());
        DatagramPacket packet = new DatagramPacket(new byte[maxBytes], maxBytes);
        for (long sent = 0; sent < TIMEOUT.dividedBy(RETRY_INTERVAL); sent++) {
          channel.write(ByteBuffer.wrap(question));
          if (receive(socket, packet) && answers(packet.getData(), packet.getLength(), question)) {
            return Arrays.copyOf(packet.getData(), packet.getLength());
          }
        }
        throw new SocketTimeoutException("no answer from " + address);
      }
    }

    private static boolean receive(DatagramSocket socket, DatagramPacket packet) throws IOException {
      try {
        socket.receive(packet);
        return true;
      } catch (SocketTimeoutException lost) {
        return false;
      }
    }

    private byte[] byTcp(byte[] question) throws IOException {
      try (SocketChannel channel = origin.stream(address.getAddress())) {
        Socket socket = channel.socket();
        socket.connect(address, (int) TIMEOUT.toMillis());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        ByteBuffer message = ByteBuffer.allocate(Short.BYTES + question.length);
        socket.getOutputStream().write(message.putShort((short) question.length).put(question).array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readUnsignedShort()];
        in.readFully(answer);
        if (!answers(answer, answer.length, question)) {
          throw new IOException(address + " answers another question");
        }
        return answer;
      }
    }

    private static boolean answers(byte[] bytes, int length, byte[] question) {
      return length >= Header.LENGTH && bytes[0] == question[0] && bytes[1] == question[1] && bytes[FLAGS] < 0;
    }
  }
}
