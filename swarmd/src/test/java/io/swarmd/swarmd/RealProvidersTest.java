package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.v1.GetLoginProviderRequest;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.http.oauth.CodeFlow;
import io.swarmd.http.oauth.ProviderClient;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Logins at Keycloak and at oidc-provider, with swarmctl, docker and the web UI (docs/operate/login.md). */
@Timeout(600)
@Tag("soak")
class RealProvidersTest {

  private static final String ALICE = "alice@example.org";
  private static final String LOGGED_IN = "Logged in as " + ALICE;
  private static final String ROLES = "viewers: ['oidc:/shop/admins']\n";

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class AtAnyProvider<P extends RealProvider> {

    P provider;
    LoginSwarm swarm;
    WebVisitor browser;
    Laptop laptop;
    String page;
    private WebUiLauncher web;

    abstract P startProvider() throws Exception;

    @BeforeAll
    @Timeout(600)
    void start() throws Exception {
      provider = startProvider();
      swarm = new LoginSwarm(1);
      page = "http://127.0.0.1:" + Ports.free() + "/";
      web = swarm.serveWebUi(page);
    }

    @AfterAll
    void stop() {
      Stream.ofNullable(provider).forEach(RealProvider::close);
      Stream.ofNullable(web).forEach(WebUiLauncher::close);
      Stream.ofNullable(swarm).forEach(LoginSwarm::close);
    }

    @BeforeEach
    void begin() throws Exception {
      provider.addAlice();
      swarm.apply(provider.settings() + ROLES);
      browser = new WebVisitor("alice");
      laptop = swarm.laptop().withBrowser("true");
    }

    /** Also forgets revocations. */
    @AfterEach
    void end() throws IOException {
      browser.close();
      swarm.admin("access off --force").orFail();
    }

    @Test
    void bothFlowsAndTheWebUiAreRenewedUntilTheUserIsRemoved() throws Exception {
      CommandResult login = laptop.swarmctl(swarm.login(), browser::visit);
      assertThat(login.orFail()).contains(LOGGED_IN, "The swarm renews the login");
      assertThat(login.err()).contains("Log in with your browser");
      Laptop server = swarm.laptop();
      try (WebVisitor phone = new WebVisitor("alice"); WebVisitor tablet = new WebVisitor("alice")) {
        CommandResult byCode = server.swarmctl(swarm.login(), phone::visit);
        assertThat(byCode.orFail()).contains(LOGGED_IN, "The swarm renews the login");
        assertThat(byCode.err()).contains("The code expires in 10 minutes.");
        assertThat(tablet.logInAt(page).statusCode()).isEqualTo(200);

        swarm.awaitRenewals(laptop, 3);
        swarm.awaitRenewals(server, 3);
        laptop.docker("service ls").orFail();
        server.docker("service ls").orFail();
        assertThat(tablet.statusAt(page)).isEqualTo(200);
        Iterator<WatchMessage> stream = laptop.openStream();

        provider.removeAlice();

        assertThatThrownBy(stream::next).isInstanceOf(StatusRuntimeException.class);
        assertThat(laptop.docker("service ls").errorMessage()).contains("your login has ended");
        await().untilAsserted(() -> assertThat(server.docker("service ls").err()).contains("your login has ended"));
        await().until(() -> tablet.statusAt(page) == 401);
      }
    }

    @Test
    void aClientForTheDeviceFlowAloneWorksOnADesktop() throws Exception {
      swarm.apply(provider.settings().replace("client_id: swarm", "client_id: device-only") + "viewers: [" + ALICE + "]");
      CommandResult login = laptop.swarmctl(swarm.login(), browser::visit);
      assertThat(login.orFail()).contains(LOGGED_IN);
      assertThat(login.err()).startsWith("Open ");
      laptop.docker("service ls").orFail();
    }

    @Test
    void afterARevocationOnlyANewLoginCounts() throws Exception {
      laptop.swarmctl(swarm.login(), browser::visit).orFail();
      String refreshToken = ownRefreshToken();

      swarm.admin("access revoke " + ALICE).orFail();
      long revokedInSecond = Instant.now().getEpochSecond();

      assertThat(laptop.docker("service ls").errorMessage()).contains("an admin has ended your login");
      assertThat(swarm.logInWithRefreshToken(provider.endpoint("token_endpoint"), refreshToken).body())
          .contains("an admin ended the logins of " + ALICE);
      // The browser still has its session at the provider.
      laptop.swarmctl(swarm.login(), browser::visit).orFail();
      laptop.docker("service ls").orFail();
      assertThat(browser.logInAt(page).statusCode()).isEqualTo(200);
      // auth_time has whole seconds, so a login in the second of the revocation may be the earlier one.
      await().until(() -> Instant.now().getEpochSecond() > revokedInSecond);
      try (WebVisitor phone = new WebVisitor("alice")) {
        laptop.swarmctl(swarm.login() + " --device", phone::visit).orFail();
      }
      laptop.docker("service ls").orFail();
    }

    private String ownRefreshToken() throws Exception {
      LoginProvider endpoints = LoginGrpc.newBlockingStub(swarm.manager(0).manager())
          .getLoginProvider(GetLoginProviderRequest.getDefaultInstance());
      CodeFlow flow = new CodeFlow(page, "state", "nonce", "v".repeat(43));
      try (ProviderClient client = new ProviderClient(endpoints); WebVisitor other = new WebVisitor("alice")) {
        return flow.redeem(client, CodeFlow.parseQuery(other.visit(flow.url(endpoints)).uri().getRawQuery())).refreshToken();
      }
    }
  }

  @Nested
  class AtKeycloak extends AtAnyProvider<RealProvider.Keycloak> {

    @Override
    RealProvider.Keycloak startProvider() throws Exception {
      provider = new RealProvider.Keycloak();
      provider.createRealm();
      return provider;
    }

    @Test
    void groupsWithTheSameNameStayApart() throws Exception {
      provider.add("bob", "/blog/admins");
      try (WebVisitor bob = new WebVisitor("bob")) {
        assertThat(laptop.swarmctl(swarm.login(), bob::visit).errorMessage()).contains("has no role", "oidc:/blog/admins");
      }
    }

    @Test
    void theScopeOfAnotherApplicationIsExplained() throws Exception {
      swarm.apply(provider.settings().replaceFirst(" *scopes: .*\n", "") + ROLES);
      assertThat(browser.logInAt(page).body()).contains("invalid_scope", "oidc.scopes");
      assertThat(laptop.swarmctl(swarm.login() + " --browser", browser::visit).errorMessage()).contains("oidc.scopes");
      assertThat(laptop.swarmctl(swarm.login(), browser::visit).orFail()).as("its device flow ignores scopes")
          .contains(LOGGED_IN);
    }
  }

  @Nested
  class AtNodeLibrary extends AtAnyProvider<RealProvider.NodeLibrary> {

    @Override
    RealProvider.NodeLibrary startProvider() throws IOException {
      return new RealProvider.NodeLibrary();
    }

    @Test
    void chromiumReturnsToSwarmctl() throws Exception {
      Tools.need("chromium");
      Path shown = laptop.config().resolve("page");
      laptop.withBrowser("exec chromium --headless --no-sandbox --disable-background-networking --user-data-dir="
          + laptop.config().resolve("profile") + " --dump-dom \"$1\" > " + shown);
      assertThat(laptop.swarmctl(swarm.login()).orFail()).contains(LOGGED_IN);
      await().until(() -> Files.readString(shown).contains("You can close this page"));
    }
  }
}
