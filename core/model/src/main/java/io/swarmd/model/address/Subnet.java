package io.swarmd.model.address;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A block of addresses.
 *
 * @param base its lowest address
 * @param prefixLength the number of common leading bits, for the address family of the base (0 to 32, or to 128)
 */
public record Subnet(IpAddress base, int prefixLength) {

  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,3}");

  /** An address with its prefix length, such as {@code 10.0.0.7/24}. */
  private record Prefixed(IpAddress address, int prefixLength) {}

  /** Parses {@code address/length}; clears the bits beyond the prefix. Empty when the text is invalid. */
  public static Optional<Subnet> parse(String text) {
    return prefixed(text).map(p -> new Subnet(masked(p.address, p.prefixLength), p.prefixLength));
  }

  /** The address of {@code address/length}, including its host bits; empty when the text is invalid. */
  public static Optional<IpAddress> parseAddress(String text) {
    return prefixed(text).map(Prefixed::address);
  }

  public boolean isIpv4() {
    return base.isIpv4();
  }

  /** Whether the address is in this subnet; false for the other address family. */
  public boolean contains(IpAddress address) {
    return address.isIpv4() == isIpv4() && masked(address, prefixLength).equals(base);
  }

  /** Whether the two have a common address. */
  public boolean overlaps(Subnet other) {
    return contains(other.base) || other.contains(base);
  }

  public AddressFamily family() {
    return base.family();
  }

  /** The number of addresses, at most {@link Long#MAX_VALUE}. */
  public long size() {
    int hostBits = (isIpv4() ? 32 : 128) - prefixLength;
    return hostBits < 63 ? 1L << hostBits : Long.MAX_VALUE;
  }

  /** Its highest address. */
  public IpAddress last() {
    int length = isIpv4() ? prefixLength + 96 : prefixLength;
    return new IpAddress(base.high() | ~highBits(Math.min(length, 64)), base.low() | ~highBits(Math.max(length - 64, 0)));
  }

  /** The number of addresses of an IPv4 subnet. */
  public long ipv4Size() {
    return 1L << (32 - prefixLength);
  }

  /** The address with the prefix length of this subnet. */
  public String withPrefix(IpAddress address) {
    return address + "/" + prefixLength;
  }

  @Override
  public String toString() {
    return withPrefix(base);
  }

  private static Optional<Prefixed> prefixed(String text) {
    int slash = text.indexOf('/');
    if (slash < 0 || !LENGTH.matcher(text.substring(slash + 1)).matches()) {
      return Optional.empty();
    }
    int length = Integer.parseInt(text.substring(slash + 1));
    return IpAddress.parse(text.substring(0, slash))
        .filter(address -> length <= (address.isIpv4() ? 32 : 128))
        .map(address -> new Prefixed(address, length));
  }

  private static IpAddress masked(IpAddress address, int prefixLength) {
    if (address.isIpv4()) {
      return IpAddress.ofIpv4(address.ipv4Bits() & highBits(prefixLength + 32));
    }
    return new IpAddress(address.high() & highBits(Math.min(prefixLength, 64)),
        address.low() & highBits(Math.max(prefixLength - 64, 0)));
  }

  /** A value with the highest {@code count} of 64 bits set. */
  private static long highBits(int count) {
    return count == 0 ? 0 : -1L << (64 - count);
  }
}
