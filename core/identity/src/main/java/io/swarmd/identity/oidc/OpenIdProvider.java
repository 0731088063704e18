package io.swarmd.identity.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Timestamp;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.http.OutboundClient;
import io.swarmd.loop.Environment;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An OpenID Connect provider, whose endpoints and keys are fetched on demand (docs/reference/teams/logins.md, 5.1). Methods
 * block, and throw statuses. Thread-safe.
 */
public final class OpenIdProvider {

  private static final Logger log = LoggerFactory.getLogger(OpenIdProvider.class);
  /** The maximum time that a withdrawn key is still accepted. */
  private static final Duration CACHE_TTL = Duration.ofMinutes(10);
  /** Anybody can send tokens with unknown keys, which must not flood the provider. */
  private static final Duration MIN_FETCH_INTERVAL = Duration.ofSeconds(5);
  private static final int MIN_RSA_BITS = 2048;
  private static final int MAX_KEYS = 100;

  private record Fetched(LoginProvider endpoints, String userInfo, List<JWK> keys, long atNanos) {}

  private final OidcProvider settings;
  private final Environment environment;
  private final Object fetchLock = new Object();
  private volatile Fetched cached;
  /** Set if the last attempt failed. */
  private StatusRuntimeException failure;
  private long lastAttemptNanos;

  public OpenIdProvider(OidcProvider settings, Environment environment) {
    this.settings = settings;
    this.environment = environment;
  }

  public OidcProvider settings() {
    return settings;
  }

  public LoginProvider endpoints() {
    return current().endpoints();
  }

  /** @param nonce empty if the token need not have one */
  public CheckIdTokenResponse check(String text, String nonce) {
    return check(text, nonce, "");
  }

  /** @param accessToken empty to skip the UserInfo request */
  public CheckIdTokenResponse check(String text, String nonce, String accessToken) {
    IdToken token = new IdToken(text);
    Fetched provider = current();
    if (provider.keys().stream().noneMatch(token::isSignedBy) && refreshed().keys().stream().noneMatch(token::isSignedBy)) {
      throw IdToken.rejected("is not signed by a key of " + settings.getIssuer());
    }
    UserClaims claims = new UserClaims(settings, token.checkedClaims(settings, nonce, environment.now()));
    String missingGroups = claims.missingGroups();
    if (!(claims.hasName() && claims.hasGroups()) && !accessToken.isEmpty() && !provider.userInfo().isEmpty()) {
      try {
        claims = new UserClaims(settings, claims.token(), userInfo(provider.userInfo(), accessToken, claims.token()));
        missingGroups = claims.missingGroups();
      } catch (IOException unanswered) {
        if (!claims.hasName()) {
          throw unusable(unanswered);
        }
        missingGroups = missingGroups.isEmpty() ? unanswered.getMessage() : missingGroups;
      }
    }
    return CheckIdTokenResponse.newBuilder().setUser(claims.user()).setMissingGroups(missingGroups)
        .setExpiresAt(Timestamp.newBuilder().setSeconds(token.expiry().getEpochSecond())).build();
  }

  private JsonNode userInfo(String url, String accessToken, JsonNode token) throws IOException {
    try (OutboundClient client = new OutboundClient(settings.getCaCertificates())) {
      JsonNode info = json(url, client.get(url, accessToken));
      // Otherwise a user could add the access token of somebody else.
      if (!token.path("sub").isTextual() || !token.path("sub").equals(info.path("sub"))) {
        throw IdToken.rejected("is for another user than the access token");
      }
      return info;
    }
  }

  private static StatusRuntimeException unusable(IOException cause) {
    String reason = cause.getMessage();
    if (OutboundClient.isUntrusted(cause)) {
      reason += "; the access policy names the provider's CA in oidc.ca_certificates";
    }
    log.warn("the login provider cannot be used: {}", reason);
    return Status.UNAVAILABLE.withDescription("the login provider cannot be used: " + reason).asRuntimeException();
  }

  private Fetched current() {
    Fetched last = cached;
    return last != null && isWithin(CACHE_TTL, last.atNanos()) ? last : refreshed();
  }

  private boolean isWithin(Duration span, long sinceNanos) {
    return environment.monotonicNanos() - sinceNanos < span.toNanos();
  }

  /** One thread fetches, and those that wait meanwhile take its result. */
  private Fetched refreshed() {
    synchronized (fetchLock) {
      if ((cached == null && failure == null) || !isWithin(MIN_FETCH_INTERVAL, lastAttemptNanos)) {
        try {
          cached = fetch();
          failure = null;
        } catch (IOException unanswered) {
          failure = unusable(unanswered);
        }
        lastAttemptNanos = environment.monotonicNanos();
      }
      if (failure != null) {
        throw failure;
      }
      return cached;
    }
  }

  private Fetched fetch() throws IOException {
    try (OutboundClient client = new OutboundClient(settings.getCaCertificates())) {
      JsonNode document = read(client, settings.getIssuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
      if (!settings.getIssuer().equals(document.path("issuer").textValue())) {
        throw new IOException("the policy has the issuer " + settings.getIssuer() + ", but the provider calls itself "
            + OutboundClient.shown(document.path("issuer").asText()));
      }
      String keys = endpoint(document, "jwks_uri");
      if (keys.isEmpty()) {
        throw new IOException(settings.getIssuer() + " names no jwks_uri");
      }
      LoginProvider endpoints = LoginProvider.newBuilder().setIssuer(settings.getIssuer()).setClientId(settings.getClientId())
          .addAllScopes(scopes(document)).setCaCertificates(settings.getCaCertificates())
          .setAuthorizationEndpoint(endpoint(document, "authorization_endpoint"))
          .setTokenEndpoint(endpoint(document, "token_endpoint"))
          .setDeviceAuthorizationEndpoint(settings.getDeviceAuthorizationEndpoint().isEmpty()
              ? endpoint(document, "device_authorization_endpoint") : settings.getDeviceAuthorizationEndpoint())
          .setClientSecret(settings.getClientSecret()).build();
      // It is checked when it is used: a provider whose tokens have all claims works without it.
      return new Fetched(endpoints, document.path("userinfo_endpoint").asText(""),
          read(client, keys).path("keys").valueStream().limit(MAX_KEYS).flatMap(key -> key(key).stream()).toList(),
          environment.monotonicNanos());
    }
  }

  /** If the policy has no scopes, those for names and groups: providers reject unknown scopes. */
  private List<String> scopes(JsonNode document) {
    List<String> supported = document.path("scopes_supported").valueStream().map(JsonNode::asText).toList();
    Stream<String> more = settings.getScopesCount() > 0 ? settings.getScopesList().stream()
        : supported.isEmpty() ? Stream.of("email") : Stream.of("email", "profile", "groups").filter(supported::contains);
    return Stream.concat(Stream.of("openid"), more).distinct().toList();
  }

  private static String endpoint(JsonNode document, String name) throws IOException {
    String url = document.path(name).asText("");
    return url.isEmpty() ? url : OutboundClient.address(url).toString();
  }

  private static JsonNode read(OutboundClient client, String url) throws IOException {
    return json(url, client.get(url));
  }

  private static JsonNode json(String url, OutboundClient.Response response) throws IOException {
    if (response.status() != 200) {
      throw new IOException(url + " returned status " + response.describeStatus());
    }
    try {
      return IdToken.JSON.readTree(response.body());
    } catch (IOException malformed) {
      throw new IOException(url + " did not return JSON", malformed);
    }
  }

  /** Empty for keys of other kinds and uses, and for weak or malformed ones. */
  private static Optional<JWK> key(JsonNode json) {
    if (!(json instanceof ObjectNode fields) || !json.path("use").asText("sig").equals("sig")) {
      return Optional.empty();
    }
    try {
      // The library would also validate a key's certificates, which are not needed here.
      return Optional.of(JWK.parse(fields.retain("kty", "kid", "alg", "n", "e", "crv", "x", "y").toString()))
          .filter(key -> key instanceof ECKey || (key instanceof RSAKey && key.size() >= MIN_RSA_BITS));
    } catch (ParseException | RuntimeException malformed) {
      return Optional.empty();
    }
  }
}
