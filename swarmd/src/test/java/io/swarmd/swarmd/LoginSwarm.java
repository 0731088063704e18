package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;

import com.google.protobuf.util.JsonFormat;
import io.grpc.Channel;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.CheckLoginRequest;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.IssueUserCertificateRequest;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.LoginProvider;
import io.swarmd.api.v1.User;
import io.swarmd.http.OutboundClient;
import io.swarmd.http.oauth.ProviderClient;
import io.swarmd.http.oauth.Tokens;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.connection.ClientKeys;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Managers that serve the Docker API over TLS. The first one leads. */
final class LoginSwarm implements AutoCloseable {

  private final Path base = LocalSwarm.temporaryDirectory();
  private final OpensslAuthority authority = new OpensslAuthority(Files.createDirectory(base.resolve("ca")));
  private final List<DockerDrivenNode> managers = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();
  private final Set<Integer> stopped = new HashSet<>();

  LoginSwarm(int size) throws IOException {
    authority.issue("server", "subjectAltName=IP:127.0.0.1\nextendedKeyUsage=serverAuth");
    add().createSwarm();
    while (managers.size() < size) {
      DockerDrivenNode next = add();
      next.output("swarm", "join", "--token", manager(0).output("swarm", "join-token", "-q", "manager"), "--advertise-addr",
          next.address(), "--listen-addr", next.address(), manager(0).address());
    }
    await().until(() -> manager(0).output("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}").lines()
        .filter(line -> line.matches("Ready (Leader|Reachable)")).count() == size);
  }

  private DockerDrivenNode add() throws IOException {
    addresses.add("127.0.0.1:" + Ports.free());
    managers.add(new DockerDrivenNode(base, "m" + managers.size(), "--listen-engine-api", "tcp://" + addresses.getLast(),
        "--tlsverify", "--tlscacert", file("ca.pem"), "--tlscert", file("server.pem"), "--tlskey", file("server-key.pem")));
    return managers.getLast();
  }

  String file(String name) {
    return authority.file(name).toString();
  }

  DockerDrivenNode manager(int index) {
    return managers.get(index);
  }

  void stop(int index) {
    stopped.add(index);
    manager(index).stop();
  }

  Laptop laptop() throws IOException {
    return new Laptop(base);
  }

  /** The command that logs in at the last manager. */
  String login() {
    return "login " + addresses.getLast() + " --context work --tlscacert " + file("ca.pem");
  }

  /** Runs swarmctl as root on the last manager. */
  CommandResult admin(String command) throws IOException {
    return laptop().swarmctl("-H unix://" + managers.getLast().socket() + " " + command);
  }

  void apply(String policy) throws IOException {
    admin("access apply " + Files.writeString(base.resolve("access.yml"), policy)).orFail();
  }

  /** Waits until the provider has confirmed the laptop's login that many more times. Each time, it is valid for longer. */
  void awaitRenewals(Laptop laptop, int count) {
    User user = AccessGrpc.newBlockingStub(laptop.connect()).getRights(GetRightsRequest.getDefaultInstance()).getUser();
    Supplier<Duration> validFor = () -> WireTime.duration(LoginGrpc.newBlockingStub(managers.getLast().manager())
        .checkLogin(CheckLoginRequest.newBuilder().setUser(user).build()).getValidFor());
    for (int renewal = 0; renewal < count; renewal++) {
      AtomicReference<Duration> last = new AtomicReference<>(validFor.get());
      await().until(() -> last.getAndSet(validFor.get()).compareTo(last.get()) < 0);
    }
  }

  /** Serves the web UI of the last manager at a loopback URL. */
  WebUiLauncher serveWebUi(String page) throws IOException {
    Options options = Options.read(List.of("--listen-web", URI.create(page).getAuthority(), "--web-login"));
    WebUiLauncher web = WebUiLauncher.of(options);
    Channel manager = managers.getLast().manager();
    web.show(() -> Optional.of(manager), Optional::empty);
    return web;
  }

  /** Asks for a certificate with what a refresh token yields, as one who has kept that token would. */
  OutboundClient.Response logInWithRefreshToken(String tokenEndpoint, String refreshToken) throws Exception {
    Tokens tokens;
    try (ProviderClient client =
        new ProviderClient(LoginProvider.newBuilder().setClientId("swarm").setTokenEndpoint(tokenEndpoint).build())) {
      tokens = client.loginTokens(Map.of("grant_type", "refresh_token", "refresh_token", refreshToken));
    }
    try (OutboundClient client = OutboundClient.forManager(Files.readString(authority.file("ca.pem")))) {
      return client.post("https://" + addresses.getLast() + "/swarmd/login", "application/json",
          JsonFormat.printer().print(IssueUserCertificateRequest.newBuilder().setIdToken(tokens.idToken())
              .setAccessToken(tokens.accessToken()).setCsr(ClientKeys.create().request())));
    }
  }

  @Override
  public void close() {
    IntStream.range(0, managers.size()).filter(index -> !stopped.contains(index)).forEach(this::stop);
  }
}
