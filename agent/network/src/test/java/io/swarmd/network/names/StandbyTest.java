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
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.LinuxKernel;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.names.NameServer.SavedNames;
import io.swarmd.network.names.outside.ResolvConf;
import io.swarmd.network.names.rule.Directory;
import io.swarmd.network.names.rule.QueryContext;
import io.swarmd.network.names.standby.Standby;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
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
@Needs({"perl", "dig"})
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

  @AfterEach
  void stop() {
    daemons.forEach(NameServer::close);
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

  /** Waits for the one child process that has the namespace open. */
  private static ProcessHandle standbyOf(Client client) {
    return await().until(() -> ProcessHandle.current().children().filter(child -> holds(child, client)).toList(),
        found -> found.size() == 1).getFirst();
  }

  private static boolean holds(ProcessHandle process, Client client) {
    try (Stream<Path> files = Files.list(Path.of("/proc/" + process.pid(), "fd"))) {
      for (Path file : files.toList()) {
        if (Files.isSameFile(file, client.namespace().path())) {
          return Files.readString(Path.of("/proc/" + process.pid(), "comm")).equals("dns-standby\n");
        }
      }
      return false;
    } catch (IOException | UncheckedIOException exited) {
      return false;
    }
  }

  @Test
  void answersLikeTheDaemon() throws IOException {
    NameServer server = daemon(SHOP);
    List<Client> clients = List.of(attach(server, startingTask()), attach(server, taskIn("internal", overlay("back", true))),
        attach(server, taskIn("both", overlay("front", false), overlay("back", true))));
    var expected = clients.stream().map(StandbyTest::responses).toList();

    server.close();

    assertThat(clients.stream().map(StandbyTest::responses).toList()).isEqualTo(expected);
    assertThat(clients.getFirst().dig("starting", "db.back")).containsExactly("10.0.1.99", "192.0.2.7");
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
            Replies.of("192.0.2.9"))) {
      byte[] query = Message.newQuery(Record.newRecord(Name.fromConstantString("web."), Type.A, DClass.IN)).toWire();
      for (int length = 0; length < query.length; length++) {
        silent.send(ByteBuffer.wrap(Arrays.copyOf(query, length)), Interception.ENGINE);
      }
      assertThat(client.dig("example.com", "example.com", "+tcp")).containsExactly("192.0.2.8", "192.0.2.9");
    }
  }

  @Test
  void answersWhatAFrozenDaemonLeavesUnreadAndIsRestartedWhenKilled() throws IOException {
    Client client = client("t");
    QuerySockets unread = Interception.listen(client.namespace(), OptionalInt.empty());
    Interception.redirect(client.namespace(), unread);
    AtomicReference<Directory> names = new AtomicReference<>(Directory.of(SHOP));
    try (var _ = unread.packets(); var _ = unread.connections().configureBlocking(false);
        Standby standby = new Standby(environment, names::get, List::of, _ -> true)) {
      standby.add("t", new Standby.ServedTask(client.namespace(), unread.address().getPort(), QueryContext.of(TASK), List.of()));
      assertThat(client.dig("tasks.web")).containsExactly("10.0.1.8", "10.0.1.9");

      names.set(names.get().after(withoutSecondNode()));
      standby.changed();
      await().untilAsserted(() -> assertThat(client.dig("tasks.web")).containsExactly("10.0.1.8"));

      ProcessHandle killed = standbyOf(client);
      killed.destroyForcibly();
      await().until(() -> !killed.isAlive());
      assertThat(client.dig("+tcp", "tasks.web")).containsExactly("10.0.1.8");
    }
  }

  @Test
  void exitsWhenTheNextDaemonHasTakenOver() throws IOException {
    NameServer first = daemon(SHOP);
    Client client = attach(first, TASK);
    first.close();
    ProcessHandle standby = standbyOf(client);

    daemon(withoutSecondNode()).attach(client.namespace(), TASK);

    await().until(() -> !standby.isAlive());
    assertThat(client.dig("tasks.web")).containsExactly("10.0.1.8");
  }

  @Test
  void exitsWhenItsTasksHaveEndedOrLeftTheirNetworks() throws IOException {
    NameServer server = daemon(SHOP);
    Client leaving = attach(server, startingTask());
    Client ending = attach(server, TASK);
    ProcessHandle standby = standbyOf(attach(server, TASK.toBuilder().setId("detached").build()));
    server.detach("detached");
    server.close();

    leaving.namespace().change(List.of(OWN_ADDRESS), List.of());
    new LinuxKernel().delete(ending.namespace().path().getFileName().toString());

    await().until(() -> !standby.isAlive());
  }
}
