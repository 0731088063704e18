package io.swarmd.dispatcher.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.dispatcher.RecordingOutlet;
import io.swarmd.dispatcher.assignment.PaceLimits;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Objects of all kinds are created, changed and removed while nodes read slowly, disconnect and return, and the store sometimes
 * delivers a complete state instead of changes. Whenever a node has received a complete update, it must have exactly the items
 * that it needs.
 */
@Tag("longer")
class NetworkFeedFaultsTest {

  private static final int SEEDS = 100;
  private static final int STEPS = 120;
  private static final int NODES = 6;
  private static final int SERVICES = 5;
  private static final int TASKS = 25;
  private static final List<TaskState> STATES = List.copyOf(EnumSet.range(TaskState.NEW, TaskState.REMOVE));

  static long[] seeds() {
    return Seeds.first(SEEDS);
  }

  /** An open stream of a node. */
  private record Reader(RecordingOutlet<NetworksMessage> outlet, OpenStream stream, ReceivedItems items) {}

  /** The run of one seed. */
  private static final class Run {

    final long seed;
    final SimulatedEnvironment environment;
    final Random random;
    final StoreFixture store;
    final NetworkFeed feed;
    final Map<Long, StoreView> history = new HashMap<>();
    final Map<String, Reader> readers = new HashMap<>();
    int created;

    Run(long seed) {
      this.seed = seed;
      environment = new SimulatedEnvironment(seed);
      random = new Random(seed);
      store = StoreFixture.leading(environment);
      feed = new NetworkFeed(environment, new FollowersStore(store.store(), random, 0.1),
          new NetworkLimits(new PaceLimits(Duration.ofMillis(100), Integer.MAX_VALUE), 1 << random.nextInt(14)));
      Network ingress = NetworkSamples.ingress();
      commit(random.nextInt(4) == 0 ? NetworkSamples.encrypted(ingress) : ingress,
          NetworkSamples.overlay("net-a"), NetworkSamples.overlay("net-b"));
    }

    void commit(Message... objects) {
      store.commit(objects);
      history.put(store.view().version(), store.view());
    }

    void delete(Table<?> table, String id) {
      store.delete(table, id);
      history.put(store.view().version(), store.view());
    }

    void step() {
      switch (random.nextInt(16)) {
        case 0, 1, 2, 3 -> putTask();
        case 4, 5, 6 -> any(Table.TASK).ifPresent(this::advance);
        case 7 -> any(Table.TASK).ifPresent(task -> delete(Table.TASK, task.getId()));
        case 8 -> commit(service());
        case 9 -> any(Table.SERVICE).ifPresent(service -> delete(Table.SERVICE, service.getId()));
        case 10 -> commit(node());
        case 11 -> changeNetworks();
        case 12 -> open(nodeId());
        case 13 -> close(nodeId());
        default -> readers.values().forEach(reader -> block(reader, random.nextInt(3) == 0));
      }
      if (random.nextBoolean()) {
        environment.runFor(Duration.ofMillis(random.nextInt(150)));
      }
      check();
    }

    private String nodeId() {
      return "node-" + random.nextInt(NODES);
    }

    private <T extends Message> Optional<T> any(Table<T> table) {
      Collection<T> all = store.view().all(table);
      return all.isEmpty() ? Optional.empty() : all.stream().skip(random.nextInt(all.size())).findFirst();
    }

    private List<String> networkIds() {
      return store.view().all(Table.NETWORK).stream().map(network -> network.getId())
          .filter(id -> random.nextInt(3) == 0).toList();
    }

    private int port() {
      return 8000 + random.nextInt(3);
    }

    private void putTask() {
      Task task = NetworkSamples.task("task-" + random.nextInt(TASKS), nodeId(), "service-" + random.nextInt(SERVICES),
          STATES.get(random.nextInt(STATES.size())), networkIds());
      commit(random.nextInt(3) == 0 ? NetworkSamples.publishing(task, port()) : task);
    }

    private void advance(Task task) {
      Task.Builder next = task.toBuilder();
      if (random.nextBoolean()) {
        next.getStatusBuilder().setState(TaskState.RUNNING).getContainerBuilder()
            .setContainerId("c0ffee" + task.getId());
      } else {
        next.setDesiredState(TaskState.SHUTDOWN);
      }
      commit(next.build());
    }

    private Service service() {
      Service service = NetworkSamples.service("service-" + random.nextInt(SERVICES), networkIds(), port());
      if (random.nextInt(3) != 0) {
        return service;
      }
      Service.Builder withoutAddress = service.toBuilder();
      withoutAddress.getEndpointBuilder().clearPorts().clearVirtualIps().getSpecBuilder().setMode(ResolutionMode.DNSRR);
      return withoutAddress.build();
    }

    private Node node() {
      Node node = NetworkSamples.node(nodeId(), NodeStatus.State.forNumber(random.nextInt(4)));
      return switch (random.nextInt(8)) {
        case 0, 1 -> node.toBuilder().clearDescription().build();
        case 2, 3, 4, 5 -> withTunnel(node);
        default -> node;
      };
    }

    /** Sites, unreachable nodes and relays come and go. */
    private Node withTunnel(Node node) {
      String otherSite = random.nextInt(4) == 0 ? "203.0.113.9" : "192.168.113.9";
      Node.Builder connected = NetworkSamples.withTunnel(node, random.nextInt(5) == 0 ? otherSite : "192.168.2.1",
          random.nextInt(9) == 0 ? new String[] {nodeId()} : new String[0]).toBuilder();
      connected.getSpecBuilder().getAnnotationsBuilder().putLabels("swarmd.relay", String.valueOf(random.nextInt(4) == 0));
      return connected.setRole(random.nextBoolean() ? NodeRole.MANAGER : NodeRole.WORKER).build();
    }

    private void changeNetworks() {
      switch (random.nextInt(5)) {
        case 0 -> any(Table.NETWORK).ifPresent(network -> delete(Table.NETWORK, network.getId()));
        case 1 -> commit(Cluster.newBuilder().setId("cluster").setVXLANUDPPort(random.nextInt(3)).build());
        case 2 -> any(Table.NODE).ifPresent(node -> delete(Table.NODE, node.getId()));
        default -> commit(NetworkSamples.overlay("net-" + created++));
      }
    }

    private void open(String nodeId) {
      long known = Optional.ofNullable(readers.get(nodeId)).map(reader -> reader.items().version()).orElse(0L);
      RecordingOutlet<NetworksMessage> outlet = new RecordingOutlet<>();
      readers.put(nodeId, new Reader(outlet, feed.watch(nodeId, NetworkSamples.request(known), outlet), new ReceivedItems()));
    }

    private void close(String nodeId) {
      Optional.ofNullable(readers.remove(nodeId)).ifPresent(reader -> reader.stream().cancel());
    }

    private void block(Reader reader, boolean blocked) {
      reader.outlet().blocked(blocked);
      if (!blocked) {
        reader.stream().ready();
      }
    }

    private void check() {
      readers.forEach((nodeId, reader) -> {
        long before = reader.items().version();
        for (NetworksMessage message : reader.outlet().take()) {
          reader.items().apply(message);
          if (reader.items().isComplete()) {
            assertThat(message.getVersion()).as("seed %d: never back", seed).isGreaterThanOrEqualTo(before);
            assertThat(reader.items().items()).as("seed %d: %s at %d", seed, nodeId, message.getVersion())
                .isEqualTo(new NeededItems(history.get(message.getVersion())).of(nodeId));
          }
        }
      });
    }

    void settle() {
      readers.values().forEach(reader -> block(reader, false));
      environment.runFor(Duration.ofSeconds(1));
      check();
      NeededItems needed = new NeededItems(store.view());
      readers.forEach((nodeId, reader) -> assertThat(reader.items().items())
          .as("seed %d: %s in the end", seed, nodeId).isEqualTo(needed.of(nodeId)));
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(Seeds.TAG)
  void nodeHasExactlyTheNeededItems(long seed) {
    Run run = new Run(seed);
    IntStream.range(0, NODES).forEach(node -> run.open("node-" + node));
    for (int step = 0; step < STEPS; step++) {
      run.step();
    }
    run.settle();
  }
}
