package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.AccessToken;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The docker command line under an access policy. The tests share one daemon, and leave its policy and services as they were. */
@Timeout(180)
@Tag("longer")
class DockerWithPolicyTest {

  private static final String TOKEN = "a-token-of-this-test";
  private static final String REJECTED = "Error response from daemon: ";

  private static Path base;
  private static OpensslAuthority authority;
  private static String port;
  private static DockerDrivenNode node;
  private static AccessPolicy policy;

  @BeforeAll
  static void start() throws Exception {
    base = LocalSwarm.temporaryDirectory();
    Files.setPosixFilePermissions(base, PosixFilePermissions.fromString("rwx--x--x"));
    authority = new OpensslAuthority(Files.createDirectory(base.resolve("ca")));
    authority.issue("server", "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth");
    for (String subject : List.of("/OU=staff/OU=shop/CN=alice", "/CN=vera", "/CN=dave", "/CN=erin")) {
      String name = subject.replaceFirst(".*=", "");
      authority.openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", subject,
          "-CA", "ca.pem", "-CAkey", "ca-key.pem", "-keyout", name + "-key.pem", "-out", name + ".pem");
    }
    port = "tcp://127.0.0.1:" + Ports.free();
    List<String> flags = new ArrayList<>(List.of("--listen-engine-api", port, "--tlsverify", "--tlscacert", file("ca.pem"),
        "--tlscert", file("server.pem"), "--tlskey", file("server-key.pem"),
        "--listen-engine-api", "unix://" + base.resolve("view.sock") + ",role=viewer",
        "--listen-engine-api", "unix://" + base.resolve("shop.sock") + ",team=shop"));
    flags.addAll(isRoot() ? List.of("--engine-api-group", "daemon") : List.of());
    node = new DockerDrivenNode(base, "alpha", flags.toArray(String[]::new)).createSwarm();
    node.output("stack", "deploy", "-c", stack("pay:1"), "pay");
    String digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(StandardCharsets.UTF_8)));
    policy = AccessPolicy.newBuilder().addAdmins("erin").addOperators("dave").addViewers("vera")
        .addTokens(AccessToken.newBuilder().setName("ci").setSha256(digest))
        .addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("ou:shop").addMembers("token:ci")
            .addMembers("group:nogroup"))
        .addTeams(Team.newBuilder().setName("pay").addStacks("pay").addMembers("bob")).build();
    apply(node, policy);
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  private static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  private static String file(String name) {
    return authority.file(name).toString();
  }

  private static String stack(String image) throws IOException {
    return Files.writeString(base.resolve("stack.yml"), """
        version: "3.8"
        services:
          web:
            image: %s
            environment: [PASSWORD=hidden]
            secrets: [pw]
            deploy: {labels: {traefik.enable: "true"}, update_config: {monitor: 1ms}}
        secrets:
          pw: {file: %s}
        """.formatted(image, Files.writeString(base.resolve("pw"), "pw"))).toString();
  }

  private static void apply(DockerDrivenNode manager, AccessPolicy wanted) {
    AccessGrpc.newBlockingStub(manager.manager()).applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(wanted).build());
  }

  private static List<String> client(String program, String user) {
    return List.of(program, "-H", port, "--tlsverify", "--tlscacert", file("ca.pem"), "--tlscert", file(user + ".pem"),
        "--tlskey", file(user + "-key.pem"));
  }

  private static CommandResult as(String user, String command) {
    return run(client("docker", user), command);
  }

  private static CommandResult run(List<String> client, String command) {
    return DockerDrivenNode.run(client, "", command.split(" "));
  }

  /** As a user of the machine. Its process has the group of the socket, so its own group has to be looked up. */
  private static CommandResult onMachine(String user, DockerDrivenNode at, String command) {
    Tools.need("setpriv");
    assumeTrue(isRoot(), "needs root");
    return run(List.of("setpriv", "--reuid", user, "--regid", "daemon", "--clear-groups", "docker", "--config", "/nonexistent",
        "-H", "unix://" + at.socket()), command);
  }

  private static CommandResult withToken(String token, String command, String... flags) throws IOException {
    Path config = Files.createDirectories(base.resolve("config"));
    Files.writeString(config.resolve("config.json"), "{\"HttpHeaders\": {\"Authorization\": \"Bearer " + token + "\"}}");
    List<String> client = new ArrayList<>(List.of("docker", "--config", config.toString(), "-H", port));
    client.addAll(List.of(flags));
    return run(client, command);
  }

  private static InputStream send(String socket, String call, String body) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(base.resolve(socket)));
    channel.write(ByteBuffer.wrap((call + " HTTP/1.1\r\nHost: d\r\nConnection: close\r\nContent-Type: application/json\r\n"
        + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8)));
    return Channels.newInputStream(channel);
  }

  private static String exchange(String socket, String call, String body) throws IOException {
    try (InputStream answer = send(socket, call, body)) {
      return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String container(String service) {
    return service + ".1." + await().until(() -> node.output("service", "ps", "-q", "--no-trunc", "-f", "desired-state=running",
        service), id -> !id.isEmpty());
  }

  /** Debian's own is in /usr/bin, and a newer one comes first in the PATH. */
  @Test
  @Tag("teams-3")
  void memberRunsHerStackWithAnOlderDocker() throws IOException {
    if (Files.notExists(Path.of("/usr/bin/docker"))
        || run(List.of("/usr/bin/docker"), "--version").equals(run(List.of("docker"), "--version"))) {
      abort("needs a second version of docker");
    }
    runsHerStack("/usr/bin/docker");
  }

  private static void runsHerStack(String program) throws IOException {
    List<String> alice = client(program, "alice");
    run(alice, "stack deploy -c " + stack("shop:1") + " shop").orFail();
    run(alice, "service scale -d shop_web=2").orFail();
    run(alice, "service update -d --image shop:2 shop_web").orFail();
    run(alice, "service rollback -d shop_web").orFail();
    assertThat(run(alice, "inspect shop_web").orFail()).contains("PASSWORD=hidden", "\"Replicas\": 2");
    assertThat(run(alice, "service ls --format {{.Name}},{{.Image}}").orFail()).isEqualTo("shop_web,shop:1");
    run(alice, "stack rm shop").orFail();
  }

  @Test
  @Tag("teams-3")
  @Tag("teams-4")
  @Tag("teams-20")
  @Tag("teams-21")
  void memberRunsHerStackAndSeesNothingElse() throws IOException {
    runsHerStack("docker");
    assertThat(node.output("service", "ls", "--format", "{{.Name}}")).isEqualTo("pay_web");
    assertThat(as("alice", "network ls").orFail()).doesNotContain("pay_");
    assertThat(as("vera", "ps").errorMessage()).as("only the socket for viewers shows a node's containers")
        .contains("for admins");
    assertThat(as("alice", "events --since 600s --until 0s").orFail()).contains("service create", "shop_pw")
        .doesNotContainPattern("\\b(pay|alpha)(\\b|_)");
    assertThat(as("vera", "events --since 600s --until 0s").orFail()).contains("shop_web", "pay_web");
    assertThat(as("vera", "service inspect pay_web").orFail()).contains("pay:1").doesNotContain("hidden");
  }

  @Test
  @Tag("teams-5")
  @Tag("teams-6")
  @Tag("teams-17")
  void stackOfAnotherTeamIsOutOfReach() throws IOException {
    assertThat(as("alice", "service rm pay_web").errorMessage()).containsPattern("not found|No such service");
    assertThat(as("vera", "service rm pay_web").errorMessage())
        .isEqualTo(REJECTED + "user vera may not call DELETE /services/pay_web: that is for members of teams");
    assertThat(as("alice", "stack deploy -c " + stack("shop:1") + " pay").errorMessage()).contains("failed to create", "shop")
        .doesNotContain("rpc error");
    String task = container("pay_web");
    assertThat(as("alice", "exec " + task + " id").errorMessage()).contains("No such container");
    assertThat(as("alice", "cp " + task + ":/run/secrets/pw -").errorMessage())
        .containsPattern("No such container|Could not find");
    assertThat(as("alice", "service logs pay_web").errorMessage()).contains("no such task or service");
    assertThat(exchange("shop.sock", "POST /exec/0123." + task.replaceFirst(".*\\.", "") + "/start", "{}"))
        .startsWith("HTTP/1.1 40");
    assertThat(node.output("service", "ls", "--format", "{{.Image}}", "-f", "name=pay")).isEqualTo("pay:1");
  }

  @Test
  @Tag("teams-18")
  void machineIsForAdmins() throws IOException {
    CommandResult run = as("alice", "run busybox");
    assertThat(run.exitCode()).isEqualTo(125);
    assertThat(run.err()).contains("user alice may not call POST /containers/create: that is for admins");
    assertThat(as("erin", "run busybox").errorMessage()).contains("no Docker Engine answers");
    for (String call : List.of("GET /containers/json", "GET /images/json", "POST /build", "POST /session", "POST /swarm/leave",
        "POST /networks/prune", "POST /networks/shop_x/connect", "POST /containers/shop_x/kill", "GET /system/df",
        "GET /distribution/../containers/x/json", "GET /distribution/%2e%2e/containers/x/json", "POST /volumes/create",
        "POST /networks/create", "POST /nodes/alpha/update", "GET /unknown")) {
      assertThat(exchange("shop.sock", call, "{\"Name\":\"shop_x\"}")).as(call).startsWith("HTTP/1.1 403")
          .contains("{\"message\":");
    }
    assertThat(exchange("shop.sock", "GET /info", "")).contains("\"ControlAvailable\":true", "\"Error\":\"\"")
        .doesNotContain(base.toString(), "SWMTKN");
  }

  @Test
  void memberRunsNoPrivilegedCommand() throws IOException {
    node.output("service", "create", "-d", "--name", "shop_job", "shop:1");
    try {
      assertThat(exchange("shop.sock", "POST /containers/" + container("shop_job") + "/exec",
          "{\"privileged\":true,\"Cmd\":[\"id\"]}"))
          .startsWith("HTTP/1.1 403").contains("may not run a command with --privileged");
    } finally {
      node.output("service", "rm", "shop_job");
    }
  }

  @Test
  @Tag("teams-19")
  void joinTokensAreForAdmins() {
    for (String user : List.of("alice", "vera", "dave")) {
      assertThat(as(user, "swarm join-token -q worker").errorMessage())
          .isEqualTo(REJECTED + "user " + user + " may not call GET /swarm: that is for admins");
    }
    assertThat(as("erin", "swarm join-token -q worker").orFail()).startsWith("SWMTKN");
    as("dave", "node update --label-add by=dave alpha").orFail();
  }

  @Test
  @Tag("teams-28")
  void removedMemberLosesHerNextCallAndHerStreams() throws IOException {
    as("alice", "service ls").orFail();
    try (InputStream events = send("shop.sock", "GET /events", "")) {
      assertThat(new String(events.readNBytes(12), StandardCharsets.UTF_8)).isEqualTo("HTTP/1.1 200");
      apply(node, policy.toBuilder().removeTeams(0).clearTokens().build());
      assertThat(as("alice", "service ls").errorMessage())
          .isEqualTo(REJECTED + "user alice has no role in the access policy of this cluster");
      assertThat(new String(events.readAllBytes(), StandardCharsets.UTF_8)).as("the stream ends").doesNotContain("Actor");
    } finally {
      apply(node, policy);
    }
  }

  @Test
  void usersOfTheMachineHaveTheRightsOfAllTheirGroups() {
    assertThat(onMachine("nobody", node, "service ls -q").orFail()).isEmpty();
    assertThat(onMachine("nobody", node, "ps").errorMessage()).contains("user nobody may not call GET /containers/json");
    assertThat(onMachine("daemon", node, "service ls").errorMessage()).contains("user daemon has no role");
  }

  @Test
  @Tag("teams-31")
  void tokenReplacesACertificateButNotTls() throws IOException {
    String[] tls = {"--tlsverify", "--tlscacert", file("ca.pem")};
    await().untilAsserted(() -> assertThat(withToken(TOKEN, "ps", tls).errorMessage()).contains("token ci may not call"));
    assertThat(withToken(TOKEN, "service ls -q", tls).orFail()).isEmpty();
    assertThat(withToken("another", "service ls", tls).errorMessage())
        .isEqualTo(REJECTED + "the access policy has no such token");
    // Without TLS the port sends no HTTP response at all, unlike for a rejected token.
    assertThat(withToken(TOKEN, "service ls").errorMessage()).containsPattern("malformed HTTP response|EOF|reset by peer");
    assertThat(run(List.of("docker", "--config", "/nonexistent", "-H", port, "--tlsverify", "--tlscacert", file("ca.pem")),
        "service ls").errorMessage()).contains("needs a client certificate, or a token");
  }

  @Test
  @Tag("teams-1")
  @Tag("teams-35")
  void socketForViewersOnlyReadsWithAndWithoutAPolicy() throws IOException {
    viewerOnlyReads();
    AccessGrpc.newBlockingStub(node.manager()).removePolicy(RemovePolicyRequest.getDefaultInstance());
    try {
      viewerOnlyReads();
      assertThat(as("alice", "swarm join-token -q worker").orFail()).startsWith("SWMTKN");
      await().untilAsserted(() -> assertThat(exchange("shop.sock", "GET /services", "")).startsWith("HTTP/1.1 403"));
      await().untilAsserted(() -> assertThat(withToken(TOKEN, "service ls", "--tlsverify", "--tlscacert", file("ca.pem"))
          .errorMessage()).doesNotContain(REJECTED));
    } finally {
      apply(node, policy);
      await().until(() -> exchange("shop.sock", "GET /services", "").startsWith("HTTP/1.1 200"));
    }
  }

  /** Makes the calls of Traefik's provider for swarms, and of Portainer's agent. This node has no Engine. */
  private static void viewerOnlyReads() throws IOException {
    assertThat(exchange("view.sock", "GET /v1.24/services", "")).contains("pay_web", "traefik.enable").doesNotContain("hidden");
    for (String path : List.of("/_ping", "/version", "/info", "/networks?filters=%7B%22scope%22:%5B%22swarm%22%5D%7D", "/tasks",
        "/nodes", "/nodes/alpha", "/containers/json", "/images/json", "/volumes", "/events?since=1&until=2")) {
      assertThat(exchange("view.sock", "GET /v1.24" + path, "")).as(path).startsWith("HTTP/1.1 200")
          .doesNotContain("hidden", "SWMTKN");
    }
    for (String call : List.of("POST /services/create", "DELETE /services/pay_web", "GET /swarm", "GET /services/pay_web/logs")) {
      assertThat(exchange("view.sock", call, "")).as(call).startsWith("HTTP/1.1 403");
    }
  }

  @Test
  void limitedSocketIsNeverThatOfTasksAndIsWrittenExactly() {
    String flag = "--listen-engine-api";
    assertThat(Options.read(List.of(flag, "unix:///run/v.sock,role=viewer", flag, "unix:///run/a,b.sock")).engineApi.socket()
        .orElseThrow().path()).hasToString("/run/a,b.sock");
    for (String wrong : List.of("unix:///v,role=admin", "unix:///v,rol=viewer", "unix:///v,team=", "fd://,role=viewer",
        "tcp://h:1,role=viewer", "unix:///v,role=viewer,team=shop")) {
      assertThatThrownBy(() -> Options.read(List.of(flag, wrong)).check()).isInstanceOf(InvalidOption.class)
          .hasMessage(flag + ": " + wrong + " is neither unix:///PATH,role=viewer nor unix:///PATH,team=NAME");
    }
    assertThatThrownBy(() -> Options.read(List.of(flag, "unix:///v,role=viewer", flag, "unix:///v")).check())
        .hasMessageContaining("unix:///v is given twice");
  }

  @Test
  @Tag("soak")
  void workersAndLockedManagersServeOnlyRootUnderAPolicy() throws IOException {
    assumeTrue(isRoot(), "needs root");
    try (DockerDrivenNode manager = new DockerDrivenNode(base, "beta", "--engine-api-group", "daemon").createSwarm();
        DockerDrivenNode worker = new DockerDrivenNode(base, "gamma", "--engine-api-group", "daemon")) {
      worker.output("swarm", "join", "--token", manager.output("swarm", "join-token", "-q", "worker"), "--listen-addr",
          worker.address(), manager.address());
      onMachine("nobody", worker, "ps").orFail();
      apply(manager, policy);
      await().untilAsserted(() -> assertThat(onMachine("nobody", worker, "ps").err()).contains("only root may use"));
      worker.output("ps");
      AccessGrpc.newBlockingStub(manager.manager()).removePolicy(RemovePolicyRequest.getDefaultInstance());
      await().until(() -> onMachine("nobody", worker, "ps").exitCode() == 0);

      apply(manager, policy);
      manager.output("swarm", "update", "--autolock");
      String key = manager.output("swarm", "unlock-key", "-q");
      await().until(() -> Files.readString(base.resolve("beta/certificates/swarm-node.key")).contains("ENCRYPTED"));
      manager.stop();
      manager.start();
      assertThat(onMachine("nobody", manager, "swarm leave --force").errorMessage()).contains("only root may use");
      manager.dockerWithInput(key, "swarm", "unlock").orFail();
      await().until(() -> onMachine("nobody", manager, "service ls").exitCode() == 0);
    }
  }
}
