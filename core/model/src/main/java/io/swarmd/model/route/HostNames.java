package io.swarmd.model.route;

import io.swarmd.model.text.VisibleText;
import java.net.IDN;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The host names of routes. A name may begin with {@code *.}. Pure. */
public final class HostNames {

  private static final String WILDCARD = "*.";
  private static final int MAX_LENGTH = 253;
  private static final int ASCII_LIMIT = 128;
  private static final Pattern PART = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  private HostNames() {}

  /**
   * Returns the name as clients send it: in lower case and ASCII.
   *
   * @throws IllegalArgumentException with a sentence that names it
   */
  public static String parse(String text) {
    if (text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException("a host name may have at most " + MAX_LENGTH + " characters, but this one has "
          + text.length());
    }
    String domain = ascii(domain(text).replaceFirst("\\.$", ""));
    if (domain.length() > MAX_LENGTH || !Stream.of(domain.split("\\.", -1)).allMatch(PART.asMatchPredicate())) {
      throw new IllegalArgumentException("'" + VisibleText.value(text)
          + "' is not a host name: write letters, digits and - between dots, as in shop.example.com");
    }
    if (domain.matches("(.*\\.)?\\d+")) {
      throw new IllegalArgumentException(text + " is an address: a route needs a host name");
    }
    return isWildcard(text) ? WILDCARD + domain : domain;
  }

  /** Java follows the older IDNA standard, which maps these letters differently from browsers. */
  private static String ascii(String name) {
    if (name.chars().allMatch(character -> character < ASCII_LIMIT)) {
      // Saves each deploy from loading the Unicode tables.
      return name.toLowerCase(Locale.ROOT);
    }
    if (name.matches("(?s).*[\u00df\u03c2\u200c\u200d].*")) {
      throw new IllegalArgumentException("write '" + VisibleText.value(name) + "' in its ASCII form, which begins with xn--");
    }
    try {
      return IDN.toASCII(name).toLowerCase(Locale.ROOT);
    } catch (IllegalArgumentException malformed) {
      return "";
    }
  }

  public static boolean isWildcard(String host) {
    return host.startsWith(WILDCARD);
  }

  /** The name without a leading {@code *.}. */
  public static String domain(String host) {
    return isWildcard(host) ? host.substring(WILDCARD.length()) : host;
  }

  /** Whether no public CA signs the name. */
  public static boolean isLocal(String host) {
    return !domain(host).contains(".")
        || Stream.of(".test", ".localhost", ".internal", ".local", ".lan", ".home.arpa").anyMatch(host::endsWith);
  }

  /** Whether a name in the access policy matches the host. There, a wildcard matches subdomains at any depth. */
  public static boolean includes(String allowed, String host) {
    return allowed.equals(host) || (isWildcard(allowed) && host.endsWith("." + domain(allowed)));
  }

  /** Whether a name in a certificate is valid for the host. There, a wildcard stands for one part. */
  public static boolean certifies(String name, String host) {
    return name.equalsIgnoreCase(host) || name.equalsIgnoreCase(WILDCARD + host.substring(host.indexOf('.') + 1));
  }
}
