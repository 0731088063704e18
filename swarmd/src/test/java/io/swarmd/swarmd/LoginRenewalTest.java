package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.v1.BeginLoginRequest;
import io.swarmd.api.v1.CheckLoginRequest;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Renewals and revocations on real managers, with a fake provider whose refresh tokens work once. Users connect to a follower
 * (docs/reference/teams/logins.md, 5.6 and 5.7).
 */
@Timeout(300)
@Tag("longer")
class LoginRenewalTest {

  private static final String ALICE = "alice@example.org";

  private final WebVisitor browser = new WebVisitor("alice");
  private final String page = "http://127.0.0.1:" + Ports.free() + "/";
  private FakeProvider provider;
  private LoginSwarm swarm;
  private WebUiLauncher web;
  private Laptop alice;

  private void start(int managers) throws Exception {
    provider = new FakeProvider();
    provider.issueRefreshTokens();
    swarm = new LoginSwarm(managers);
    applyPolicy();
    web = swarm.serveWebUi(page);
    alice = swarm.laptop();
    assertThat(alice.swarmctl(swarm.login()).orFail()).contains("The swarm renews the login");
    assertThat(browser.logInAt(page).statusCode()).isEqualTo(200);
  }

  private void applyPolicy() throws IOException {
    swarm.apply("oidc: {issuer: '" + provider.issuer() + "', client_id: swarm}\nviewers: ['oidc:shop-devs']");
  }

  @AfterEach
  void stop() {
    browser.close();
    Stream.ofNullable(web).forEach(WebUiLauncher::close);
    Stream.ofNullable(swarm).forEach(LoginSwarm::close);
    Stream.ofNullable(provider).forEach(FakeProvider::close);
  }

  private void awaitRenewals() {
    int before = provider.refreshes();
    await().until(() -> provider.refreshes() >= before + 4);
  }

  @Test
  void dockerWorksThroughRenewalsAndAnElectionUntilTheUserIsRemoved() throws Exception {
    start(3);
    awaitRenewals();
    // A token that the provider replaces while the leader stops is lost.
    provider.setDown(true);
    alice.docker("service ls").orFail();
    swarm.stop(0);
    provider.setDown(false);
    awaitRenewals();
    alice.docker("service ls").orFail();
    assertThat(browser.statusAt(page)).isEqualTo(200);
    assertThat(swarm.admin("secret ls").orFail() + swarm.admin("audit --format json").orFail())
        .doesNotContain("swarmd-login", "swarmd.login");

    Iterator<WatchMessage> stream = alice.openStream();
    Stream<String> live = browser.streamAt(page);
    provider.remove(ALICE);

    assertThatThrownBy(stream::next).isInstanceOf(StatusRuntimeException.class);
    assertThat(alice.docker("service ls").errorMessage()).contains("your login has ended", "run 'swarmctl login'");
    assertThat(live).contains("event: again");
    assertThat(browser.statusAt(page)).isEqualTo(401);
  }

  @Test
  void aRepeatedCallIsOneLoginAndAUserHasFifty() throws Exception {
    provider = new FakeProvider();
    swarm = new LoginSwarm(1);
    applyPolicy();
    LoginGrpc.LoginBlockingStub leader = LoginGrpc.newBlockingStub(swarm.manager(0).manager());
    BeginLoginRequest.Builder request = BeginLoginRequest.newBuilder().setIdToken(provider.token(provider.claims()));
    CheckLoginRequest oldest =
        CheckLoginRequest.newBuilder().setUser(leader.beginLogin(request.setRefreshToken("1").build())).build();
    for (int token = 1; token <= 50; token++) {
      leader.beginLogin(request.setRefreshToken(Integer.toString(token)).build());
    }
    leader.checkLogin(oldest);
    leader.beginLogin(request.setRefreshToken("51").build());
    assertThatThrownBy(() -> leader.checkLogin(oldest)).hasMessageContaining("your login has ended");
    assertThatThrownBy(() -> leader.beginLogin(request.setRefreshToken("x".repeat(20_000)).build()))
        .hasMessageContaining("the refresh token is longer");
  }

  @Test
  void groupsFollowTheProvider() throws Exception {
    start(1);
    Iterator<WatchMessage> stream = alice.openStream();
    provider.user(ALICE, "guests");
    assertThatThrownBy(stream::next).isInstanceOf(StatusRuntimeException.class);
    assertThat(alice.docker("service ls").errorMessage()).contains("has no role");
    await().until(() -> browser.statusAt(page) == 401);
    provider.user(ALICE, "shop-devs");
    await().untilAsserted(() -> assertThat(alice.docker("service ls").exitCode()).isZero());
  }

  @Test
  void aRevocationEndsAllLoginsOfAUserAtOnce() throws Exception {
    start(3);
    String refreshToken = provider.refreshTokenOf(ALICE);
    provider.user("bob@example.org", "shop-devs");
    Laptop bob = swarm.laptop();
    bob.swarmctl(swarm.login()).orFail();
    assertThat(bob.swarmctl("--context work access revoke " + ALICE).errorMessage()).contains("that is for admins");
    Iterator<WatchMessage> stream = alice.openStream();
    Stream<String> live = browser.streamAt(page);

    assertThat(swarm.admin("access revoke " + ALICE).err()).isEmpty();

    assertThat(alice.docker("service ls").errorMessage()).contains("an admin has ended your login");
    assertThat(browser.statusAt(page)).isEqualTo(401);
    assertThatThrownBy(stream::next).isInstanceOf(StatusRuntimeException.class);
    assertThat(live).contains("event: again");
    bob.docker("service ls").orFail();
    await().untilAsserted(() -> assertThat(swarm.admin("audit --format json").orFail())
        .containsPattern("RevokeLogins.*revocation " + ALICE));

    applyPolicy();
    assertThat(swarm.logInWithRefreshToken(provider.issuer() + "/token", refreshToken).body()).contains("this one began earlier");
    assertThat(alice.docker("service ls").errorMessage()).contains("an admin has ended your login");

    provider.user(ALICE, "shop-devs");
    alice.swarmctl(swarm.login() + " --browser", browser::visit).orFail();
    alice.docker("service ls").orFail();
    assertThat(browser.logInAt(page).statusCode()).isEqualTo(200);
    assertThat(browser.statusAt(page)).isEqualTo(200);
  }
}
