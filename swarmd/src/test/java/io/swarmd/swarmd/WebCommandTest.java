package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.AccessToken;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.model.digest.Sha256;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.testtools.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code swarmctl web} under an access policy without a login provider. */
@Timeout(180)
@Tag("longer")
class WebCommandTest {

  private static final String TOKEN = "a-token-of-this-test";
  private static final AccessPolicy POLICY = AccessPolicy.newBuilder().addAdmins("erin")
      .addTokens(AccessToken.newBuilder().setName("ci").setSha256(Sha256.hex(TOKEN)))
      .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("token:ci")).build();

  private static Path base;
  private static String address;
  private static DockerDrivenNode node;
  private static String shop;
  private static String pay;

  private Thread command;
  private URI link;
  private String host;
  private String cookie = "";
  private String key = "";

  @BeforeAll
  static void start() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    OpensslAuthority authority = new OpensslAuthority(Files.createDirectory(base.resolve("ca")));
    authority.issue("server", "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth");
    address = "tcp://127.0.0.1:" + Ports.free();
    node = new DockerDrivenNode(base, "alpha", "--listen-web", "" + Ports.free(), "--listen-engine-api", address, "--tlsverify",
        "--tlscacert=" + authority.file("ca.pem"), "--tlscert=" + authority.file("server.pem"),
        "--tlskey=" + authority.file("server-key.pem")).createSwarm();
    shop = node.output("service", "create", "-d", "--no-resolve-image", "--name", "shop_web", "-e", "A=of-shop", "web:1");
    pay = node.output("service", "create", "-d", "--no-resolve-image", "--name", "pay_web", "-e", "A=of-pay", "web:1");
    await().ignoreExceptions().untilAsserted(() -> assertThat(apply(POLICY)).contains(
        "this policy disables the one-time link at the web UI of alpha, also for admins: use 'swarmctl web'"));
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @AfterEach
  void interrupt() throws InterruptedException {
    command.interrupt();
    command.join();
  }

  private static List<String> apply(AccessPolicy policy) {
    return AccessGrpc.newBlockingStub(node.manager()).applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(policy).build())
        .getWarningsList();
  }

  private void web(Map<String, String> variables, String destination) {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(written, true, StandardCharsets.UTF_8);
    CommandContext context = new CommandContext(InputStream.nullInputStream(), both, both, variables::get,
        new Destination(variables::get)::connect, Instant::now, System::nanoTime, Thread::sleep);
    command = Thread.ofPlatform().start(() -> SwarmctlMain.program(context).run(destination, "web", "--no-browser"));
    await().until(() -> !command.isAlive() || written.toString(StandardCharsets.UTF_8).contains("#link="));
    link = URI.create(find("(http://127.0.0.1:\\S+)", written.toString(StandardCharsets.UTF_8)));
    host = link.getAuthority();
  }

  private static String find(String pattern, String text) {
    Matcher match = Pattern.compile(pattern).matcher(text);
    assertThat(match.find()).as(text).isTrue();
    return match.group(1);
  }

  /** Java's HTTP client cannot set the Host header. A body makes it a POST. */
  private String send(String path, String body, String... headers) throws IOException {
    try (Socket socket = new Socket(link.getHost(), link.getPort())) {
      socket.getOutputStream().write(((body.isEmpty() ? "GET" : "POST") + " /api/" + path + "?key=" + key + " HTTP/1.0\r\n"
          + "Host: " + host + "\r\nCookie: " + cookie + "\r\nContent-Type: application/json\r\n" + String.join("", headers)
          + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).substring("HTTP/1.1 ".length());
    }
  }

  private String openLink() throws IOException {
    return send("login/link", "{\"secret\":\"" + find("link=(.*)", link.getFragment()) + "\"}");
  }

  private void logIn() throws IOException {
    String response = openLink();
    cookie = find("Set-Cookie: (\\S+); Path=/; HttpOnly; SameSite=Strict", response);
    key = find("\"key\":\"([\\w-]+)", response);
  }

  @Test
  void admitsOneBrowserWithTheRightsOfTheControlSocket() throws IOException {
    web(Map.of(), "--socket=" + base.resolve("alpha.sock"));
    assertThat(send("changes", "")).startsWith("403");
    assertThat(send("login/link", "{\"secret\":\"wrong\"}")).startsWith("403");
    logIn();
    await().untilAsserted(() -> assertThat(send("changes", "")).contains("shop_web", "pay_web", "\"joinTokens\":true"));
    assertThat(send("services/" + pay + "/reveal", "{}")).contains("of-pay");
    assertThat(openLink()).as("again in the same browser").startsWith("200");

    assertThat(send("changes", "", "Origin: http://127.0.0.1:1\r\n")).startsWith("403");
    assertThat(send("changes", "", "Sec-Fetch-Site: same-site\r\n")).startsWith("403");
    host = "other.example";
    assertThat(send("changes", "")).startsWith("403");
    host = link.getAuthority();
    String ownKey = key;
    key = "";
    assertThat(send("changes", "")).as("only the cookie").startsWith("403");
    key = ownKey;
    cookie = "";
    assertThat(send("changes", "")).as("only the key").startsWith("403");
    assertThat(openLink()).startsWith("403").contains("already used");
  }

  @Test
  void followsTheRightsOfAToken() throws IOException {
    Files.writeString(base.resolve("config.json"), "{\"HttpHeaders\": {\"Authorization\": \"Bearer " + TOKEN + "\"}}");
    Map<String, String> variables = Map.of("DOCKER_CONFIG", base.toString(), "DOCKER_TLS_VERIFY", "1",
        "DOCKER_CERT_PATH", base.resolve("ca").toString());
    // The port admits tokens a moment after the policy is stored.
    await().untilAsserted(() -> web(variables, "--host=" + address));
    logIn();
    await().untilAsserted(() -> assertThat(send("changes", ""))
        .contains("shop_web", "\"teams\":[\"shop\"]", "\"joinTokens\":false").doesNotContain("pay_web"));
    assertThat(send("services/" + shop + "/reveal", "{}")).contains("of-shop");
    assertThat(send("services/" + pay + "/reveal", "{}")).startsWith("404");

    apply(POLICY.toBuilder().clearTeams().addViewers("token:ci").build());
    await().untilAsserted(() -> assertThat(send("changes", "")).contains("pay_web", "\"change\":false"));
    assertThat(send("services/" + shop + "/reveal", "{}")).startsWith("403");

    apply(POLICY.toBuilder().clearTeams().build());
    await().untilAsserted(() -> assertThat(send("changes", "")).startsWith("403"));
  }
}
