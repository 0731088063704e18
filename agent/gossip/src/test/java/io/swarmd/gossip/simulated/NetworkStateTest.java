package io.swarmd.gossip.simulated;

import static io.swarmd.gossip.simulated.Tasks.NETWORK;
import static io.swarmd.gossip.simulated.Tasks.task;
import static io.swarmd.gossip.simulated.Tasks.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.EngineEndpoint;
import io.swarmd.gossip.Member.State;
import io.swarmd.gossip.Peer;
import io.swarmd.gossip.networkdb.TableAccess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The exchange of network state between members. */
class NetworkStateTest {

  private static final Duration SOON = Duration.ofSeconds(1);
  private static final Duration JOINING = Duration.ofSeconds(10);

  private final SimulatedNetwork lan = new SimulatedNetwork(2);
  private final SimulatedMember manager = lan.node(1);
  private final SimulatedMember engine = lan.engine(2);
  private final SimulatedMember other = lan.engine(3);

  NetworkStateTest() {
    engine.join(manager);
    other.join(manager);
    manager.join(engine, other);
  }

  private static Set<String> rows(SimulatedMember party) {
    return TableAccess.live(party.member, NETWORK);
  }

  private void allAreOnTheNetwork() {
    Stream.of(manager, engine, other).forEach(party -> party.announce(NETWORK, Map.of()));
    lan.run(JOINING);
  }

  @Test
  void enginesAndManagersReceiveEachOthersTasks() {
    allAreOnTheNetwork();
    manager.announce(NETWORK, tasks(5));
    engine.announce(NETWORK, Map.of("6", task(6, 6)));

    lan.until(SOON, () -> rows(other).size() == 12);
    lan.until(SOON, () -> manager.tasks(NETWORK).equals(Set.of("web.6")));
    assertThat(manager.endpoints.get(NETWORK)).singleElement().satisfies(known -> {
      assertThat(known.engine().name()).isEqualTo(engine.name);
      assertThat(known.endpoint()).isEqualTo(task(6, 6));
    });
  }

  @Test
  @Tag("gossip-16")
  void endpointsAreDisabledBeforeTheyEnd() {
    allAreOnTheNetwork();
    manager.announce(NETWORK, tasks(1));
    lan.until(SOON, () -> rows(engine).size() == 2);

    manager.announce(NETWORK, Map.of());

    lan.until(SOON, () -> TableAccess.disabled(engine.member, NETWORK) == 1);
    lan.run(Duration.ofMillis(1900));
    assertThat(rows(engine)).hasSize(2);
    lan.until(SOON, () -> rows(engine).isEmpty());
  }

  @Test
  @Tag("gossip-17")
  void newMembersDoNotReceiveEndpointsThatAreAboutToStop() {
    allAreOnTheNetwork();
    Map<String, Endpoint> tasks = new HashMap<>(tasks(2));
    manager.announce(NETWORK, tasks);
    lan.until(SOON, () -> rows(engine).size() == 4);
    tasks.compute("web.1", (id, task) -> new Endpoint(task.peer(), task.record().map(record -> record.disable())));
    manager.announce(NETWORK, tasks);
    lan.run(SOON);

    SimulatedMember newcomer = lan.engine(4);
    newcomer.join(manager);
    newcomer.announce(NETWORK, Map.of());
    lan.run(JOINING);

    assertThat(TableAccess.disabled(newcomer.member, NETWORK)).isZero();
    assertThat(rows(newcomer)).hasSize(3);
  }

  @Test
  @Tag("gossip-18")
  void anAddressMovesToAnotherNode() {
    allAreOnTheNetwork();
    engine.announce(NETWORK, Map.of("old", task(1, 7)));
    lan.until(SOON, () -> manager.tasks(NETWORK).size() == 1);

    engine.announce(NETWORK, Map.of("new", task(1, 8)));

    lan.until(SOON, () -> manager.endpoints.get(NETWORK).stream().map(EngineEndpoint::endpoint).toList()
        .equals(List.of(task(1, 8))));
  }

  @Test
  @Tag("gossip-19")
  void membersCanReturnToANetwork() {
    allAreOnTheNetwork();
    manager.announce(NETWORK, tasks(3));
    lan.until(SOON, () -> rows(engine).size() == 6);
    manager.announce(Map.of());
    lan.until(Duration.ofSeconds(4), () -> rows(engine).isEmpty());
    lan.run(Duration.ofMinutes(1));

    manager.announce(NETWORK, tasks(3));

    lan.until(Duration.ofSeconds(5), () -> rows(engine).size() == 6 && rows(other).size() == 6);
  }

  @Test
  @Tag("gossip-20")
  @Tag("longer")
  void aThousandTasksAreAnnouncedQuickly() {
    allAreOnTheNetwork();
    manager.announce(NETWORK, tasks(1000));
    lan.until(Duration.ofSeconds(5), () -> rows(engine).size() == 2000 && rows(other).size() == 2000);

    SimulatedMember newcomer = lan.engine(4);
    newcomer.join(manager);
    lan.until(JOINING, () -> newcomer.alive().size() == 3);
    newcomer.announce(NETWORK, Map.of());

    lan.until(SOON, () -> rows(newcomer).size() == 2000);
  }

  /** An Engine stalls for half a minute if it gets a sync request from the member it is syncing with. */
  @Test
  void joiningMemberGetsNoSyncRequest() {
    manager.announce(NETWORK, tasks(3));
    other.announce(NETWORK, Map.of());
    lan.run(JOINING);
    lan.syncRequests.clear();

    engine.announce(NETWORK, Map.of());
    lan.run(JOINING);

    assertThat(lan.syncRequests).contains(engine.name + " " + manager.name).doesNotContain(manager.name + " " + engine.name);
  }

  @Test
  @Tag("gossip-22")
  @Tag("longer")
  void changesReachFiftyMembers() {
    List<SimulatedMember> many = IntStream.range(4, 52).mapToObj(lan::node).toList();
    many.forEach(party -> party.join(manager));
    many.forEach(party -> party.announce(NETWORK, Map.of()));
    allAreOnTheNetwork();
    lan.run(Duration.ofSeconds(60));

    engine.announce(NETWORK, Map.of("6", task(6, 6)));

    lan.until(Duration.ofSeconds(2), () -> rows(other).size() == 2);
  }

  @Test
  @Tag("gossip-23")
  void aRestartedEngineIsListedOnce() {
    allAreOnTheNetwork();
    engine.announce(NETWORK, Map.of("6", task(6, 6)));
    lan.until(SOON, () -> manager.tasks(NETWORK).size() == 1);

    lan.kill(engine);
    SimulatedMember successor = lan.start("successor", 2);
    successor.join(manager);
    lan.until(Duration.ofSeconds(2), () -> manager.alive().equals(Set.of(other.name, successor.name)));
    successor.announce(NETWORK, Map.of("6", task(6, 6)));

    lan.until(Duration.ofSeconds(5), () -> manager.endpoints.get(NETWORK).stream().map(known -> known.engine().name()).toList()
        .equals(List.of(successor.name)));
    lan.run(Duration.ofMinutes(1));
    assertThat(manager.endpoints.get(NETWORK)).hasSize(1);
    assertThat(manager.members).hasSize(2);
  }

  @Test
  @Tag("gossip-24")
  void endpointsOfALostEngineAreMarked() {
    allAreOnTheNetwork();
    engine.announce(NETWORK, Map.of("6", task(6, 6)));
    lan.until(SOON, () -> manager.tasks(NETWORK).size() == 1);

    lan.kill(engine);

    lan.until(Duration.ofSeconds(30), () -> manager.endpoints.get(NETWORK).getFirst().engine().state() == State.FAILED);
    lan.run(SOON);
    assertThat(rows(manager)).isEmpty();
    assertThat(manager.tasks(NETWORK)).hasSize(1);
  }

  @Test
  @Tag("gossip-26")
  void tablesAreEqualAfterAPartition() {
    SimulatedMember manager2 = lan.node(4);
    manager2.join(manager, engine, other);
    manager2.announce(NETWORK, Map.of());
    allAreOnTheNetwork();
    manager.announce(NETWORK, tasks(5));
    lan.until(SOON, () -> rows(manager2).size() == 10);
    List.of(manager, engine).forEach(here -> List.of(manager2, other).forEach(there -> lan.cut(here, there)));
    lan.run(Duration.ofMinutes(1));
    manager.announce(NETWORK, tasks(3));
    manager2.announce(NETWORK, Map.of("7", task(7, 7)));
    lan.run(Duration.ofMinutes(1));

    lan.heal();

    lan.until(Duration.ofSeconds(40), () -> Stream.of(manager, engine, other, manager2).map(NetworkStateTest::rows)
        .allMatch(rows -> rows.size() == 8));
    assertThat(Stream.of(manager, engine, other, manager2).map(NetworkStateTest::rows).distinct()).hasSize(1);
  }

  /** Engines exchange rows only with random members, so these two do not. Only the manager passes on their rows. */
  @Test
  void aReconnectedMemberAndAllOthersSoonExchangeRows() {
    allAreOnTheNetwork();
    engine.announce(NETWORK, Map.of("6", task(6, 6)));
    other.announce(NETWORK, Map.of("7", task(7, 7)));
    lan.until(SOON, () -> rows(engine).size() == 4 && rows(other).size() == 4);
    lan.cut(engine, other);
    lan.cut(engine, manager);
    lan.run(Duration.ofMinutes(1));
    assertThat(rows(engine)).hasSize(2);
    assertThat(rows(other)).hasSize(2);

    lan.heal(engine, manager);

    lan.until(Duration.ofSeconds(15), () -> rows(engine).size() == 4 && rows(other).size() == 4);
  }

  @Test
  @Tag("gossip-38")
  void anotherExchangeChangesNothing() {
    allAreOnTheNetwork();
    engine.announce(NETWORK, Map.of("6", task(6, 6)));
    lan.until(SOON, () -> manager.tasks(NETWORK).size() == 1);
    lan.run(SOON);
    int calls = manager.calls;

    for (int i = 0; i < 3; i++) {
      engine.loop.execute(() -> engine.member.membership().pushPull(manager.address));
      lan.run(Duration.ofMinutes(1));
    }

    assertThat(manager.calls).isEqualTo(calls);
    assertThat(rows(manager)).hasSize(2);
  }

  @Test
  void aPeerWithoutARecordIsTheAddressOfABalancer() {
    allAreOnTheNetwork();
    Peer balancer = Tasks.peer(9, 2);
    engine.announce(NETWORK, Map.of("lb", new Endpoint(balancer, Optional.empty())));

    lan.until(SOON, () -> manager.endpoints.get(NETWORK).size() == 1);
    assertThat(manager.endpoints.get(NETWORK).getFirst().endpoint().peer()).isEqualTo(balancer);
  }
}
