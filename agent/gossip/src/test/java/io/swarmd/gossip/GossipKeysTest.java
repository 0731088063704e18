package io.swarmd.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.EncryptionKey;
import java.util.List;
import org.junit.jupiter.api.Test;

class GossipKeysTest {

  private static EncryptionKey key(String subsystem, long time, String text) {
    return EncryptionKey.newBuilder().setSubsystem(subsystem).setLamportTime(time).setKey(ByteString.copyFromUtf8(text))
        .build();
  }

  @Test
  void theMiddleKeyByTimeEncrypts() {
    GossipKeys keys = GossipKeys.of(List.of(key("networking:gossip", 9, "c"), key("networking:ipsec", 8, "other"),
        key("networking:gossip", 5, "a"), key("networking:gossip", 7, "b")));

    assertThat(keys.ring()).extracting(ByteString::toStringUtf8).containsExactly("b", "a", "c");
  }

  @Test
  void aClusterWithoutKeysHasNone() {
    assertThat(GossipKeys.of(List.of()).ring()).isEmpty();
  }

  @Test
  void keysAreNotPrinted() {
    assertThat(GossipKeys.of(List.of(key("networking:gossip", 1, "secret")))).hasToString("1 keys");
  }
}
