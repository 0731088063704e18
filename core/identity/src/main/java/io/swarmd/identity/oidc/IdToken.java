package io.swarmd.identity.oidc;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.OidcProvider;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A signed ID token (docs/reference/teams/logins.md, 5.1). Its methods throw {@code UNAUTHENTICATED} with the reason, and never
 * quote the token.
 */
final class IdToken {

  static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
      .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private static final int MAX_LENGTH = 64 * 1024;
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);
  /** A token may be valid for a day, and must not start new logins for that long. Some providers date it back by 5 minutes. */
  private static final Duration MAX_AGE = Duration.ofMinutes(10);

  private final JWSObject signed;
  private final JsonNode claims;

  IdToken(String text) {
    if (text.length() > MAX_LENGTH) {
      throw rejected("is longer than " + MAX_LENGTH + " characters");
    }
    try {
      signed = JWSObject.parse(text);
      claims = JSON.readTree(signed.getPayload().toBytes());
    } catch (IOException | ParseException | RuntimeException malformed) {
      throw rejected("is not a signed JSON Web Token");
    }
    // Not HMAC: anybody could forge it from public values.
    JWSAlgorithm algorithm = signed.getHeader().getAlgorithm();
    if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !JWSAlgorithm.Family.EC.contains(algorithm)) {
      throw rejected("is not signed with RSA or ECDSA");
    }
    if (signed.getHeader().getCriticalParams() != null) {
      throw rejected("has critical extensions");
    }
  }

  static StatusRuntimeException rejected(String reason) {
    return Status.UNAUTHENTICATED.withDescription("the ID token " + reason).asRuntimeException();
  }

  boolean isSignedBy(JWK key) {
    JWSHeader header = signed.getHeader();
    if ((header.getKeyID() != null && !header.getKeyID().equals(key.getKeyID()))
        || (key.getAlgorithm() != null && !key.getAlgorithm().equals(header.getAlgorithm()))) {
      return false;
    }
    try {
      return signed.verify(key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey()));
    } catch (JOSEException otherKind) {
      return false;
    }
  }

  Instant expiry() {
    return time("exp");
  }

  TokenOrigin origin() {
    // Keycloak sends 0 if it does not know the time.
    boolean hasTime = claims.path("auth_time").asLong() > 0;
    return new TokenOrigin(claims.path("nonce").asText(""), hasTime ? Optional.of(time("auth_time")) : Optional.empty());
  }

  private Instant time(String claim) {
    JsonNode seconds = claims.path(claim);
    if (!seconds.isNumber() || seconds.asDouble() < 0 || seconds.asDouble() > 1e11) {
      throw rejected("has no time in the claim " + claim);
    }
    return Instant.ofEpochSecond(seconds.asLong());
  }

  /** Checks the claims, but not the signature, and returns them. */
  JsonNode checkedClaims(OidcProvider provider, String nonce, Instant now) {
    if (!provider.getIssuer().equals(claims.path("iss").textValue())) {
      throw rejected("is not from the issuer " + provider.getIssuer());
    }
    String client = provider.getClientId();
    List<String> audiences = texts(claims.path("aud"));
    if (!audiences.contains(client)
        || ((claims.has("azp") || audiences.size() > 1) && !client.equals(claims.path("azp").textValue()))) {
      throw rejected("is not for the client " + client);
    }
    if (!now.isBefore(expiry().plus(CLOCK_SKEW))) {
      throw rejected("expired at " + expiry());
    }
    if (now.isAfter(time("iat").plus(MAX_AGE))) {
      throw rejected("was issued at " + time("iat") + ", more than " + MAX_AGE.toMinutes()
          + " minutes ago by the leader's clock");
    }
    if (claims.has("nbf") && now.isBefore(time("nbf").minus(CLOCK_SKEW))) {
      throw rejected("is not valid before " + time("nbf"));
    }
    if (!nonce.isEmpty() && !nonce.equals(claims.path("nonce").textValue())) {
      throw rejected("belongs to another login");
    }
    return claims;
  }

  static List<String> texts(JsonNode oneOrMany) {
    return oneOrMany.isTextual() ? List.of(oneOrMany.textValue()) : !oneOrMany.isArray() ? List.of()
        : oneOrMany.valueStream().filter(JsonNode::isTextual).map(JsonNode::textValue).toList();
  }
}
