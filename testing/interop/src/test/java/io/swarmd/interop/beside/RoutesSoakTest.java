package io.swarmd.interop.beside;

import static io.swarmd.interop.beside.RoutedServices.PROCESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.beside.RoutedServices.Client;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes to processes while tasks, proxies, daemons and machines come and go. Each test has names of its own. */
@Tag("soak")
@Timeout(600)
@Needs({Tools.ROOT, "dockerd", "haproxy", "pebble", "curl", "openssl"})
@Execution(ExecutionMode.SAME_THREAD)
class RoutesSoakTest {

  private static final String PROXY = "swarmd-door";
  private static RoutedServices swarm;

  @BeforeAll
  static void start() throws IOException {
    swarm = new RoutedServices(3);
    swarm.startCa();
    swarm.create("calm", "calm.test", PROCESS);
    swarm.awaitResponse("https://calm.test", "version=1");
  }

  @AfterAll
  static void stop() throws IOException {
    swarm.close();
  }

  private static Task proxy() {
    return swarm.swarm().awaitRunning(PROXY, 1).getFirst();
  }

  private static long pid(Task task) {
    return task.getStatus().getContainer().getPid();
  }

  /** A gRPC server whose one call returns each message at once. */
  static final class Echo implements MethodDescriptor.Marshaller<InputStream> {

    public static void main(String[] arguments) throws IOException, InterruptedException {
      MethodDescriptor<InputStream, InputStream> call = MethodDescriptor.newBuilder(new Echo(), new Echo())
          .setFullMethodName("Echo/Each").setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
      Grpc.newServerBuilderForPort(80, InsecureServerCredentials.create()).addService(ServerServiceDefinition.builder("Echo")
          .addMethod(call, ServerCalls.asyncBidiStreamingCall(answers -> answers)).build()).build().start().awaitTermination();
    }

    @Override
    public InputStream stream(InputStream message) {
      return message;
    }

    @Override
    public InputStream parse(InputStream message) {
      try {
        return new ByteArrayInputStream(message.readAllBytes());
      } catch (IOException broken) {
        throw new IllegalStateException(broken);
      }
    }
  }

  @Test
  @Tag("routes-6")
  void streamsAndLargeUploadsPass() throws IOException {
    swarm.docker("service create -d --no-resolve-image --name grpc --network front " + PROCESS, "--label",
        "swarmd.route=grpc.test h2c", "host", Path.of(System.getProperty("java.home"), "bin/java").toString(), "-cp",
        System.getProperty("java.class.path"), Echo.class.getName());
    assertThat(swarm.get("https://calm.test/events", "-m", "2", "-N")).contains("data: first");
    assertThat(swarm.client.run("sh", "-c", "truncate -s 1G $0; curl -sk -T $0 https://calm.test/up", swarm.file("large")
        .toString())
        .text()).endsWith("length=" + (1 << 30));
    assertThat(swarm.node(1).machine().run("sh", "-c", "awk '/VmHWM/ { print $2 }' /proc/$(pgrep -nx haproxy)/status").orFail())
        .satisfies(kibibytes -> assertThat(Integer.parseInt(kibibytes)).isBetween(10 << 10, 100 << 10));

    Path calls = Files.writeString(swarm.file("calls"), "\0\0\0\0\3one\0\0\0\0\3two", StandardCharsets.US_ASCII);
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.get("https://grpc.test/Echo/Each", "-i", "-o", "-", "-H",
        "Content-Type: application/grpc", "-H", "TE: trailers", "--data-binary", "@" + calls))
        .contains("one", "two", "grpc-status: 0"));
    swarm.swarm().remove("grpc");
  }

  @Test
  @Tag("routes-8")
  @Tag("routes-9")
  void requestsWaitForATaskButNotForEver() throws IOException {
    swarm.create("late", "late.test", PROCESS + " -e LATE=2");
    try (Client load = swarm.load("late.test")) {
      swarm.update("late", "--env-add V=2");
      load.awaitVersion("2");
      assertThat(load.lost()).isEmpty();
    }
    swarm.docker("service scale -d late=0");
    swarm.awaitResponse("https://late.test", "status=503");
    assertThat(swarm.ctl("route ls")).contains("late.test: no task runs");
  }

  @Test
  @Tag("routes-10")
  void promotionAndRollbackMoveOpenConnections() throws IOException {
    swarm.create("green", "green.test", PROCESS + " --label swarmd.update=blue-green");
    try (Client load = swarm.load("green.test")) {
      swarm.docker("service update -d --no-resolve-image --env-add V=2 green");
      swarm.swarm().awaitRunning("green", 2);
      assertThat(swarm.get("https://green.test")).startsWith("version=1");
      await().atMost(Swarm.PATIENCE).ignoreExceptions().until(() -> swarm.ctl("service promote green") != null);
      load.awaitVersion("2");
      swarm.docker("service rollback -d green");
      load.awaitVersion("1");
      assertThat(load.lost()).isEmpty();
    }
  }

  @Test
  @Tag("routes-11")
  void lostMachineCostsOnlyItsOpenRequests() throws IOException {
    swarm.create("pair", "pair.test", "--replicas 2 --replicas-max-per-node 1 --constraint node.hostname!=m2");
    swarm.swarm().awaitRunning("pair", 2);
    try (Client load = swarm.load("pair.test")) {
      swarm.machines.lan().unplug(swarm.node(3).machine());
      await().atMost(Swarm.PATIENCE).until(() -> swarm.swarm().ready("m3").isEmpty());
      load.awaitVersion("1");
      assertThat(swarm.get("https://pair.test")).startsWith("version=1");
      assertThat(load.lost()).hasSizeLessThanOrEqualTo(4);
    } finally {
      swarm.machines.lan().plug(swarm.node(3).machine());
      swarm.machines.awaitReady();
      swarm.awaitResponse("https://calm.test", "version=1");
    }
  }

  @Test
  @Tag("routes-12")
  @Tag("routes-13")
  void proxyKeepsRunningWithoutDaemonOrLeader() throws IOException {
    Task before = proxy();
    try (Client load = swarm.load("calm.test"); Client talk = swarm.start(swarm.client, "talk", "calm.test")) {
      talk.awaitEcho();
      swarm.node(1).kill();
      swarm.node(3).stop();
      swarm.load("calm.test").close();
      swarm.node(3).start();
      swarm.node(1).start();
      swarm.machines.awaitReady();
      swarm.create("after", "after.test", PROCESS);
      swarm.awaitResponse("https://after.test", "version=1");
      talk.awaitEcho();
      assertThat(load.lost()).isEmpty();
    }
    assertThat(pid(proxy())).isEqualTo(pid(before));
  }

  @Test
  @Tag("routes-14")
  void newProxyGetsConnectionsOnceConfigured() throws IOException {
    try (Client load = swarm.load("calm.test")) {
      swarm.update(PROXY, "--force");
      swarm.load("calm.test").close();
      assertThat(load.lost()).isEmpty();
    }
    try (Client load = swarm.load("calm.test")) {
      swarm.node(1).machine().run("kill", "-9", Long.toString(pid(proxy()))).orFail();
      await().atMost(Swarm.PATIENCE).until(() -> !load.lost().isEmpty());
      load.awaitVersion("1");
      assertThat(load.lost()).noneMatch(line -> line.matches(".*(lost \\d|UNRECOGNIZED).*"));
    }
  }

  @Test
  @Tag("routes-15")
  @Tag("routes-16")
  @Tag("routes-17")
  @Tag("routes-30")
  void stackIsDeployedAndRemovedAlongsideOthers() throws IOException {
    try (Client load = swarm.load("calm.test"); Client talk = swarm.start(swarm.client, "talk", "calm.test")) {
      for (int round = 0; round < 2; round++) {
        swarm.docker("network create -d overlay --subnet 10.77.0.0/24 other");
        swarm.create("other", "other.example.com", PROCESS + " --network other");
        await().atMost(Swarm.PATIENCE).until(() ->
            swarm.curl("--cacert", swarm.file("root").toString(), "https://other.example.com").text().startsWith("version=1"));
        assertThat(passesTheProxy()).isFalse();
        swarm.swarm().remove("other");
        swarm.docker("network rm other");
      }
      talk.awaitEcho();
      assertThat(load.lost()).isEmpty();
    }
    assertThat(Files.readAllLines(swarm.file("pebble.log")))
        .filteredOn(line -> line.contains("validate w/ HTTP: http://other.example.com")).hasSizeBetween(1, 3);
    try (Stream<Path> files = Files.walk(swarm.node(3).state().resolve("worker"))) {
      assertThat(Stream.concat(files.filter(Files::isRegularFile), Stream.of(swarm.node(1).log())))
          .noneSatisfy(file -> assertThat(file).content(StandardCharsets.ISO_8859_1).contains("PRIVATE KEY"));
    }
  }

  /** Gives two tasks routes to each other by the proxy, and calls one from the other. */
  private static boolean passesTheProxy() {
    Task other = swarm.swarm().running("other").getFirst();
    Task calm = swarm.swarm().running("calm").getFirst();
    for (Task[] pair : new Task[][] {{other, calm}, {calm, other}}) {
      swarm.node(3).machine().run("nsenter", "-t", "" + pid(pair[0]), "-n", "ip", "route", "replace", address(pair[1], pair[1]),
          "via", address(proxy(), pair[0])).orFail();
    }
    return swarm.node(3).machine().run("nsenter", "-t", "" + pid(other), "-n", "curl", "-m", "2", address(calm, calm))
        .succeeded();
  }

  private static String address(Task task, Task inNetworkOf) {
    return task.getNetworksList().stream().filter(its -> its.getNetwork().getId()
        .equals(inNetworkOf.getNetworks(0).getNetwork().getId()))
        .findFirst().orElseThrow().getAddresses(0).replaceFirst("/.*", "");
  }

  @Test
  @Tag("routes-26")
  void wildcardIsProvenByTheHook() {
    swarm.create("wild", "*.wild.example.com", PROCESS);
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.ctl("route ls")).contains("--acme-dns-hook URL"));
    try (Client _ = swarm.start(swarm.node(1).machine(), "hook", swarm.machines.ipv4(swarm.client) + ":8055")) {
      swarm.ctl("cluster update default --acme-dns-hook http://127.0.0.1:8056");
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
        swarm.ctl("route retry *.wild.example.com");
        assertThat(swarm.curl("--cacert", swarm.file("root").toString(), "https://a.wild.example.com").text())
            .as(swarm.ctl("route ls")).startsWith("version=1");
      });
    }
  }

  @Test
  void wrongPortIsReportedUntilFixed() {
    swarm.create("deaf", "deaf.test:81", PROCESS);
    swarm.awaitStatus("deaf.test", "problem 1 of 1 tasks refuse port 81");
    swarm.docker("service update -d --no-resolve-image --label-add swarmd.route=deaf.test deaf");
    swarm.awaitResponse("https://deaf.test.", "version=1");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.ctl("route ls")).doesNotContain("deaf.test: "));
  }

  @Test
  void serviceAutoscalesOnRequests() {
    swarm.create("busy", "busy.test", PROCESS + " --label swarmd.scale.requests=1 --label swarmd.scale.max=3");
    try (Client _ = swarm.load("busy.test")) {
      await().atMost(Swarm.PATIENCE.multipliedBy(2)).until(() -> swarm.swarm().running("busy").size() == 3);
      assertThat(swarm.ctl("service status busy")).contains("requests");
    }
    swarm.swarm().remove("busy");
  }

  @Test
  void canaryIsRolledBackByTheProxiesCounts() throws IOException {
    swarm.create("bird", "bird.test", PROCESS + " --replicas 2 --label swarmd.canary=1 --label swarmd.canary.errors=route");
    swarm.swarm().awaitRunning("bird", 2);
    try (Client _ = swarm.load("bird.test")) {
      swarm.docker("service update -d --no-resolve-image --env-add V=bad bird");
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarm.swarm().service("bird").orElseThrow().getUpdateStatus()
          .getState()).isIn(UpdateState.ROLLBACK_STARTED, UpdateState.ROLLBACK_COMPLETED));
      assertThat(swarm.ctl("route ls --format wide")).containsPattern("bird.test .* [1-9]\\d*\\.\\d/s");
    }
  }

  @Test
  void canaryThatDropsHttp2PostsIsRolledBack() {
    swarm.create("drop", "drop.test", PROCESS + " --replicas 2 --label swarmd.canary=1 --label swarmd.canary.errors=route");
    swarm.awaitStatus("drop.test", "ok");
    swarm.docker("service update -d --no-resolve-image --env-add V=flaky drop");
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
      swarm.get("https://drop.test/[1-10]", "--http2", "-d", "x");
      assertThat(swarm.swarm().service("drop").orElseThrow().getUpdateStatus().getState())
          .isIn(UpdateState.ROLLBACK_STARTED, UpdateState.ROLLBACK_COMPLETED);
    });
  }

  @Test
  void updateIsNoProblemButAPortThatClosesIs() {
    swarm.create("shut", "shut.test", PROCESS + " --replicas 2");
    swarm.awaitStatus("shut.test", "ok");
    swarm.docker("service update -d --no-resolve-image --env-add LATE=4 shut");
    Set<String> seen = new HashSet<>();
    await().atMost(Swarm.PATIENCE).until(() -> {
      seen.add(swarm.status("shut.test"));
      return swarm.swarm().service("shut").orElseThrow().getUpdateStatus().getState() == UpdateState.COMPLETED;
    });
    assertThat(seen).isSubsetOf("ok", "unchecked");
    swarm.awaitStatus("shut.test", "ok");
    swarm.get("https://shut.test/close");
    swarm.awaitStatus("shut.test", "problem 1 of 2 tasks refuse port 80");
  }

  @Test
  void routeWhoseRequestsAllFailIsAProblem() {
    swarm.create("broken", "broken.test, old.test h2c", PROCESS + " -e V=bad");
    swarm.docker("service create -d --no-resolve-image --name tls --network front --label swarmd.route=tls.test " + PROCESS
        + " host openssl s_server -www -accept 80 -cert " + swarm.certificate("task", "DNS:tls.test"));
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> {
      swarm.get("https://{broken,tls}.test");
      assertThat(swarm.ctl("route ls")).contains("broken.test: all recent requests have failed", "1 of 1 tasks expect TLS");
      assertThat(swarm.status("old.test")).contains("remove h2c");
    });
  }

  @Test
  void portOfAnotherProgramIsReportedUntilFreed() {
    Machine worker = swarm.node(3).machine();
    Daemon other = worker.daemon(swarm.file("other.log"), List.of("python3", "-m", "http.server", "8080"));
    String url = "http://" + swarm.machines.ipv4(worker) + ":8080";
    try {
      swarm.awaitResponse(url, "status=200");
      swarm.ctl("cluster update default --route-ports 8080,443");
      swarm.awaitStatus("calm.test", "problem another program or container uses port 8080 on node m3");
      other.kill();
      swarm.awaitStatus("calm.test", "ok");
      swarm.awaitResponse(url, "No route has");
    } finally {
      swarm.ctl("cluster update default --route-ports 80,443");
      swarm.awaitResponse("http://calm.test", "status=308");
      swarm.awaitStatus("calm.test", "ok");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"swarmctl", "docker"})
  void stackDeployHandsRoutesOver(String client) throws IOException {
    String host = client + ".test";
    String other = "other." + host;
    deploy(client, Map.of("1", host));
    try (Client load = swarm.load(host)) {
      deploy(client, Map.of("0", host, "1", other));
      load.awaitVersion("0");
      deploy(client, Map.of("0", other, "1", host));
      load.awaitVersion("1");
      deploy(client, Map.of("2", host));
      load.awaitVersion("2");
      assertThat(load.lost()).isEmpty();
    }
    swarm.awaitResponse("http://" + other, "status=404");
    Path twice = swarm.stackFile(Map.of("2", host, "3", host));
    assertThatThrownBy(() -> swarm.ctl("stack deploy -d -c " + twice + " " + client)).hasMessageContaining(host + " already");
  }

  private static void deploy(String client, Map<String, String> routes) throws IOException {
    String line = "stack deploy --prune --resolve-image never -c " + swarm.stackFile(routes) + " " + client;
    var _ = client.equals("docker") ? swarm.docker(line) : swarm.ctl(line + " -d");
  }
}
