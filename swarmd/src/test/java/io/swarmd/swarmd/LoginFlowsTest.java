package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.http.oauth.CodeFlow;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which flow swarmctl uses at a fake provider (docs/reference/teams/logins.md, 5.3). */
@Timeout(180)
@Tag("longer")
class LoginFlowsTest {

  private static final String LOGGED_IN = "Logged in as alice@example.org";

  private static LoginSwarm swarm;

  private final WebVisitor alice = new WebVisitor("alice");
  private FakeProvider provider;
  private Laptop laptop;

  @BeforeAll
  static void start() throws IOException {
    swarm = new LoginSwarm(1);
  }

  @AfterAll
  static void stop() {
    if (swarm != null) {
      swarm.close();
    }
  }

  @BeforeEach
  void begin() throws IOException {
    provider = new FakeProvider();
    swarm.apply("oidc: {issuer: '" + provider.issuer() + "', client_id: swarm}\nviewers: [alice@example.org]");
    laptop = swarm.laptop().withBrowser("true");
  }

  @AfterEach
  void end() {
    provider.close();
    alice.close();
  }

  @Test
  void aDesktopUsesItsBrowser() throws Exception {
    Path opened = laptop.config().resolve("opened");
    CommandResult login = laptop.withBrowser("echo \"$1\" > " + opened).swarmctl(swarm.login(), link -> {
      await().ignoreExceptions().until(() -> Files.readString(opened).strip().equals(link));
      Map<String, String> request = CodeFlow.parseQuery(URI.create(link).getRawQuery());
      assertThat(request).containsEntry("code_challenge_method", "S256").containsKey("nonce");
      assertThat(request.get("redirect_uri")).matches("http://127.0.0.1:\\d+/callback");
      assertThat(alice.visit(request.get("redirect_uri") + "?code=1&state=other").statusCode()).isEqualTo(400);
      assertThat(alice.visit(link).body()).contains("You can close this page");
    });
    assertThat(login.orFail()).contains(LOGGED_IN).doesNotContain("renews");
    laptop.docker("node ls").orFail();
  }

  @Test
  void theRedirectUriMayNameLocalhost() throws Exception {
    provider.register(uri -> uri.startsWith("http://localhost:"));
    CommandResult login = laptop.swarmctl(swarm.login(), alice::visit);
    assertThat(login.orFail()).contains(LOGGED_IN);
    assertThat(login.err()).contains("localhost");
  }

  @Test
  void aClientWithoutRedirectUriKeepsTheDeviceFlow() {
    provider.register(_ -> false);
    assertUsesDevice(laptop.swarmctl(swarm.login()));
    provider.stubResponse("/device", "{\"error\": \"unauthorized_client\"}");
    assertThat(laptop.swarmctl(swarm.login()).errorMessage()).contains("does not accept the client", "http://127.0.0.1/callback");
  }

  @Test
  void theDeviceFlowServesMachinesWithoutBrowserAndTheFlag() throws IOException {
    assertUsesDevice(laptop.swarmctl(swarm.login() + " --device"));
    assertUsesDevice(swarm.laptop().swarmctl(swarm.login()));
    assertUsesDevice(swarm.laptop().with("BROWSER", "/no/such/browser").swarmctl(swarm.login()));
  }

  private static void assertUsesDevice(CommandResult login) {
    assertThat(login.orFail()).contains(LOGGED_IN);
    assertThat(login.err()).startsWith("Open ").contains(FakeProvider.USER_CODE, "The code expires in 10 minutes.");
  }

  @Test
  void theOtherFlagPrintsALink() throws Exception {
    CommandResult login = swarm.laptop().swarmctl(swarm.login() + " --browser", alice::visit);
    assertThat(login.orFail()).contains(LOGGED_IN);
    assertThat(login.err()).contains("/authorize?");
    assertThat(laptop.swarmctl(swarm.login() + " --browser --device").errorMessage()).contains("cannot be combined");
  }

  @Test
  void aFailedLoginSaysWhyAndWritesNothing() throws Exception {
    provider.failWith("access_denied");
    assertThat(laptop.swarmctl(swarm.login(), alice::visit).errorMessage()).contains("the login was denied");
    provider.failWith("invalid_scope");
    assertThat(laptop.swarmctl(swarm.login(), alice::visit).errorMessage()).contains("oidc.scopes", "openid, email, groups");
    provider.stubResponse("/token", "{\"id_token\":\"" + provider.token(provider.claims()) + "\"}");
    assertThat(laptop.swarmctl(swarm.login(), alice::visit).errorMessage()).contains("the ID token belongs to another login");
    assertThat(laptop.config()).isEmptyDirectory();
  }
}
