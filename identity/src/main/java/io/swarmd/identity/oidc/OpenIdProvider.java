package io.swarmd.identity.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.loop.Environment;
import io.swarmd.proto.ProviderClient;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A provider with its endpoints and keys, which are fetched when needed (teams sheet, 5.1). Methods block, and throw statuses.
 * Thread-safe.
 */
public final class OpenIdProvider {

  /** A key that the provider has withdrawn counts no longer than this. */
  private static final Duration KEPT = Duration.ofMinutes(10);
  /** Anybody can send tokens with unknown keys, which must not flood the provider. */
  private static final Duration PAUSE = Duration.ofSeconds(5);
  private static final int LEAST_RSA_BITS = 2048;
  private static final int MOST_KEYS = 100;

  private record Key(String id, String algorithm, PublicKey key) {}

  private record Fetched(LoginProvider endpoints, List<Key> keys, long atNanos) {}

  private final OidcProvider settings;
  private final Environment environment;
  private final Object fetching = new Object();
  private volatile Fetched known;
  /** Of the last try, if it failed. */
  private StatusRuntimeException failure;
  private long triedNanos;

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
    IdToken token = new IdToken(text);
    if (!hasSigned(current(), token) && !hasSigned(refreshed(), token)) {
      throw IdToken.refused("is not signed by a key of " + settings.getIssuer());
    }
    return CheckIdTokenResponse.newBuilder().setUser(token.user(settings, nonce, environment.now()))
        .setExpiresAt(Timestamp.newBuilder().setSeconds(token.expiry().getEpochSecond())).build();
  }

  private static boolean hasSigned(Fetched provider, IdToken token) {
    return provider.keys().stream().anyMatch(key -> key.algorithm().equals(token.algorithm())
        && (token.keyId().isEmpty() || key.id().equals(token.keyId())) && token.isSignedBy(key.key()));
  }

  private Fetched current() {
    Fetched last = known;
    return last != null && isWithin(KEPT, last.atNanos()) ? last : refreshed();
  }

  private boolean isWithin(Duration span, long sinceNanos) {
    return environment.monotonicNanos() - sinceNanos < span.toNanos();
  }

  /** One thread fetches, and those that wait meanwhile take its result. */
  private Fetched refreshed() {
    synchronized (fetching) {
      if ((known == null && failure == null) || !isWithin(PAUSE, triedNanos)) {
        try {
          known = fetch();
          failure = null;
        } catch (IOException unusable) {
          failure = Status.UNAVAILABLE.withDescription("the login provider cannot be used: " + unusable.getMessage())
              .asRuntimeException();
        }
        triedNanos = environment.monotonicNanos();
      }
      if (failure != null) {
        throw failure;
      }
      return known;
    }
  }

  private Fetched fetch() throws IOException {
    try (ProviderClient client = new ProviderClient(settings.getCaCertificates())) {
      JsonNode document = read(client, settings.getIssuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
      if (!settings.getIssuer().equals(document.path("issuer").textValue())) {
        throw new IOException("the policy has the issuer " + settings.getIssuer() + ", but the provider calls itself "
            + ProviderClient.shown(document.path("issuer").asText()));
      }
      String keys = endpoint(document, "jwks_uri");
      if (keys.isEmpty()) {
        throw new IOException(settings.getIssuer() + " names no jwks_uri");
      }
      LoginProvider endpoints = LoginProvider.newBuilder().setIssuer(settings.getIssuer()).setClientId(settings.getClientId())
          .addAllScopes(scopes(document)).setCaCertificates(settings.getCaCertificates())
          .setAuthorizationEndpoint(endpoint(document, "authorization_endpoint"))
          .setTokenEndpoint(endpoint(document, "token_endpoint"))
          .setDeviceAuthorizationEndpoint(endpoint(document, "device_authorization_endpoint")).build();
      return new Fetched(endpoints,
          read(client, keys).path("keys").valueStream().limit(MOST_KEYS).flatMap(key -> key(key).stream()).toList(),
          environment.monotonicNanos());
    }
  }

  /** Without scopes in the policy, those for names and groups: providers refuse scopes that they do not know. */
  private List<String> scopes(JsonNode document) {
    List<String> supported = document.path("scopes_supported").valueStream().map(JsonNode::asText).toList();
    Stream<String> more = settings.getScopesCount() > 0 ? settings.getScopesList().stream()
        : supported.isEmpty() ? Stream.of("email") : Stream.of("email", "profile", "groups").filter(supported::contains);
    return Stream.concat(Stream.of("openid"), more).distinct().toList();
  }

  private static String endpoint(JsonNode document, String name) throws IOException {
    String url = document.path(name).asText("");
    return url.isEmpty() ? url : ProviderClient.address(url).toString();
  }

  private static JsonNode read(ProviderClient client, String url) throws IOException {
    ProviderClient.Answer answer = client.get(url);
    if (answer.status() != 200) {
      throw new IOException(url + " answers with the status " + answer.status());
    }
    try {
      return IdToken.JSON.readTree(answer.body());
    } catch (IOException malformed) {
      throw new IOException(url + " does not answer with JSON", malformed);
    }
  }

  /** Empty for keys of other kinds and uses, and for weak or malformed ones. */
  private static Optional<Key> key(JsonNode key) {
    String type = key.path("kty").asText();
    String algorithm = type.equals("RSA") ? "RS256" : "ES256";
    if (!key.path("use").asText("sig").equals("sig") || !key.path("alg").asText(algorithm).equals(algorithm)) {
      return Optional.empty();
    }
    String id = key.path("kid").asText("");
    try {
      if (type.equals("RSA") && number(key, "n").bitLength() >= LEAST_RSA_BITS) {
        return Optional.of(new Key(id, algorithm,
            KeyFactory.getInstance("RSA").generatePublic(new RSAPublicKeySpec(number(key, "n"), number(key, "e")))));
      }
      if (type.equals("EC") && key.path("crv").asText().equals("P-256")) {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(new ECGenParameterSpec("secp256r1"));
        return Optional.of(new Key(id, algorithm, KeyFactory.getInstance("EC").generatePublic(new ECPublicKeySpec(
            new ECPoint(number(key, "x"), number(key, "y")), curve.getParameterSpec(ECParameterSpec.class)))));
      }
      return Optional.empty();
    } catch (GeneralSecurityException | RuntimeException malformed) {
      return Optional.empty();
    }
  }

  private static BigInteger number(JsonNode key, String name) {
    return new BigInteger(1, Base64.getUrlDecoder().decode(key.path(name).asText()));
  }
}
