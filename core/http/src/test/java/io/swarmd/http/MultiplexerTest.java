package io.swarmd.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.http.Multiplexer.Substream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MultiplexerTest {

  private final BlockingQueue<Substream> accepted = new LinkedBlockingQueue<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private Multiplexer client;
  private Multiplexer server;

  @BeforeEach
  void connect() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      client = over(new Socket(listener.getInetAddress(), listener.getLocalPort()));
      server = over(listener.accept());
    }
  }

  private Multiplexer over(Socket socket) throws IOException {
    Multiplexer streams = new Multiplexer(socket);
    InputStream in = socket.getInputStream();
    OutputStream out = socket.getOutputStream();
    socket.setTcpNoDelay(true);
    threads.execute(() -> streams.receive(in, accepted::add));
    threads.execute(() -> streams.send(out));
    return streams;
  }

  @AfterEach
  void close() {
    client.close();
    threads.close();
  }

  private Future<?> send(Substream stream, byte[] bytes) {
    return threads.submit(() -> {
      try (stream) {
        stream.write(ByteBuffer.wrap(bytes));
      }
      return null;
    });
  }

  @Test
  void anUnreadStreamHoldsUpOnlyItsWriter() throws Exception {
    byte[] large = new byte[3 * Multiplexer.WINDOW];
    new Random(1).nextBytes(large);
    Future<?> blocked = send(client.open(), large);
    Substream unread = accepted.take();
    var _ = send(client.open(), large);

    assertThat(Arrays.mismatch(accepted.take().input().readAllBytes(), large)).isNegative();
    assertThat(blocked).isNotDone();
    assertThat(Arrays.mismatch(unread.input().readAllBytes(), large)).isNegative();
  }

  @Test
  void streamsAboveTheLimitWait() throws Exception {
    IntStream.range(0, Multiplexer.MAX_STREAMS).forEach(_ -> client.open());
    Future<Substream> late = threads.submit(client::open);
    List<Substream> open = new ArrayList<>();
    while (open.size() < Multiplexer.MAX_STREAMS) {
      open.add(accepted.take());
    }
    assertThat(late).isNotDone();

    open.getFirst().close();
    send(late.get(), new byte[] {7}).get();
    assertThat(accepted.take().input().readAllBytes()).containsExactly(7);
  }

  @Test
  void aLostConnectionEndsReadersAndWriters() throws Exception {
    Substream reading = client.open();
    Future<?> writing = send(client.open(), new byte[2 * Multiplexer.WINDOW]);

    server.close();

    assertThat(reading.input().read()).isNegative();
    assertThatThrownBy(writing::get).hasCauseInstanceOf(EOFException.class);
    assertThat(client.open().input().read()).isNegative();
    assertThat(client.violation()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"04 00000001 00000000", "01 00000001 7fffffff", "01 00000001 ffffffff", "02 00000001 00000001",
      "00 00000001 00000000"})
  void stopsAtAnInvalidFrame(String frame) {
    byte[] frames = HexFormat.of().parseHex(("00 00000001 00000000" + frame + "00 00000002 00000000").replace(" ", ""));

    new Multiplexer(() -> {}).receive(new ByteArrayInputStream(frames), accepted::add);

    assertThat(accepted).hasSize(1);
    assertThatThrownBy(accepted.element().input()::read).isInstanceOf(ProtocolException.class).hasMessageContaining("violated");
  }

  @Test
  void keepsNoMoreThanTheWindow() throws Exception {
    ByteBuffer frames = ByteBuffer.allocate(2 * Multiplexer.WINDOW).put((byte) 0).putInt(1).putInt(0);
    while (frames.remaining() > 2048) {
      frames.put((byte) 1).putInt(1).putInt(1024).put(new byte[1024]);
    }

    new Multiplexer(() -> {}).receive(new ByteArrayInputStream(frames.array()), accepted::add);

    InputStream kept = accepted.take().input();
    kept.skipNBytes(Multiplexer.WINDOW);
    assertThatThrownBy(kept::read).hasMessageEndingWith("data without credit");
  }
}
