package io.swarmd.network.names;

import static io.swarmd.network.names.NetworkStateFixtures.endpoint;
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
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.http.Closeables;
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.names.NameServer.SavedNames;
import io.swarmd.network.names.outside.ResolvConf;
import io.swarmd.network.names.standby.Standby;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Runs the real standby process against real namespaces. */
@Needs({"setpriv", "dig"})
class StandbyTest {

  private static final Task TASK = taskIn("t", overlay("front", false));
  private static final ClusterNetworks SHOP = NetworkStateFixtures.of(Stream.concat(
      Stream.of(network("front"), network("back"), node("n1", true), node("n2", true),
          service("front", List.of("web", "Shop.example", "two\nlines"), "10.0.1.2", "fd00:1::2"),
          task("front", "web", List.of("web.1"), "10.0.1.8/24", "fd00:1::8/64"),
          endpoint("front", "web", "n2", true, List.of("web.2"), "10.0.1.9/24"),
          service("front", List.of("starting"), "10.0.1.3"), service("front", List.of("idle")), service("front", List.of("many")),
          service("back", List.of("db", "web"), "10.0.2.2")),
      IntStream.range(100, 200).mapToObj(i -> task("front", "many", List.of("many." + i), "10.0.1." + i + "/24")))
      .toArray(NetworkChange[]::new));

  private static final String QUERIES = """
      web  WEB AAAA  web MX  web TXT  web.front  web.back  shop.example  shop.example TXT  tasks.web +tcp  next.web  web.2
      web.2 AAAA  starting  idle  many  many +noedns  db  db.back  web\\032x  _80._tcp.tasks.web SRV  _80._tcp.idle SRV
      -x 10.0.1.2  -x fd00:1::8  -x 10.0.2.2  example.com  example.com +tcp  unknown""";

  private static final LinkAddress OWN_ADDRESS = new LinkAddress("lo", IpAddress.parse("10.0.1.99").orElseThrow(), 32);

  @RegisterExtension
  private final Namespaces namespaces = Namespaces.withNftables();

  @TempDir private Path directory;

  private final Environment environment = new RealEnvironment();
  private final OtherServer world = OtherServer.start(Replies.of("192.0.2.7"));
  private final List<NameServer> daemons = new ArrayList<>();
  private final List<Channel> channels = new ArrayList<>();
  private final List<ProcessHandle> earlierProcesses = ProcessHandle.current().children().toList();

  @AfterEach
  void stop() {
    daemons.forEach(NameServer::close);
    channels.forEach(Closeables::closeQuietly);
    world.close();
  }

  private NameServer daemon(ClusterNetworks state) {
    NameServer server = new NameServer(environment, new ResolvConf(directory.resolve("none"), environment),
        () -> List.of(world.address()), new SavedNames(directory.resolve("memory")));
    server.update(state);
    daemons.add(server);
    return server;
  }

  private Client client(String name) throws IOException {
    NetworkNamespace namespace = namespaces.create(name);
    namespace.change(List.of(), List.of(OWN_ADDRESS));
    return new Client(namespace, Files.writeString(directory.resolve(name), "nameserver 127.0.0.11\n"));
  }

  private Client attach(NameServer server, Task task) throws IOException {
    Client client = client(task.getId());
    server.attach(client.namespace(), task);
    server.ready(task.getId());
    return client;
  }

  private static Task startingTask() {
    Task.Builder task = taskIn("starting", overlay("front", false)).toBuilder().setServiceId("starting");
    task.getNetworksBuilder(0).addAddresses("10.0.1.99/24");
    task.getSpecBuilder().getContainerBuilder().getDnsConfigBuilder().addOptions("ndots:2");
    return task.build();
  }

  private static ClusterNetworks withoutSecondNode() {
    return SHOP.after(NetworksMessage.newBuilder().addChanges(node("n2", false)).build());
  }

  /** Returns the codes, flags and records of the responses to all queries. */
  private static List<List<String>> responses(Client client) {
    String output = client.digAll(("+nocmd +nostats " + QUERIES).split("\\s+")).replaceAll("id: [0-9]+", "");
    return Stream.of(output.split("Got answer")).map(response -> response.lines().sorted().toList()).toList();
  }

  /** Waits until this test has exactly one standby process. */
  private ProcessHandle standby() {
    return await().until(() -> ProcessHandle.current().children().filter(child -> !earlierProcesses.contains(child))
        .filter(child -> child.info().commandLine().orElse("").endsWith(StandbyServer.class.getName())).toList(),
        found -> found.size() == 1).getFirst();
  }

  private static String program(ProcessHandle process) {
    return process.info().command().orElse("");
  }

  /** Returns a standby for sockets that nobody reads. */
  private Standby unread(Duration timeout, Client client, Runnable awaitReading) throws IOException {
    QuerySockets sockets = Interception.listen(client.namespace(), OptionalInt.empty());
    channels.addAll(sockets.channels());
    Interception.redirect(client.namespace(), sockets);
    SavedNames names = new SavedNames(directory.resolve("memory"));
    names.save(SHOP);
    names.write();
    Standby standby = new Standby(environment, timeout, directory.resolve("memory"), List::of, _ -> true, awaitReading);
    standby.add(
        new Standby.ServedTask(TASK, client.namespace().path(), sockets.address(), sockets.packets(), sockets.connections()));
    return standby;
  }

  @Test
  void answersLikeTheDaemonWithoutPrivileges() throws IOException {
    NameServer server = daemon(SHOP);
    List<Client> clients = List.of(attach(server, startingTask()), attach(server, taskIn("internal", overlay("back", true))),
        attach(server, taskIn("both", overlay("front", false), overlay("back", true))));
    var expected = clients.stream().map(StandbyTest::responses).toList();
    await().until(() -> program(standby()).endsWith("/bash"));

    server.close();

    assertThat(clients.stream().map(StandbyTest::responses).toList()).isEqualTo(expected);
    assertThat(clients.getFirst().dig("starting", "db.back")).containsExactly("10.0.1.99", "192.0.2.7");
    assertThat(Files.readString(Path.of("/proc/" + standby().pid(), "status")))
        .contains("Uid:\t65534\t65534\t65534\t65534", "CapPrm:\t0000000000000000", "NoNewPrivs:\t1");
  }

  @Test
  void forwardsToTheTasksOwnServersAndIgnoresMalformedQueries() throws IOException {
    Task.Builder task = TASK.toBuilder();
    task.getSpecBuilder().getContainerBuilder().getDnsConfigBuilder().addNameservers("127.0.0.4").addNameservers("127.0.0.5");
    NameServer server = daemon(SHOP);
    Client client = attach(server, task.build());
    server.close();

    InetSocketAddress second = new InetSocketAddress("127.0.0.5", 53);
    NetworkNamespace namespace = client.namespace();
    try (DatagramChannel silent = namespace.datagram(new InetSocketAddress("127.0.0.4", 53));
        var _ = new OtherServer(namespace.datagram(second), namespace.listen(second), Replies.of("192.0.2.8"),
            Replies.of("192.0.2.8"))) {
      byte[] query = Message.newQuery(Record.newRecord(Name.fromConstantString("web."), Type.A, DClass.IN)).toWire();
      for (int length = 0; length < query.length; length++) {
        silent.send(ByteBuffer.wrap(Arrays.copyOf(query, length)), Interception.ENGINE);
      }
      assertThat(client.dig("a.example", "b.example", "c.example", "d.example", "e.example", "+tcp"))
          .as("more queries than prepared sockets").hasSize(5).containsOnly("192.0.2.8");
    }
  }

  @Test
  void answersWhatAFrozenDaemonLeavesUnreadUntilItContinues() throws IOException {
    Client client = client("t");
    CompletableFuture<Void> thawed = new CompletableFuture<>();
    try (var _ = unread(Duration.ofHours(1), client, thawed::join)) {
      assertThat(client.dig("tasks.web")).containsExactly("10.0.1.8", "10.0.1.9");
      assertThat(client.dig("+tcp", "web")).containsExactly("10.0.1.2");
      ProcessHandle server = standby();
      assertThat(program(server)).endsWith("/java");

      thawed.complete(null);

      await().until(() -> !server.isAlive() && program(standby()).endsWith("/bash"));
    }
  }

  @Test
  void stalledStandbyIsReplaced() throws IOException, InterruptedException {
    try (Standby standby = unread(Duration.ofSeconds(2), client("t"), () -> { })) {
      ProcessHandle stalled = standby();
      new ProcessBuilder("sh", "-c", "kill -STOP " + stalled.pid()).start().waitFor();

      await().until(() -> {
        standby.changed();
        return !stalled.isAlive();
      });
      assertThat(standby()).isNotEqualTo(stalled);
    }
  }

  @Test
  void exitsWhenTheNextDaemonHasTakenOver() throws IOException {
    NameServer first = daemon(SHOP);
    Client client = attach(first, TASK);
    first.close();
    assertThat(client.dig("tasks.web")).hasSize(2);
    ProcessHandle standby = standby();

    daemon(withoutSecondNode()).attach(client.namespace(), TASK);

    await().until(() -> !standby.isAlive());
    assertThat(client.dig("tasks.web")).containsExactly("10.0.1.8");
  }

  @Test
  void exitsWhenItsTasksHaveEndedOrLeftTheirNetworks() throws IOException {
    NameServer server = daemon(SHOP);
    Client leaving = attach(server, startingTask());
    Client ending = attach(server, TASK);
    attach(server, TASK.toBuilder().setId("detached").build());
    await().until(() -> program(standby()).endsWith("/bash"));
    server.detach("detached");
    server.close();
    assertThat(ending.dig("web")).containsExactly("10.0.1.2");
    ProcessHandle standby = standby();

    leaving.namespace().change(List.of(OWN_ADDRESS), List.of());
    new LinuxKernel().delete(ending.namespace().path().getFileName().toString());

    await().until(() -> !standby.isAlive());
  }
}
