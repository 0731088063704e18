package io.swarmd.gossip.wire;

import static io.swarmd.gossip.wire.Samples.A;
import static io.swarmd.gossip.wire.Samples.ADDRESS;
import static io.swarmd.gossip.wire.Samples.ALIVE;
import static io.swarmd.gossip.wire.Samples.B;
import static io.swarmd.gossip.wire.Samples.NODE_JOINS;
import static io.swarmd.gossip.wire.Samples.hex;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.Message.Ack;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.gossip.wire.Message.Health;
import io.swarmd.gossip.wire.Message.KnownMember;
import io.swarmd.gossip.wire.Message.Ping;
import io.swarmd.gossip.wire.Message.PushPull;
import io.swarmd.gossip.wire.Message.User;
import io.swarmd.gossip.wire.proto.GossipMessage;
import io.swarmd.gossip.wire.proto.NetworkEvent;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages recorded from Docker Engines, and messages decoded by their libraries. */
class RecordedMessagesTest {

  private static final Keyring KEYRING = Samples.keyring("000102030405060708090a0b0c0d0e0f");
  private static final Keyring KEYRING_OF_ENGINE = Samples.keyring("1331eb9bab767bab5840756b07dd219d");

  @Test
  void ping() throws Malformed {
    byte[] bytes = hex("0085a44e6f6465ac616161616161616161616161a55365714e6fcd012caa536f7572636541646472a40a000001aa536f"
        + "757263654e6f6465ac626262626262626262626262aa536f75726365506f7274cd1f0a");
    Ping ping = new Ping(300, A, B, Optional.of(ADDRESS));

    assertThat(MessageWriter.datagram(ping)).isEqualTo(bytes);
    assertThat(Envelopes.datagram(bytes)).containsExactly(ping);
  }

  @Test
  void ackAndItsCipher() throws Malformed {
    byte[] plain = hex("0282a75061796c6f6164c0a55365714e6fcd012c");
    byte[] sealed = hex("01a0a1a2a3a4a5a6a7a8a9aaaba8049feb1ff05f65eb1c75a51577c12e3c232224ecfd2846e351a6abd71cecf921c188"
        + "48");

    assertThat(MessageWriter.datagram(new Ack(300))).isEqualTo(plain);
    assertThat(KEYRING.sealDatagram(plain)).isEqualTo(sealed);
    assertThat(KEYRING.openDatagram(sealed)).hasValue(plain);
  }

  @Test
  void compoundMessage() throws Malformed {
    byte[] sealed = hex("01a0a1a2a3a4a5a6a7a8a9aaaba69ac9efed8e310ace78a204c0b6f104379c870283173c046c7e12fa30e3eedcf3cc2b"
        + "30aba789191e7e468ac0bf6c7cde362e2b51e3f48fe054eca841356b0f85fcacd8c820e2ac76128ab05929458844bf483c77e09ba40b174b"
        + "5ac81a6e2264891c7e5301d4cb000ee2346cf58337f71684af5198");
    byte[] compound = Envelopes.compound(List.of(MessageWriter.datagram(ALIVE), MessageWriter.datagram(NODE_JOINS)));
    byte[] plain = KEYRING.openDatagram(sealed).orElseThrow();

    assertThat(Arrays.copyOf(compound, 6)).isEqualTo(hex("070200440017"));
    assertThat(Arrays.copyOf(plain, 5)).as("the checksum").isEqualTo(hex("0c1cf15493"));
    assertThat(Arrays.copyOfRange(plain, 5, plain.length)).isEqualTo(compound);
    assertThat(Envelopes.datagram(plain)).containsExactly(ALIVE, NODE_JOINS);
  }

  @Test
  void byTcp() throws Malformed {
    byte[] sealed = hex("0a0000004101a0a1a2a3a4a5a6a7a8a9aaaba20792ee0dec4147f91ff9652804b86641fc2b09931227a3477213f920ef"
        + "edcaf8c12753ac5c2815a6e11196fdbf445131e64d98");
    byte[] header = Arrays.copyOf(sealed, Keyring.STREAM_HEADER);
    byte[] rest = Arrays.copyOfRange(sealed, Keyring.STREAM_HEADER, sealed.length);

    assertThat(KEYRING.sealStream(MessageWriter.stream(NODE_JOINS))).isEqualTo(sealed);
    assertThat(Keyring.streamLength(header)).isEqualTo(rest.length);
    assertThat(Envelopes.stream(KEYRING.openStream(header, rest).orElseThrow())).isEqualTo(NODE_JOINS);
  }

  @Test
  void pushPull() throws Malformed {
    byte[] bytes = hex("0683a44a6f696ec3a54e6f64657301ac5573657253746174654c656e4187a441646472a40a000001ab496e6361726e61"
        + "74696f6e01a44d657461a0a44e616d65ac626262626262626262626262a4506f7274cd1f0aa5537461746500a356736ea601050200000008"
        + "03123d0807122b0a193068716b63786f65706a357270706d696a3965397731786d3010061a0c6262626262626262626262621a0c62626262"
        + "6262626262626262");
    PushPull state = new PushPull(true, List.of(new KnownMember(ALIVE, Health.ALIVE)),
        ByteString.copyFrom(bytes, bytes.length - 65, 65));

    assertThat(Envelopes.stream(bytes)).isEqualTo(state);
    assertThat(MessageWriter.stream(state)).isEqualTo(bytes);
  }

  @Test
  void pingOfAnEngine() throws Malformed {
    byte[] sealed = hex("01363eb6f02b77ee34f26cea7027ecc2249271d200c43e778deee876469c997fad9c8a99f71bff0fa21dc5896043140d"
        + "d795cb7ce11f7776a2b7af2dfe87b6d6d3d516d54290c86322764e5e463e781e15deb6c916946947ff756e8fb684d0b9712021e2edaa4099"
        + "95c105d15d03");

    assertThat(Envelopes.datagram(KEYRING_OF_ENGINE.openDatagram(sealed).orElseThrow())).singleElement()
        .isInstanceOf(Ping.class);
  }

  @Test
  void eventOfAnEngineWithChecksum() throws Exception {
    byte[] sealed = hex("01401b2b457cc4149105073d0ca4c3416da6182d2362f3d336bcfef2f047817601af803948ab9b9a916360d52e9cce91"
        + "b20f8c5542c8d77583b1c56ef3d8ce5fa9adee7ec7145643f807a5081b2e7bf0149ac6a0");
    User message = (User) Envelopes.datagram(KEYRING_OF_ENGINE.openDatagram(sealed).orElseThrow()).getFirst();
    NetworkEvent event = NetworkEvent.parseFrom(GossipMessage.parseFrom(message.content()).getData());

    assertThat(event.getType()).isEqualTo(NetworkEvent.Type.JOIN);
    assertThat(event.getLTime()).isEqualTo(6);
    assertThat(event.getNodeName()).isEqualTo("d68b44d62d37");
  }

  @Test
  @Tag("gossip-37")
  void compressedEventsOfAnEngine() throws Malformed {
    byte[] sealed = hex("014126b544021306127337149603c591d86e00740ad8361e1e967e3853d83ec4214b489f620af3b51bf37dbcd25930bf"
        + "39c1ed3c557f45a282ff36cbafee0f4af9bb48f0cd2673e8f17c4de739de228be53056b0b8d5b0aad3acff157052e6425cc23b23d22daa8d"
        + "0378e25dcc8f7c1625a08c1b0a7a49c2c54d8738f50818b7a4aeed6bca915920492611352aacb24c4eacaee882489889de2df4917090fd83"
        + "8e9fc35b337b55f23278e5864c8e0c7a74f4aa8f3b91ffde71016ac1fac8ac44f2bf0a4c41860bb86bb2ae573ae6075098ac3e3f6b349692"
        + "31d8b824a9852e2ef3268df2d10f2e212b7e86b3a8266ef6bf9199bf");

    assertThat(Envelopes.datagram(KEYRING_OF_ENGINE.openDatagram(sealed).orElseThrow())).hasSize(4)
        .hasOnlyElementsOfTypes(Alive.class, User.class);
  }
}
