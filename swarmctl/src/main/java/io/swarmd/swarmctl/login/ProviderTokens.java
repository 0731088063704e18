package io.swarmd.swarmctl.login;

import io.swarmd.api.v1.IssueUserCertificateRequest;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.oauth.ProviderClient;
import io.swarmd.http.oauth.ProviderRejection;
import io.swarmd.http.oauth.Tokens;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.web.DefaultBrowser;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;

/** Chooses how the user logs in at the provider, and gets the tokens (docs/reference/teams/logins.md, 5.3). */
final class ProviderTokens {

  static final Flag BROWSER =
      Flag.toggle("--browser", "log in with a browser on this machine, even if the provider does not confirm that it can");
  static final Flag DEVICE = Flag.toggle("--device", "log in with a code that you confirm on any device");

  private static final int RANDOM_BYTES = 32;

  private final Invocation in;
  private final ProviderClient client;
  private final String nonce;

  private ProviderTokens(Invocation in, ProviderClient client) {
    this.in = in;
    this.client = client;
    this.nonce = client.provider().getNoncePrefix() + randomText();
  }

  static String randomText() {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /** Returns a request with the tokens. */
  static IssueUserCertificateRequest.Builder get(Invocation in, LoginProvider provider) throws IOException {
    try (ProviderClient client = new ProviderClient(provider)) {
      return new ProviderTokens(in, client).choose();
    } catch (ProviderRejection rejection) {
      throw new CommandException(describe(rejection, provider));
    }
  }

  private IssueUserCertificateRequest.Builder choose() throws IOException, ProviderRejection {
    boolean needsBrowser = in.on(BROWSER.name()) || !DeviceFlow.isOffered(client.provider());
    if (in.on(DEVICE.name()) || (!in.on(BROWSER.name()) && !DefaultBrowser.isAvailable(in))) {
      return byDevice();
    }
    Optional<String> obstacle;
    try (BrowserFlow browser = new BrowserFlow(in, client, nonce)) {
      obstacle = browser.findObstacle();
      if (needsBrowser || obstacle.isEmpty()) {
        boolean hasOpened = browser.open();
        if (needsBrowser || hasOpened) {
          return request(browser.await()).setNonce(nonce);
        }
      }
    }
    try {
      return byDevice();
    } catch (ProviderRejection rejection) {
      throw new CommandException(describe(rejection, client.provider())
          + obstacle.map(why -> ". The browser was not used: " + why).orElse(""));
    }
  }

  /** Few providers put the nonce of a device flow into the token, so the leader must not require it. */
  private IssueUserCertificateRequest.Builder byDevice() throws IOException, ProviderRejection {
    return request(new DeviceFlow(in, client).tokens(nonce));
  }

  private static IssueUserCertificateRequest.Builder request(Tokens tokens) {
    return IssueUserCertificateRequest.newBuilder().setIdToken(tokens.idToken()).setAccessToken(tokens.accessToken())
        .setRefreshToken(tokens.refreshToken());
  }

  private static String describe(ProviderRejection rejection, LoginProvider provider) {
    return switch (rejection.code()) {
      case "access_denied", "authorization_declined" -> "the login was denied at the provider" + rejection.detail();
      case "invalid_client", "unauthorized_client" -> "the provider does not accept the client " + provider.getClientId()
          + ": it must be allowed this flow, and be a public client or have oidc.client_secret in the policy"
          + rejection.detail();
      default -> rejection.getMessage();
    };
  }
}
