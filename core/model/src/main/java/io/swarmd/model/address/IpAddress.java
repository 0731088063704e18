package io.swarmd.model.address;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An internet address. IPv4 addresses are stored as IPv4-mapped IPv6 addresses, so that all notations of an address are equal.
 *
 * @param high the first eight bytes
 * @param low the last eight bytes
 */
public record IpAddress(long high, long low) implements Comparable<IpAddress> {

  /** {@code 127.0.0.1} */
  public static final IpAddress LOOPBACK = ofIpv4(0x7F00_0001L);

  private static final long MAPPED_PREFIX = 0xFFFF_0000_0000L;
  private static final long IPV4_MASK = 0xFFFF_FFFFL;
  private static final int GROUPS = 8;
  private static final Pattern IPV4_PART = Pattern.compile("0|[1-9][0-9]{0,2}");

  /** The IPv4 address with this value; only the low 32 bits are used. */
  public static IpAddress ofIpv4(long bits) {
    return new IpAddress(0, MAPPED_PREFIX | (bits & IPV4_MASK));
  }

  /** Parses an address; empty when the text is invalid. Zones are not supported. */
  public static Optional<IpAddress> parse(String text) {
    return text.indexOf(':') >= 0 ? parseIpv6(text) : parseIpv4(text);
  }

  public boolean isIpv4() {
    return high == 0 && (low & ~IPV4_MASK) == MAPPED_PREFIX;
  }

  public boolean isLoopback() {
    return isIpv4() ? ipv4Bits() >> 24 == 127 : high == 0 && low == 1;
  }

  /** The 32 bits of an IPv4 address. */
  public long ipv4Bits() {
    return low & IPV4_MASK;
  }

  /** In network order: 4 bytes for IPv4, otherwise 16. */
  public byte[] bytes() {
    return isIpv4() ? ByteBuffer.allocate(4).putInt((int) ipv4Bits()).array()
        : ByteBuffer.allocate(16).putLong(high).putLong(low).array();
  }

  public AddressFamily family() {
    return isIpv4() ? AddressFamily.IPV4 : AddressFamily.IPV6;
  }

  /**
   * This address plus a distance.
   *
   * @param distance not negative
   */
  public IpAddress plus(long distance) {
    long sum = low + distance;
    return new IpAddress(Long.compareUnsigned(sum, low) < 0 ? high + 1 : high, sum);
  }

  /** Compares by numeric value. */
  @Override
  public int compareTo(IpAddress other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  /** The usual notation, for IPv6 the shortest. */
  @Override
  public String toString() {
    if (isIpv4()) {
      long bits = ipv4Bits();
      return (bits >> 24) + "." + (bits >> 16 & 0xFF) + "." + (bits >> 8 & 0xFF) + "." + (bits & 0xFF);
    }
    int zeros = zerosLeftOut();
    return zeros < 0 ? groups(0, GROUPS) : groups(0, zeros) + "::" + groups(zeros + zerosFrom(zeros), GROUPS);
  }

  private String groups(int from, int to) {
    return IntStream.range(from, to).mapToObj(at -> Long.toHexString(group(at))).collect(Collectors.joining(":"));
  }

  /** One 16-bit group of an IPv6 address. */
  private long group(int at) {
    return (at < GROUPS / 2 ? high : low) >>> (48 - 16 * (at % (GROUPS / 2))) & 0xFFFF;
  }

  /** The start of the longest run of zero groups, the first of several; -1 when none is longer than one group. */
  private int zerosLeftOut() {
    int longest = IntStream.range(0, GROUPS).reduce(0, (best, at) -> zerosFrom(at) > zerosFrom(best) ? at : best);
    return zerosFrom(longest) > 1 ? longest : -1;
  }

  private int zerosFrom(int start) {
    return (int) IntStream.range(start, GROUPS).takeWhile(at -> group(at) == 0).count();
  }

  private static Optional<IpAddress> parseIpv4(String text) {
    String[] parts = text.split("\\.", -1);
    if (parts.length != 4) {
      return Optional.empty();
    }
    long bits = 0;
    for (String part : parts) {
      if (!IPV4_PART.matcher(part).matches() || Integer.parseInt(part) > 255) {
        return Optional.empty();
      }
      bits = bits << 8 | Integer.parseInt(part);
    }
    return Optional.of(ofIpv4(bits));
  }

  private static Optional<IpAddress> parseIpv6(String text) {
    if (text.indexOf('%') >= 0 || text.indexOf('[') >= 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(ofBytes(Inet6Address.ofLiteral(text)));
    } catch (IllegalArgumentException notAnAddress) {
      return Optional.empty();
    }
  }

  private static IpAddress ofBytes(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (bytes.length == 4) {
      return ofIpv4(bits(bytes, 0, 4));
    }
    return new IpAddress(bits(bytes, 0, 8), bits(bytes, 8, 8));
  }

  private static long bits(byte[] bytes, int from, int count) {
    long bits = 0;
    for (int i = from; i < from + count; i++) {
      bits = bits << 8 | bytes[i] & 0xFF;
    }
    return bits;
  }
}
