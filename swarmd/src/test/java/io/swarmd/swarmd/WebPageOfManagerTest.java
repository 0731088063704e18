package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.Channel;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.testtools.Ports;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The web UI served by a manager, including one that does not lead. */
@Timeout(120)
@Tag("longer")
class WebPageOfManagerTest {

  private static final String PASSWORD = "at three in the morning";

  private Path base;
  private OpensslAuthority authority;
  private int port;

  @BeforeEach
  void createCertificates() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    port = Ports.free();
    authority = new OpensslAuthority(Files.createDirectory(base.resolve("ca")));
    authority.issue("server", "subjectAltName=DNS:localhost,IP:127.0.0.1\nextendedKeyUsage=serverAuth");
  }

  private Options options(String... more) {
    List<String> flags = new ArrayList<>(List.of("--listen-web", "0.0.0.0:" + port, "--tlscert",
        authority.file("server.pem").toString(), "--tlskey", authority.file("server-key.pem").toString()));
    flags.addAll(List.of(more));
    Options options = Options.read(flags);
    options.check();
    return options;
  }

  /** What the page's script keeps in each browser's storage. */
  private final Map<HttpClient, String> keys = new HashMap<>();

  private HttpClient browser() throws Exception {
    return browser(new KeyManager[0]);
  }

  /** A browser that trusts the CA and keeps cookies. */
  private HttpClient browser(KeyManager... own) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream file = Files.newInputStream(authority.file("ca.pem"))) {
      store.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own, trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(context).cookieHandler(new CookieManager()).build();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("https://localhost:" + port + path));
  }

  private HttpResponse<String> get(HttpClient browser, String path) throws IOException, InterruptedException {
    return browser.send(request(withKey(browser, path)).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> logIn(HttpClient browser, String password) throws IOException, InterruptedException {
    return browser.send(request("/api/login").header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString("{\"password\":\"" + password + "\"}")).build(), BodyHandlers.ofString());
  }

  @Test
  void passwordGrantsAccessThroughFollower() throws Exception {
    Path password = Files.writeString(base.resolve("password"), PASSWORD + "\n");
    try (LocalSwarm swarm = new LocalSwarm(base); WebUiLauncher page =
        WebUiLauncher.of(options("--web-password-file", password.toString()));
        HttpClient browser = browser()) {
      assertThat(get(browser, "/").body()).contains("<title>swarmd</title>");
      assertThat(get(browser, "/api/admitted").statusCode()).isEqualTo(401);
      assertThat(logIn(browser, "password").statusCode()).isEqualTo(401);
      HttpResponse<String> admitted = logIn(browser, PASSWORD);
      assertThat(admitted.headers().firstValue("Set-Cookie").orElseThrow()).contains("HttpOnly", "SameSite=Strict", "Secure");
      assertThat(get(browser, "/api/admitted").statusCode()).isEqualTo(200);

      swarm.start("m1");
      await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
      var follower = swarm.join("m2", "m1", swarm.cluster("m1").getRootCa().getJoinTokens().getManager());
      page.show(follower::ownManager, Optional::empty);
      await().atMost(WAIT_TIMEOUT).until(() -> readyNodes(swarm).size() == 2);
      swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(twoTasks()).build());

      try (InputStream stream = browser.send(request("/api/live").build(), BodyHandlers.ofInputStream()).body()) {
        Scanner events = new Scanner(stream, StandardCharsets.UTF_8).useDelimiter("\n\n");
        StringBuilder received = new StringBuilder();
        while (!received.toString().contains("\"state\":\"running\"") || !received.toString().contains("\"leader\":")) {
          received.append(events.next());
        }
        assertThat(received).contains("\"name\":\"web\"", "\"name\":\"m2\"");
        String first = readyNodes(swarm).getFirst().getId();
        await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(get(browser, "/api/nodes/" + first + "/drain").body())
            .contains("\"moved\":{\"", "\"waiting\":[]"));
      }
    }
  }

  private static List<Node> readyNodes(LocalSwarm swarm) {
    return swarm.control("m1").listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY).toList();
  }

  private static ServiceSpec twoTasks() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getReplicatedBuilder().setReplicas(2);
    spec.getTaskBuilder().getContainerBuilder().setImage("host");
    return spec.build();
  }

  private static KeyManager[] clientCertificate(OpensslAuthority authority) throws Exception {
    authority.issue("client", "extendedKeyUsage=clientAuth");
    authority.openssl("pkcs12", "-export", "-in", "client.pem", "-inkey", "client-key.pem", "-out", "client.p12", "-passout",
        "pass:" + PASSWORD);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(authority.file("client.p12").toFile(), PASSWORD.toCharArray()), PASSWORD.toCharArray());
    return keys.getKeyManagers();
  }

  @Test
  void streamEndsWhenItsCertificateExpires() throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
    X500Principal name = new X500Principal("CN=brief");
    byte[] encoded = new JcaX509v3CertificateBuilder(name, BigInteger.ONE, Date.from(Instant.now().minusSeconds(60)),
        Date.from(Instant.now().plusSeconds(15)), name, pair.getPublic())
        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate())).getEncoded();
    Path trusted = Files.writeString(base.resolve("brief.pem"),
        "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(encoded) + "\n-----END CERTIFICATE-----\n");
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("brief", pair.getPrivate(), new char[0],
        new Certificate[] {CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded))});
    KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
    own.init(store, new char[0]);

    HttpClient browser = browser(own.getKeyManagers());
    try (WebUiLauncher _ = WebUiLauncher.of(options("--tlsverify", "--tlscacert", trusted.toString()))) {
      assertThat(live(browser).until("event: again")).contains("event: whole");
    } finally {
      browser.shutdownNow();
    }
  }

  @Test
  void certificatesReplacePassword() throws Exception {
    try (WebUiLauncher page = WebUiLauncher.of(options("--tlsverify", "--tlscacert", authority.file("ca.pem").toString()));
        HttpClient known = browser(clientCertificate(authority)); HttpClient stranger = browser()) {
      assertThat(get(known, "/api/admitted").statusCode()).as("status on %s", page).isEqualTo(200);
      assertThatThrownBy(() -> get(stranger, "/")).isInstanceOf(IOException.class);
    }
  }

  @Test
  void viewerCertificateIsReadOnly() throws Exception {
    OpensslAuthority viewers = new OpensslAuthority(Files.createDirectory(base.resolve("viewers")));
    String rulersFile = authority.file("ca.pem").toString();
    try (WebUiLauncher page =
        WebUiLauncher.of(options("--web-changes", "--web-tlscacert", viewers.file("ca.pem").toString(), "--tlsverify",
        "--tlscacert", rulersFile));
        HttpClient viewer = browser(clientCertificate(viewers)); HttpClient ruler = browser(clientCertificate(authority))) {
      assertThat(get(viewer, "/api/admitted").statusCode()).as("status on %s", page).isEqualTo(200);
      assertThat(get(ruler, "/api/admitted").statusCode()).isEqualTo(200);
      assertThat(drain(viewer).body()).contains("your certificate is for viewing only");
      assertThat(drain(ruler).body()).contains("this node is not a manager");
    }
    Options same = options("--web-tlscacert", rulersFile, "--tlsverify", "--tlscacert", rulersFile);
    assertThatThrownBy(() -> WebUiLauncher.of(same)).hasMessageContaining("sign viewer certificates with another CA");
  }

  private HttpResponse<String> post(HttpClient browser, String path, String json) throws IOException, InterruptedException {
    HttpResponse<String> answer = browser.send(request(withKey(browser, path)).header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString(json.replace('\'', '"'))).build(), BodyHandlers.ofString());
    if (path.equals("/api/login/finish") && answer.statusCode() == 200) {
      keys.put(browser, new JsonMapper().readTree(answer.body()).path("key").asText());
    }
    return answer;
  }

  private String withKey(HttpClient browser, String path) {
    return keys.containsKey(browser) ? path + (path.contains("?") ? "&" : "?") + "key=" + keys.get(browser) : path;
  }

  /** Goes to the provider, and returns what the page's script would then send to finish the login. */
  private String visitProvider(HttpClient browser) throws Exception {
    String redirect = "{'redirect':'https://localhost:" + port + "/'";
    String url = new JsonMapper().readTree(post(browser, "/api/login/begin", redirect + "}").body()).path("url").asText();
    assertThat(url).contains("nonce=", "code_challenge_method=S256");
    String back = browser.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.discarding()).headers()
        .firstValue("Location").orElseThrow();
    return redirect + ",'" + URI.create(back).getQuery().replace("=", "':'").replace("&", "','") + "'}";
  }

  /** An open page, with all that it has received. */
  private static final class Live {

    private final Scanner events;
    private final StringBuilder received = new StringBuilder();

    Live(InputStream stream) {
      events = new Scanner(stream, StandardCharsets.UTF_8).useDelimiter("\n\n");
    }

    String until(String text) {
      while (received.indexOf(text) < 0) {
        received.append(events.next());
      }
      return received.toString();
    }
  }

  private Live live(HttpClient browser) throws IOException, InterruptedException {
    return new Live(browser.send(request(withKey(browser, "/api/live")).build(), BodyHandlers.ofInputStream()).body());
  }

  private static Service create(LocalSwarm swarm, String name) {
    ServiceSpec.Builder spec = twoTasks().toBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getTaskBuilder().getContainerBuilder().setImage("web:1");
    return swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService();
  }

  private static void apply(LocalSwarm swarm, FakeProvider provider, String... shop) {
    AccessGrpc.newBlockingStub(swarm.channel("m1")).applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(
        AccessPolicy.newBuilder().addAdmins("client").setOidc(provider.settings())
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addAllMembers(List.of(shop)))
        .addTeams(Team.newBuilder().setName("pay").addStacks("pay").addMembers("bob@example.org"))).build());
  }

  @Test
  @Tag("teams-20")
  void usersSeeWhatThePolicyGivesThem() throws Exception {
    try (LocalSwarm swarm = new LocalSwarm(base); FakeProvider provider = new FakeProvider()) {
      var manager = swarm.start("m1");
      await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> readyNodes(swarm).size() == 1);
      String shop = create(swarm, "shop_web").getId();
      String pay = create(swarm, "pay_web").getId();
      apply(swarm, provider, "oidc:shop-devs");
      HttpClient alice = browser();
      HttpClient bob = browser();
      try (WebUiLauncher page = WebUiLauncher.of(options("--web-login", "--web-changes", "--web-manage"))) {
        page.show(manager::ownManager, Optional::empty);
        logInsAreChecked(provider, alice, bob);
        for (String query : List.of("", "?key=", "?key=" + keys.get(bob))) {
          assertThat(alice.send(request("/api/admitted" + query).build(), BodyHandlers.discarding()).statusCode())
              .as("another port of the host gets the cookie, but not its key").isEqualTo(401);
        }
        Live ofBob = live(bob);
        ofBob.until("\"service\":\"" + pay);
        Live ofAlice = live(alice);
        assertThat(ofAlice.until("shop_web")).contains("\"name\":\"alice@example.org\"", "\"teams\":[\"shop\"]");
        create(swarm, "pay_late");
        create(swarm, "shop_late");
        ofAlice.until("shop_late");
        for (String path : List.of("services/" + pay + "/past", "addresses/" + pay)) {
          assertThat(get(alice, "/api/" + path).body().strip()).isEqualTo("{}");
        }
        assertThat(get(alice, "/api/services/" + pay + "/versions").statusCode()).isEqualTo(404);
        assertThat(get(alice, "/api/services/" + pay + "/logs").body()).contains("event: end");
        assertThat(post(alice, "/api/services/" + pay + "/replicas", "{'replicas':1}").statusCode()).isEqualTo(404);
        assertThat(post(alice, "/api/services/" + shop + "/replicas", "{'replicas':1}").statusCode()).isEqualTo(200);
        assertThat(get(alice, "/api/nodes/" + readyNodes(swarm).getFirst().getId() + "/drain").statusCode()).isEqualTo(403);

        membersReadOnlyTheirOwn(swarm, alice, pay);
        membersUseOnlyTheirRevisions(swarm, alice, bob);
        membersChangeOnlyTheirOwn(alice, shop, pay, readyNodes(swarm).getFirst().getId());
        apply(swarm, provider, "carol");
        assertThat(ofAlice.until("event: again")).doesNotContain("pay_", pay);
        assertThat(get(alice, "/api/live").body()).contains("user alice@example.org has no role");
        assertThat(ofBob.until("event: again")).doesNotContain("shop_", shop);

        ofBob = live(bob);
        ofBob.until("pay_late");
        post(bob, "/api/logout", "{}");
        ofBob.until("event: again");
        assertThat(get(bob, "/api/admitted").statusCode()).isEqualTo(401);

        apply(swarm, provider, "oidc:shop-devs");
        assertThat(get(alice, "/api/admitted").statusCode()).isEqualTo(200);
        AccessGrpc.newBlockingStub(manager.ownManager().orElseThrow()).removePolicy(RemovePolicyRequest.getDefaultInstance());
        apply(swarm, provider, "oidc:shop-devs");
        assertThat(get(alice, "/api/admitted").statusCode()).as("the policy was removed meanwhile").isEqualTo(401);
      } finally {
        alice.shutdownNow();
        bob.shutdownNow();
      }
      certificatesNameUsers(manager::ownManager);
    }
  }

  private void membersReadOnlyTheirOwn(LocalSwarm swarm, HttpClient alice, String pay) throws Exception {
    await().untilAsserted(() -> assertThat(get(alice, "/api/changes").body()).contains("\"statuses\":{\""));
    await().untilAsserted(() -> assertThat(get(alice, "/api/events").body()).contains("shop_late", "alice@example.org"));
    for (String path : List.of("changes", "events", "events?service=pay_web", "usage", "logs?service=pay_web")) {
      HttpResponse<String> response = get(alice, "/api/" + path);
      assertThat(response.statusCode() + response.body()).as(path).startsWith("200").doesNotContain("pay_", pay);
    }
    String task = swarm.control("m1").listTasks(ListTasksRequest.newBuilder()
        .setFilters(ListTasksRequest.Filters.newBuilder().addServiceIds(pay)).build()).getTasks(0).getId();
    for (String path : List.of("tasks/" + task, "logs?task=" + task, "services/" + pay + "/settings")) {
      assertThat(get(alice, "/api/" + path).statusCode()).as(path).isEqualTo(404);
    }
    assertThat(get(alice, "/api/volumes/backups?volume=pay_db").statusCode()).isEqualTo(403);
  }

  private void membersUseOnlyTheirRevisions(LocalSwarm swarm, HttpClient alice, HttpClient bob) throws Exception {
    ServiceSpec.Builder spec = twoTasks().toBuilder();
    spec.getAnnotationsBuilder().setName("pay_api").putLabels("com.docker.stack.namespace", "pay");
    spec.getTaskBuilder().getContainerBuilder().setImage("web:1");
    swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(spec).build());

    assertThat(get(bob, "/api/stacks/pay/revisions").body().strip()).isEqualTo("{\"revisions\":[]}");
    assertThat(post(bob, "/api/plans/rollback-stack", "{'stack':'pay'}").body()).contains("refusal", "no earlier good revision");
    assertThat(get(alice, "/api/stacks/pay/revisions").statusCode()).isEqualTo(404);
    assertThat(get(alice, "/api/stacks/pay/diff").statusCode()).isEqualTo(403);
    assertThat(post(alice, "/api/actions/rollback-stack", "{'stack':'pay'}").statusCode()).isEqualTo(404);
  }

  private void membersChangeOnlyTheirOwn(HttpClient alice, String shop, String pay, String node) throws Exception {
    assertThat(post(alice, "/api/plans/restart", "{'service':'" + shop + "'}").body()).contains("Replaces 1 task");
    assertThat(post(alice, "/api/services/" + shop + "/reveal", "{}").statusCode()).isEqualTo(200);
    String others = "{'service':'" + pay + "','node':'" + node + "','volume':'pay_db','backup':'1','role':'worker'}";
    for (String path : List.of("plans/rollback", "actions/edit", "services/" + pay + "/reveal")) {
      assertThat(post(alice, "/api/" + path, others).statusCode()).as(path).isEqualTo(404);
    }
    for (String path : List.of("plans/drain", "actions/activate", "plans/backup", "actions/restore", "join")) {
      assertThat(post(alice, "/api/" + path, others).statusCode()).as(path).isEqualTo(403);
    }
  }

  private void logInsAreChecked(FakeProvider provider, HttpClient alice, HttpClient bob) throws Exception {
    String finish = "/api/login/finish";
    assertThat(get(alice, "/api/live").statusCode()).isEqualTo(401);
    String ofAlice = visitProvider(alice);
    assertThat(post(bob, finish, ofAlice).body()).contains("this login was not started in this browser");
    assertThat(post(alice, finish, ofAlice).headers().firstValue("Set-Cookie").orElseThrow())
        .contains("HttpOnly", "SameSite=Strict", "Secure");
    assertThat(post(alice, finish, ofAlice).body()).contains("invalid_grant");
    provider.user("mallory@example.org");
    assertThat(post(bob, finish, visitProvider(bob)).body()).contains("user mallory@example.org has no role");
    provider.failWith("access_denied");
    assertThat(post(bob, finish, visitProvider(bob)).body()).contains("the provider rejects the login: access_denied");
    provider.user("bob@example.org");
    assertThat(post(bob, finish, visitProvider(bob)).statusCode()).isEqualTo(200);
    provider.stubResponse("/token", "{\"id_token\":\"" + provider.token(provider.claims()) + "\"}");
    assertThat(post(alice, finish, visitProvider(alice)).body()).contains("the ID token belongs to another login");
  }

  /** Both certificates have the name of the admin. */
  private void certificatesNameUsers(Supplier<Optional<Channel>> manager) throws Exception {
    OpensslAuthority viewers = new OpensslAuthority(Files.createDirectory(base.resolve("viewers")));
    HttpClient viewer = browser(clientCertificate(viewers));
    HttpClient admin = browser(clientCertificate(authority));
    try (WebUiLauncher page =
        WebUiLauncher.of(options("--web-changes", "--web-tlscacert", viewers.file("ca.pem").toString(), "--tlsverify",
        "--tlscacert", authority.file("ca.pem").toString()))) {
      page.show(manager, Optional::empty);
      // The status of a service, which has its name too, may arrive before the service.
      String firstService = "\"services\":{\"";
      assertThat(live(admin).until(firstService)).contains("\"admin\":true").doesNotContain("foreign");
      assertThat(live(viewer).until(firstService)).contains("\"admin\":false", "\"viewer\":true", "\"foreign\":true");
      assertThat(get(viewer, "/api/services/pay_web/logs").body()).contains("may not call SubscribeLogs");
      assertThat(drain(viewer).statusCode()).isEqualTo(403);
    } finally {
      viewer.shutdownNow();
      admin.shutdownNow();
    }
  }

  private HttpResponse<String> drain(HttpClient browser) throws IOException, InterruptedException {
    return browser.send(request("/api/nodes/m1/availability").header("Content-Type", "application/json")
        .POST(BodyPublishers.ofString("{\"availability\":\"drain\"}")).build(), BodyHandlers.ofString());
  }
}
