package io.swarmd.gossip.member;

import static io.swarmd.gossip.RecordingTransport.address;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.RecordingTransport;
import io.swarmd.gossip.RecordingTransport.Sent;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Message;
import io.swarmd.gossip.wire.Message.Ack;
import io.swarmd.gossip.wire.Message.IndirectPing;
import io.swarmd.gossip.wire.Message.Nack;
import io.swarmd.gossip.wire.Message.Ping;
import io.swarmd.loop.SimulatedEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member's responses to pings. */
class PingAnswersTest {

  private static final String ME = "swarmd-1";
  private static final Address REQUESTER = address(2);
  private static final Address TARGET = address(3);

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final RecordingTransport wire = new RecordingTransport();
  private final Membership member = new Membership(environment, environment.newLoop("member"), ME, address(1), wire,
      new NoDelegate());

  /** A delegate that does nothing. */
  private static final class NoDelegate implements Delegate {

    @Override
    public void joined(String name, Address address) {}

    @Override
    public void failed(String name) {}

    @Override
    public void left(String name) {}

    @Override
    public void declaredDead() {}

    @Override
    public void received(ByteString content) {}

    @Override
    public ByteString state(boolean join) {
      return ByteString.EMPTY;
    }

    @Override
    public Optional<String> merge(ByteString state) {
      return Optional.empty();
    }
  }

  private void receive(Address from, Message message) {
    member.received(from, List.of(message));
  }

  @Test
  void sendsAckToRequestedAddress() {
    receive(REQUESTER, new Ping(7, ME, "engine", Optional.of(TARGET)));
    receive(REQUESTER, new Ping(8, ME, "engine", Optional.empty()));

    assertThat(wire.datagrams).containsExactly(new Sent(TARGET, new Ack(7)), new Sent(REQUESTER, new Ack(8)));
  }

  @Test
  @Tag("gossip-5")
  void ignoresPingForAnotherMember() {
    receive(REQUESTER, new Ping(7, "former", "engine", Optional.empty()));

    assertThat(wire.datagrams).isEmpty();
    assertThat(member.respond(new Ping(7, "former", "engine", Optional.empty()))).isEmpty();
    assertThat(member.respond(new Ping(7, ME, "engine", Optional.empty()))).hasValue(new Ack(7));
  }

  @Test
  @Tag("gossip-6")
  void othersArePingedOnRequest() {
    receive(REQUESTER, new IndirectPing(7, "alive", TARGET, true, "engine", Optional.empty()));
    Ping ping = (Ping) wire.datagrams.getFirst().message();
    assertThat(ping.target()).isEqualTo("alive");
    assertThat(wire.datagrams.removeFirst().to()).isEqualTo(TARGET);
    receive(TARGET, new Ack(ping.number()));

    receive(REQUESTER, new IndirectPing(8, "dead", TARGET, true, "engine", Optional.empty()));
    receive(REQUESTER, new IndirectPing(9, "dead", TARGET, false, "engine", Optional.empty()));
    environment.runFor(Duration.ofMillis(500));

    assertThat(wire.datagrams).filteredOn(sent -> sent.to().equals(REQUESTER))
        .containsExactly(new Sent(REQUESTER, new Ack(7)), new Sent(REQUESTER, new Nack(8)));
  }
}
