package io.swarmd.web.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.BeginLoginRequest;
import io.swarmd.api.v1.CheckIdTokenRequest;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.GetLoginProviderRequest;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.LoginWatch;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.http.OutboundClient;
import io.swarmd.http.oauth.CodeFlow;
import io.swarmd.http.oauth.ProviderClient;
import io.swarmd.http.oauth.ProviderRejection;
import io.swarmd.http.oauth.Tokens;
import io.swarmd.model.access.Policy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Logs users in at the policy's provider, using the code flow with PKCE (docs/reference/teams/web-ui.md, 6.2). The provider
 * redirects the browser to the web UI, whose script forwards the code, so no cross-site request has to be allowed. A pending
 * login is only a cookie. State, nonce and verifier are signatures of it, so nobody can fill the server's memory or finish
 * another browser's login.
 */
final class ProviderLogin {

  private static final String BEGIN = "/api/login/begin";
  private static final String FINISH = "/api/login/finish";
  private static final String LOGOUT = "/api/logout";
  /** These need no user. */
  static final Set<String> PATHS = Set.of(BEGIN, FINISH, LOGOUT);

  private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(10);
  private static final long RESPONSE_TIMEOUT_SECONDS = 30;
  private static final int MAX_CONCURRENT = 16;

  private final Managers managers;
  private final WebStreams streams;
  private final boolean isSecure;
  private final Sessions signatures = new Sessions();
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT, true);

  /** @param managers clients whose calls carry no user */
  ProviderLogin(Managers managers, WebStreams streams, boolean isSecure) {
    this.managers = managers;
    this.streams = streams;
    this.isSecure = isSecure;
  }

  void routes(Routes routes) {
    routes.post(BEGIN, call -> limited(this::begin, call)).post(FINISH, call -> limited(this::finish, call))
        .post(LOGOUT, this::logOut);
  }

  /** These routes are unauthenticated, and they call the leader and the provider. */
  private Reply limited(Routes.Handler route, Call call) {
    try {
      if (!permits.tryAcquire(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new Failure(429, "too many login attempts: try again in a moment");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new Failure(503, "the web UI is stopping");
    }
    try {
      return route.answer(call);
    } catch (StatusRuntimeException refused) {
      throw new Failure(503, "the login cannot be checked: " + refused.getStatus().getDescription());
    } finally {
      permits.release();
    }
  }

  /** The secrets of a login are bound to its cookie, provider and redirect URI. */
  private CodeFlow flow(String cookie, OidcProvider provider, String redirect) {
    String all = String.join("\n", cookie, provider.getIssuer(), provider.getClientId(), redirect);
    String noncePrefix = cookie.substring(cookie.lastIndexOf('.') + 1);
    return new CodeFlow(redirect, signatures.sign("state\n" + all), noncePrefix + signatures.sign("nonce\n" + all),
        signatures.sign("verifier\n" + all));
  }

  private Policy policy() {
    return streams.policy().filter(policy -> policy.message().hasOidc())
        .orElseThrow(() -> new Failure(409, "this swarm has no login provider: its access policy needs the key oidc"));
  }

  /** The browser knows the page's URL, even behind a tunnel or proxy. The provider accepts only registered URLs. */
  private static String redirect(Call call) {
    try {
      return OutboundClient.address(call.body().path("redirect").asText()).toString();
    } catch (IOException unusable) {
      throw Failure.invalid("redirect: " + unusable.getMessage());
    }
  }

  private LoginGrpc.LoginBlockingStub leader() {
    return LoginGrpc.newBlockingStub(managers.channel().get()).withDeadlineAfter(OutboundClient.LEADER_TIMEOUT);
  }

  private LoginProvider endpoints(OidcProvider settings) {
    LoginProvider provider = leader().getLoginProvider(GetLoginProviderRequest.getDefaultInstance());
    if (!provider.getIssuer().equals(settings.getIssuer())) {
      throw new Failure(503, "the login provider has just changed: try again");
    }
    return provider;
  }

  private Reply begin(Call call) {
    OidcProvider settings = policy().message().getOidc();
    String redirect = redirect(call);
    LoginProvider provider = endpoints(settings);
    String cookie =
        Instant.now().plus(LOGIN_TIMEOUT).getEpochSecond() + "." + UserSessions.randomText() + "." + provider.getNoncePrefix();
    try {
      return new Reply.File("application/json", cookie(signatures.cookie(), cookie, LOGIN_TIMEOUT),
          bytes(JsonNodeFactory.instance.objectNode().put("url", flow(cookie, settings, redirect).url(provider)) + "\n"));
    } catch (IOException unusable) {
      throw new Failure(502, unusable.getMessage());
    }
  }

  private Reply finish(Call call) {
    Policy policy = policy();
    OidcProvider settings = policy.message().getOidc();
    String redirect = redirect(call);
    User anonymous = User.newBuilder().setAddress(call.client()).build();
    String cookie = UserSessions.value(call.header("Cookie"), signatures.cookie());
    CodeFlow flow = flow(cookie, settings, redirect);
    Map<String, String> response = call.body().propertyStream().filter(field -> !field.getValue().isNull())
        .collect(Collectors.toMap(Map.Entry::getKey, field -> field.getValue().asText()));
    // Only a cookie from begin() has a matching state, so its time is safe to parse afterwards.
    if (!flow.isOwn(response) || Instant.now().getEpochSecond() >= Long.parseLong(cookie.substring(0, cookie.indexOf('.')))) {
      throw reject(anonymous, 401, "this login was not started in this browser, or is older than 10 minutes: log in again");
    }
    User user;
    try {
      user = admitted(redeem(endpoints(settings), flow, response, anonymous), flow.nonce(), policy, call.client());
    } catch (StatusRuntimeException refused) {
      throw refused.getStatus().getCode() != Status.Code.UNAUTHENTICATED ? refused
          : reject(anonymous, 401, String.valueOf(refused.getStatus().getDescription()));
    }
    UserSessions sessions = streams.sessions();
    sessions.end(sessions.ticket(call));
    streams.audit().loggedIn(user, "web page");
    String ticket = sessions.begin(user, settings, Instant.now());
    LoginWatch.start(managers, user, () -> sessions.has(ticket), () -> sessions.end(ticket));
    String[] parts = ticket.split("\\.", 2);
    return new Reply.File("application/json", cookie(sessions.cookie(), parts[0], Sessions.MAX_AGE),
        bytes(JsonNodeFactory.instance.objectNode().put(UserSessions.KEY, parts[1]) + "\n"));
  }

  private Tokens redeem(LoginProvider provider, CodeFlow flow, Map<String, String> response, User anonymous) {
    try (ProviderClient client = new ProviderClient(provider)) {
      return flow.redeem(client, response);
    } catch (ProviderRejection rejection) {
      throw reject(anonymous, 401, rejection.getMessage());
    } catch (IOException unusable) {
      throw new Failure(502, "the provider cannot be used: " + unusable.getMessage());
    }
  }

  /** The user of the tokens, who must have a role. */
  private User admitted(Tokens tokens, String nonce, Policy policy, String address) {
    CheckIdTokenResponse checked = leader().checkIdToken(CheckIdTokenRequest.newBuilder().setIdToken(tokens.idToken())
        .setNonce(nonce).setAccessToken(tokens.accessToken()).build());
    WebCaller caller = new WebCaller(checked.getUser().toBuilder().setAddress(address).build(), Optional.of(policy));
    if (!caller.rights().isKnown()) {
      throw reject(caller.user(), 403, caller.rejectionMessage() + (checked.getMissingGroups().isEmpty() ? ""
          : ": " + checked.getMissingGroups()));
    }
    if (tokens.refreshToken().isEmpty()) {
      return caller.user();
    }
    return leader().beginLogin(BeginLoginRequest.newBuilder().setIdToken(tokens.idToken()).setNonce(nonce)
        .setAccessToken(tokens.accessToken()).setRefreshToken(tokens.refreshToken()).build())
        .toBuilder().setAddress(address).build();
  }

  private Failure reject(User user, int status, String reason) {
    streams.audit().rejected(user, "POST " + FINISH, reason);
    return new Failure(status, reason);
  }

  private Reply logOut(Call call) {
    streams.logOut(call);
    return new Reply.Text(200, "", cookie(streams.sessions().cookie(), "", Duration.ZERO));
  }

  private Map<String, String> cookie(String name, String value, Duration lifetime) {
    return Sessions.setCookie(name, value, lifetime, isSecure);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
