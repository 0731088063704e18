package io.swarmd.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.session.FakeDispatcher;
import io.swarmd.agent.worker.ScriptedExecutor;
import io.swarmd.api.v1.CarriedNetwork;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.csi.NodeStorage;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A listener receives the managers' network updates complete and in order, even if streams and sessions break. */
class AgentNetworksTest {

  private static final int SEEDS = 200;
  private static final int STEPS = 80;

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final FakeDispatcher dispatcher = new FakeDispatcher(environment);
  private final ScriptedExecutor executor = new ScriptedExecutor();

  private void start() {
    NodeFeatures features = new NodeFeatures(dispatcher);
    features.onNetworks(executor);
    new Agent(environment, AgentSettings.defaults(), features, executor, NodeStorage.NONE, new MemoryTaskDatabase(),
        AgentListener.NONE).start();
    environment.runDue();
  }

  private static NetworkChange network(String id, int port) {
    return NetworkChange.newBuilder()
        .setNetwork(CarriedNetwork.newBuilder().setNetworkId(id).setDataPort(port)).build();
  }

  private static NetworksMessage message(boolean complete, boolean more, long version, NetworkChange... changes) {
    return NetworksMessage.newBuilder().setComplete(complete).setMore(more).setVersion(version)
        .addAllChanges(List.of(changes)).build();
  }

  @Test
  void mergesMultipartUpdates() {
    dispatcher.firstNetworks =
        List.of(message(true, true, 7, network("a", 1)), message(false, false, 7, network("b", 1)));
    start();
    assertThat(executor.networks).containsExactly(message(true, false, 7, network("a", 1), network("b", 1)));

    dispatcher.send(message(false, false, 8, network("c", 1)));
    environment.runDue();
    assertThat(executor.networks.getLast()).isEqualTo(message(false, false, 8, network("c", 1)));
  }

  @Test
  void toleratesManagerWithoutNetworkUpdates() {
    dispatcher.knowsNetworks = false;
    start();
    environment.runFor(Duration.ofMinutes(1));
    assertThat(dispatcher.networksAsked).hasSize(1);
    assertThat(dispatcher.sessions).hasSize(1);
    assertThat(executor.networks).isEmpty();
  }

  @Test
  void sessionSurvivesStreamEnd() {
    dispatcher.firstNetworks = List.of(message(true, false, 7, network("a", 1)));
    start();
    dispatcher.breakNetworks();
    environment.runFor(Duration.ofSeconds(5));
    assertThat(dispatcher.networksAsked).as("known when opened").containsExactly(0L, 7L);
    assertThat(dispatcher.sessions).hasSize(1);
  }

  @Test
  void keepsLastStateWithoutManagers() {
    dispatcher.firstNetworks = List.of(message(true, false, 7, network("a", 1)));
    start();
    dispatcher.sessionMood = FakeDispatcher.Mood.FAILS;
    dispatcher.breakSession();
    environment.runFor(Duration.ofMinutes(10));
    assertThat(executor.networks).as("a single message").hasSize(1);

    dispatcher.sessionMood = FakeDispatcher.Mood.ANSWERS;
    environment.runFor(Duration.ofSeconds(10));
    assertThat(dispatcher.networksAsked).containsExactly(0L, 7L);
    assertThat(executor.networks).hasSize(2);
  }

  static long[] seeds() {
    return Seeds.first(SEEDS);
  }

  /** A manager whose networks change while streams and sessions break, often between the parts of one update. */
  private final class FlakyManager {

    final Random random;
    final Map<Long, Map<String, Integer>> history = new HashMap<>();
    final TreeMap<String, Integer> networks = new TreeMap<>();
    long version = 1;

    FlakyManager(long seed) {
      random = new Random(seed);
      remember();
    }

    private void remember() {
      history.put(version, Map.copyOf(networks));
      List<NetworkChange> all = new ArrayList<>();
      networks.forEach((id, port) -> all.add(network(id, port)));
      dispatcher.firstNetworks = parts(true, all);
    }

    private List<NetworksMessage> parts(boolean complete, List<NetworkChange> changes) {
      int cut = random.nextInt(changes.size() + 1);
      return random.nextBoolean()
          ? List.of(message(complete, false, version, changes.toArray(NetworkChange[]::new)))
          : List.of(message(complete, true, version, changes.subList(0, cut).toArray(NetworkChange[]::new)),
              message(false, false, version, changes.subList(cut, changes.size()).toArray(NetworkChange[]::new)));
    }

    void step() {
      switch (random.nextInt(12)) {
        case 0 -> dispatcher.breakSession();
        case 1 -> dispatcher.breakNetworks();
        default -> change();
      }
      environment.runFor(Duration.ofMillis(random.nextInt(10) == 0 ? 3000 : random.nextInt(200)));
    }

    private void change() {
      String id = "net-" + random.nextInt(8);
      boolean removed = networks.containsKey(id) && random.nextInt(3) == 0;
      int port = random.nextInt(1000);
      if (removed) {
        networks.remove(id);
      } else {
        networks.put(id, port);
      }
      version++;
      List<NetworksMessage> parts = parts(false, List.of(network(id, port).toBuilder().setRemoved(removed).build()));
      remember();
      dispatcher.send(parts.getFirst());
      if (random.nextInt(10) == 0) {
        dispatcher.breakNetworks(); // a second part, if there is one, is never sent
      } else {
        parts.stream().skip(1).forEach(dispatcher::send);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(Seeds.TAG)
  void executorReceivesAllUpdates(long seed) {
    FlakyManager teller = new FlakyManager(seed);
    start();
    for (int step = 0; step < STEPS; step++) {
      teller.step();
    }
    environment.runFor(Duration.ofMinutes(1));

    Map<String, Integer> known = new HashMap<>();
    long version = 0;
    for (NetworksMessage update : executor.networks) {
      if (update.getComplete()) {
        known.clear();
      }
      update.getChangesList().forEach(change -> known.compute(change.getNetwork().getNetworkId(),
          (id, before) -> change.getRemoved() ? null : change.getNetwork().getDataPort()));
      assertThat(update.getMore()).isFalse();
      assertThat(update.getVersion()).as("seed %d: never back", seed).isGreaterThanOrEqualTo(version);
      version = update.getVersion();
      assertThat(known).as("seed %d: at %d", seed, version).isEqualTo(teller.history.get(version));
    }
    assertThat(known).as("seed %d: in the end", seed).isEqualTo(teller.networks);
  }
}
