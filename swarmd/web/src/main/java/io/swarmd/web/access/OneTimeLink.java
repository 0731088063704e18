package io.swarmd.web.access;

import java.time.Duration;
import java.util.function.Consumer;

/** The secret of a link that admits one browser. Each use replaces it. Thread-safe. */
public final class OneTimeLink {

  private final Duration sessionLifetime;
  private String secret = UserSessions.randomText();
  private Consumer<String> publisher = _ -> { };

  /** A link whose sessions last as long as those of a password. */
  public OneTimeLink() {
    this(Sessions.MAX_AGE);
  }

  public OneTimeLink(Duration sessionLifetime) {
    this.sessionLifetime = sessionLifetime;
  }

  Duration sessionLifetime() {
    return sessionLifetime;
  }

  /** Browsers send no fragment, so a preview or prefetch of the link does not use it up. */
  public synchronized String fragment() {
    return "#link=" + secret;
  }

  /** Passes on the current {@link #fragment}, and the next one after each use. */
  public synchronized void publishTo(Consumer<String> receiver) {
    publisher = receiver;
    publisher.accept(fragment());
  }

  /** Returns whether the secret is the current one, which is then used up. */
  synchronized boolean redeem(String given) {
    if (!Sessions.isSameSecret(secret, given)) {
      return false;
    }
    secret = UserSessions.randomText();
    publisher.accept(fragment());
    return true;
  }
}
