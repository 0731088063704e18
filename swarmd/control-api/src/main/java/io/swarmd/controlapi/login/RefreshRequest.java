package io.swarmd.controlapi.login;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.CheckIdTokenResponse;
import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.User;
import io.swarmd.http.oauth.ProviderClient;
import io.swarmd.http.oauth.ProviderRejection;
import io.swarmd.http.oauth.Tokens;
import io.swarmd.identity.oidc.OpenIdProvider;
import java.io.IOException;
import java.util.Map;

/** Redeems the refresh token of a login, and interprets the response (docs/reference/teams/logins.md, 5.6). Blocks. */
final class RefreshRequest {

  private RefreshRequest() {}

  static Renewal send(OpenIdProvider provider, RenewedLogin login) {
    Tokens tokens;
    try (ProviderClient client = new ProviderClient(provider.endpoints())) {
      tokens = client.tokens(Map.of("grant_type", "refresh_token", "refresh_token", login.getRefreshToken()));
    } catch (ProviderRejection rejection) {
      return ofRejection(rejection, login);
    } catch (IOException unanswered) {
      return new Renewal.Unknown(login.getRefreshToken(), unanswered.getMessage());
    } catch (StatusRuntimeException unusable) {
      return new Renewal.Unknown(login.getRefreshToken(), unusable.getStatus().getDescription());
    }
    String next = tokens.refreshToken().isEmpty() ? login.getRefreshToken() : tokens.refreshToken();
    // OpenID Connect lets a provider omit it.
    if (tokens.idToken().isEmpty()) {
      return new Renewal.Confirmed(next, login.getUser().getGroupsList());
    }
    try {
      return ofClaims(provider.check(tokens.idToken(), "", tokens.accessToken()), login.getUser(), next);
    } catch (StatusRuntimeException unchecked) {
      return new Renewal.Unknown(next, unchecked.getStatus().getDescription());
    }
  }

  /** Only {@code invalid_grant} is about the user. A mistake in the client's settings must not end everybody's login. */
  private static Renewal ofRejection(ProviderRejection rejection, RenewedLogin login) {
    return switch (rejection.code()) {
      case "invalid_grant" -> new Renewal.Ended(rejection.getMessage());
      case "unauthorized_client", "unsupported_grant_type" -> new Renewal.Unsupported(rejection.getMessage());
      default -> new Renewal.Unknown(login.getRefreshToken(), rejection.getMessage());
    };
  }

  private static Renewal ofClaims(CheckIdTokenResponse checked, User before, String refreshToken) {
    if (!checked.getUser().getName().equals(before.getName())) {
      return new Renewal.Ended("the provider now names the user " + checked.getUser().getName());
    }
    // A failed request for the groups does not mean that the user has left them.
    if (!checked.getMissingGroups().isEmpty() && checked.getUser().getGroupsCount() < before.getGroupsCount()) {
      return new Renewal.Unknown(refreshToken, checked.getMissingGroups());
    }
    return new Renewal.Confirmed(refreshToken, checked.getUser().getGroupsList());
  }
}
