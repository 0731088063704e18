package io.swarmd.identity.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import java.util.stream.Stream;

/**
 * The claims about a user (docs/reference/teams/logins.md, 5.1). A claim in the ID token takes precedence over one from UserInfo.
 *
 * @param info the UserInfo response for the same subject; missing if not requested
 */
record UserClaims(OidcProvider provider, JsonNode token, JsonNode info) {

  private static final int MAX_NAME_LENGTH = 256;
  private static final String EMAIL = "email";
  private static final String VERIFIED = "email_verified";

  UserClaims(OidcProvider provider, JsonNode token) {
    this(provider, token, MissingNode.getInstance());
  }

  private String nameClaim() {
    return provider.getNameClaim().isEmpty() ? EMAIL : provider.getNameClaim();
  }

  private String groupsClaim() {
    return provider.getGroupsClaim().isEmpty() ? "groups" : provider.getGroupsClaim();
  }

  /** Whether they identify the user. */
  boolean hasName() {
    return claim(nameClaim()).isTextual() && isTrusted(claim(nameClaim()).textValue());
  }

  boolean hasGroups() {
    return !claim(groupsClaim()).isMissingNode();
  }

  /** Throws {@code UNAUTHENTICATED} with the reason if they name no user. */
  User user() {
    String name = claim(nameClaim()).textValue();
    if (name == null || !isName(name)) {
      throw IdToken.rejected("has no name in the claim " + nameClaim() + ": check oidc.scopes and oidc.name_claim in the policy");
    }
    if (!isTrusted(name)) {
      throw IdToken.rejected("has the email address " + name + ", which the provider has not verified: set oidc.trust_email in "
          + "the policy if users cannot change their addresses there, or choose another oidc.name_claim");
    }
    return User.newBuilder().setWay(User.Way.OIDC).setName(name).addAllGroups(IdToken.texts(claim(groupsClaim())).stream()
        .filter(UserClaims::isName).distinct().map(group -> "oidc:" + group).toList()).build();
  }

  /**
   * Many providers let users enter any address. A verified flag applies only to the address from the same source. Some send it as
   * a string, and Microsoft Entra has its own.
   */
  private boolean isTrusted(String name) {
    return !nameClaim().equals(EMAIL) || provider.getTrustEmail() || Stream.of(token.has(VERIFIED) ? token : info, token)
        .filter(source -> name.equals(source.path(EMAIL).textValue()))
        .anyMatch(source -> source.path(source.has(VERIFIED) ? VERIFIED : "xms_edov").asText().matches("true|1"));
  }

  /** Microsoft Entra leaves out the groups of a user who has more than 200. */
  String missingGroups() {
    return !hasGroups() && (token.path("_claim_names").has(groupsClaim()) || token.path("hasgroups").asBoolean())
        ? "the provider left the groups out, as there are too many: let it send only the groups that are assigned to the "
            + "application, or use app roles with 'groups_claim: roles'" : "";
  }

  private JsonNode claim(String name) {
    JsonNode own = claim(token, name);
    return own.isMissingNode() ? claim(info, name) : own;
  }

  /** Dots select nested fields, as in Keycloak's {@code realm_access.roles}, unless a claim has the whole name. */
  private static JsonNode claim(JsonNode claims, String name) {
    return claims.has(name) ? claims.get(name) : claims.at("/" + name.replace('.', '/'));
  }

  private static boolean isName(String text) {
    return !text.isBlank() && text.length() <= MAX_NAME_LENGTH && text.codePoints().noneMatch(
        point -> Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE);
  }
}
