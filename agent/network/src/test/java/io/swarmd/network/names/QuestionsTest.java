package io.swarmd.network.names;

import static io.swarmd.network.names.NetworkStateFixtures.network;
import static io.swarmd.network.names.NetworkStateFixtures.node;
import static io.swarmd.network.names.NetworkStateFixtures.overlay;
import static io.swarmd.network.names.NetworkStateFixtures.service;
import static io.swarmd.network.names.NetworkStateFixtures.task;
import static io.swarmd.network.names.NetworkStateFixtures.taskIn;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.loop.Environment;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.kernel.linux.Namespaces;
import io.swarmd.network.names.NameServer.SavedNames;
import io.swarmd.network.names.outside.ResolvConf;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Sends every type of query with real programs from tasks' namespaces. */
@Tag("longer")
class QuestionsTest {

  private static final ClusterNetworks SHOP = NetworkStateFixtures.of(Stream.concat(
      Stream.of(network("front"), network("inside"), node("n1", true),
          service("front", List.of("web", "www"), "10.0.1.2", "fd00:1::2"),
          task("front", "web", List.of("web.1.aaa", "0123456789ab"), "10.0.1.9/24", "fd00:1::9/64"),
          service("front", List.of("db")), task("inside", "", List.of("alone"), "10.0.2.9/24")),
      IntStream.range(10, 210).mapToObj(i -> task("front", "db", List.of("db." + i), "10.0.1." + i + "/24")))
      .toArray(NetworkChange[]::new));

  @RegisterExtension
  private final Namespaces namespaces = Namespaces.withNftables();

  @TempDir private Path directory;

  private final Environment environment = new RealEnvironment();
  private final OtherServer world = OtherServer.start(Replies.of("192.0.2.7"));
  private NameServer server;

  @BeforeEach
  void start() {
    server = new NameServer(environment, new ResolvConf(directory.resolve("none"), environment),
        () -> List.of(world.address()), new SavedNames(directory.resolve("memory")));
    server.update(SHOP);
  }

  @AfterEach
  void stop() {
    server.close();
    world.close();
  }

  private Client in(Task task) throws IOException {
    NetworkNamespace namespace = namespaces.create(task.getId());
    namespace.change(List.of(), List.of(new LinkAddress("lo", IpAddress.parse("10.0.1.99").orElseThrow(), 32)));
    server.attach(namespace, task);
    server.ready(task.getId());
    return new Client(namespace, Files.write(directory.resolve(task.getId()), server.resolvConf(task)));
  }

  @Test
  @Tag("data-plane-15")
  void eachKindIsAnsweredAsInDockersContainers() throws IOException {
    Client client = in(taskIn("t", overlay("front", false)));

    for (String name : List.of("web", "www", "WEB.front")) {
      assertThat(client.dig(name)).as(name).containsExactly("10.0.1.2");
      assertThat(client.dig("-t", "AAAA", name)).as(name).containsExactly("fd00:1::2");
    }
    for (String name : List.of("tasks.web", "web.1.aaa", "0123456789ab", "web.1.aaa.front")) {
      assertThat(client.dig(name)).as(name).containsExactly("10.0.1.9");
      assertThat(client.dig("-t", "AAAA", name)).as(name).containsExactly("fd00:1::9");
    }
    assertThat(client.digAll("+ignore", "db")).as("too long for a packet").contains("flags: qr aa tc");
    assertThat(client.dig("db")).as("so it is asked for again by TCP").hasSize(200);
    assertThat(client.dig("tasks.db")).hasSize(200).doesNotHaveDuplicates();
    for (String type : List.of("AAAA", "MX")) {
      assertThat(client.digAll("-t", type, "db")).as(type).contains("status: NOERROR", "ANSWER: 0");
    }
    assertThat(client.dig("-x", "10.0.1.9")).containsExactly("web.1.aaa.front.");
    assertThat(client.dig("-x", "fd00:1::9")).containsExactly("web.1.aaa.front.");
    assertThat(client.digAll("-t", "SRV", "_80._tcp.tasks.web")).contains("0 0 80 web.1.aaa.front.", "10.0.1.9");
    assertThat(world.questions()).as("nothing of this is the world's matter").isEmpty();

    assertThat(client.dig("www.example.org")).containsExactly("192.0.2.7");
    assertThat(client.dig("unknown")).containsExactly("192.0.2.7");
    assertThat(world.questions()).hasSize(2);
  }

  @Test
  @Tag("data-plane-15")
  void internalNetworksAndSearchDomainsLimitForwarding() throws IOException {
    Client enclosed = in(taskIn("enclosed", overlay("inside", true)));
    Task.Builder searching = taskIn("searching", overlay("front", false)).toBuilder();
    searching.getSpecBuilder().getContainerBuilder().getDnsConfigBuilder().addOptions("ndots:2").addSearch("example.org");
    Client searches = in(searching.build());

    assertThat(enclosed.dig("alone")).containsExactly("10.0.2.9");
    assertThat(enclosed.digAll("www.example.org")).contains("status: SERVFAIL");
    assertThat(searches.digAll("unknown")).contains("status: NOERROR", "ANSWER: 0");
    assertThat(world.questions()).isEmpty();
    assertThat(searches.getent("ahostsv4", "unknown").output()).contains("192.0.2.7");
    assertThat(world.questions()).allSatisfy(question ->
        assertThat(question.getQuestion().getName()).hasToString("unknown.example.org."));
  }
}
