package io.swarmd.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RevocationsTest {

  private static final Instant NOW = Instant.parse("2027-01-05T08:00:00Z");
  private static final AccessPolicy OPEN =
      AccessPolicy.newBuilder().addAdmins("*").setOidc(OidcProvider.newBuilder().setIssuer("https://id.example.org")).build();
  private static final AccessPolicy REVOKED = Revocations.with(OPEN, "alice", NOW);

  private static User loggedIn(String name, AccessPolicy under) {
    return User.newBuilder().setWay(User.Way.OIDC).setName(name).setLastRevocation(Revocations.last(under)).build();
  }

  private static boolean hasRights(User user, AccessPolicy policy) {
    return new Policy(policy).rightsOf(user).isKnown();
  }

  @Test
  void endsOnlyTheEarlierLoginsOfThatUser() {
    assertThat(hasRights(loggedIn("alice", OPEN), REVOKED)).isFalse();
    assertThat(hasRights(loggedIn("bob", OPEN), REVOKED)).isTrue();
    assertThat(hasRights(loggedIn("alice", REVOKED), Revocations.with(REVOKED, "bob", NOW))).isTrue();
    assertThat(hasRights(loggedIn("alice", OPEN).toBuilder().setWay(User.Way.CERTIFICATE).build(), REVOKED)).isTrue();
  }

  @Test
  void aLeaderWhoseClockIsBehindEndsLoginsToo() {
    AccessPolicy again = Revocations.with(REVOKED, "alice", NOW.minusSeconds(600));
    assertThat(hasRights(loggedIn("alice", REVOKED), again)).isFalse();
    assertThat(again.getRevocationsList()).hasSize(1);
  }

  @Test
  void aRefreshedTokenBeginsNoLogin() {
    Instant later = NOW.plus(Duration.ofDays(30));
    String oldNonce = Revocations.noncePrefix(REVOKED) + "x";
    AccessPolicy again = Revocations.with(REVOKED, "alice", NOW.plusSeconds(1));
    assertThat(Revocations.rejection(REVOKED, "alice", "", Optional.of(NOW), later).orElseThrow()).contains("began earlier");
    assertThat(Revocations.rejection(again, "alice", oldNonce, Optional.empty(), later).orElseThrow()).contains("began earlier");
    assertThat(Revocations.rejection(REVOKED, "bob", "", Optional.of(NOW), NOW)).isEmpty();
  }

  @Test
  void aLaterNonceOrAuthenticationBeginsOne() {
    AccessPolicy both = Revocations.with(REVOKED, "bob", NOW);
    for (AccessPolicy atItsStart : List.of(REVOKED, both)) {
      assertThat(Revocations.rejection(both, "alice", Revocations.noncePrefix(atItsStart) + "x", Optional.of(NOW), NOW))
          .isEmpty();
    }
    assertThat(Revocations.rejection(both, "alice", "", Optional.of(NOW.plusSeconds(1)), NOW)).isEmpty();
  }

  @Test
  void aTokenWithNeitherWaitsUntilTheEndedLoginsWouldHaveExpired() {
    Instant end = NOW.plus(Duration.ofHours(12));
    assertThat(Revocations.rejection(REVOKED, "alice", "", Optional.empty(), end).orElseThrow())
        .contains("--browser", end.toString());
    assertThat(Revocations.rejection(REVOKED, "alice", "", Optional.empty(), end.plusSeconds(1))).isEmpty();
  }

  @Test
  void theLimitForgetsOnlyRevocationsWhoseLoginsHaveExpired() {
    AccessPolicy policy = REVOKED;
    for (int user = 0; user < Revocations.MAX_KEPT; user++) {
      policy = Revocations.with(policy, "user" + user, NOW);
    }
    assertThat(hasRights(loggedIn("alice", OPEN), policy)).isFalse();
    assertThat(Revocations.with(policy, "bob", NOW.plus(Duration.ofDays(1))).getRevocationsList()).hasSize(Revocations.MAX_KEPT);
  }
}
