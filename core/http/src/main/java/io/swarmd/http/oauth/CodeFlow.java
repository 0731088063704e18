package io.swarmd.http.oauth;

import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.OutboundClient;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * One login by the authorization code flow with PKCE (RFC 7636), of swarmctl or of the web UI. Others must not be able to guess
 * its state, nonce or verifier.
 *
 * @param redirect where the provider sends the browser with its response
 */
public record CodeFlow(String redirect, String state, String nonce, String verifier) {

  /** The errors of OpenID Connect for a valid request that needs the user. */
  private static final Set<String> NEEDS_USER =
      Set.of("login_required", "interaction_required", "consent_required", "account_selection_required");

  /** The fields that bind a request to a verifier. */
  public static Map<String, String> challenge(String verifier) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes(verifier));
      return Map.of("code_challenge", Base64.getUrlEncoder().withoutPadding().encodeToString(digest),
          "code_challenge_method", "S256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** The provider's page for the browser. */
  public String url(LoginProvider provider) throws IOException {
    String endpoint = provider.getAuthorizationEndpoint();
    try {
      OutboundClient.address(endpoint);
    } catch (IOException unusable) {
      throw new IOException("the provider has no usable authorization_endpoint: " + unusable.getMessage(), unusable);
    }
    Map<String, String> fields = new TreeMap<>(challenge(verifier));
    fields.putAll(Map.of("response_type", "code", "client_id", provider.getClientId(), "redirect_uri", redirect,
        "scope", String.join(" ", provider.getScopesList()), "state", state, "nonce", nonce));
    String query = fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&"));
    return endpoint + (endpoint.contains("?") ? "&" : "?") + query;
  }

  /**
   * Asks without a browser whether the provider accepts this login. For an unregistered redirect URI it would only show an error
   * page to the user, and the client would wait in vain. With {@code prompt=none} it redirects at once.
   *
   * @return false if it does not redirect, which is also how a provider that ignores {@code prompt} responds
   * @throws ProviderRejection if it knows the redirect URI, but rejects the request
   */
  public boolean isAccepted(ProviderClient client) throws IOException, ProviderRejection {
    Optional<String> location = client.redirectOf(url(client.provider()) + "&prompt=none");
    if (location.isEmpty() || !location.get().startsWith(redirect + "?")) {
      return false;
    }
    Map<String, String> response = parseQuery(location.get().substring(redirect.length() + 1).replaceFirst("#.*", ""));
    if (!NEEDS_USER.contains(response.getOrDefault("error", ""))) {
      throwIfRejected(client.provider(), response);
    }
    return true;
  }

  /** The parameters of a redirect. Malformed ones are left out. */
  public static Map<String, String> parseQuery(String rawQuery) {
    Map<String, String> parameters = new HashMap<>();
    for (String parameter : rawQuery.split("&", -1)) {
      String[] parts = parameter.split("=", 2);
      try {
        parameters.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], StandardCharsets.UTF_8) : "");
      } catch (IllegalArgumentException malformed) {
        // See above.
      }
    }
    return parameters;
  }

  /** Whether a redirect with these parameters belongs to this login. */
  public boolean isOwn(Map<String, String> response) {
    return MessageDigest.isEqual(bytes(state), bytes(response.getOrDefault("state", "")));
  }

  /** Exchanges the code of a redirect that {@link #isOwn} for tokens. */
  public Tokens redeem(ProviderClient client, Map<String, String> response) throws IOException, ProviderRejection {
    throwIfRejected(client.provider(), response);
    return client.loginTokens(Map.of("grant_type", "authorization_code", "code", response.getOrDefault("code", ""),
        "redirect_uri", redirect, "code_verifier", verifier));
  }

  private static void throwIfRejected(LoginProvider provider, Map<String, String> response) throws ProviderRejection {
    if (response.containsKey("error")) {
      throw new ProviderRejection(provider, response.get("error"), response.getOrDefault("error_description", ""));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Keeps the secrets out of logs. */
  @Override
  public String toString() {
    return "CodeFlow[" + redirect + "]";
  }
}
