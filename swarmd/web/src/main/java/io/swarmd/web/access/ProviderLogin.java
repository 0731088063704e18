package io.swarmd.web.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.CheckIdTokenRequest;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.GetLoginProviderRequest;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.access.Policy;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
  private static final JsonMapper JSON = new JsonMapper();

  private final Managers managers;
  private final WebStreams streams;
  private final boolean isSecure;
  private final Sessions passwordSessions;
  private final Sessions signatures = new Sessions();
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT, true);

  /** @param managers clients whose calls carry no user */
  ProviderLogin(Managers managers, WebStreams streams, boolean isSecure, Sessions passwordSessions) {
    this.passwordSessions = passwordSessions;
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

  /** The secrets of one login. They are bound to its cookie, provider and redirect URI. */
  private record Attempt(String state, String nonce, String verifier) {}

  private Attempt attempt(String cookie, OidcProvider provider, String redirect) {
    String all = String.join("\n", cookie, provider.getIssuer(), provider.getClientId(), redirect);
    return new Attempt(signatures.sign("state\n" + all), signatures.sign("nonce\n" + all), signatures.sign("verifier\n" + all));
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
    String endpoint = provider.getAuthorizationEndpoint();
    try {
      OutboundClient.address(endpoint); // the browser goes there
    } catch (IOException unusable) {
      throw new Failure(502, "the provider has no usable authorization_endpoint: " + unusable.getMessage());
    }
    String cookie = Instant.now().plus(LOGIN_TIMEOUT).getEpochSecond() + "." + UserSessions.randomText();
    Attempt attempt = attempt(cookie, settings, redirect);
    String query = new TreeMap<>(Map.of("response_type", "code", "client_id", provider.getClientId(), "redirect_uri", redirect,
        "scope", String.join(" ", provider.getScopesList()), "state", attempt.state, "nonce", attempt.nonce,
        "code_challenge", Sha256.base64Url(attempt.verifier), "code_challenge_method", "S256")).entrySet().stream()
        .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&"));
    return new Reply.File("application/json", cookie(signatures.cookie(), cookie, LOGIN_TIMEOUT),
        bytes(JsonNodeFactory.instance.objectNode().put("url", endpoint + (endpoint.contains("?") ? "&" : "?") + query) + "\n"));
  }

  private Reply finish(Call call) {
    Policy policy = policy();
    OidcProvider settings = policy.message().getOidc();
    String redirect = redirect(call);
    User anonymous = User.newBuilder().setAddress(call.client()).build();
    String cookie = UserSessions.value(call.header("Cookie"), signatures.cookie());
    Attempt attempt = attempt(cookie, settings, redirect);
    // Only a cookie from begin() has a matching state, so its time is safe to parse afterwards.
    if (!MessageDigest.isEqual(bytes(attempt.state), bytes(call.body().path("state").asText()))
        || Instant.now().getEpochSecond() >= Long.parseLong(cookie.substring(0, cookie.indexOf('.')))) {
      throw reject(anonymous, 401, "this login was not started in this browser, or is older than 10 minutes: log in again");
    }
    if (call.body().hasNonNull("error")) {
      throw reject(anonymous, 401, "the provider rejects the login: " + error(call.body()));
    }
    CheckIdTokenResponse checked;
    try {
      CheckIdTokenRequest tokens = redeem(endpoints(settings), call.body().path("code").asText(), redirect, attempt, anonymous);
      checked = leader().checkIdToken(tokens);
    } catch (StatusRuntimeException refused) {
      throw refused.getStatus().getCode() != Status.Code.UNAUTHENTICATED ? refused
          : reject(anonymous, 401, String.valueOf(refused.getStatus().getDescription()));
    }
    User user = checked.getUser().toBuilder().setAddress(call.client()).build();
    WebCaller caller = new WebCaller(user, Optional.of(policy));
    if (!caller.rights().isKnown()) {
      throw reject(user, 403, caller.rejectionMessage() + (checked.getMissingGroups().isEmpty() ? ""
          : ": " + checked.getMissingGroups()));
    }
    UserSessions sessions = streams.sessions();
    sessions.end(sessions.ticket(call));
    streams.audit().loggedIn(user, "web page");
    String[] ticket = sessions.begin(user, settings, Instant.now()).split("\\.", 2);
    return new Reply.File("application/json", cookie(sessions.cookie(), ticket[0], Sessions.MAX_AGE),
        bytes(JsonNodeFactory.instance.objectNode().put(UserSessions.KEY, ticket[1]) + "\n"));
  }

  /** Exchanges the code for tokens. */
  private CheckIdTokenRequest redeem(LoginProvider provider, String code, String redirect, Attempt attempt, User anonymous) {
    try (OutboundClient client = new OutboundClient(provider.getCaCertificates())) {
      JsonNode reply = JSON.readTree(client.post(provider.getTokenEndpoint(), OutboundClient.asClient(provider, Map.of(
          "grant_type", "authorization_code", "code", code, "redirect_uri", redirect,
          "code_verifier", attempt.verifier))).body());
      if (reply.hasNonNull("error")) {
        throw reject(anonymous, 401, "the provider rejects the login: " + error(reply));
      }
      if (!reply.path("id_token").isTextual()) {
        throw new Failure(502, "the provider's response has no id_token");
      }
      return CheckIdTokenRequest.newBuilder().setIdToken(reply.path("id_token").asText()).setNonce(attempt.nonce)
          .setAccessToken(reply.path("access_token").asText("")).build();
    } catch (JsonProcessingException malformed) {
      throw new Failure(502, "the provider's token_endpoint did not return JSON");
    } catch (IOException unreached) {
      throw new Failure(502, "the provider cannot be reached: " + unreached.getMessage());
    }
  }

  private static String error(JsonNode reply) {
    String more = reply.path("error_description").asText("");
    return OutboundClient.shown(reply.path("error").asText() + (more.isEmpty() ? "" : " (" + more + ")"));
  }

  private Failure reject(User user, int status, String reason) {
    streams.audit().rejected(user, "POST " + FINISH, reason);
    return new Failure(status, reason);
  }

  private Reply logOut(Call call) {
    passwordSessions.end(UserSessions.value(call.header("Cookie"), passwordSessions.cookie()), Instant.now());
    UserSessions sessions = streams.sessions();
    sessions.end(sessions.ticket(call));
    return new Reply.Text(200, "", cookie(sessions.cookie(), "", Duration.ZERO));
  }

  private Map<String, String> cookie(String name, String value, Duration lifetime) {
    return Sessions.setCookie(name, value, lifetime, isSecure);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
