package io.swarmd.gossip.wire;

import io.swarmd.model.address.IpAddress;
import java.nio.ByteBuffer;

/** The address on which a member listens, by UDP and TCP. */
public record Address(IpAddress ip, int port) {

  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  public static IpAddress ip(byte[] bytes) throws Malformed {
    return switch (bytes.length) {
      case IPV4_BYTES -> IpAddress.ofIpv4(ByteBuffer.wrap(bytes).getInt());
      case IPV6_BYTES -> new IpAddress(ByteBuffer.wrap(bytes).getLong(), ByteBuffer.wrap(bytes).getLong(Long.BYTES));
      default -> throw new Malformed("no address");
    };
  }

  @Override
  public String toString() {
    return (ip.isIpv4() ? ip : "[" + ip + "]") + ":" + port;
  }
}
