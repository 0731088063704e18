package io.swarmd.network.names;

import static io.swarmd.network.names.NetworkStateFixtures.network;
import static io.swarmd.network.names.NetworkStateFixtures.node;
import static io.swarmd.network.names.NetworkStateFixtures.overlay;
import static io.swarmd.network.names.NetworkStateFixtures.service;
import static io.swarmd.network.names.NetworkStateFixtures.task;
import static io.swarmd.network.names.NetworkStateFixtures.taskIn;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.names.NameServer.SavedNames;
import io.swarmd.network.names.outside.ResolvConf;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Runs real programs in real namespaces against the name server. */
@Tag("longer")
class NameServerTest {

  private static final Task TASK = taskIn("t", overlay("front", false));
  private static final ClusterNetworks SHOP = NetworkStateFixtures.of(Stream.concat(
      Stream.of(network("front"), node("n1", true),
          service("front", List.of("web"), "10.0.1.2"), task("front", "web", List.of("web.1"), "10.0.1.9/24"),
          service("front", List.of("db"))),
      IntStream.range(10, 210).mapToObj(i -> task("front", "db", List.of("db." + i), "10.0.1." + i + "/24")))
      .toArray(NetworkChange[]::new));

  private static final InetSocketAddress DNS = new InetSocketAddress("127.0.0.11", 53);

  @RegisterExtension
  private final Namespaces namespaces = Namespaces.withNftables();

  @TempDir private Path directory;

  private final Environment environment = new RealEnvironment();
  private OtherServer world;
  private NetworkNamespace namespace;
  private NameServer server;

  @BeforeEach
  void start() {
    world = OtherServer.start(Replies.of("192.0.2.7"));
    namespace = namespaces.create("task");
    namespace.change(List.of(), List.of( // the C library asks for no IPv4 addresses where there is none
        new LinkAddress("lo", IpAddress.parse("10.0.1.99").orElseThrow(), 32)));
    server = start(namespace);
  }

  private NameServer start(NetworkNamespace of) {
    NameServer started = silent();
    started.update(SHOP);
    started.attach(of, TASK);
    started.ready("t");
    return started;
  }

  private NameServer silent() {
    return new NameServer(environment, new ResolvConf(directory.resolve("none"), environment),
        () -> List.of(world.address()), new SavedNames(directory.resolve("memory")));
  }

  @AfterEach
  void stop() {
    server.close();
    namespace.close();
    world.close();
  }

  private Client client(NetworkNamespace in) throws IOException {
    return new Client(in, Files.write(directory.resolve("resolv.conf"), server.resolvConf(TASK)));
  }

  private static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, task -> Thread.ofVirtual().start(task));
  }

  @Test
  void listensOnDockerResolverAddress() throws IOException {
    Client client = client(namespace);

    assertThat(client.dig("web")).containsExactly("10.0.1.2");
    assertThat(client.dig("+tcp", "WEB")).containsExactly("10.0.1.2");
    assertThat(client.dig("-x", "10.0.1.9")).containsExactly("web.1.front.");
    assertThat(client.getent("ahostsv4", "web").output()).contains("10.0.1.2").contains("STREAM web");
    assertThat(client.getent("hosts", "10.0.1.9").output()).contains("web.1.front");
  }

  @Test
  void returnsAllOfManyAddresses() throws IOException {
    Client client = client(namespace);

    assertThat(client.dig("db")).hasSize(200);
    assertThat(client.getent("ahostsv4", "db").output().lines().filter(line -> line.contains("STREAM"))).hasSize(200);
    assertThat(client.digAll("+noedns", "+ignore", "db")).contains("flags: qr aa tc rd ra").contains("ANSWER: 30");
  }

  @Test
  void forwardsUnknownNames() throws IOException {
    assertThat(client(namespace).dig("example.com")).containsExactly("192.0.2.7");
    assertThat(client(namespace).dig("+tcp", "example.com")).containsExactly("192.0.2.7");
  }

  @Test
  void queriesCustomServersFromTaskNamespace() throws IOException {
    Task.Builder choosy = TASK.toBuilder().setId("choosy");
    choosy.getSpecBuilder().getContainerBuilder().getDnsConfigBuilder().addNameservers("127.0.0.11").addNameservers("127.0.0.5");
    InetSocketAddress address = new InetSocketAddress("127.0.0.5", 53);
    try (NetworkNamespace own = namespaces.create("own");
        OtherServer there = new OtherServer(own.datagram(address), own.listen(address),
            Replies.of("192.0.2.8"), Replies.of("192.0.2.8"))) {
      server.attach(own, choosy.build());
      assertThat(client(own).dig("example.com")).containsExactly("192.0.2.8");
      assertThat(there.distinctQuestions()).isEqualTo(1);
      server.detach("choosy");
    }
  }

  @Test
  void queryWaitsForVirtualIps() throws Exception {
    try (NetworkNamespace early = namespaces.create("early")) {
      server.attach(early, TASK.toBuilder().setId("early").build());
      Client client = client(early);
      assertThat(client.dig("tasks.web")).containsExactly("10.0.1.9");
      assertThat(client.digAll("web")).contains("SERVFAIL");
      // The C library times out after five seconds, so nothing slow may follow its query.
      early.filter("table ip seen { chain out { type filter hook output priority -300; udp dport 53 counter; }; }");
      CompletableFuture<Client.Outcome> answer = inBackground(() -> client.getent("hosts", "web"));
      await().until(() -> !early.listTable("ip", "seen").contains("\"packets\": 0"));
      assertThat(answer).isNotDone();
      server.ready("early");
      assertThat(answer.get().output()).contains("10.0.1.2");
      server.detach("early");
    }
  }

  @Test
  void querySurvivesRestartWithoutStandby() throws Exception {
    Tools.need("dig", "getent"); // on another thread that would not skip the test
    namespace.filter(
        "table ip seen { chain out { type filter hook output priority -300; udp dport 53 counter; tcp dport 53 counter; }; }");
    Client client = client(namespace);
    server.detach("t");
    server.close();

    // The C library times out after five seconds, so its query comes last.
    CompletableFuture<List<String>> byTcp = inBackground(() -> client.dig("+tcp", "web"));
    await().until(() -> namespace.listTable("ip", "seen").matches("(?s).*\"packets\": [1-9].*"));
    CompletableFuture<Client.Outcome> byUdp = inBackground(() -> client.getent("hosts", "web"));
    await().until(() -> !namespace.listTable("ip", "seen").contains("\"packets\": 0"));
    assertThat(byUdp).isNotDone();
    assertThat(byTcp).isNotDone();
    server = start(namespace);

    assertThat(byUdp.get().output()).contains("10.0.1.2");
    assertThat(byTcp.get()).containsExactly("10.0.1.2");
  }

  @Test
  void afterARestartNamesAreKnownWithoutAManager() throws IOException {
    server.detach("t"); // or the standby would answer
    server.close();
    server = silent();
    server.attach(namespace, TASK);
    assertThat(client(namespace).dig("web")).containsExactly("10.0.1.2");
  }

  @Test
  void takesPrecedenceOverEngineResolver() throws IOException {
    namespace.filter("""
        table ip engine {
          chain out { type nat hook output priority -100; ip daddr 127.0.0.11 udp dport 53 dnat to 127.0.0.11:9; }
        }
        """);
    assertThat(client(namespace).dig("web")).containsExactly("10.0.1.2");
  }

  @Test
  void preparesNamespaceForFutureTask() throws IOException {
    try (NetworkNamespace early = namespaces.create("early")) {
      server.prepare(early);
      server.attach(early, TASK.toBuilder().setId("late").build());
      server.ready("late");
      assertThat(client(early).dig("web")).containsExactly("10.0.1.2");
      server.detach("late");
    }
    try (NetworkNamespace unused = namespaces.create("unused")) {
      server.prepare(unused);
      server.abandon(unused);
      // The standby's process may be starting, and until then has copies of all sockets.
      await("the port is free").ignoreException(KernelException.class)
          .untilAsserted(() -> unused.listen(new InetSocketAddress("127.0.0.11", 61_053)).close());
    }
  }

  @Test
  void restoresRemovedRules() throws IOException {
    namespace.filter("delete table ip swarmd_dns");
    server.attach(namespace, TASK);
    assertThat(client(namespace).dig("web")).containsExactly("10.0.1.2");
  }

  @Test
  void skipsPortInUse() throws IOException {
    InetSocketAddress usual = new InetSocketAddress("127.0.0.11", 61_053);
    try (NetworkNamespace crowded = namespaces.create("crowded"); var taken = crowded.listen(usual)) {
      server.attach(crowded, TASK.toBuilder().setId("crowded").build());
      server.ready("crowded");
      assertThat(client(crowded).dig("web")).containsExactly("10.0.1.2");
      taken.close();
      server.detach("crowded");
      NameServer next = start(crowded);
      assertThat(crowded.listTable("ip", "swarmd_dns")).contains("61054").doesNotContain("61053");
      next.close();
    }
  }

  @Test
  void containersAreKnownByTheirAddressInTheNetwork() throws IOException {
    try (NetworkNamespace front = namespaces.create("front"); NetworkNamespace container = namespaces.create("container")) {
      front.addVeth("br0", container, "eth0", 1500);
      put(front, "br0", "10.0.1.1");
      put(container, "eth0", "10.0.1.99");
      List<IpAddress> gateways = Stream.of("10.0.1.1", "fd00:1::1").flatMap(text -> IpAddress.parse(text).stream()).toList();
      server.attachNetwork(front, "front", gateways.subList(0, 1));
      server.attachNetwork(front, "front", gateways);
      Client client = client(container);

      assertThat(client.dig("@10.0.1.1", "tasks.web")).containsExactly("10.0.1.9");
      assertThat(client.dig("@10.0.1.1", "+tcp", "example.com")).containsExactly("192.0.2.7");
      assertThat(client.digAll("@10.0.1.1", "web")).contains("SERVFAIL");
      server.attach(container, taskIn("db.99", overlay("front", false)));
      server.ready("db.99");
      assertThat(client.dig("@10.0.1.1", "web")).containsExactly("10.0.1.2");
      server.detachNetwork("front");
      assertThat(client.digAll("@10.0.1.1", "web")).contains("refused");
    }
  }

  private static void put(NetworkNamespace namespace, String link, String address) {
    namespace.change(List.of(), List.of(new Link(link, 0, Optional.empty(), Optional.empty()),
        new LinkAddress(link, IpAddress.parse(address).orElseThrow(), 24)));
  }

  @Test
  @Tag("data-plane-15")
  @Tag("containers-21")
  void queryFloodDoesNotAffectOtherTasks() throws IOException {
    try (OtherServer silent = OtherServer.start(question -> new byte[0]);
        NetworkNamespace flooding = namespaces.create("flooding");
        DatagramChannel flood = flooding.datagram(new InetSocketAddress("127.0.0.1", 0))) {
      server.attach(flooding, TASK.toBuilder().setId("flooding").build());
      world.close();
      world = silent;
      for (int i = 0; i < 20_000; i++) {
        flood.send(ByteBuffer.wrap(Message.newQuery(Record.newRecord(
            Name.fromConstantString("nobody" + i + ".example."), Type.A, DClass.IN)).toWire(512)), DNS);
      }
      await().until(() -> !silent.questions().isEmpty());
      assertThat(client(namespace).dig("web")).containsExactly("10.0.1.2");
      world = OtherServer.start(Replies.of("192.0.2.7"));
      assertThat(client(namespace).dig("example.com")).containsExactly("192.0.2.7");
    }
  }
}
