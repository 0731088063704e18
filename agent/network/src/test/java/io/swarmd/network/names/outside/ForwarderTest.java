package io.swarmd.network.names.outside;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkFault;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.status.NextStep;
import io.swarmd.network.names.OtherServer;
import io.swarmd.network.names.Replies;
import io.swarmd.network.names.wire.Received;
import io.swarmd.network.names.wire.Received.Question;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

@Tag("longer")
class ForwarderTest {

  private static final byte[] NOTHING = {};

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);

  private Forwarder to(OtherServer... servers) {
    List<InetSocketAddress> addresses = Stream.of(servers).map(OtherServer::address).toList();
    return new Forwarder(environment, Origin.NODE, () -> addresses);
  }

  private static Question question(String name) {
    return (Question) Received.read(Message.newQuery(
        Record.newRecord(Name.fromConstantString(name + "."), Type.A, DClass.IN)).toWire(512));
  }

  private static byte[] reply(Message question, int code, int addresses) {
    return Replies.answer(question, code,
        IntStream.rangeClosed(1, addresses).mapToObj(i -> "192.0.2." + i).toArray(String[]::new));
  }

  private static Function<Message, byte[]> replying(int code, int addresses) {
    return question -> reply(question, code, addresses);
  }

  private static int addresses(Optional<byte[]> answer) throws IOException {
    return new Message(answer.orElseThrow()).getSection(Section.ANSWER).size();
  }

  @Test
  void usesFirstServerWithAnswer() throws IOException {
    try (OtherServer failing = OtherServer.start(replying(Rcode.SERVFAIL, 0));
        OtherServer refusing = OtherServer.start(replying(Rcode.REFUSED, 0));
        OtherServer knowing = OtherServer.start(replying(Rcode.NOERROR, 2));
        OtherServer fourth = OtherServer.start(replying(Rcode.NOERROR, 3))) {
      assertThat(addresses(to(failing, refusing, knowing).query(question("example.com")))).isEqualTo(2);
      assertThat(to(failing, refusing, failing, fourth).query(question("example.com"))).isEmpty();
    }
  }

  @Test
  void asksTheNextServerBeforeTheFirstTimesOut() throws IOException {
    try (OtherServer silent = OtherServer.start(question -> NOTHING);
        OtherServer knowing = OtherServer.start(replying(Rcode.NOERROR, 1))) {
      Upstreams servers = new Upstreams(environment, Origin.NODE, () -> List.of(silent.address(), knowing.address()));

      assertThat(addresses(new Forwarder(environment, servers).query(question("one.example")))).isEqualTo(1);
      assertThat(servers.isSuspect(silent.address())).as("has timed out").isFalse();
    }
  }

  @Test
  void missingNameWaitsForAnEarlierServerThatIsSlow() throws IOException {
    try (OtherServer world = OtherServer.start(replying(Rcode.NXDOMAIN, 0));
        OtherServer slow = OtherServer.start(query -> world.questions().isEmpty() ? NOTHING : reply(query, Rcode.NOERROR, 2))) {
      assertThat(addresses(to(slow, world).query(question("intranet.example")))).isEqualTo(2);
    }
  }

  @Test
  void deadServerComesLastAndIsReportedUntilATestSucceeds() throws IOException {
    InetSocketAddress dead = new InetSocketAddress("127.0.0.1", Ports.free());
    try (OtherServer knowing = OtherServer.start(replying(Rcode.NOERROR, 1))) {
      Upstreams servers = new Upstreams(environment, Origin.NODE, () -> List.of(dead, knowing.address()));
      assertThat(new Forwarder(environment, servers).query(question("one.example"))).isPresent();
      assertThat(servers.unresponsive()).as("one failed query proves nothing").isEmpty();

      awaitUnresponsive(servers, List.of(dead));
      assertThat(servers.inOrder()).containsExactly(knowing.address(), dead);
      assertThat(servers.fault()).map(NetworkFault::getText).contains("no response from name server 127.0.0.1");
      assertThat(servers.fault()).map(NetworkFault::getNextStep).contains(NextStep.CHECK_NAME_SERVERS.text());

      try (var _ = new OtherServer(DatagramChannel.open().bind(dead), ServerSocketChannel.open().bind(dead),
          replying(Rcode.REFUSED, 0), _ -> NOTHING)) {
        awaitUnresponsive(servers, List.of());
        assertThat(servers.inOrder()).containsExactly(dead, knowing.address());
        assertThat(servers.fault()).isEmpty();
      }
    }
  }

  private void awaitUnresponsive(Upstreams servers, List<InetSocketAddress> expected) {
    await().until(() -> {
      environment.runFor(Upstreams.RETEST_INTERVAL);
      servers.retest();
      return servers.unresponsive().equals(expected);
    });
  }

  @Test
  void cachesAnswersForTheirTtlExceptThoseOfTheEngine() throws IOException {
    try (OtherServer server = OtherServer.start(replying(Rcode.NOERROR, 2))) {
      Forwarder forwarder = to(server);
      forwarder.query(question("example.com"));
      environment.runFor(Duration.ofSeconds(59));
      assertThat(new Message(forwarder.query(question("example.com")).orElseThrow()).getSection(Section.ANSWER))
          .extracting(Record::getTTL).containsExactly(1L, 1L);
      environment.runFor(Duration.ofSeconds(1));
      forwarder.query(question("example.com"));
      assertThat(server.distinctQuestions()).isEqualTo(2);

      Forwarder engine = Forwarder.toOptional(environment, Origin.NODE, server.address());
      engine.query(question("box"));
      engine.query(question("box"));
      assertThat(server.distinctQuestions()).isEqualTo(4);
    }
  }

  @Test
  void retriesTruncatedResponseOverTcp() throws IOException {
    Function<Message, byte[]> cut = question -> {
      byte[] answer = reply(question, Rcode.NOERROR, 1);
      answer[2] |= 0x02;
      return answer;
    };
    try (OtherServer server = OtherServer.start(cut, replying(Rcode.NOERROR, 100));
        OtherServer withoutTcp = OtherServer.start(cut, question -> NOTHING)) {
      assertThat(addresses(to(server).query(question("example.com")))).isEqualTo(100);
      assertThat(addresses(to(withoutTcp).query(question("example.com")))).isEqualTo(1);
    }
  }

  @Test
  void ignoresMismatchedResponses() throws IOException {
    CountDownLatch first = new CountDownLatch(1);
    try (OtherServer server = OtherServer.start(question -> {
      byte[] answer = reply(question, Rcode.NOERROR, first.getCount() == 0 ? 1 : 5);
      answer[0] ^= (byte) first.getCount();
      first.countDown();
      return answer;
    })) {
      assertThat(addresses(to(server).query(question("example.com")))).isEqualTo(1);
    }
  }

  @Test
  void coalescesIdenticalQueries() throws Exception {
    CountDownLatch enough = new CountDownLatch(1);
    try (OtherServer server = OtherServer.start(question -> {
      try {
        enough.await();
      } catch (InterruptedException stopped) {
        throw new IllegalStateException(stopped);
      }
      return reply(question, Rcode.NOERROR, 1);
    })) {
      Forwarder forwarder = to(server);
      CompletableFuture<Optional<byte[]>> one = CompletableFuture.supplyAsync(() -> forwarder.query(question("example.com")));
      await().until(() -> !server.questions().isEmpty());
      Thread second = Thread.ofVirtual().unstarted(() -> forwarder.query(question("example.com")));
      second.start();
      await().until(() -> second.getState() == Thread.State.WAITING);
      enough.countDown();
      second.join();
      assertThat(addresses(one.get())).isEqualTo(1);
      assertThat(server.questions().stream().map(question -> question.getHeader().getID()).distinct()).hasSize(1);
    }
  }

  @ParameterizedTest(name = "{0}, allowed for {1} s")
  @CsvSource({"3, 300, 5", "3, 2, 2", "0, 300, 5", "0, 2, 2"})
  void cachesNegativeAnswersBriefly(int code, int allowed, int remembered) throws IOException {
    try (OtherServer server = OtherServer.start(question -> Replies.negative(question, code, allowed))) {
      Forwarder forwarder = to(server);
      for (int i = 0; i < 3; i++) {
        assertThat(new Message(forwarder.query(question("web.example.com")).orElseThrow()).getRcode()).isEqualTo(code);
      }
      environment.runFor(Duration.ofMillis(remembered * 1000L - 1));
      forwarder.query(question("web.example.com"));
      assertThat(server.distinctQuestions()).isEqualTo(1);
      environment.runFor(Duration.ofMillis(1));
      forwarder.query(question("web.example.com"));
      assertThat(server.distinctQuestions()).isEqualTo(2);
    }
  }

  /** Another program may be waiting for the name to be registered, so the answer must not be cached. */
  @ParameterizedTest
  @ValueSource(ints = {Rcode.NXDOMAIN, Rcode.NOERROR})
  void respectsNegativeTtlOfZone(int code) throws IOException {
    try (OtherServer server = OtherServer.start(replying(code, 0));
        OtherServer strict = OtherServer.start(question -> Replies.negative(question, code, 0))) {
      for (OtherServer each : List.of(server, strict)) {
        Forwarder forwarder = to(each);
        forwarder.query(question("web.example.com"));
        forwarder.query(question("web.example.com"));
        assertThat(each.distinctQuestions()).isEqualTo(2);
      }
    }
  }

  @Test
  void closedPortYieldsNoAnswer() {
    OtherServer gone = OtherServer.start(question -> NOTHING);
    Forwarder forwarder = to(gone);
    gone.close();
    assertThat(forwarder.query(question("example.com"))).isEmpty();
  }

  @Test
  void skipsUnresponsiveOptionalServer() {
    try (OtherServer silent = OtherServer.start(question -> NOTHING)) {
      Forwarder forwarder = Forwarder.toOptional(environment, Origin.NODE, silent.address());
      assertThat(forwarder.query(question("one"))).isEmpty();
      assertThat(forwarder.query(question("two"))).isEmpty();
      assertThat(silent.questions()).noneMatch(query -> query.getQuestion().getName().toString().equals("two."));
    }
  }

  @Test
  void queriesEngineForItsContainers() throws IOException {
    try (OtherServer engine = OtherServer.start(question ->
            reply(question, Rcode.NOERROR, question.getQuestion().getName().toString().startsWith("box") ? 2 : 0));
        OtherServer world = OtherServer.start(question ->
            reply(question, question.getQuestion().getName().labels() > 3 ? Rcode.NOERROR : Rcode.NXDOMAIN, 1))) {
      EngineUpstream both = new EngineUpstream(to(engine), to(world));

      assertThat(addresses(both.query(question("box")))).isEqualTo(2);
      assertThat(world.questions()).isEmpty();
      assertThat(addresses(both.query(question("box.local")))).isEqualTo(2);
      int asked = engine.distinctQuestions();
      assertThat(addresses(both.query(question("www.example.com")))).isEqualTo(1);
      assertThat(engine.distinctQuestions()).isEqualTo(asked);
      engine.close();
      assertThat(new Message(both.query(question("gone")).orElseThrow()).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }
  }
}
