package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.TakeBackupRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.UserCA;
import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.dockerapi.login.FakeProvider.Dialect;
import io.swarmd.http.HttpHead;
import io.swarmd.http.OutboundClient;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.CertificateRequest;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.identity.certificate.UserAuthority;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.raftstore.backup.BackupFile;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.connection.ApiEndpoint;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.connection.DockerHost;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Waits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Logins at a fake provider with swarmctl, and what docker and swarmctl may do then (docs/reference/teams/logins.md, section 5).
 */
@Timeout(180)
@Tag("longer")
class LoginTest {

  private static final String ALICE = "alice@example.org";

  private static Path base;
  private static OpensslAuthority authority;
  private static String address;
  private static DockerDrivenNode node;
  private static FakeProvider provider;
  private static AccessPolicy policy;

  private final List<Duration> pauses = new ArrayList<>();
  private Path config;

  @BeforeAll
  static void start() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    authority = new OpensslAuthority(Files.createDirectory(base.resolve("ca")));
    authority.issue("server", "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth");
    address = "127.0.0.1:" + Ports.free();
    node = new DockerDrivenNode(base, "alpha", "--listen-engine-api", "tcp://" + address, "--tlsverify", "--tlscacert",
        file("ca.pem"), "--tlscert", file("server.pem"), "--tlskey", file("server-key.pem")).createSwarm();
    provider = new FakeProvider();
    policy = AccessPolicy.newBuilder().setOidc(provider.settings()).addViewers("vera")
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("oidc:shop-devs")).build();
  }

  @AfterAll
  static void stop() throws IOException {
    if (provider != null) {
      provider.close();
      node.close();
    }
  }

  @BeforeEach
  void begin() throws IOException {
    config = Files.createTempDirectory(base, "docker");
    provider.user(ALICE, "shop-devs");
    provider.setDialect(Dialect.STANDARD);
    apply(policy);
  }

  private static String file(String name) {
    return authority.file(name).toString();
  }

  private static void apply(AccessPolicy wanted) {
    AccessGrpc.newBlockingStub(node.manager()).applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(wanted).build());
  }

  private static void removePolicy() {
    AccessGrpc.newBlockingStub(node.manager()).removePolicy(RemovePolicyRequest.getDefaultInstance());
  }

  private static OutboundClient.Response anonymous(String path) throws IOException {
    try (OutboundClient client = new OutboundClient(Files.readString(authority.file("ca.pem")))) {
      return client.get("https://" + address + path);
    }
  }

  private Function<String, Channel> connector() {
    return new Destination(environment())::connect;
  }

  private Function<String, String> environment() {
    return Map.of("DOCKER_CONFIG", config.toString())::get;
  }

  /** Runs a command in this process, where its pauses take no time. */
  private CommandResult swarmctl(String command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code = SwarmctlMain.program(new CommandContext(InputStream.nullInputStream(), new PrintStream(out), new PrintStream(err),
        environment(), connector(), Instant::now, System::nanoTime, pauses::add)).run(command.split(" "));
    return new CommandResult(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  private CommandResult login() {
    return swarmctl("login " + address + " --context work --tlscacert " + file("ca.pem"));
  }

  private CommandResult docker(String command) {
    return DockerDrivenNode.run(List.of("docker", "--config", config.toString(), "--context", "work"), "", command.split(" "));
  }

  private Path saved(String name) throws IOException {
    try (Stream<Path> files = Files.walk(config)) {
      return files.filter(path -> path.endsWith(name)).findFirst().orElseThrow();
    }
  }

  private void save(UserCA signer, User.Builder user, Instant at) throws IOException {
    KeyPair key = PrivateKeys.generate();
    Files.write(saved("key.pem"), PrivateKeys.toSec1(key).encode());
    Files.writeString(saved("cert.pem"),
        UserAuthority.issue(signer, CertificateRequest.parse(CertificateRequest.create(key)), user.build(), at).getCertificate());
  }

  private UserCA ofBackup() throws IOException {
    UnlockKey key = UnlockKey.generate(new SecureRandom());
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BackupGrpc.newBlockingStub(node.manager()).takeBackup(TakeBackupRequest.newBuilder().setRestoreKey(key.text()).build())
        .forEachRemaining(part -> bytes.writeBytes(part.getData().toByteArray()));
    return BackupFile.read(Files.write(config.resolve("backup"), bytes.toByteArray()), key).objects().stream()
        .flatMap(stored -> stored.object() instanceof Cluster cluster ? Stream.of(cluster.getUserCa()) : Stream.empty())
        .findFirst().orElseThrow();
  }

  @Test
  void aMemberLogsInAndDeploys() throws Exception {
    provider.failWith("authorization_pending", "slow_down");
    CommandResult login = login();
    assertThat(login.orFail()).contains("Logged in as " + ALICE, "docker context use work");
    assertThat(login.err()).contains(provider.issuer() + "/activate", FakeProvider.USER_CODE);
    assertThat(pauses).extracting(Duration::toSeconds).containsExactly(1L, 1L, 6L);
    assertThat(Files.getPosixFilePermissions(saved("key.pem"))).isEqualTo(PosixFilePermissions.fromString("rw-------"));

    Path stack = Files.writeString(config.resolve("stack.yml"), "services: {web: {image: 'web:1'}}");
    node.output("service", "create", "-d", "--no-resolve-image", "--name", "pay_web", "pay:1");
    swarmctl("--context work stack deploy -d -c " + stack + " shop").orFail();
    assertThat(docker("service ls --format {{.Name}}").orFail()).isEqualTo("shop_web");
    assertThat(swarmctl("--host " + address + " service ls").orFail()).contains("shop_web").doesNotContain("pay_web");
    assertThat(swarmctl("--host " + address + " service create --name pay_x --image x --host a:192.0.2.1").errorMessage())
        .contains("may not");
    assertThat(swarmctl("--context work cluster unlock-key").errorMessage()).contains("admins");
    assertThat(swarmctl("-H unix://" + node.socket() + " service ls").orFail()).contains("shop_web", "pay_web");
    await().untilAsserted(() -> assertThat(swarmctl("-H unix://" + node.socket() + " audit --user " + ALICE).orFail())
        .contains("swarmctl login", "shop_web"));
    assertThat(swarmctl("-H unix://" + node.socket() + " audit --user swarmd --format json").orFail())
        .as("the first login makes the users' CA").contains("IssueUserCertificate");

    assertThat(swarmctl("logout " + address).orFail()).contains("Logged out");
    assertThat(docker("service ls").errorMessage()).contains("run 'swarmctl login'");
    assertThat(swarmctl("--context work service ls").errorMessage()).contains("run 'swarmctl login'");
  }

  @Test
  void failedLoginsReportReasonAndWriteNothing() throws Exception {
    assertThat(swarmctl("login " + address).errorMessage()).contains("not trusted", "--tlscacert");
    provider.failWith("access_denied", "expired_token");
    assertThat(login().errorMessage()).contains("the login was denied");
    assertThat(login().errorMessage()).contains("the code expired");
    provider.user("mallory@example.org", "guests");
    assertThat(login().errorMessage()).contains("user mallory@example.org has no role", "oidc:guests");
    String audit = "-H unix://" + node.socket() + " audit --user ";
    await().untilAsserted(() -> assertThat(swarmctl(audit + "mallory@example.org").orFail()).contains("refused", "has no role"));
    assertThat(swarmctl(audit + "root").orFail()).doesNotContain("has no role");
    assertThat(anonymous("/services").status()).isEqualTo(401);
    apply(policy.toBuilder().clearOidc().clearTeams().build());
    await().untilAsserted(() -> assertThat(login().errorMessage()).contains("offers no login"));
    assertThat(config).isEmptyDirectory();
  }

  @Test
  @Tag("teams-29")
  void userCertificateIsNotAManagerCertificate() throws Exception {
    provider.user("#swarm-manager", Stream.concat(Stream.of("swarm-manager", "shop-devs"),
        IntStream.range(0, 1500).mapToObj(number -> "one-of-many-groups-" + number)).toArray(String[]::new));
    assertThat(login().orFail()).contains("Logged in as #swarm-manager");
    List<X509Certificate> issued = CertificateChain.parse(Files.readAllBytes(saved("cert.pem")));
    assertThat(issued.getFirst().getSubjectX500Principal().getName()).endsWith("swarm-manager,OU=oidc:shop-devs");
    assertThat(issued.getFirst().getNotAfter()).isCloseTo(Instant.now().plus(Duration.ofHours(12)), 60_000);

    save(ofBackup(), User.newBuilder().setName("vera").addGroups("swarm-manager"), Instant.now());
    assertThat(docker("swarm join-token manager").errorMessage()).contains("user vera may not");
    List<X509Certificate> chain = CertificateChain.parse(Files.readAllBytes(saved("cert.pem")));
    List<X509Certificate> ofNodes = CertificateChain.parse(ControlGrpc.newBlockingStub(node.manager())
        .listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0).getRootCa().getCaCert().toByteArray());
    assertThatThrownBy(() -> CertificateChain.verify(chain, ofNodes, Instant.now())).isInstanceOf(IdentityException.class);
  }

  @Test
  @Tag("teams-30")
  void aLoginRenewsAnExpiredCertificate() throws Exception {
    login().orFail();
    User.Builder alice = User.newBuilder().setName(ALICE).addGroups("oidc:shop-devs");
    save(UserAuthority.create(Instant.now()), alice, Instant.now());
    assertThat(docker("service ls").errorMessage()).contains("your login is from another swarm");
    save(ofBackup(), alice, Instant.now().minus(Duration.ofHours(12).plusSeconds(2)));
    assertThat(docker("service ls").errorMessage()).contains("your login expired at", "run 'swarmctl login'");
    assertThat(swarmctl("--context work service ls").errorMessage()).contains("your login expired at");
    docker("context use work").orFail();
    swarmctl("login").orFail();
    docker("service ls").orFail();
  }

  /** More than the server allows at once, so that a stream that is never freed would show. */
  @Test
  void oneConnectionCarriesManyCallsOfItsUser() throws Exception {
    login().orFail();
    AccessGrpc.AccessBlockingStub access = AccessGrpc.newBlockingStub(connector().apply("docker-context:work"));
    Callable<String> user = () -> access.getRights(GetRightsRequest.getDefaultInstance()).getUser().getName();

    try (ExecutorService threads = Executors.newFixedThreadPool(100)) {
      for (Future<String> name : threads.invokeAll(Collections.nCopies(1100, user))) {
        assertThat(name.get()).isEqualTo(ALICE);
      }
    }
  }

  @Test
  void openStreamsEndWithTheLogin() throws Exception {
    login().orFail();
    UserCA signer = ofBackup();
    save(signer, User.newBuilder().setName(ALICE).addGroups("oidc:shop-devs"),
        Instant.now().minus(Duration.ofHours(12)).plusSeconds(12));
    Iterator<WatchMessage> open = WatchGrpc.newBlockingStub(connector().apply("docker-context:work")).watch(watchOf("config"));
    open.next();
    assertThatThrownBy(open::next).isInstanceOf(StatusRuntimeException.class);
    assertThat(Instant.now()).isAfterOrEqualTo(
        CertificateChain.parse(Files.readAllBytes(saved("cert.pem"))).getFirst().getNotAfter().toInstant().minusSeconds(1));
  }

  @Test
  void aLoginEndsWithItsProvider() throws Exception {
    login().orFail();
    Iterator<WatchMessage> open = WatchGrpc.newBlockingStub(connector().apply("docker-context:work")).watch(watchOf("config"));
    open.next();
    apply(policy.toBuilder().clearOidc().clearTeams().addAdmins("*").build());
    assertThatThrownBy(open::next).isInstanceOf(StatusRuntimeException.class);
    assertThat(docker("service ls").errorMessage()).contains("your login is no longer valid");
    removePolicy();
    assertThat(docker("swarm join-token manager").errorMessage()).contains("your login is no longer valid");
    assertThat(swarmctl("--context work node ls").errorMessage()).contains("your login is no longer valid");
    apply(policy);
    assertThat(docker("service ls").errorMessage()).contains("from before its login provider changed");
  }

  @Test
  void aRevocationEndsALoginWithoutRefreshToken() throws Exception {
    String revoke = "-H unix://" + node.socket() + " access revoke ";
    provider.user("carol@example.org", "shop-devs");
    login().orFail();
    Iterator<WatchMessage> open = WatchGrpc.newBlockingStub(connector().apply("docker-context:work")).watch(watchOf("config"));
    open.next();
    assertThat(swarmctl(revoke + "carol").orFail()).doesNotContain("All logins");
    docker("service ls").orFail();
    assertThat(swarmctl(revoke + "carol@example.org").err()).contains("no login of carol@example.org was being renewed");
    assertThatThrownBy(open::next).isInstanceOf(StatusRuntimeException.class);
    assertThat(docker("service ls").errorMessage()).contains("an admin has ended your login");
    login().orFail();
    docker("service ls").orFail();
    assertThat(swarmctl(revoke + "x".repeat(257)).errorMessage()).contains("the user must have 1 to 256 characters");
    removePolicy();
    assertThat(swarmctl(revoke + ALICE).errorMessage()).contains("this swarm has no logins");
  }

  @Test
  void anAdminWhoRemovesHerOwnRoleGetsTheResponse() throws Exception {
    apply(policy.toBuilder().addAdmins(ALICE).build());
    login().orFail();
    AccessGrpc.AccessBlockingStub alice = AccessGrpc.newBlockingStub(connector().apply("docker-context:work"));
    ApplyPolicyRequest request = ApplyPolicyRequest.newBuilder().setPolicy(policy).build();
    alice.getRights(GetRightsRequest.getDefaultInstance());
    assertThat(alice.applyPolicy(request).getUnconfirmedManagersList()).isEmpty();
    assertThatThrownBy(() -> alice.applyPolicy(request)).hasMessageContaining("that is for admins");
  }

  private static WatchRequest watchOf(String kind) {
    return WatchRequest.newBuilder().setIncludeOldObject(true)
        .addEntries(WatchRequest.WatchEntry.newBuilder().setKind(kind).setAction(WatchActionKind.WATCH_ACTION_UPDATE)).build();
  }

  @Test
  void onlyBackupsHaveTheUsersCa() throws Exception {
    apply(policy.toBuilder().setOidc(provider.settings().toBuilder().setNameClaim("sub")).build());
    try (Context.CancellableContext watching = Context.current().withCancellation()) {
      Iterator<WatchMessage> changes = watching.call(() -> WatchGrpc.newBlockingStub(node.manager()).watch(watchOf("cluster")));
      changes.next();
      login().orFail();
      assertThat(changes.next().toString()).contains("root_ca").doesNotContain("user_ca");
    }
    assertThat(ControlGrpc.newBlockingStub(node.manager()).listClusters(ListClustersRequest.getDefaultInstance()).toString())
        .doesNotContain("user_ca");
    assertThat(ofBackup().getKey().toStringUtf8()).contains("PRIVATE KEY");
  }

  @Test
  void swarmctlUsesDockerCertificates() throws Exception {
    authority.issue("vera", "extendedKeyUsage=clientAuth");
    authority.openssl("rsa", "-in", "vera-key.pem", "-traditional", "-out", config.resolve("key.pem").toString());
    Files.copy(authority.file("vera.pem"), config.resolve("cert.pem"));
    Files.copy(authority.file("ca.pem"), config.resolve("ca.pem"));
    assertThat(swarmctl("node ls --host tcp://" + address).orFail()).contains("alpha");
    assertThat(swarmctl("node drain alpha --host tcp://" + address).errorMessage()).contains("vera");
  }

  @ParameterizedTest
  @CsvSource({"Google, GOOGLE", "Microsoft Entra, ENTRA", "Okta, OKTA", "GitLab, GITLAB", "Authentik, AUTHENTIK",
      "Keycloak, STANDARD", "Dex, STANDARD"})
  void theRecipeOfTheManualWorks(String name, Dialect dialect) throws IOException {
    String section = Files.readString(Checkout.file("docs/operate/login.md")).split("### " + name + "\n", 2)[1];
    String recipe = section.split("```(yaml)?\n", 3)[1].replaceFirst("issuer: .*", "issuer: " + provider.issuer())
        .replace("https://gitlab.com", provider.issuer()).replaceFirst("client_id: .*", "client_id: " + FakeProvider.CLIENT_ID);
    String member = dialect == Dialect.GOOGLE ? ALICE : "oidc:shop-devs";
    Path file = Files.writeString(config.resolve("policy.yml"),
        recipe + "teams: {shop: {stacks: [shop], members: ['" + member + "']}}\n");
    provider.setDialect(dialect);
    swarmctl("-H unix://" + node.socket() + " access apply " + file).orFail();

    CommandResult login = login();

    assertThat(login.orFail()).contains("Logged in as " + ALICE);
    assertThat(login.err()).contains("Open " + provider.issuer() + "/activate");
  }

  @Test
  void aRegistryLoginNeverGoesInClearToAPortWithTls() throws Exception {
    login().orFail();
    Function<String, String> withHost = Map.of("DOCKER_CONFIG", config.toString(), "DOCKER_HOST", "tcp://" + address)::get;
    String answer = new ApiEndpoint(DockerHost.current(withHost), withHost)
        .get(HttpHead.simpleGet("/distribution/app:1/json"), Waits.WAIT_TIMEOUT);
    assertThat(answer).as("the answer to a member, who is known by TLS only").contains("cannot query a registry for app:1");
    assertThat(docker("login -u ci -p hush registry.example").errorMessage()).doesNotContain("may not call");
    assertThat(docker("ps").errorMessage()).contains("'docker service ps' lists tasks");
    assertThat(swarmctl("--context work cluster join-token worker").errorMessage()).contains("that is for admins");
  }

  @Test
  void aMembersVolumeGetsAHome() throws Exception {
    login().orFail();
    Path stack = Files.writeString(config.resolve("kept.yml"), """
        services: {kept: {image: 'a:1', volumes: ['data:/data', /own], networks: [side], deploy: {replicas: 0}}}
        volumes: {data: {}}
        networks: {side: {}}
        """);
    assertThat(swarmctl("--context work stack deploy -d --resolve-image never -c " + stack + " shop").orFail())
        .contains("Keeping volume shop_data on the node of its first task");
    assertThat(swarmctl("--context work volume ls").orFail()).containsPattern("shop_data +shop_kept");
    swarmctl("--context work service rm shop_kept").orFail();
    swarmctl("--context work network rm shop_side").orFail();
    assertThat(swarmctl("--context work volume forget --force shop_data").orFail()).contains("is forgotten");
  }

  @Test
  void rejectedDeployChangesNothing() throws Exception {
    login().orFail();
    Path stack = Files.writeString(config.resolve("stack.yml"), """
        services:
          a: {image: 'a:1', volumes: ['/srv/site:/site'], networks: [own]}
          b: {image: 'b:1', ports: ['80:80'], networks: [own]}
        networks: {own: {}}
        """);
    assertThat(swarmctl("--context work stack deploy -d -c " + stack + " shop").errorMessage())
        .contains("stack.yml:2: services.a.volumes is rejected: team shop may not mount",
            "stack.yml:3: services.b is rejected: team shop may not publish").doesNotContain("copy");
    assertThat(node.output("network", "ls")).doesNotContain("shop_own");
  }
}
