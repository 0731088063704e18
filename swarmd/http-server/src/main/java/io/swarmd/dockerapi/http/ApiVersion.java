package io.swarmd.dockerapi.http;

import java.util.Comparator;

/** A version of the Engine API, such as 1.41. Compared by number, so that 1.9 is older than 1.10. */
public record ApiVersion(int major, int minor) implements Comparable<ApiVersion> {

  /** The newest supported version, and the default of requests without one. */
  public static final ApiVersion NEWEST = new ApiVersion(1, 56);
  public static final ApiVersion OLDEST = new ApiVersion(1, 24);

  /** @param text digits, a dot, digits */
  public static ApiVersion parse(String text) {
    String[] parts = text.split("\\.", 2);
    return new ApiVersion(number(parts[0]), parts.length < 2 ? 0 : number(parts[1].replaceAll("\\..*", "")));
  }

  /** Treats numbers that are too long as the largest one. */
  private static int number(String digits) {
    return digits.isEmpty() ? 0 : digits.length() > 6 ? Integer.MAX_VALUE : Integer.parseInt(digits);
  }

  public boolean before(int otherMajor, int otherMinor) {
    return compareTo(new ApiVersion(otherMajor, otherMinor)) < 0;
  }

  @Override
  public int compareTo(ApiVersion other) {
    return Comparator.comparingInt(ApiVersion::major).thenComparingInt(ApiVersion::minor).compare(this, other);
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
