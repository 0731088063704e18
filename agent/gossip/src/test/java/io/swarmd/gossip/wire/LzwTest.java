package io.swarmd.gossip.wire;

import static io.swarmd.gossip.wire.Samples.hex;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.gossip.wire.Envelopes.Lzw;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LzwTest {

  private static final int MAX_BYTES = 1 << 16;

  @Test
  void expandsAKnownText() throws Malformed {
    byte[] compressed = hex("68cab061f3068440820611163c38b06040");

    assertThat(Lzw.decompress(compressed, MAX_BYTES)).asString(UTF_8).isEqualTo("hello hello hello hello");
    assertThat(LzwWriter.compress("hello hello hello hello".getBytes(UTF_8), false)).isEqualTo(compressed);
  }

  @Property(tries = 200)
  @net.jqwik.api.Tag("gossip-37")
  void roundTrips(@ForAll @Size(max = 400) byte[] text, @ForAll boolean clearFirst) throws Malformed {
    assertThat(Lzw.decompress(LzwWriter.compress(text, clearFirst), MAX_BYTES)).isEqualTo(text);
  }

  @Property(tries = 20)
  void expandsLongTexts(@ForAll long seed, @ForAll boolean clearFirst) throws Malformed {
    byte[] text = new byte[50_000];
    Random random = new Random(seed);
    for (int i = 0; i < text.length; i++) {
      text[i] = (byte) random.nextInt(5);
    }

    assertThat(Lzw.decompress(LzwWriter.compress(text, clearFirst), MAX_BYTES)).isEqualTo(text);
  }

  @Test
  @Tag("gossip-34")
  void rejectsOversizedOutput() {
    byte[] bomb = LzwWriter.compress(new byte[MAX_BYTES + 1], false);

    assertThat(bomb).hasSizeLessThan(MAX_BYTES / 100);
    assertThatThrownBy(() -> Lzw.decompress(bomb, MAX_BYTES)).isInstanceOf(Malformed.class);
  }
}
