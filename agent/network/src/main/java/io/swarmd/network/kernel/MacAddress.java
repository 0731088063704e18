package io.swarmd.network.kernel;

import io.swarmd.model.address.IpAddress;
import java.util.HexFormat;

/**
 * A MAC address.
 *
 * @param bits only the low 48 bits are used
 */
public record MacAddress(long bits) {

  private static final long LOCALLY_ADMINISTERED = 0x0242L << 32;
  private static final long BITS = (1L << 48) - 1;

  /** Returns the address that Docker gives to an endpoint with this IPv4 address. Every member of a network can compute it. */
  public static MacAddress of(IpAddress ipv4) {
    return new MacAddress(LOCALLY_ADMINISTERED | ipv4.ipv4Bits());
  }

  /** Parses an address like {@code 02:42:0a:00:01:07}. */
  public static MacAddress parse(String text) {
    return new MacAddress(HexFormat.fromHexDigitsToLong(text.replace(":", "")));
  }

  public byte[] bytes() {
    return HexFormat.of().parseHex(String.format("%012x", bits & BITS));
  }

  @Override
  public String toString() {
    return HexFormat.ofDelimiter(":").formatHex(bytes());
  }
}
