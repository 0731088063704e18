package io.swarmd.gossip.wire;

import static io.swarmd.gossip.wire.Samples.A;
import static io.swarmd.gossip.wire.Samples.ADDRESS;
import static io.swarmd.gossip.wire.Samples.ALIVE;
import static io.swarmd.gossip.wire.Samples.B;
import static io.swarmd.gossip.wire.Samples.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.Message.Ack;
import io.swarmd.gossip.wire.Message.Dead;
import io.swarmd.gossip.wire.Message.Health;
import io.swarmd.gossip.wire.Message.IndirectPing;
import io.swarmd.gossip.wire.Message.KnownMember;
import io.swarmd.gossip.wire.Message.Nack;
import io.swarmd.gossip.wire.Message.Ping;
import io.swarmd.gossip.wire.Message.PushPull;
import io.swarmd.gossip.wire.Message.Suspect;
import io.swarmd.gossip.wire.Message.User;
import io.swarmd.gossip.wire.MessageWriter.Packer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random bytes give either a valid message or {@link Malformed}, and never use more memory than allowed. */
@Tag("gossip-34")
class InvalidMessagesTest {

  @Provide
  Arbitrary<Message> messages() {
    return Arbitraries.of(ALIVE, new Ping(7, A, B, Optional.of(ADDRESS)), new Ping(1L << 31, A, B, Optional.empty()),
        new IndirectPing(70_000, A, ADDRESS, true, B, Optional.of(ADDRESS)), new Ack(200), new Nack(0), new Suspect(A, 3, B),
        new Dead(A, 4, A), new User(ByteString.copyFrom(new byte[300])));
  }

  @Property(tries = 100)
  void truncatedMessagesAreRefused(@ForAll("messages") Message message,
      @ForAll @IntRange(max = 1000) int length) throws Malformed {
    byte[] whole = MessageWriter.datagram(message);
    byte[] cut = Arrays.copyOf(whole, length % whole.length);

    assertThat(Envelopes.datagram(whole)).containsExactly(message);
    if (!(message instanceof User) || cut.length == 0) {
      assertThatThrownBy(() -> Envelopes.datagram(cut)).isInstanceOf(Malformed.class);
    }
  }

  @Property(tries = 1000)
  void randomBytesAreParsedOrRejected(@ForAll @IntRange(max = 13) int type, @ForAll @Size(max = 60) byte[] rest) {
    byte[] bytes = ByteBuffer.allocate(1 + rest.length).put((byte) type).put(rest).array();
    try {
      assertThat(Envelopes.datagram(bytes)).isNotNull();
    } catch (Malformed expected) {
      assertThat(expected).hasNoCause();
    }
    try {
      assertThat(Envelopes.stream(bytes)).isNotNull();
    } catch (Malformed expected) {
      assertThat(expected).hasNoCause();
    }
  }

  @Test
  void aWrongChecksumIsNoticed() {
    byte[] bytes = ByteBuffer.allocate(100).put((byte) Type.CHECKED).putInt(1).put(MessageWriter.datagram(new Ack(1))).array();

    assertThatThrownBy(() -> Envelopes.datagram(bytes)).isInstanceOf(Malformed.class).hasMessage("damaged");
  }

  @Test
  void rejectsManyCompressionBombsInOnePacket() {
    byte[] bomb = new Packer(Type.COMPRESSED).map(2).put("Algo", 0).put("Buf", LzwWriter.compress(new byte[50_000], false))
        .toBytes();

    assertThatThrownBy(() -> Envelopes.datagram(Envelopes.compound(List.of(bomb, bomb, bomb, bomb))))
        .isInstanceOf(Malformed.class);
  }

  @Test
  void oversizedLengthsAllocateNoMemory() {
    assertThatThrownBy(() -> Keyring.streamLength(hex("0a7fffffff"))).isInstanceOf(Malformed.class);
    assertThatThrownBy(() -> Keyring.streamLength(hex("0affffffff"))).isInstanceOf(Malformed.class);
    assertThatThrownBy(() -> Envelopes.stream(hex("0881aa557365724d73674c656ece7fffffff"))).isInstanceOf(Malformed.class);
    assertThatThrownBy(() -> Envelopes.datagram(hex("0281a55365714e6fdb7fffffff"))).isInstanceOf(Malformed.class);
    assertThatThrownBy(() -> Envelopes.datagram(hex("02df7fffffff"))).isInstanceOf(Malformed.class);
  }

  @Test
  @Tag("gossip-35")
  void lengthsMayHaveASign() throws Malformed {
    PushPull state = new PushPull(false, List.of(new KnownMember(ALIVE, Health.LEFT)), ByteString.copyFrom(new byte[200]));
    String unsigned = HexFormat.of().formatHex(MessageWriter.stream(state));
    String signed = unsigned.replace(name("UserStateLen") + "ccc8", name("UserStateLen") + "d100c8")
        .replace(name("Nodes") + "01", name("Nodes") + "d200000001");

    assertThat(signed).hasSize(unsigned.length() + 2 + 8);
    assertThat(Envelopes.stream(hex(signed))).isEqualTo(state).isEqualTo(Envelopes.stream(hex(unsigned)));
  }

  private static String name(String field) {
    return HexFormat.of().formatHex(field.getBytes(StandardCharsets.US_ASCII));
  }
}
