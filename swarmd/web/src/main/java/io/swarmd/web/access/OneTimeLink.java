package io.swarmd.web.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Admits the first browser that opens a link, until this process exits. Its session has a cookie and a key, as in
 * {@link UserSessions}: other users of this machine can listen on other ports, and get the cookie there. Thread-safe.
 */
public final class OneTimeLink {

  static final String PATH = "/api/login/link";

  /** Cookies of earlier runs would otherwise pile up. */
  private static final Duration COOKIE_LIFETIME = Duration.ofDays(7);

  private final String secret = UserSessions.randomText();
  private final String cookieName = "swarmctl-" + UserSessions.randomText().substring(0, 8);
  private final String cookie = UserSessions.randomText();
  private final String key = UserSessions.randomText();
  private final AtomicBoolean used = new AtomicBoolean();

  /** Browsers send no fragment, so a preview or prefetch of the link does not use it up. */
  public String fragment() {
    return "#link=" + secret;
  }

  Reply redeem(Call call) {
    boolean hasSession = admits(call.header("Cookie"), call.text(UserSessions.KEY));
    if (!hasSession && (!isEqual(secret, call.body().path("secret").asText()) || used.getAndSet(true))) {
      throw new Failure(403, "this link is not valid, or was already used: stop swarmctl web and run it again");
    }
    return new Reply.Text(200, JsonNodeFactory.instance.objectNode().put(UserSessions.KEY, key).toString(),
        Sessions.setCookie(cookieName, cookie, COOKIE_LIFETIME, false));
  }

  boolean admits(Optional<String> cookieHeader, String givenKey) {
    return isEqual(cookie + "." + key, UserSessions.value(cookieHeader, cookieName) + "." + givenKey);
  }

  private static boolean isEqual(String expected, String given) {
    return MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }
}
