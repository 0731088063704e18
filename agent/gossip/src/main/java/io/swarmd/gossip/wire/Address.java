package io.swarmd.gossip.wire;

import io.swarmd.model.address.IpAddress;
import java.nio.ByteBuffer;

/** The address on which a member listens, by UDP and TCP. */
public record Address(IpAddress ip, int port) {

  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  /** Returns four bytes for an IPv4 address, because members treat another form as a different address. */
  public static byte[] bytes(IpAddress ip) {
    return ip.isIpv4() ? ByteBuffer.allocate(IPV4_BYTES).putInt((int) ip.ipv4Bits()).array()
        : ByteBuffer.allocate(IPV6_BYTES).putLong(ip.high()).putLong(ip.low()).array();
  }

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
