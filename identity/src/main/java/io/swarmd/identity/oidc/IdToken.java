package io.swarmd.identity.oidc;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** A signed ID token (teams sheet, 5.1). Its methods throw {@code UNAUTHENTICATED} with the reason, and never quote the token. */
final class IdToken {

  static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
      .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private static final int LONGEST = 64 * 1024;
  private static final int LONGEST_NAME = 256;
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);
  /** A token may be valid for a day, and must not start new logins for that long. Some providers date it back by 5 minutes. */
  private static final Duration OLDEST = Duration.ofMinutes(10);
  /** Without "none" and HMAC: anybody can make those with public values. */
  private static final Map<String, String> SIGNATURES = Map.of("RS256", "SHA256withRSA", "ES256", "SHA256withECDSAinP1363Format");

  private final JsonNode header;
  private final JsonNode claims;
  private final byte[] signed;
  private final byte[] signature;

  IdToken(String text) {
    if (text.length() > LONGEST) {
      throw refused("is longer than " + LONGEST + " characters");
    }
    String[] parts = text.split("\\.", -1);
    if (parts.length != 3) {
      throw refused("is not a signed JSON Web Token");
    }
    try {
      header = JSON.readTree(Base64.getUrlDecoder().decode(parts[0]));
      claims = JSON.readTree(Base64.getUrlDecoder().decode(parts[1]));
      signature = Base64.getUrlDecoder().decode(parts[2]);
    } catch (IOException | IllegalArgumentException malformed) {
      throw refused("is not a signed JSON Web Token");
    }
    signed = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
    if (!SIGNATURES.containsKey(algorithm())) {
      throw refused("is not signed with RS256 or ES256");
    }
    if (header.has("crit")) {
      throw refused("has critical extensions");
    }
  }

  static StatusRuntimeException refused(String reason) {
    return Status.UNAUTHENTICATED.withDescription("the ID token " + reason).asRuntimeException();
  }

  String algorithm() {
    return header.path("alg").asText();
  }

  /** Empty if the token names no key. */
  String keyId() {
    return header.path("kid").asText("");
  }

  boolean isSignedBy(PublicKey key) {
    try {
      Signature check = Signature.getInstance(SIGNATURES.get(algorithm()));
      check.initVerify(key);
      check.update(signed);
      return check.verify(signature);
    } catch (GeneralSecurityException wrong) {
      return false;
    }
  }

  Instant expiry() {
    return time("exp");
  }

  private Instant time(String claim) {
    JsonNode seconds = claims.path(claim);
    if (!seconds.isNumber() || seconds.asDouble() < 0 || seconds.asDouble() > 1e11) {
      throw refused("has no time in the claim " + claim);
    }
    return Instant.ofEpochSecond(seconds.asLong());
  }

  /** Checks the claims, but not the signature. */
  User user(OidcProvider provider, String nonce, Instant now) {
    if (!provider.getIssuer().equals(claims.path("iss").textValue())) {
      throw refused("is not from the issuer " + provider.getIssuer());
    }
    String client = provider.getClientId();
    List<String> audiences = texts(claims.path("aud"));
    if (!audiences.contains(client)
        || ((claims.has("azp") || audiences.size() > 1) && !client.equals(claims.path("azp").textValue()))) {
      throw refused("is not for the client " + client);
    }
    if (!now.isBefore(expiry().plus(CLOCK_SKEW))) {
      throw refused("expired at " + expiry());
    }
    if (now.isAfter(time("iat").plus(OLDEST))) {
      throw refused("was issued at " + time("iat") + ", more than " + OLDEST.toMinutes() + " minutes ago by the leader's clock");
    }
    if (claims.has("nbf") && now.isBefore(time("nbf").minus(CLOCK_SKEW))) {
      throw refused("is not valid before " + time("nbf"));
    }
    if (!nonce.isEmpty() && !nonce.equals(claims.path("nonce").textValue())) {
      throw refused("belongs to another login");
    }
    List<String> groups = texts(claim(provider.getGroupsClaim().isEmpty() ? "groups" : provider.getGroupsClaim()));
    return User.newBuilder().setWay(User.Way.OIDC).setName(name(provider))
        .addAllGroups(groups.stream().filter(IdToken::isName).distinct().map(group -> "oidc:" + group).toList()).build();
  }

  private String name(OidcProvider provider) {
    String claim = provider.getNameClaim().isEmpty() ? "email" : provider.getNameClaim();
    String name = claim(claim).textValue();
    if (name == null || !isName(name)) {
      throw refused("has no name in the claim " + claim + ": check the scopes and the name claim in the policy");
    }
    // At many providers users may type in any address. Some providers write the flag as a text.
    if (claim.equals("email") && !claims.path("email_verified").asText().equals("true")) {
      throw refused("has the email address " + name + ", which the provider has not verified");
    }
    return name;
  }

  /** Dots lead into objects, as in Keycloak's {@code realm_access.roles}, unless a claim has the whole name. */
  private JsonNode claim(String name) {
    return claims.has(name) ? claims.get(name) : claims.at("/" + name.replace('.', '/'));
  }

  private static boolean isName(String text) {
    return !text.isBlank() && text.length() <= LONGEST_NAME && text.codePoints().noneMatch(
        point -> Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE);
  }

  private static List<String> texts(JsonNode oneOrMany) {
    return oneOrMany.isTextual() ? List.of(oneOrMany.textValue()) : !oneOrMany.isArray() ? List.of()
        : oneOrMany.valueStream().filter(JsonNode::isTextual).map(JsonNode::textValue).toList();
  }
}
