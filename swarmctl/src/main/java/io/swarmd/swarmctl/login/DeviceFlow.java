package io.swarmd.swarmctl.login;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.oauth.CodeFlow;
import io.swarmd.http.oauth.ProviderClient;
import io.swarmd.http.oauth.ProviderRejection;
import io.swarmd.http.oauth.Tokens;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.DockerContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gets tokens for a user who confirms a code in a browser, on any machine (RFC 8628). */
final class DeviceFlow {

  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration DEFAULT_VALIDITY = Duration.ofMinutes(10);
  /** Any limit makes a provider send {@code auth_time}. This one makes nobody enter a password again. */
  private static final Duration MAX_AGE = Duration.ofDays(365);
  private static final int MAX_SECONDS = 3600;
  /** Consecutive failed polls that abort the login; a laptop may change networks meanwhile. */
  private static final int MAX_FAILURES = 3;
  private static final String EXPIRED = "the code expired before it was confirmed: run 'swarmctl login' again";

  private final Invocation in;
  private final LoginProvider provider;
  private final ProviderClient client;
  /** For PKCE, which some providers require here too. The others ignore it. */
  private final String verifier = ProviderTokens.randomText();

  DeviceFlow(Invocation in, ProviderClient client) {
    this.in = in;
    this.provider = client.provider();
    this.client = client;
  }

  static boolean isOffered(LoginProvider provider) {
    return !provider.getDeviceAuthorizationEndpoint().isEmpty() && !provider.getTokenEndpoint().isEmpty();
  }

  Tokens tokens(String nonce) throws IOException, ProviderRejection {
    if (!isOffered(provider)) {
      throw new CommandException("the provider " + provider.getIssuer() + " does not offer the device flow: give --browser, or "
          + "if it has one, name its address in the policy, as oidc.device_authorization_endpoint");
    }
    return await(start(nonce));
  }

  private Struct start(String nonce) throws IOException, ProviderRejection {
    Map<String, String> fields = new HashMap<>(CodeFlow.challenge(verifier));
    fields.put("scope", String.join(" ", provider.getScopesList()));
    // After a revocation, the token needs this nonce or the claim auth_time. Providers support either in this flow, or none.
    if (!provider.getNoncePrefix().isEmpty()) {
      fields.put("nonce", nonce);
      fields.put("max_age", Long.toString(MAX_AGE.toSeconds()));
    }
    Struct code = client.post(provider.getDeviceAuthorizationEndpoint(), fields);
    if (DockerContext.text(code, "device_code").isEmpty()) {
      throw new CommandException("the provider rejects the login: it gave no reason");
    }
    String whole = DockerContext.text(code, "verification_uri_complete");
    // Google has its own name for it.
    String page = DockerContext.text(code, code.containsFields("verification_uri") ? "verification_uri" : "verification_url");
    String advice = "Open " + (whole.isEmpty() ? page : whole) + " in a browser, and "
        + (whole.isEmpty() ? "enter" : "confirm") + " the code " + DockerContext.text(code, "user_code");
    in.err().println(advice.replaceAll("[\\p{Cc}\\p{Cf}]", " ")); // the provider must not control the terminal
    in.err().println("The code expires in " + describe(validity(code)) + ".");
    in.err().flush();
    return code;
  }

  private static Duration validity(Struct code) {
    return seconds(code, "expires_in", DEFAULT_VALIDITY);
  }

  private static String describe(Duration validity) {
    return validity.toMinutes() < 2 ? validity.toSeconds() + " seconds" : validity.toMinutes() + " minutes";
  }

  private Tokens await(Struct code) throws IOException, ProviderRejection {
    Duration interval = seconds(code, "interval", DEFAULT_INTERVAL);
    long end = in.nanos() + validity(code).toNanos();
    int failures = 0;
    while (in.nanos() - end < 0) {
      if (client.retryAfter().toNanos() > end - in.nanos()) {
        throw new CommandException("the provider is busy: log in again in " + client.retryAfter().toSeconds() + " s");
      }
      in.sleep(Collections.max(List.of(interval, client.retryAfter())));
      try {
        return client.loginTokens(Map.of("grant_type", "urn:ietf:params:oauth:grant-type:device_code",
            "device_code", DockerContext.text(code, "device_code"), "code_verifier", verifier));
      } catch (ProviderRejection rejection) {
        failures = 0;
        switch (rejection.code()) {
          case "authorization_pending" -> { }
          case "slow_down" -> interval = interval.plus(DEFAULT_INTERVAL);
          case "expired_token" -> throw new CommandException(EXPIRED);
          default -> throw rejection;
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

  private static Duration seconds(Struct json, String name, Duration fallback) {
    double given = json.getFieldsOrDefault(name, Value.getDefaultInstance()).getNumberValue();
    return given >= 1 ? Duration.ofSeconds((long) Math.min(given, MAX_SECONDS)) : fallback;
  }
}
