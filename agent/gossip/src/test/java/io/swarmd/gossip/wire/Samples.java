package io.swarmd.gossip.wire;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.model.address.IpAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/** Messages with known encodings. */
final class Samples {

  static final Address ADDRESS = new Address(IpAddress.parse("10.0.0.1").orElseThrow(), 7946);
  static final String A = "a".repeat(12);
  static final String B = "b".repeat(12);
  static final ByteString VERSIONS = ByteString.copyFrom(hex("010502000000"));
  static final Alive ALIVE = new Alive(B, ADDRESS, 1, ByteString.EMPTY, VERSIONS);
  /** A NODE_EVENT: B joins at time 5. */
  static final Message.User NODE_JOINS = new Message.User(ByteString.copyFrom(hex("08061212080110051a0c" + "62".repeat(12))));

  private Samples() {}

  static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  /** A keyring with one key and a constant nonce. */
  static Keyring keyring(String key) {
    return Keyring.of(new GossipKeys(List.of(ByteString.copyFrom(hex(key)))), new RandomGenerator() {
      @Override
      public long nextLong() {
        return 0;
      }

      @Override
      public void nextBytes(byte[] bytes) {
        System.arraycopy(hex("a0a1a2a3a4a5a6a7a8a9aaab"), 0, bytes, 0, bytes.length);
      }
    });
  }
}
