package io.swarmd.network.tunnel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PublicKeyTest {

  private static PublicKey key(int bytes) {
    return new PublicKey(ByteString.copyFrom(new byte[bytes]));
  }

  @Test
  @Tag("encrypted-networks-17")
  void rejectsWrongKeyLength() {
    assertThatThrownBy(() -> key(31)).isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a key of WireGuard has 32 bytes, not 31");
    assertThat(key(32)).hasToString("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=");
  }

  @Test
  void rejectsUnresolvedEndpoint() {
    InetSocketAddress name = InetSocketAddress.createUnresolved("node.example", 51820);
    assertThatThrownBy(() -> new TunnelPeer(key(32), Optional.of(name), false, Set.of()))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("node.example");
  }
}
