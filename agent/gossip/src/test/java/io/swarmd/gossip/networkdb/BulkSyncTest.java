package io.swarmd.gossip.networkdb;

import static io.swarmd.gossip.RecordingTransport.address;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.EngineEndpoint;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.Member;
import io.swarmd.gossip.RecordingTransport;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.gossip.wire.Message.User;
import io.swarmd.gossip.wire.proto.BulkSyncMessage;
import io.swarmd.gossip.wire.proto.GossipMessage;
import io.swarmd.loop.SimulatedEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bulk syncs that containers on Engines may wait for. */
class BulkSyncTest implements GossipListener {

  private static final String NETWORK = "network";
  private static final String ENGINE = "engine";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final RecordingTransport wire = new RecordingTransport();
  private final NetworkDb member = new NetworkDb(environment, environment.newLoop("member"), "swarmd-1", address(1), wire, this);

  private static BulkSyncMessage read(RecordingTransport.Sent sent) {
    try {
      return BulkSyncMessage.parseFrom(GossipMessage.parseFrom(((User) sent.message()).content()).getData());
    } catch (InvalidProtocolBufferException wrong) {
      throw new AssertionError(wrong);
    }
  }

  private void requestSync(String name, long time) {
    BulkSyncMessage question = BulkSyncMessage.newBuilder().setLTime(time).setUnsolicited(true).setNodeName(name)
        .addNetworks(NETWORK).setPayload(Envelope.compoundOf(List.of())).build();
    member.membership().respond(new User(Envelope.of(GossipMessage.Type.BULK_SYNC, question)));
  }

  @Test
  @Tag("gossip-21")
  @Tag("gossip-36")
  void respondsImmediatelyWithLaterTime() {
    member.announce(Map.of(NETWORK, new AnnouncedNetwork(Map.of())));
    environment.runFor(Duration.ofSeconds(5));
    member.membership().received(address(2), List.of(new Alive(ENGINE, address(2), 1, ByteString.EMPTY, ByteString.EMPTY)));
    wire.streams.clear();

    requestSync(ENGINE, 41);

    assertThat(wire.streams).singleElement().satisfies(sent -> {
      assertThat(sent.to()).isEqualTo(address(2));
      assertThat(read(sent).getLTime()).isGreaterThan(41);
      assertThat(read(sent).getUnsolicited()).isFalse();
      assertThat(read(sent).getNetworksList()).containsExactly(NETWORK);
    });
  }

  @Test
  void ignoresUnknownMembers() {
    member.announce(Map.of(NETWORK, new AnnouncedNetwork(Map.of())));

    requestSync("stranger", 41);

    assertThat(wire.streams).isEmpty();
  }

  @Override
  public void endpoints(String network, List<EngineEndpoint> endpoints) {}

  @Override
  public void members(List<Member> members) {}
}
