package io.swarmd.swarmd.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.swarmd.failure.FailureMessage;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends lines to a syslog server in the format of RFC 5424 (docs/reference/teams/audit.md, 8.5). Only its own loop waits for the
 * server. Lines wait in memory meanwhile, up to a limit.
 */
final class Syslog implements AutoCloseable {

  static final int MAX_QUEUED_BYTES = 16 << 20;
  static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
  /** A server that accepts a connection and reads nothing gives no error. */
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private static final Logger log = LoggerFactory.getLogger(Syslog.class);
  private static final DateTimeFormatter LOCAL_TIME =
      DateTimeFormatter.ofPattern("MMM ppd HH:mm:ss", Locale.ENGLISH).withZone(ZoneId.systemDefault());
  private static final int MAX_DATAGRAM_BYTES = 65_000;
  private static final int CONNECT_MILLIS = 5_000;
  /** The facility "log audit", with the severities informational and warning. */
  private static final int INFO = 13 * 8 + 6;
  private static final int WARNING = 13 * 8 + 4;

  private interface Sender {
    void send(byte[] message) throws IOException;
  }

  private record Connection(Closeable socket, Sender sender) {}

  private record Message(byte[] bytes, long version, Instant queued) {}

  private final Environment environment;
  private final Metrics metrics;
  private final SyslogAddress address;
  /** Exists while the server accepts no lines; contains the first unsent version. */
  private final Path backlogMarker;
  private final EventLoop loop;
  /** Guarded by this. The first one stays here until it is sent. */
  private final Queue<Message> queue = new ArrayDeque<>();
  private long queuedBytes;
  private boolean failing;
  private boolean marked;
  /** The first version of the lines that are dropped now. */
  private OptionalLong dropped = OptionalLong.empty();
  private volatile Connection connection;

  Syslog(Environment environment, Metrics metrics, SyslogAddress address, Path backlogMarker) {
    this.environment = environment;
    this.metrics = metrics;
    this.address = address;
    this.backlogMarker = backlogMarker;
    this.loop = environment.newLoop("audit-syslog");
    markedVersion().ifPresent(first -> {
      marked = true;
      send(gap(first, "the manager stopped while they waited"));
    });
  }

  private OptionalLong markedVersion() {
    try {
      return OptionalLong.of(Long.parseLong(Files.readString(backlogMarker).strip()));
    } catch (IOException | NumberFormatException unreadable) {
      return Files.exists(backlogMarker) ? OptionalLong.of(1) : OptionalLong.empty();
    }
  }

  private Line gap(long first, String reason) {
    return Line.begin(environment.now(), first).with("action", Line.GAP)
        .with("detail", "syslog may lack this manager's entries from version " + first + " up to this line: " + reason);
  }

  synchronized void send(Line line) {
    Message message = message(line);
    if (dropped.isPresent() || queuedBytes + message.bytes().length > MAX_QUEUED_BYTES) {
      dropped = OptionalLong.of(dropped.orElse(line.version()));
      metrics.count(AuditLog.LOST, 1, "output", "syslog");
      failed("the server is not accepting entries");
      return;
    }
    if (queue.isEmpty()) {
      loop.execute(this::sendAll);
    } else if (queue.peek().queued().plus(STALL_TIMEOUT).isBefore(message.queued())) {
      failed("the server is not accepting entries");
    }
    add(message);
  }

  private Message message(Line line) {
    String sender = address.sender().matches("[!-~]{1,255}") ? address.sender() : "-";
    // Local daemons expect the C library's format, and treat an RFC 5424 header as text.
    String header = address.scheme().equals("unix") ? LOCAL_TIME.format(line.at()) + " swarmd: "
        : "1 " + line.at().truncatedTo(ChronoUnit.MICROS) + " " + sender + " swarmd - audit - ";
    int priority = line.isGap() || line.get("action").equals(Line.REFUSED) ? WARNING : INFO;
    return new Message(("<" + priority + ">" + header + line.json()).getBytes(UTF_8), line.version(), environment.now());
  }

  private void add(Message message) {
    queue.add(message);
    queuedBytes += message.bytes().length;
  }

  private synchronized Message first() {
    return queue.peek();
  }

  /** Returns the next message, or null. */
  private synchronized Message sent() {
    queuedBytes -= queue.remove().bytes().length;
    if (dropped.isPresent() && queuedBytes <= MAX_QUEUED_BYTES / 2) {
      add(message(gap(dropped.getAsLong(), "too many waited for the server")));
      dropped = OptionalLong.empty();
    }
    if (queue.isEmpty()) {
      if (marked) {
        mark();
      }
      failing = false;
      metrics.gauge(AuditLog.FAILING, 0, "output", "syslog");
    }
    return queue.peek();
  }

  private synchronized void failed(String reason) {
    if (!failing) {
      log.error("the audit log cannot be sent to {}: {}", address, reason);
      mark();
    }
    metrics.gauge(AuditLog.FAILING, 1, "output", "syslog");
    failing = true;
  }

  /** Queued lines are lost when the manager stops. The marker makes the next start send a gap entry for them. */
  private synchronized void mark() {
    marked = !queue.isEmpty();
    try {
      if (marked) {
        Files.writeString(backlogMarker, queue.peek().version() + "\n");
      } else {
        Files.deleteIfExists(backlogMarker);
      }
    } catch (IOException failed) {
      log.debug("{} cannot be changed: {}", backlogMarker, FailureMessage.of(failed));
    }
  }

  private void sendAll() {
    boolean used = connection != null;
    try {
      for (Message message = first(); message != null; message = sent()) {
        if (connection == null) {
          connection = connect();
        }
        connection.sender().send(message.bytes());
      }
    } catch (IOException failed) {
      disconnect();
      if (!used) { // else the server may only have been restarted
        failed(FailureMessage.of(failed));
      }
      loop.schedule(used ? Duration.ZERO : RETRY_INTERVAL, this::sendAll);
    }
  }

  private Connection connect() throws IOException {
    if (address.scheme().equals("unix")) {
      return connectLocally();
    }
    if (address.scheme().equals("udp")) {
      DatagramChannel channel = DatagramChannel.open();
      // The name is resolved for each message, as UDP never notices a server that has moved. Java caches the answer.
      return new Connection(channel,
          message -> channel.send(ByteBuffer.wrap(message, 0, Math.min(message.length, MAX_DATAGRAM_BYTES)), server()));
    }
    SocketChannel channel = SocketChannel.open();
    try {
      channel.socket().connect(server(), CONNECT_MILLIS);
    } catch (IOException failed) {
      channel.close();
      throw failed;
    }
    return new Connection(channel, message -> write(channel, (message.length + " ").getBytes(UTF_8), message)); // RFC 6587
  }

  private InetSocketAddress server() throws IOException {
    return new InetSocketAddress(InetAddress.getByName(address.hostOrPath()), address.port());
  }

  private Connection connectLocally() throws IOException {
    try {
      SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(address.hostOrPath()));
      return new Connection(channel, message -> write(channel, message, new byte[] {'\n'}));
    } catch (IOException noStream) {
      return UnixDatagrams.connect(address.hostOrPath());
    }
  }

  private static void write(SocketChannel channel, byte[] first, byte[] second) throws IOException {
    // The first write to a connection that the server has closed would succeed, and its line be lost.
    channel.configureBlocking(false);
    if (channel.read(ByteBuffer.allocate(256)) < 0) {
      throw new IOException("the server has closed the connection");
    }
    channel.configureBlocking(true);
    ByteBuffer[] parts = {ByteBuffer.wrap(first), ByteBuffer.wrap(second)};
    while (parts[1].hasRemaining()) {
      channel.write(parts);
    }
  }

  private synchronized void disconnect() {
    Connection open = connection;
    connection = null;
    try {
      if (open != null) {
        open.socket().close();
      }
    } catch (IOException failed) {
      log.debug("cannot close the connection to {}: {}", address, failed.getMessage());
    }
  }

  /** Waits up to a second for queued lines. */
  @Override
  public void close() {
    CompletableFuture.runAsync(() -> {}, loop).completeOnTimeout(null, 1, TimeUnit.SECONDS).join();
    loop.close();
    mark();
    disconnect();
  }

  /** Java has no UNIX sockets for datagrams, and /dev/log is one. */
  private static final class UnixDatagrams {

    private static final short AF_UNIX = 1;
    private static final int DGRAM_CLOEXEC = 2 | 0x80000;
    private static final int ADDRESS_BYTES = 110;

    interface Libc extends Library {
      int socket(int domain, int type, int protocol) throws LastErrorException;

      int connect(int socket, byte[] address, int length) throws LastErrorException;

      NativeLong send(int socket, byte[] bytes, NativeLong length, int flags) throws LastErrorException;

      int close(int socket);
    }

    private static final Libc LIBC = Native.load("c", Libc.class);

    static Connection connect(String path) throws IOException {
      int socket = -1;
      try {
        socket = LIBC.socket(AF_UNIX, DGRAM_CLOEXEC, 0);
        LIBC.connect(socket, ByteBuffer.allocate(ADDRESS_BYTES).order(ByteOrder.nativeOrder()).putShort(AF_UNIX)
            .put(path.getBytes(UTF_8)).array(), ADDRESS_BYTES);
      } catch (LastErrorException failed) {
        LIBC.close(socket);
        throw new IOException(failed.getMessage(), failed);
      }
      int connected = socket;
      return new Connection(() -> LIBC.close(connected), message -> {
        try {
          LIBC.send(connected, message, new NativeLong(Math.min(message.length, MAX_DATAGRAM_BYTES)), 0);
        } catch (LastErrorException failed) {
          throw new IOException(failed.getMessage(), failed);
        }
      });
    }
  }
}
