package io.swarmd.network.names;

import static io.swarmd.network.names.NetworkStateFixtures.network;
import static io.swarmd.network.names.NetworkStateFixtures.overlay;
import static io.swarmd.network.names.NetworkStateFixtures.service;
import static io.swarmd.network.names.NetworkStateFixtures.task;
import static io.swarmd.network.names.NetworkStateFixtures.taskIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.loop.RealEnvironment;
import io.swarmd.network.names.rule.QueryContext;
import io.swarmd.network.names.wire.Received;
import io.swarmd.network.names.wire.Received.Question;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

class QueryHandlerTest {

  private static final QuerySource SOURCE =
      new QuerySource(QueryContext.of(taskIn("t", overlay("front", false))), true, new QueryQuota(question -> Optional.empty()));

  private static QueryHandler queryHandler() {
    QueryHandler queryHandler = new QueryHandler(new RealEnvironment(), new ChangeSignal());
    queryHandler.update(NetworkStateFixtures.of(network("front"), service("front", List.of("web"), "10.0.1.2"),
        task("front", "web", List.of("web.1"), "10.0.1.9/24")));
    return queryHandler;
  }

  /** Generates queries of all types for names that resemble known ones, some with unusual bytes. */
  @Provide
  Arbitrary<Question> questions() {
    Arbitrary<String> label = Arbitraries.oneOf(
        Arbitraries.of("web", "tasks", "front", "1", "_80", "_tcp", "in-addr", "arpa", "ip6", "WEB", "9", "10", "0"),
        Arbitraries.integers().between(0, 255).map(code -> String.format("\\\\%03d", code)));
    return Combinators.combine(label.list().ofMinSize(1).ofMaxSize(36), Arbitraries.integers().between(1, 65_000),
        Arbitraries.of(Type.A, Type.AAAA, Type.PTR, Type.SRV, Type.MX, Type.ANY)).as((labels, other, known) ->
            question(String.join(".", labels) + ".", other % 2 == 0 ? other : known)).filter(Optional::isPresent)
        .map(Optional::get);
  }

  private static Optional<Question> question(String name, int type) {
    try {
      Message query = Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
      // The library would draw another id in each run.
      query.getHeader().setID(4711);
      return Received.read(query.toWire(512)) instanceof Question question
          ? Optional.of(question) : Optional.empty();
    } catch (TextParseException tooLong) {
      return Optional.empty();
    }
  }

  /** Virtual threads of busy clients would starve all others. */
  @Example
  void aTcpClientIsAnsweredOnAPlatformThread() throws IOException {
    AtomicBoolean isVirtual = new AtomicBoolean(true);
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Receiver receiver = new Receiver()) {
      QuerySockets sockets = new QuerySockets(any, DatagramChannel.open().bind(any), ServerSocketChannel.open().bind(any));
      new Responder(queryHandler(), _ -> {
        isVirtual.set(Thread.currentThread().isVirtual());
        return SOURCE;
      }).open(sockets, receiver);
      SimpleResolver client = new SimpleResolver((InetSocketAddress) sockets.connections().getLocalAddress());
      client.setTCP(true);
      assertThat(client.send(Message.newQuery(Record.newRecord(Name.fromString("web."), Type.A, DClass.IN))).toString())
          .contains("10.0.1.2");
    }
    assertThat(isVirtual).isFalse();
  }

  @Property
  void everyQuestionHasOneAnswerThatFits(@ForAll("questions") Question question) throws IOException {
    byte[] answer = queryHandler().answerWaiting(question, () -> SOURCE, question.packetLimit());

    assertThat(answer.length).isLessThanOrEqualTo(512);
    assertThat(new Message(answer).getQuestion()).isEqualTo(question.queried());
  }
}
