package io.swarmd.dockerapi.login;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarmd.api.v1.OidcProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * An OpenID Connect provider on the loopback address, with the device flow and the code flow with PKCE. It shows no form: the
 * user that {@link #user} has set agrees at once.
 */
public final class FakeProvider implements AutoCloseable {

  public static final String CLIENT_ID = "swarm";
  public static final String USER_CODE = "WDJB-MJHT";

  /** How real providers differ, by their documentation. */
  public enum Dialect {
    STANDARD,
    /** Requires a client secret, has no groups, and uses its own name for the verification URI. */
    GOOGLE,
    /** Has its own claim for verified addresses, and app roles. */
    ENTRA,
    /** Has the flag for verified addresses and the groups in UserInfo only. */
    OKTA,
    /** Does not advertise its device flow endpoint, and has groups in UserInfo only. */
    GITLAB,
    /** Reports every email address as unverified. */
    AUTHENTIK
  }

  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpServer server;
  /** The parameters of authorization requests, by their codes. */
  private final Map<String, Map<String, String>> codes = new HashMap<>();
  private final Queue<String> errors = new ArrayDeque<>();
  private final Map<String, String> replaced = new HashMap<>();
  private Map<String, Object> user;
  private Dialect dialect = Dialect.STANDARD;
  private Optional<String> issuer = Optional.empty();
  private KeyPair key;
  private int keyNumber;
  private int keyRequests;
  /** By the refresh tokens that are valid. */
  private final Map<String, Grant> grants = new HashMap<>();
  private final Map<String, Map<String, Object>> accounts = new HashMap<>();
  private boolean issuesRefreshTokens;
  private int refreshes;
  private Predicate<String> isRegistered = _ -> true;
  private boolean isDown;

  private record Grant(String email, long authenticatedAt) {}

  public FakeProvider() throws IOException {
    user("alice@example.org", "shop-devs");
    rotate("EC");
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  public synchronized String issuer() {
    return issuer.orElse("http://127.0.0.1:" + port());
  }

  public int port() {
    return server.getAddress().getPort();
  }

  /** For a provider that is reached under another address. */
  public synchronized void setIssuer(String address) {
    issuer = Optional.of(address);
  }

  public synchronized void setDialect(Dialect next) {
    dialect = next;
  }

  /** A UserInfo token for the current user. */
  public synchronized String accessToken() {
    return "of-" + user.get("sub");
  }

  /** For a policy. */
  public OidcProvider settings() {
    return OidcProvider.newBuilder().setIssuer(issuer()).setClientId(CLIENT_ID).build();
  }

  /** Sets who logs in from now on. */
  public synchronized void user(String email, String... groups) {
    user = Map.of("sub", "id-" + email, "email", email, "email_verified", true, "groups", List.of(groups));
    accounts.put(email, user);
  }

  /** The user's refresh tokens stop working. */
  public synchronized void remove(String email) {
    accounts.remove(email);
  }

  /** From now on, logins get a refresh token, which works once, and ID tokens that last a few seconds. */
  public synchronized void issueRefreshTokens() {
    issuesRefreshTokens = true;
  }

  /** A refresh token of a login that the user makes now. */
  public synchronized String refreshTokenOf(String email) {
    return (String) withRefreshToken(claims(), new Grant(email, Instant.now().getEpochSecond())).get("refresh_token");
  }

  /** Counts the successful ones. */
  public synchronized int refreshes() {
    return refreshes;
  }

  /** Other redirect URIs get an error page. */
  public synchronized void register(Predicate<String> redirectUris) {
    isRegistered = redirectUris;
  }

  /** While it is down, it responds with status 503. */
  public synchronized void setDown(boolean down) {
    isDown = down;
  }

  /** The next requests for a token or a code get these errors, such as {@code authorization_pending} or {@code access_denied}. */
  public synchronized void failWith(String... next) {
    errors.addAll(List.of(next));
  }

  /** Sets a fixed response for a path. */
  public synchronized void stubResponse(String path, String body) {
    replaced.put(path, body);
  }

  /** Replaces the key by one of the type {@code EC} or {@code RSA}. */
  public synchronized void rotate(String type) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
      generator.initialize(type.equals("RSA") ? 2048 : 256);
      key = generator.generateKeyPair();
      keyNumber++;
    } catch (GeneralSecurityException unknown) {
      throw new IllegalArgumentException(unknown);
    }
  }

  public synchronized int keyRequests() {
    return keyRequests;
  }

  /** The claims of a token for the user that is valid for an hour. The caller may change them. */
  public synchronized Map<String, Object> claims() {
    Map<String, Object> claims = new HashMap<>(user);
    long now = Instant.now().getEpochSecond();
    claims.putAll(Map.of("iss", issuer(), "aud", CLIENT_ID, "iat", now, "exp", now + (issuesRefreshTokens ? 4 : 3600)));
    switch (dialect) {
      case GOOGLE, GITLAB -> claims.remove("groups");
      case ENTRA -> {
        claims.put("xms_edov", claims.remove("email_verified"));
        claims.put("roles", claims.remove("groups"));
      }
      case OKTA -> claims.keySet().removeAll(List.of("email_verified", "groups"));
      case AUTHENTIK -> claims.put("email_verified", false);
      case STANDARD -> { }
    }
    return claims;
  }

  /** Signs claims with the current key. */
  public synchronized String token(Map<String, Object> claims) {
    boolean rsa = key.getPublic() instanceof RSAPublicKey;
    String signed = part(Map.of("alg", rsa ? "RS256" : "ES256", "kid", "key-" + keyNumber)) + "." + part(claims);
    try {
      Signature signature = Signature.getInstance(rsa ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
      signature.initSign(key.getPrivate());
      signature.update(signed.getBytes(StandardCharsets.US_ASCII));
      return signed + "." + base64(signature.sign());
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Encodes the header or the claims of a token. */
  public static String part(Map<String, ?> json) {
    try {
      return base64(JSON.writeValueAsBytes(json));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private synchronized void serve(HttpExchange call) throws IOException {
    try (call) {
      String path = call.getRequestURI().getPath();
      Map<String, String> form = form(call.getRequestMethod().equals("POST")
          ? new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8) : call.getRequestURI().getRawQuery());
      if (isDown || (path.equals("/authorize") && !isRegistered.test(form.get("redirect_uri")))) {
        call.sendResponseHeaders(isDown ? 503 : 400, -1);
        return;
      }
      if (path.equals("/authorize") && CLIENT_ID.equals(form.get("client_id"))) {
        call.getResponseHeaders().set("Location", authorize(form));
        call.sendResponseHeaders(302, -1);
        return;
      }
      Map<String, ?> answer = replaced.containsKey(path) ? Map.of()
          : path.equals("/userinfo") ? userInfo(call.getRequestHeaders().getFirst("Authorization")) : respond(path, form);
      byte[] body = replaced.containsKey(path) ? replaced.get(path).getBytes(StandardCharsets.UTF_8)
          : JSON.writeValueAsBytes(answer);
      call.getResponseHeaders().set("Content-Type", "application/json");
      call.sendResponseHeaders(answer.containsKey("error") ? 400 : 200, body.length);
      call.getResponseBody().write(body);
    }
  }

  private Map<String, ?> userInfo(String authorization) {
    return !("Bearer " + accessToken()).equals(authorization) ? Map.of("error", "invalid_token")
        : dialect == Dialect.OKTA || dialect == Dialect.GITLAB ? user : Map.of("sub", user.get("sub"));
  }

  private Map<String, ?> respond(String path, Map<String, String> form) {
    String device = dialect == Dialect.GITLAB ? "/oauth/authorize_device" : "/device";
    if (path.equals("/.well-known/openid-configuration")) {
      return Map.of("issuer", issuer(), "jwks_uri", issuer() + "/keys", "authorization_endpoint", issuer() + "/authorize",
          "token_endpoint", issuer() + "/token", "userinfo_endpoint", issuer() + "/userinfo",
          "device_authorization_endpoint", dialect == Dialect.GITLAB ? "" : issuer() + device,
          "scopes_supported", List.of("openid", "email", "groups"));
    }
    if (path.equals("/keys")) {
      keyRequests++;
      return Map.of("keys", List.of(publicKey()));
    }
    if (!CLIENT_ID.equals(form.get("client_id"))
        || (dialect == Dialect.GOOGLE && path.equals("/token") && !form.containsKey("client_secret"))) {
      return Map.of("error", "invalid_client");
    }
    if (path.equals(device)) {
      return Map.of("device_code", newCode(form), "user_code", USER_CODE,
          dialect == Dialect.GOOGLE ? "verification_url" : "verification_uri", issuer() + "/activate",
          "expires_in", 600, "interval", 1);
    }
    return path.equals("/token") ? redeem(form) : Map.of("error", "invalid_request");
  }

  private String newCode(Map<String, String> request) {
    String code = UUID.randomUUID().toString();
    codes.put(code, request);
    return code;
  }

  private String authorize(Map<String, String> form) {
    boolean valid = "code".equals(form.get("response_type")) && form.containsKey("code_challenge");
    String result = !valid ? "error=invalid_request" : "none".equals(form.get("prompt")) ? "error=login_required"
        : errors.isEmpty() ? "code=" + newCode(form) : "error=" + errors.remove();
    return form.get("redirect_uri") + "?" + result + "&state="
        + URLEncoder.encode(form.getOrDefault("state", ""), StandardCharsets.UTF_8);
  }

  private Map<String, ?> redeem(Map<String, String> form) {
    if (!errors.isEmpty()) {
      return Map.of("error", errors.remove());
    }
    if ("refresh_token".equals(form.get("grant_type"))) {
      return refresh(form.get("refresh_token"));
    }
    boolean device = "urn:ietf:params:oauth:grant-type:device_code".equals(form.get("grant_type"));
    Map<String, String> asked = codes.remove(form.get(device ? "device_code" : "code"));
    if (asked == null || !(device || "authorization_code".equals(form.get("grant_type")))
        || !Objects.equals(asked.get("redirect_uri"), form.get("redirect_uri")) || !isVerified(asked, form)) {
      return Map.of("error", "invalid_grant");
    }
    if (!List.of(asked.getOrDefault("scope", "").split(" ")).contains("openid")) {
      return Map.of("access_token", "unused", "token_type", "Bearer");
    }
    Map<String, Object> claims = claims();
    if (asked.containsKey("nonce")) {
      claims.put("nonce", asked.get("nonce"));
    }
    if (issuesRefreshTokens) {
      return withRefreshToken(claims, new Grant((String) user.get("email"), Instant.now().getEpochSecond()));
    }
    return Map.of("access_token", accessToken(), "token_type", "Bearer", "id_token", token(claims));
  }

  private Map<String, ?> refresh(String token) {
    Grant grant = grants.remove(token);
    if (grant == null || !accounts.containsKey(grant.email())) {
      return Map.of("error", "invalid_grant");
    }
    refreshes++;
    Map<String, Object> claims = claims();
    claims.putAll(accounts.get(grant.email()));
    return withRefreshToken(claims, grant);
  }

  private Map<String, ?> withRefreshToken(Map<String, Object> claims, Grant grant) {
    claims.put("auth_time", grant.authenticatedAt());
    String refreshToken = UUID.randomUUID().toString();
    grants.put(refreshToken, grant);
    return Map.of("access_token", "of-" + claims.get("sub"), "token_type", "Bearer", "id_token", token(claims),
        "refresh_token", refreshToken);
  }

  private static boolean isVerified(Map<String, String> asked, Map<String, String> form) {
    try {
      byte[] verifier = form.getOrDefault("code_verifier", "").getBytes(StandardCharsets.US_ASCII);
      return !asked.containsKey("code_challenge") || ("S256".equals(asked.get("code_challenge_method"))
          && asked.get("code_challenge").equals(base64(MessageDigest.getInstance("SHA-256").digest(verifier))));
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private Map<String, String> publicKey() {
    String id = "key-" + keyNumber;
    if (key.getPublic() instanceof RSAPublicKey rsa) {
      return Map.of("kty", "RSA", "kid", id, "n", number(rsa.getModulus()), "e", number(rsa.getPublicExponent()));
    }
    var point = ((ECPublicKey) key.getPublic()).getW();
    return Map.of("kty", "EC", "kid", id, "crv", "P-256", "x", number(point.getAffineX()), "y", number(point.getAffineY()));
  }

  private static String number(BigInteger number) {
    byte[] bytes = number.toByteArray();
    return base64(Arrays.copyOfRange(bytes, bytes[0] == 0 ? 1 : 0, bytes.length));
  }

  private static Map<String, String> form(String text) {
    Map<String, String> form = new HashMap<>();
    for (String field : Objects.requireNonNullElse(text, "").split("&", -1)) {
      String[] parts = field.split("=", 2);
      form.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], StandardCharsets.UTF_8) : "");
    }
    return form;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
