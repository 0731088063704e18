package io.swarmd.swarmctl.login;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.swarmd.api.v1.IssueUserCertificateRequest;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.OutboundClient;
import io.swarmd.model.digest.Sha256;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.DockerContext;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Gets an ID token for a user who confirms a code in a browser, on any machine (RFC 8628). */
final class DeviceFlow {

  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration DEFAULT_VALIDITY = Duration.ofMinutes(10);
  private static final int MAX_SECONDS = 3600;
  /** Consecutive failed polls that abort the login; a laptop may change networks meanwhile. */
  private static final int MAX_FAILURES = 3;
  private static final String EXPIRED = "the code expired before it was confirmed: run 'swarmctl login' again";

  private final Invocation in;
  private final LoginProvider provider;
  private final OutboundClient client;
  /** For PKCE, which some providers require here too. The others ignore it. */
  private final String verifier;
  /** Of the last response. */
  private Duration retryAfter = Duration.ZERO;

  private DeviceFlow(Invocation in, LoginProvider provider, OutboundClient client) {
    this.in = in;
    this.provider = provider;
    this.client = client;
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    this.verifier = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /** Returns a request with the tokens. */
  static IssueUserCertificateRequest.Builder tokens(Invocation in, LoginProvider provider) throws IOException {
    if (provider.getDeviceAuthorizationEndpoint().isEmpty() || provider.getTokenEndpoint().isEmpty()) {
      throw new CommandException("the provider " + provider.getIssuer() + " does not offer the device flow: if it has one, "
          + "name its address in the policy, as oidc.device_authorization_endpoint");
    }
    try (OutboundClient client = new OutboundClient(provider.getCaCertificates())) {
      DeviceFlow flow = new DeviceFlow(in, provider, client);
      return flow.await(flow.start());
    }
  }

  private Struct start() throws IOException {
    Struct code = post(provider.getDeviceAuthorizationEndpoint(), Map.of("scope", String.join(" ", provider.getScopesList()),
        "code_challenge", Sha256.base64Url(verifier), "code_challenge_method", "S256"));
    if (DockerContext.text(code, "device_code").isEmpty()) {
      throw rejection(code);
    }
    String whole = DockerContext.text(code, "verification_uri_complete");
    // Google has its own name for it.
    String page = DockerContext.text(code, code.containsFields("verification_uri") ? "verification_uri" : "verification_url");
    String advice = "Open " + (whole.isEmpty() ? page : whole) + " in a browser, and "
        + (whole.isEmpty() ? "enter" : "confirm") + " the code " + DockerContext.text(code, "user_code");
    in.err().println(advice.replaceAll("[\\p{Cc}\\p{Cf}]", " ")); // the provider must not control the terminal
    in.err().flush();
    return code;
  }

  private IssueUserCertificateRequest.Builder await(Struct code) throws IOException {
    Duration interval = seconds(code, "interval", DEFAULT_INTERVAL);
    long end = in.nanos() + seconds(code, "expires_in", DEFAULT_VALIDITY).toNanos();
    int failures = 0;
    while (in.nanos() - end < 0) {
      if (retryAfter.toNanos() > end - in.nanos()) {
        throw new CommandException("the provider is busy: log in again in " + retryAfter.toSeconds() + " s");
      }
      in.sleep(Collections.max(List.of(interval, retryAfter)));
      try {
        Struct response = post(provider.getTokenEndpoint(), Map.of("grant_type", "urn:ietf:params:oauth:grant-type:device_code",
            "device_code", DockerContext.text(code, "device_code"), "code_verifier", verifier));
        failures = 0;
        switch (DockerContext.text(response, "error")) {
          case "" -> {
            if (DockerContext.text(response, "id_token").isEmpty()) {
              throw new CommandException("the provider gave no ID token: the client " + provider.getClientId()
                  + " needs the scope openid there");
            }
            return IssueUserCertificateRequest.newBuilder().setIdToken(DockerContext.text(response, "id_token"))
                .setAccessToken(DockerContext.text(response, "access_token"));
          }
          case "authorization_pending" -> { }
          case "slow_down" -> interval = interval.plus(DEFAULT_INTERVAL);
          case "expired_token" -> throw new CommandException(EXPIRED);
          default -> throw rejection(response);
        }
      } catch (IOException unanswered) {
        if (++failures == MAX_FAILURES) {
          throw unanswered;
        }
        interval = interval.multipliedBy(2);
      }
    }
    throw new CommandException(EXPIRED);
  }

  private CommandException rejection(Struct response) {
    String error = DockerContext.text(response, "error");
    String detail = DockerContext.text(response, "error_description");
    return new CommandException((switch (error) {
      case "access_denied", "authorization_declined" -> "the login was denied at the provider";
      case "invalid_client", "unauthorized_client" -> "the provider does not accept the client " + provider.getClientId()
          + ": it must be allowed the device flow, and be a public client or have oidc.client_secret in the policy";
      default -> "the provider rejects the login: " + (error.isEmpty() ? "it gave no reason" : OutboundClient.shown(error));
    }) + (detail.isEmpty() ? "" : " (" + OutboundClient.shown(detail) + ")"));
  }

  private Struct post(String url, Map<String, String> form) throws IOException {
    OutboundClient.Response response = client.post(url, OutboundClient.asClient(provider, form));
    retryAfter = response.retryAfter().orElse(Duration.ZERO);
    try {
      Struct json = DockerContext.parse(response.body());
      if (response.status() == 200 || (response.status() < 500 && json.containsFields("error") && !isThrottled(response, json))) {
        return json;
      }
    } catch (InvalidProtocolBufferException other) {
      throw new IOException(url + " returned status " + response.describeStatus() + " and no JSON", other);
    }
    throw new IOException(url + " returned status " + response.describeStatus());
  }

  private static boolean isThrottled(OutboundClient.Response response, Struct json) {
    return response.status() == 429 && !DockerContext.text(json, "error").equals("slow_down");
  }

  private static Duration seconds(Struct json, String name, Duration fallback) {
    double given = json.getFieldsOrDefault(name, Value.getDefaultInstance()).getNumberValue();
    return given >= 1 ? Duration.ofSeconds((long) Math.min(given, MAX_SECONDS)) : fallback;
  }
}
