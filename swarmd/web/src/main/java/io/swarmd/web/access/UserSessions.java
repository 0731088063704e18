package io.swarmd.web.access;

import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Revocations;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The users who logged in at the provider. Their sessions are kept here, so that a logout ends one permanently. Thread-safe. */
final class UserSessions {

  static final int MAX = 10_000;
  static final int MAX_PER_USER = 20;
  static final String KEY = "key";

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int TICKET_BYTES = 32;

  private record Session(User user, OidcProvider provider, Instant end, CompletableFuture<Boolean> timer) {}

  /** Random, as browsers share cookies between the ports of a machine. */
  private final String cookie = "swarmd-user-" + HexFormat.of().toHexDigits(RANDOM.nextInt());
  /** By ticket, the oldest first. */
  private final Map<String, Session> sessions = new LinkedHashMap<>();
  private final Consumer<String> onEnd;

  /** @param onEnd gets the ticket of each session that ends */
  UserSessions(Consumer<String> onEnd) {
    this.onEnd = onEnd;
  }

  String cookie() {
    return cookie;
  }

  static String randomText() {
    byte[] random = new byte[TICKET_BYTES];
    RANDOM.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  /**
   * Returns the ticket that a request shows. It has two parts: browsers send the cookie to every port of the host, also to one
   * that a team has published. The key is in the page's own storage, which no other port can read.
   *
   * @param header the {@code Cookie} header
   * @param key the query parameter {@link #KEY}
   */
  String ticket(Optional<String> header, String key) {
    return value(header, cookie) + "." + key;
  }

  String ticket(Call call) {
    return ticket(call.header("Cookie"), call.text(KEY));
  }

  /** Returns a cookie's value in a {@code Cookie} header, or an empty text. Some clients put it in quotes. */
  static String value(Optional<String> header, String name) {
    return header.stream().flatMap(all -> Arrays.stream(all.split("[;,]"))).map(String::strip)
        .filter(pair -> pair.startsWith(name + "=")).findFirst()
        .map(pair -> pair.substring(name.length() + 1).replace("\"", "")).orElse("");
  }

  /** Returns the ticket of a new session. At a limit the oldest session ends, so one user cannot push out the others. */
  String begin(User user, OidcProvider provider, Instant now) {
    String ticket = randomText() + "." + randomText();
    Session session = new Session(user, provider, now.plus(Sessions.MAX_AGE), new CompletableFuture<>());
    List<String> crowded;
    synchronized (this) {
      sessions.put(ticket, session);
      List<String> own = sessions.entrySet().stream().filter(one -> one.getValue().user.getName().equals(user.getName()))
          .map(Map.Entry::getKey).toList();
      crowded = new ArrayList<>(own.subList(0, Math.max(0, own.size() - MAX_PER_USER)));
      if (crowded.isEmpty() && sessions.size() > MAX) {
        crowded.add(sessions.keySet().iterator().next());
      }
    }
    crowded.forEach(this::end);
    session.timer.completeOnTimeout(true, Sessions.MAX_AGE.toSeconds(), TimeUnit.SECONDS).thenRun(() -> end(ticket));
    return ticket;
  }

  /** A session is valid only for the provider that issued it: at another provider, the same name may be another person. */
  synchronized Optional<User> user(String ticket, Policy policy, Instant now) {
    return Optional.ofNullable(sessions.get(ticket))
        .filter(session -> now.isBefore(session.end) && session.provider.equals(policy.message().getOidc())).map(Session::user)
        .filter(user -> !Revocations.isRevoked(policy.message(), user));
  }

  synchronized boolean has(String ticket) {
    return sessions.containsKey(ticket);
  }

  void endAll() {
    List<String> all;
    synchronized (this) {
      all = List.copyOf(sessions.keySet());
    }
    all.forEach(this::end);
  }

  void end(String ticket) {
    Session ended;
    synchronized (this) {
      ended = sessions.remove(ticket);
    }
    if (ended != null) {
      ended.timer.cancel(false);
      onEnd.accept(ticket);
    }
  }
}
