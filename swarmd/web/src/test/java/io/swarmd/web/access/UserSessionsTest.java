package io.swarmd.web.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.OidcProvider;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserSessionsTest {

  private static final Instant NOW = Instant.EPOCH;
  private static final User ALICE = User.newBuilder().setName("alice").build();

  private final Policy policy = policy("https://one.example.org");
  private final OidcProvider provider = policy.message().getOidc();
  private final List<String> ended = new ArrayList<>();
  private final UserSessions sessions = new UserSessions(ended::add);

  private static Policy policy(String issuer) {
    return new Policy(AccessPolicy.newBuilder().setOidc(OidcProvider.newBuilder().setIssuer(issuer)).build());
  }

  @Test
  void sessionIsValidUntilExpiryProviderChangeOrLogout() {
    String ticket = sessions.begin(ALICE, provider, NOW);
    assertThat(sessions.user(ticket, policy, NOW.plus(Sessions.MAX_AGE).minusSeconds(1))).contains(ALICE);
    assertThat(sessions.user(ticket, policy, NOW.plus(Sessions.MAX_AGE))).isEmpty();
    assertThat(sessions.user(ticket, policy("https://other.example.org"), NOW)).isEmpty();
    sessions.end(ticket);
    assertThat(sessions.user(ticket, policy, NOW)).isEmpty();
    assertThat(ended).containsExactly(ticket);
  }

  @Test
  void manyLoginsEndOnlyTheOldestOfThatUser() {
    sessions.begin(User.newBuilder().setName("bob").build(), provider, NOW);
    String first = sessions.begin(ALICE, provider, NOW);
    for (int login = 0; login < UserSessions.MAX_PER_USER; login++) {
      sessions.begin(ALICE, provider, NOW);
    }
    assertThat(ended).containsExactly(first);
  }
}
