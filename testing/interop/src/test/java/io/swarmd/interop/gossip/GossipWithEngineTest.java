package io.swarmd.interop.gossip;

import static io.swarmd.interop.gossip.GossipingEngine.CONTAINER_ADDRESS;
import static io.swarmd.interop.gossip.GossipingEngine.ENGINE_ADDRESS;
import static io.swarmd.interop.gossip.GossipingEngine.LOCAL_ADDRESS;
import static io.swarmd.interop.gossip.GossipingEngine.TIMEOUT;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.EngineEndpoint;
import io.swarmd.gossip.Gossip;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.GossipSettings;
import io.swarmd.gossip.Member;
import io.swarmd.gossip.Peer;
import io.swarmd.gossip.ServiceRecord;
import io.swarmd.gossip.net.GossipMember;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Exchanges endpoints between a {@code swarmd} gossip member and an Engine. */
@Timeout(400)
@Tag("on-change")
class GossipWithEngineTest implements GossipListener {

  private static GossipingEngine engine;

  private Gossip gossip;
  private volatile List<Member> members = List.of();
  private volatile List<EngineEndpoint> endpoints = List.of();

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    engine = new GossipingEngine();
  }

  @AfterAll
  static void end() throws IOException {
    if (engine != null) {
      engine.close();
    }
  }

  @BeforeEach
  void join() throws IOException {
    // A process that another test is starting holds the sockets of the last member for a moment.
    gossip = await().atMost(TIMEOUT).ignoreException(IOException.class).pollDelay(Duration.ZERO)
        .until(() -> GossipMember.start(new GossipSettings(ip(LOCAL_ADDRESS), ip(LOCAL_ADDRESS)), new RealEnvironment(), this),
            Objects::nonNull);
    gossip.keys(engine.keys());
    gossip.engines(Set.of(ip(ENGINE_ADDRESS)));
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(members).extracting(Member::address)
        .containsExactly(ip(ENGINE_ADDRESS)));
  }

  @AfterEach
  void leave() {
    gossip.close();
  }

  private static IpAddress ip(String text) {
    return IpAddress.parse(text).orElseThrow();
  }

  /** A task that Engines consider to be on this machine. */
  private static Endpoint task(int number) {
    String address = "10.9.0." + number;
    ServiceRecord record = new ServiceRecord("web." + number, "web", "service", Optional.empty(), List.of(), List.of("shop"),
        List.of(), false);
    return new Endpoint(new Peer(ip(address), 24, "02:42:0a:09:00:%02x".formatted(number), ip(LOCAL_ADDRESS)),
        Optional.of(record));
  }

  private void announce(int... numbers) {
    gossip.announce(Map.of(engine.network, new AnnouncedNetwork(IntStream.of(numbers).boxed()
        .collect(toMap(number -> "task" + number, GossipWithEngineTest::task)))));
  }

  private static void awaitAddresses(String name, String... addresses) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(engine.lookUp(name)).containsExactlyInAnyOrder(addresses));
  }

  @Test
  @Tag("gossip-32")
  void containersFindOurTasksByName() {
    announce(10, 11);

    awaitAddresses("web.10", "10.9.0.10");
    awaitAddresses("tasks.web", "10.9.0.10", "10.9.0.11");
    awaitAddresses("web", "10.9.0.10", "10.9.0.11");
    awaitAddresses("shop", "10.9.0.10", "10.9.0.11");
  }

  @Test
  void weReceiveTheEndpointsOfEngines() {
    announce();

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(endpoints).extracting(known -> known.endpoint().peer())
        .contains(new Peer(ip(CONTAINER_ADDRESS), 24, "02:42:0a:09:00:4d", ip(ENGINE_ADDRESS))));
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(endpoints).as("its load balancer, too").hasSize(2)
        .extracting(EngineEndpoint::engine).containsOnly(members.getFirst()));
  }

  @Test
  @Tag("gossip-16")
  void stoppedTaskIsRemovedFromDns() {
    announce(10, 11);
    awaitAddresses("tasks.web", "10.9.0.10", "10.9.0.11");

    announce(10);

    awaitAddresses("tasks.web", "10.9.0.10");
  }

  @Test
  @Tag("gossip-19")
  void membersCanReturnToANetwork() {
    announce(10);
    awaitAddresses("tasks.web", "10.9.0.10");
    gossip.announce(Map.of());
    awaitAddresses("tasks.web");

    announce(10);

    awaitAddresses("tasks.web", "10.9.0.10");
  }

  @Test
  @Tag("gossip-20")
  void manyTasksComeAtOnce() {
    announce(IntStream.range(80, 250).toArray());

    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(engine.lookUp("web.249")).containsExactly("10.9.0.249"));
    awaitAddresses("web.80", "10.9.0.80");
  }

  @Test
  @Tag("gossip-23")
  @Tag("gossip-24")
  void anEngineThatIsKilledComesBackUnderAnotherName() {
    announce();
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(endpoints).hasSize(2));
    Member former = members.getFirst();

    engine.engine.kill();
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(endpoints).hasSize(2)
        .allMatch(known -> known.engine().state() == Member.State.FAILED));
    engine.engine.start();
    engine.startContainer();

    await().atMost(TIMEOUT).untilAsserted(() -> {
      assertThat(members).singleElement().isNotEqualTo(former).extracting(Member::state).isEqualTo(Member.State.ALIVE);
      assertThat(endpoints).hasSize(2).extracting(EngineEndpoint::engine).containsOnly(members.getFirst());
    });
  }

  @Test
  void membersThatLeaveAreNotReportedAsFailed() {
    announce(10);
    awaitAddresses("tasks.web", "10.9.0.10");

    // A busy Engine may have suspected the member of an earlier test.
    int earlier = engine.log().length();
    gossip.close();

    awaitAddresses("tasks.web");
    assertThat(engine.log().substring(earlier)).doesNotContain("Suspect swarmd-");
  }

  @Override
  public void endpoints(String network, List<EngineEndpoint> all) {
    endpoints = all;
  }

  @Override
  public void members(List<Member> all) {
    members = all;
  }
}
