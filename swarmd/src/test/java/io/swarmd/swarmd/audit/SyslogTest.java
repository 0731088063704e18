package io.swarmd.swarmd.audit;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(TEST_SECONDS)
@Tag("longer")
class SyslogTest {

  private static final Line LINE = Line.begin(Instant.parse("2026-12-22T12:03:07.123456789Z"), 7).with("user", "jörg");
  private static final String MESSAGE = "<110>1 2026-12-22T12:03:07.123456Z m1 swarmd - audit - " + LINE.json();

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  @TempDir private Path directory;

  private Syslog syslog(String address) {
    return new Syslog(environment, Metrics.NONE, SyslogAddress.parse(address, "m1"), directory.resolve("behind"));
  }

  private void send(String address) {
    syslog(address).send(LINE);
    environment.runDue();
  }

  /** Starts a server, and returns its lines up to the first one that has the text. */
  private List<String> linesUpTo(String text, Path socket) throws Exception {
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      FutureTask<List<String>> read = new FutureTask<>(() -> {
        List<String> lines = new ArrayList<>();
        try (BufferedReader client = new BufferedReader(Channels.newReader(server.accept(), UTF_8))) {
          while (lines.isEmpty() || !lines.getLast().contains(text)) {
            lines.add(client.readLine());
          }
        }
        return lines;
      });
      Thread.startVirtualThread(read);
      environment.runFor(Syslog.RETRY_INTERVAL.plusSeconds(1));
      return read.get();
    }
  }

  @Test
  void linesPastTheLimitBecomeAGap() throws Exception {
    Path socket = directory.resolve("log");
    Syslog syslog = syslog("unix://" + socket);
    for (int version = 1; version <= 20; version++) {
      syslog.send(Line.begin(LINE.at(), version).with("detail", "x".repeat(1_000_000)));
    }
    environment.runDue();
    List<String> lines = linesUpTo("gap", socket);
    assertThat(lines.size()).as("16 lines and the gap").isEqualTo(17);
    assertThat(lines.getLast()).startsWith("<108>").contains("entries from version 17 up to this line: too many waited");
    assertThat(directory.resolve("behind")).doesNotExist();
  }

  /** The loop does not run here, as if blocked in a write to the server. */
  @Test
  void aLineThatWaitsTooLongIsAFailure() {
    Syslog syslog = syslog("unix://" + directory.resolve("log"));
    syslog.send(LINE);
    environment.shiftWallClock(Syslog.STALL_TIMEOUT);
    syslog.send(LINE);
    assertThat(directory.resolve("behind")).doesNotExist();
    environment.shiftWallClock(Duration.ofSeconds(1));
    syslog.send(LINE);
    assertThat(directory.resolve("behind")).hasContent("7");
  }

  @Test
  void linesThatWaitedAtACrashBecomeAGap() throws Exception {
    send("unix://" + directory.resolve("never"));
    Path socket = directory.resolve("log");
    syslog("unix://" + socket).send(Line.begin(LINE.at(), 8).with("user", "later"));
    List<String> lines = linesUpTo("later", socket);
    assertThat(lines).hasSize(2);
    assertThat(lines.getFirst()).contains("entries from version 7 up to this line: the manager stopped");
    assertThat(directory.resolve("behind")).doesNotExist();
  }

  @Test
  void aDatagramIsOneMessage() throws IOException {
    try (DatagramSocket server = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
      server.setSoTimeout(WAIT_TIMEOUT_SECONDS * 1000);
      send("udp://127.0.0.1:" + server.getLocalPort());
      DatagramPacket packet = new DatagramPacket(new byte[1000], 1000);
      server.receive(packet);
      assertThat(new String(packet.getData(), 0, packet.getLength(), UTF_8)).isEqualTo(MESSAGE);
    }
  }

  @Test
  void tcpCountsOctets() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      server.setSoTimeout(WAIT_TIMEOUT_SECONDS * 1000);
      send("tcp://127.0.0.1:" + server.getLocalPort());
      byte[] expected = (MESSAGE.getBytes(UTF_8).length + " " + MESSAGE).getBytes(UTF_8);
      try (Socket client = server.accept()) {
        client.setSoTimeout(WAIT_TIMEOUT_SECONDS * 1000);
        assertThat(client.getInputStream().readNBytes(expected.length)).isEqualTo(expected);
      }
    }
  }

  @Test
  void linesWaitForAServerThatComesLater() throws IOException {
    Path socket = directory.resolve("log");
    send("unix://" + socket);
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      environment.runFor(Syslog.RETRY_INTERVAL.plusSeconds(1));
      String time = String.format(Locale.ENGLISH, "%tb %<2te %<tT", LINE.at().atZone(ZoneId.systemDefault()));
      byte[] expected = ("<110>" + time + " swarmd: " + LINE.json() + "\n").getBytes(UTF_8);
      try (SocketChannel client = server.accept()) {
        assertThat(Channels.newInputStream(client).readNBytes(expected.length)).isEqualTo(expected);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"logs:514", "tls://logs", "udp://", "tcp://logs:0", "tcp://logs:70000", "udp://logs/x", "unix://log"})
  void otherAddressesAreRejected(String address) {
    assertThatIllegalArgumentException().isThrownBy(() -> SyslogAddress.parse(address, "m1")).withMessageContaining("udp://HOST");
  }
}
