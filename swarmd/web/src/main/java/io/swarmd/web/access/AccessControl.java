package io.swarmd.web.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.CrossOriginGuard;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.RequestUser;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.access.Policy;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.HostPort;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Access control of the web UI: a filter for all requests, and the login. */
public final class AccessControl {

  private static final Logger log = LoggerFactory.getLogger(AccessControl.class);

  private AccessControl() {}

  /**
   * Returns the handler that must run before all others.
   *
   * @param isSecure whether browsers connect with TLS
   * @param routes receives the login routes
   * @param own clients whose calls carry no user
   */
  public static Handler accessFilter(Access access, boolean isSecure, Routes routes, Managers own, WebStreams streams) {
    Sessions sessions = streams.browserSessions();
    if (access instanceof Access.Login(String password)) {
      new LoginRoute(password, isSecure, sessions).routes(routes);
    }
    if (access instanceof Access.ByLink byLink) {
      new LinkLogin(byLink, sessions).routes(routes);
    }
    if (!(access instanceof Access.Client || access instanceof Access.Certificate)) {
      new ProviderLogin(own, streams, isSecure).routes(routes);
    }
    // The browser's EventSource hides why a stream was rejected, so the page queries this route.
    routes.get("/api/admitted", call -> Reply.ok(JsonNodeFactory.instance.objectNode()));
    return new AccessFilter(access, sessions, streams);
  }

  /**
   * Checks every request. Everybody may load the page's own files, which contain nothing about the swarm. The API answers only
   * clients with access, and never pages of other sites in a browser that has access.
   */
  static final class AccessFilter extends Handler.Abstract {

    private static final String API_PREFIX = "/api/";
    private static final Map<String, String> HEADERS = Map.of(
        "Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
            + "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
            + "require-trusted-types-for 'script'; trusted-types lit-html",
        "X-Content-Type-Options", "nosniff",
        "Referrer-Policy", "no-referrer",
        "Cross-Origin-Opener-Policy", "same-origin",
        "Cross-Origin-Resource-Policy", "same-origin",
        "Cache-Control", "no-cache");
    private static final String DRAIN_PLAN = "/api/plans/drain";
    private static final Set<String> READ_METHODS = Set.of("GET", "HEAD");
    private static final Pattern LOCAL_NAME = Pattern.compile("(?i)localhost|.+\\.localhost");
    private static final Pattern LOOPBACK_ADDRESS = Pattern.compile("127(\\.\\d{1,3}){3}|\\[?::1]?");

    private final Access access;
    private final Sessions sessions;
    private final WebStreams streams;
    private final AtomicBoolean hadPolicy = new AtomicBoolean();

    AccessFilter(Access access, Sessions sessions, WebStreams streams) {
      this.access = access;
      this.sessions = sessions;
      this.streams = streams;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
      HEADERS.forEach(response.getHeaders()::put);
      Optional<Rejection> rejection = Request.getPathInContext(request).startsWith(API_PREFIX) ? rejection(request)
          : Optional.empty();
      rejection.ifPresent(why -> {
        ObjectNode answer = JsonNodeFactory.instance.objectNode().put("message", why.text);
        if (why.offersProvider) {
          answer.put("provider", true);
        }
        response.setStatus(why.status);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        Content.Sink.write(response, true, answer + "\n", callback);
      });
      return rejection.isPresent();
    }

    /** @param offersProvider whether the page shows the button for a login at the provider */
    private record Rejection(int status, String text, boolean offersProvider) {

      static Optional<Rejection> forbidden(String text) {
        return Optional.of(new Rejection(403, text, false));
      }
    }

    private Optional<Rejection> rejection(Request request) {
      if (access instanceof Access.Client) {
        return checkOrigin(request).or(() -> withoutPolicy(request));
      }
      Optional<Policy> policy;
      try {
        policy = streams.policy();
      } catch (Failure unread) {
        return Optional.of(new Rejection(unread.status(), unread.getMessage(), false));
      }
      logChange(policy);
      Optional<Rejection> rejection = checkOrigin(request)
          .or(() -> policy.isPresent() ? underPolicy(request, policy.get()) : withoutPolicy(request))
          .or(() -> checkReadOnly(request));
      // A login prompt is not a rejection: each visit begins with one.
      rejection.filter(why -> policy.isPresent() && why.status == 403).ifPresent(why -> streams.audit().rejected(
          RequestUser.of(request).toBuilder().setAddress(RequestUser.address(request)).build(),
          request.getMethod() + " " + Request.getPathInContext(request), why.text));
      return rejection;
    }

    private void logChange(Optional<Policy> policy) {
      if (!hadPolicy.getAndSet(policy.isPresent()) && policy.isPresent()) {
        log.info("the cluster has an access policy: {}", switch (access) {
          case Access.Client _ -> "the web page shows what the policy gives to this client";
          case Access.Certificate _ -> "the web page shows each user what the policy gives to their certificate";
          case Access.Provider _ -> "users of the web page log in at its provider";
          case Access.Login _ -> "the password no longer opens the web page, users log in at the policy's provider";
          case Access.ThisMachine _ -> "the link no longer opens the web page, users log in at the policy's provider";
        });
      }
    }

    private Optional<Rejection> checkOrigin(Request request) {
      if (CrossOriginGuard.isCrossOrigin(request.getHeaders())) {
        return Rejection.forbidden("cross-site requests are not allowed");
      }
      return access instanceof Access.ByLink && !hasLocalHostName(request)
          ? Rejection.forbidden("this page is local only: open it as localhost") : Optional.empty();
    }

    private Optional<Rejection> checkReadOnly(Request request) {
      return access instanceof Access.Certificate(var mayChange) && !READ_METHODS.contains(request.getMethod())
          && !DRAIN_PLAN.equals(Request.getPathInContext(request)) && !mayChange.test(certificates(request))
          ? Rejection.forbidden("your certificate is for viewing only") : Optional.empty();
    }

    private Optional<Rejection> withoutPolicy(Request request) {
      RequestUser.set(request, namedUser(request));
      return switch (access) {
        case Access.Certificate _ -> checkExpiry(request);
        case Access.ByLink byLink -> checkLink(request, new LinkLogin(byLink, sessions));
        case Access.Provider _ -> Rejection.forbidden("this page is for the users of an access policy, and the swarm has none");
        case Access.Login _ -> LoginRoute.PATH.equals(Request.getPathInContext(request)) || isLoggedIn(request)
            ? Optional.empty() : Optional.of(new Rejection(401, "log in first", false));
      };
    }

    private static Optional<Rejection> checkLink(Request request, LinkLogin login) {
      return LinkLogin.PATH.equals(Request.getPathInContext(request)) || login.admits(cookies(request), key(request))
          ? Optional.empty() : Rejection.forbidden("open this page with a one-time link: " + login.advice());
    }

    /** A connection can outlast its certificate. */
    private static Optional<Rejection> checkExpiry(Request request) {
      Instant now = Instant.now();
      return RequestUser.certificateExpiry(request).filter(now::isAfter).isPresent()
          ? Rejection.forbidden("your certificate has expired") : Optional.empty();
    }

    /**
     * Sets the request's user (docs/reference/teams/web-ui.md, 6.1). Neither the password nor a link names one.
     */
    private Optional<Rejection> underPolicy(Request request, Policy policy) {
      String path = Request.getPathInContext(request);
      User user;
      if (access instanceof Access.Certificate(var isOfUsers)) {
        X509Certificate[] chain = certificates(request);
        Optional<User> named = RequestUser.ofConnection(request);
        if (named.isEmpty()) {
          return Rejection.forbidden("a certificate from swarmctl login is not valid for the web UI");
        }
        user = named.get();
        if (!isOfUsers.test(chain)) {
          user = User.newBuilder().setWay(User.Way.VIEWER_LISTENER).setName(user.getName()).build();
        }
        Optional<Rejection> expired = checkExpiry(request);
        if (expired.isPresent()) {
          RequestUser.set(request, user);
          return expired;
        }
      } else if (!policy.message().hasOidc()) {
        return Rejection.forbidden("the swarm has an access policy, so this page must know its users: "
            + "run swarmctl web, give the policy a login provider (oidc), or serve the page with client certificates");
      } else if (LoginRoute.PATH.equals(path)) {
        return Optional.of(new Rejection(403, "the swarm has an access policy, so password login is disabled", true));
      } else if (ProviderLogin.PATHS.contains(path)) {
        return Optional.empty();
      } else {
        UserSessions users = streams.sessions();
        Optional<User> known = users.user(users.ticket(cookies(request), key(request)), policy, Instant.now());
        if (known.isEmpty()) {
          return Optional.of(new Rejection(401, "log in first", true));
        }
        user = known.get();
      }
      WebCaller caller = new WebCaller(user.toBuilder().setAddress(RequestUser.address(request)).build(), Optional.of(policy));
      RequestUser.set(request, caller.user());
      return caller.rights().isKnown() ? Optional.empty()
          : Optional.of(new Rejection(403, caller.rejectionMessage(), user.getWay() == User.Way.OIDC));
    }

    /** Names the user for the history and the audit log. The way stays unknown, so that a new policy gives it nothing. */
    private User namedUser(Request request) {
      User.Builder user = User.newBuilder().setName("web").setAddress(RequestUser.address(request));
      if (access instanceof Access.Certificate(var mayChange)) {
        RequestUser.ofConnection(request).map(User::getName).ifPresent(user::setName);
        if (!mayChange.test(certificates(request))) {
          user.addGroups(WebCaller.VIEW_ONLY);
        }
      }
      return user.build();
    }

    private static Optional<String> cookies(Request request) {
      return Optional.of(String.join("; ", request.getHeaders().getValuesList(HttpHeader.COOKIE)));
    }

    /** A key needs no decoding, so a malformed query cannot fail here. */
    private static String key(Request request) {
      String name = UserSessions.KEY + "=";
      return Stream.ofNullable(request.getHttpURI().getQuery()).flatMap(query -> Stream.of(query.split("&")))
          .filter(parameter -> parameter.startsWith(name)).findFirst().orElse(name).substring(name.length());
    }

    private static X509Certificate[] certificates(Request request) {
      return RequestUser.certificates(request).toArray(X509Certificate[]::new);
    }

    /**
     * Prevents DNS rebinding: a foreign site can point its own host name to this machine, but cannot send this machine's name.
     */
    private static boolean hasLocalHostName(Request request) {
      String host = request.getHeaders().get(HttpHeader.HOST);
      if (host == null) {
        return true;
      }
      String name = new HostPort(host).getHost();
      return LOCAL_NAME.matcher(name).matches() || LOOPBACK_ADDRESS.matcher(name).matches();
    }

    private boolean isLoggedIn(Request request) {
      return sessions.isValid(sessions.ticket(cookies(request)), Instant.now());
    }
  }

  /**
   * Password login. A wrong password delays the response by one second. Each address may make four concurrent attempts; further
   * ones wait, so that an attacker neither locks out others nor delays them for long.
   */
  private static final class LoginRoute {

    static final String PATH = "/api/login";

    private static final int MAX_CONCURRENT_ATTEMPTS = 4;
    private static final int TIMEOUT_SECONDS = 10;
    /** The first half of an IPv6 address names a network, and its owner has all addresses in it. */
    private static final int IPV6_PREFIX_BYTES = 8;

    private final String password;
    private final boolean isSecure;
    private final Sessions sessions;
    private final Map<String, Semaphore> attempts = new ConcurrentHashMap<>();

    /** @param isSecure whether browsers send the cookie over TLS only */
    LoginRoute(String password, boolean isSecure, Sessions sessions) {
      this.password = password;
      this.isSecure = isSecure;
      this.sessions = sessions;
    }

    void routes(Routes routes) {
      routes.post(PATH, this::logIn);
    }

    private Reply logIn(Call call) {
      String owner = rateLimitKey(call.client());
      Semaphore own = attempts.computeIfAbsent(owner, any -> new Semaphore(MAX_CONCURRENT_ATTEMPTS, true));
      try {
        if (!own.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new Failure(429, "too many login attempts from your address: try again in a moment");
        }
        try {
          return checkPassword(call.body().path("password").asText());
        } finally {
          own.release();
          if (own.availablePermits() == MAX_CONCURRENT_ATTEMPTS) {
            attempts.remove(owner, own);
          }
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new Failure(503, "the web UI is stopping");
      }
    }

    private static String rateLimitKey(String address) {
      byte[] bytes = InetAddress.ofLiteral(address).getAddress();
      return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_PREFIX_BYTES));
    }

    private Reply checkPassword(String entered) throws InterruptedException {
      if (!Sessions.isSameSecret(entered, password)) {
        TimeUnit.SECONDS.sleep(1);
        throw new Failure(401, "the password is wrong");
      }
      return new Reply.Text(200, "",
          Sessions.setCookie(sessions.cookie(), sessions.begin(Instant.now()), Sessions.MAX_AGE, isSecure));
    }
  }
}
