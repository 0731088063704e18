package io.swarmd.web.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import java.time.Instant;
import java.util.Optional;

/**
 * Exchanges a {@link OneTimeLink} for a session. That has a cookie and a key, as in {@link UserSessions}: other users of this
 * machine can listen on other ports, and get the cookie there.
 */
record LinkLogin(Access.ByLink access, Sessions sessions) {

  static final String PATH = "/api/login/link";

  void routes(Routes routes) {
    routes.post(PATH, this::logIn);
  }

  private Reply logIn(Call call) {
    if (admits(call.header("Cookie"), call.text(UserSessions.KEY))) {
      return session(sessions.ticket(call.header("Cookie")));
    }
    if (!access.link().redeem(call.body().path("secret").asText())) {
      throw new Failure(403, "this link is not valid, or was already used: " + advice());
    }
    return session(sessions.begin(Instant.now()));
  }

  private Reply session(String ticket) {
    return new Reply.Text(200, JsonNodeFactory.instance.objectNode().put(UserSessions.KEY, key(ticket)).toString(),
        Sessions.setCookie(sessions.cookie(), ticket, access.link().sessionLifetime(), false));
  }

  boolean admits(Optional<String> cookieHeader, String givenKey) {
    String ticket = sessions.ticket(cookieHeader);
    return sessions.isValid(ticket, Instant.now()) && Sessions.isSameSecret(key(ticket), givenKey);
  }

  private String key(String ticket) {
    return sessions.sign("key\n" + ticket);
  }

  /** Says how to get a new link. */
  String advice() {
    return switch (access) {
      case Access.Client _ -> "each start of swarmctl web prints a new one";
      case Access.ThisMachine _ -> "a new one is in the manager's state directory, by default in /var/lib/swarmd/web-link";
    };
  }
}
