package io.swarmd.http.oauth;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.OutboundClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends requests to a provider as the policy's client. A {@link ProviderRejection} is the provider's decision. After an {@link
 * IOException} the outcome is unknown. For one thread.
 */
public final class ProviderClient implements AutoCloseable {

  private static final int TOO_MANY_REQUESTS = 429;

  private final LoginProvider provider;
  private final OutboundClient client;
  private Duration retryAfter = Duration.ZERO;

  public ProviderClient(LoginProvider provider) throws IOException {
    this.provider = provider;
    this.client = new OutboundClient(provider.getCaCertificates());
  }

  public LoginProvider provider() {
    return provider;
  }

  /** How long the last response has asked to wait. */
  public Duration retryAfter() {
    return retryAfter;
  }

  /** Redeems a grant at the token endpoint. */
  public Tokens tokens(Map<String, String> grant) throws IOException, ProviderRejection {
    Struct json = post(provider.getTokenEndpoint(), grant);
    Tokens tokens = new Tokens(text(json, "id_token"), text(json, "access_token"), text(json, "refresh_token"));
    if (tokens.idToken().isEmpty() && tokens.accessToken().isEmpty()) {
      throw new IOException(provider.getTokenEndpoint() + " returned no token");
    }
    return tokens;
  }

  /** As {@link #tokens}, for a new login, which needs an ID token. */
  public Tokens loginTokens(Map<String, String> grant) throws IOException, ProviderRejection {
    Tokens tokens = tokens(grant);
    if (tokens.idToken().isEmpty()) {
      throw new ProviderRejection(provider, "invalid_scope", "it gave no ID token, for which the client needs the scope openid");
    }
    return tokens;
  }

  /** Posts a form with the fields that name the client, and returns the JSON of the response. */
  public Struct post(String url, Map<String, String> fields) throws IOException, ProviderRejection {
    Map<String, String> form = new TreeMap<>(fields);
    form.put("client_id", provider.getClientId());
    if (!provider.getClientSecret().isEmpty()) {
      form.put("client_secret", provider.getClientSecret());
    }
    OutboundClient.Response response = client.post(url, form);
    retryAfter = response.retryAfter().orElse(Duration.ZERO);
    Struct json = parse(url, response);
    String error = text(json, "error");
    if (!error.isEmpty() && isDecision(response.status(), error)) {
      throw new ProviderRejection(provider, error, text(json, "error_description"));
    }
    if (response.status() != 200) {
      throw new IOException(url + " returned status " + response.describeStatus());
    }
    return json;
  }

  private static boolean isDecision(int status, String error) {
    return status == TOO_MANY_REQUESTS ? error.equals("slow_down") : status < 500;
  }

  private static Struct parse(String url, OutboundClient.Response response) throws IOException {
    try {
      Struct.Builder json = Struct.newBuilder();
      JsonFormat.parser().merge(response.body(), json);
      return json.build();
    } catch (InvalidProtocolBufferException other) {
      // Without the cause, which may quote a token.
      throw new IOException(url + " returned status " + response.describeStatus() + " and no JSON");
    }
  }

  Optional<String> redirectOf(String url) throws IOException {
    return client.redirectOf(url);
  }

  private static String text(Struct json, String name) {
    return json.getFieldsOrDefault(name, Value.getDefaultInstance()).getStringValue();
  }

  @Override
  public void close() {
    client.close();
  }
}
