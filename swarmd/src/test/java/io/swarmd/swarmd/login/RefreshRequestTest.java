package io.swarmd.swarmd.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.RenewedLogin;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.login.CurrentProvider;
import io.swarmd.controlapi.login.Renewal;
import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.loop.RealEnvironment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the responses to a refresh token mean (docs/reference/teams/logins.md, 5.6). */
class RefreshRequestTest {

  private static final String ALICE = "alice@example.org";
  private static final List<String> GROUPS = List.of("oidc:shop-devs");

  private FakeProvider provider;

  @BeforeEach
  void start() throws IOException {
    provider = new FakeProvider();
  }

  @AfterEach
  void stop() {
    provider.close();
  }

  private Renewal renew(String token) {
    RenewedLogin login =
        RenewedLogin.newBuilder().setUser(User.newBuilder().setName(ALICE).addAllGroups(GROUPS)).setRefreshToken(token).build();
    return new CurrentProvider(new RealEnvironment()).renewingOn(Runnable::run).renew(provider.settings(), login).join();
  }

  private Renewal renewWith(Map<String, Object> claims) {
    provider.stubResponse("/token",
        "{\"id_token\": \"" + provider.token(claims) + "\", \"access_token\": \"a\", \"refresh_token\": \"next\"}");
    return renew("first");
  }

  @Test
  void onlyAnInvalidGrantEndsTheLogin() {
    provider.failWith("invalid_grant", "invalid_client", "unauthorized_client");
    assertThat(renew("first")).isInstanceOf(Renewal.Ended.class);
    assertThat(renew("first")).isEqualTo(new Renewal.Unknown("first", "the provider rejects the login: invalid_client"));
    assertThat(renew("first")).isInstanceOf(Renewal.Unsupported.class);
    provider.stubResponse("/token", "{}");
    assertThat(renew("first")).isInstanceOf(Renewal.Unknown.class);
    provider.setDown(true);
    assertThat(renew("first")).isInstanceOf(Renewal.Unknown.class);
  }

  @Test
  void aResponseMayLackTheOtherTokens() {
    provider.stubResponse("/token", "{\"access_token\": \"a\"}");
    assertThat(renew("first")).isEqualTo(new Renewal.Confirmed("first", GROUPS));
  }

  @Test
  void theTokenOfAnotherUserEndsTheLogin() {
    provider.user("bob@example.org", "shop-devs");
    assertThat(renew(provider.refreshTokenOf("bob@example.org"))).isInstanceOf(Renewal.Ended.class);
  }

  @Test
  void claimsThatCannotBeCheckedConfirmNothingButKeepTheNextToken() {
    Map<String, Object> claims = provider.claims();
    assertThat(renewWith(claims)).isEqualTo(new Renewal.Confirmed("next", GROUPS));
    claims.remove("groups");
    assertThat(renewWith(claims)).isEqualTo(new Renewal.Unknown("next", provider.issuer() + "/userinfo returned status 400"));
    claims.put("aud", "other");
    assertThat(renewWith(claims)).isEqualTo(new Renewal.Unknown("next", "the ID token is not for the client swarm"));
  }
}
