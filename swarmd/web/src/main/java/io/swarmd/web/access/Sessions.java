package io.swarmd.web.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Creates and checks session cookies. A cookie contains the session's expiry, signed with a key that only this process knows. */
final class Sessions {

  static final Duration MAX_AGE = Duration.ofHours(12);

  private static final String ALGORITHM = "HmacSHA256";
  private static final int KEY_BYTES = 32;

  private final SecretKeySpec key;
  private final String cookie;
  private final Duration lifetime;
  private final AtomicLong count = new AtomicLong();
  private final Set<String> loggedOut = ConcurrentHashMap.newKeySet();

  Sessions() {
    this(MAX_AGE);
  }

  Sessions(Duration lifetime) {
    this.lifetime = lifetime;
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    key = new SecretKeySpec(random, ALGORITHM);
    cookie = "swarmd-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  }

  /**
   * Returns the cookie's name. It is random, as browsers share cookies between the ports of a machine, and another manager's page
   * may run there.
   */
  String cookie() {
    return cookie;
  }

  /** Returns the ticket in a {@code Cookie} header, or an empty text. */
  String ticket(Optional<String> header) {
    return UserSessions.value(header, cookie);
  }

  String begin(Instant now) {
    String session = now.plus(lifetime).getEpochSecond() + "-" + count.incrementAndGet();
    return session + "." + sign(session);
  }

  boolean isValid(String ticket, Instant now) {
    String[] parts = ticket.split("\\.", 2);
    return parts.length == 2 && isSameSecret(sign(parts[0]), parts[1]) && !hasExpired(ticket, now) && !loggedOut.contains(ticket);
  }

  /** The time that it takes depends only on the length of the first. */
  static boolean isSameSecret(String one, String other) {
    return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  void end(String ticket, Instant now) {
    if (isValid(ticket, now)) {
      loggedOut.removeIf(old -> hasExpired(old, now));
      loggedOut.add(ticket);
    }
  }

  private static boolean hasExpired(String ticket, Instant now) {
    return !now.isBefore(expiry(ticket));
  }

  /** @param ticket one that {@link #begin} has returned */
  static Instant expiry(String ticket) {
    return Instant.ofEpochSecond(Long.parseLong(ticket.substring(0, ticket.indexOf('-'))));
  }

  /** The header that gives a browser a cookie which scripts cannot read, and other sites cannot send. */
  static Map<String, String> setCookie(String name, String value, Duration lifetime, boolean isSecure) {
    return Map.of("Set-Cookie",
        name + "=" + value + "; Path=/; HttpOnly; SameSite=Strict; Max-Age=" + lifetime.toSeconds() + (isSecure ? "; Secure"
            : ""));
  }

  String sign(String text) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every Java runtime has " + ALGORITHM, impossible);
    }
  }
}
