package io.swarmd.model.address;

import java.util.regex.Pattern;

/** Validates the DNS servers of a service. One invalid value makes Docker CLI 29 reject a whole list of services. Pure. */
public final class Nameservers {

  /** Java accepts leading zeros in IPv6 addresses where Go does not. */
  private static final Pattern EXTRA_ZEROS = Pattern.compile("\\p{XDigit}{5}|:0\\d+\\.|\\.0\\d");

  private Nameservers() {}

  /** As Go's {@code netip.ParseAddr}, which allows a zone after an IPv6 address. */
  public static boolean isValid(String server) {
    String address = server.replaceFirst("^([^%:]*:[^%]*)%.+", "$1");
    return IpAddress.parse(address).isPresent() && !EXTRA_ZEROS.matcher(address).find();
  }
}
