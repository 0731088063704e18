package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.RouteAccess;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.digest.Sha256;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Who may use a route, as entries of the map {@code options}. {@code BACKEND.locked} names a lock, and all other entries admit
 * someone to that lock. Changed rules are a new lock, so one command switches them. Pure.
 */
final class AccessRules {

  private static final int DIGEST_LENGTH = 32;
  private static final int BITS_PER_DIGIT = 4;

  private AccessRules() {}

  /** The lock comes last, so that nobody is rejected while the entries are written. */
  static Map<String, String> entries(DoorRoute route, String backend) {
    Map<String, String> entries = new LinkedHashMap<>();
    if (route.hasAccess()) {
      String lock = lock(route.getAccess());
      route.getAccess().getLoginsList().forEach(digest -> entries.put(digest + "." + lock, ProxyOptions.ON));
      route.getAccess().getAllowedList().stream().flatMap(text -> Subnet.parse(text).stream()).flatMap(AccessRules::prefixes)
          .forEach(prefix -> entries.put("@" + lock + "/" + prefix, ProxyOptions.ON));
      entries.put(backend + ".locked", lock);
    } else if (route.getLoginsCount() > 0) {
      route.getLoginsList().forEach(digest -> entries.put(digest + "." + backend, ProxyOptions.ON));
      entries.put(backend + ".locked", ProxyOptions.ON);
    }
    return entries;
  }

  /** Its words tell haproxy.cfg which checks apply. */
  static String lock(RouteAccess access) {
    String password = access.getHashedUsersCount() > 0 ? "hashed-" : access.getLoginsCount() > 0 ? "plain-" : "anonymous-";
    return (access.getAllowedCount() > 0 ? "limited-" : "") + password
        + Sha256.hex(access.toByteArray()).substring(0, DIGEST_LENGTH);
  }

  /**
   * An address map cannot have the lock in its keys. So addresses are compared as text: the number of their hexadecimal digits,
   * and the first digits. A subnet that ends within a digit has up to eight such prefixes.
   */
  private static Stream<String> prefixes(Subnet subnet) {
    String address = HexFormat.of().withUpperCase().formatHex(subnet.base().bytes());
    int digits = subnet.prefixLength() / BITS_PER_DIGIT;
    int bits = subnet.prefixLength() % BITS_PER_DIGIT;
    String start = address.length() + "/" + address.substring(0, digits);
    if (bits == 0) {
      return Stream.of(start);
    }
    int first = HexFormat.fromHexDigit(address.charAt(digits));
    return IntStream.range(first, first + (1 << (BITS_PER_DIGIT - bits))).mapToObj(digit -> start + "%X".formatted(digit));
  }
}
