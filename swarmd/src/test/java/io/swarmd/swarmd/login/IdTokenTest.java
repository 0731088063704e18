package io.swarmd.swarmd.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.http.OutboundClient;
import io.swarmd.identity.oidc.OpenIdProvider;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks tokens of a fake provider (docs/reference/teams/logins.md, 5.1). */
class IdTokenTest {

  private static final String DISCOVERY = "/.well-known/openid-configuration";

  private Duration passed = Duration.ZERO;
  private FakeProvider fake;
  private OpenIdProvider provider;

  private final class Clocks implements Environment {
    @Override
    public Instant now() {
      return Instant.now().plus(passed);
    }

    @Override
    public long monotonicNanos() {
      return passed.toNanos();
    }

    @Override
    public RandomGenerator random() {
      throw new UnsupportedOperationException();
    }

    @Override
    public EventLoop newLoop(String name) {
      throw new UnsupportedOperationException();
    }
  }

  @BeforeEach
  void start() throws IOException {
    fake = new FakeProvider();
    use(fake.settings().toBuilder());
  }

  @AfterEach
  void stop() {
    fake.close();
  }

  private void use(OidcProvider.Builder settings) {
    provider = new OpenIdProvider(settings.build(), new Clocks());
  }

  /** @param value null removes the claim */
  private String with(String claim, Object value) {
    Map<String, Object> claims = fake.claims();
    claims.compute(claim, (name, old) -> value);
    return fake.token(claims);
  }

  private User user(String token) {
    return provider.check(token, "").getUser();
  }

  private void assertRejected(String token, String reason) {
    assertThatThrownBy(() -> user(token)).hasMessageStartingWith("UNAUTHENTICATED: the ID token " + reason);
  }

  private void assertUnusable(String reason) {
    passed = passed.plusSeconds(5);
    assertThatThrownBy(provider::endpoints).hasMessageStartingWith("UNAVAILABLE").hasMessageContaining(reason);
  }

  @Test
  void aTokenNamesItsUser() {
    assertThat(user(with("aud", List.of(FakeProvider.CLIENT_ID)))).isEqualTo(
        User.newBuilder().setWay(User.Way.OIDC).setName("alice@example.org").addGroups("oidc:shop-devs").build());
    assertThat(provider.endpoints().getScopesList()).containsExactly("openid", "email", "groups");
    use(fake.settings().toBuilder().setNameClaim("sub").setGroupsClaim("realm.roles"));
    User other = user(with("realm", Map.of("roles", List.of("a", 7, "b\n", "a"))));
    assertThat(other.getName()).isEqualTo("id-alice@example.org");
    assertThat(other.getGroupsList()).containsExactly("oidc:a");
  }

  @Test
  void wrongClaimsAreRejected() {
    assertRejected(with("iss", fake.issuer() + "/"), "is not from the issuer");
    assertRejected(with("aud", "other"), "is not for the client");
    assertRejected(with("azp", "other"), "is not for the client");
    assertRejected(with("exp", Instant.now().getEpochSecond() - 61), "expired");
    assertRejected(with("aud", List.of("other", FakeProvider.CLIENT_ID)), "is not for the client");
    Map<String, Object> shared = new HashMap<>(fake.claims());
    shared.putAll(Map.of("aud", List.of("other", FakeProvider.CLIENT_ID), "azp", FakeProvider.CLIENT_ID));
    assertThat(user(fake.token(shared)).getName()).isEqualTo("alice@example.org");
    assertRejected(with("iat", Instant.now().getEpochSecond() - 700), "was issued at");
    assertRejected(with("iat", null), "has no time");
    assertRejected(with("exp", null), "has no time");
    assertRejected(with("exp", 1e300), "has no time");
    assertRejected(with("nbf", Instant.now().getEpochSecond() + 600), "is not valid before");
    assertRejected(with("email_verified", false), "has the email address");
    assertRejected(with("email_verified", null), "has the email address");
    assertRejected(with("email", null), "has no name");
    assertRejected(with("email", "a\nb"), "has no name");
    assertThat(provider.check(with("nonce", "n"), "n").hasUser()).isTrue();
    assertThatThrownBy(() -> provider.check(with("nonce", null), "n")).hasMessageContaining("another login");
  }

  @Test
  void onlyTheProvidersSignatureCounts() {
    String[] good = fake.token(fake.claims()).split("\\.", -1);
    assertRejected(good[0] + "." + with("email", "erin@example.org").split("\\.", -1)[1] + "." + good[2], "is not signed by");
    assertRejected(good[0] + "." + good[1] + "." + "A".repeat(86), "is not signed by");
    assertRejected(FakeProvider.part(Map.of("alg", "none")) + "." + good[1] + ".", "is not a signed");
    assertRejected(FakeProvider.part(Map.of("alg", "HS256")) + "." + good[1] + "." + good[2], "is not signed with");
    for (String text : List.of("", "..", "a.b.c", "e30.e30", "x".repeat(70_000))) {
      assertRejected(text, "is ");
    }
    assertThat(fake.keyRequests()).isEqualTo(1);
  }

  @Test
  @Tag("longer")
  void keysFollowRotation() {
    String first = fake.token(fake.claims());
    user(first);
    fake.rotate("RSA");
    passed = Duration.ofSeconds(5);
    String second = fake.token(fake.claims());
    assertThat(user(second).getName()).isEqualTo("alice@example.org");
    assertRejected(first, "is not signed by");
    assertThat(fake.keyRequests()).isEqualTo(2);
    fake.rotate("EC");
    passed = Duration.ofMinutes(11);
    assertRejected(second, "is not signed by");
  }

  @Test
  void aBadProviderIsNamed() {
    fake.stubResponse("/keys", "x".repeat(1024 * 1024 + 1));
    assertUnusable("1048576");
    fake.stubResponse("/keys", "<html>");
    assertUnusable("/keys did not return JSON");
    fake.stubResponse(DISCOVERY, "{\"issuer\": \"other\"}");
    assertUnusable("the provider calls itself other");
    fake.stubResponse(DISCOVERY, "{\"issuer\": \"%s\", \"jwks_uri\": \"ftp://127.0.0.1/keys\"}".formatted(fake.issuer()));
    assertUnusable("is not an https URL");
    assertThatThrownBy(() -> OutboundClient.address("http://example.org")).hasMessageContaining("not an https");
  }

  @Test
  void userInfoAddsClaimsOfTheSameUserOnly() {
    fake.setDialect(FakeProvider.Dialect.OKTA);
    String token = fake.token(fake.claims());
    assertRejected(token, "has the email address alice@example.org, which the provider has not verified: set oidc.trust_email");
    assertThat(provider.check(token, "", fake.accessToken()).getUser().getGroupsList()).containsExactly("oidc:shop-devs");
    assertThatThrownBy(() -> provider.check(with("email", "erin@example.org"), "", fake.accessToken()))
        .hasMessageContaining("has not verified");
    assertThatThrownBy(() -> provider.check(with("email_verified", false), "", fake.accessToken()))
        .hasMessageContaining("has not verified");

    fake.user("erin@example.org", "admins");
    assertThatThrownBy(() -> provider.check(token, "", fake.accessToken())).hasMessageContaining("is for another user");
  }

  @Test
  void groupsThatTheProviderLeftOutAreNamed() {
    fake.setDialect(FakeProvider.Dialect.ENTRA);
    assertThat(provider.check(with("_claim_names", Map.of("groups", "src1")), "", fake.accessToken()).getMissingGroups())
        .contains("left the groups out", "app roles");
    assertThat(provider.check(fake.token(fake.claims()), "", "wrong").getMissingGroups())
        .contains("/userinfo returned status");
  }
}
