package io.swarmd.scheduler.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus.State;
import io.swarmd.api.Task;
import io.swarmd.model.ranking.NodeRanking;
import io.swarmd.model.ranking.NodeRanking.Level;
import io.swarmd.model.ranking.NodeRanking.Rank;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.scheduler.host.Charge;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.volume.Volumes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Compares the shortcut to the best host with the full search. */
class HostsByLoadTest {

  private static final Instant NOW = Instant.EPOCH;
  private static final String AVOIDED = "zone=z2";

  private final Hosts hosts = new Hosts();
  private int charged;

  /** The number 0 means a node without this label. */
  private void describe(int number, State state, int zone, int rack, long memory) {
    Node.Builder node = Node.newBuilder().setId("n" + number);
    node.getStatusBuilder().setState(state);
    node.getSpecBuilder().getAnnotationsBuilder().putLabels("zone", zone == 0 ? "" : "z" + zone)
        .putLabels("rack", rack == 0 ? "" : "r" + rack);
    node.getDescriptionBuilder().getResourcesBuilder().setMemoryBytes(memory);
    hosts.describe(node.build());
  }

  private String charge(String nodeId, String serviceId) {
    String id = "c" + charged++;
    Task.Builder task = Task.newBuilder().setId(id).setServiceId(serviceId);
    task.getSpecBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(1 + charged % 2);
    hosts.charge(nodeId, Charge.of(task.build(), false));
    return id;
  }

  private static PlacementRequest request(List<String> constraints, String... spread) {
    return request(List.of(), constraints, spread);
  }

  private static PlacementRequest request(List<ServiceOption> options, List<String> constraints, String... spread) {
    Task.Builder task = Task.newBuilder().setServiceId("s");
    options.forEach(option -> task.getServiceAnnotationsBuilder()
        .putLabels(option.label(), option == ServiceOption.AVOID ? AVOIDED : "true"));
    task.getSpecBuilder().getResourcesBuilder().getReservationsBuilder().setMemoryBytes(1);
    task.getSpecBuilder().getPlacementBuilder().addAllConstraints(constraints);
    for (String descriptor : spread) {
      task.getSpecBuilder().getPlacementBuilder().addPreferencesBuilder().getSpreadBuilder()
          .setSpreadDescriptor(descriptor);
    }
    return PlacementRequest.of(task.build(), new Volumes(new Hosts()));
  }

  private Optional<Host> byLookingAtAll(PlacementRequest request) {
    Candidates candidates = new Candidates(hosts, request);
    candidates.catchUp(NOW);
    return candidates.best();
  }

  @Property(tries = 300)
  void bothSearchesFindAnEquallyGoodHost(@ForAll long seed, @ForAll @IntRange(min = 1, max = 40) int nodes,
      @ForAll @IntRange(min = 0, max = 2) int levels,
      @ForAll @Size(max = 2) List<@From("placementOptions") ServiceOption> options) {
    Random random = new Random(seed);
    HostsByLoadTest cluster = new HostsByLoadTest();
    PlacementRequest request = request(options, random.nextBoolean() ? List.of() : List.of("node.labels.zone!=z1"),
        List.of("node.labels.zone", "node.labels.rack").subList(0, levels).toArray(String[]::new));
    HostsByLoad open = new HostsByLoad(cluster.hosts, HostsByLoad.Key.of(request));
    for (int step = 0; step < 30; step++) {
      cluster.change(random, nodes);
      Optional<Host> near = open.best(request, NOW);
      Optional<Host> far = cluster.byLookingAtAll(request);
      assertThat(near.isPresent()).isEqualTo(far.isPresent());
      if (levels == 0) {
        assertThat(near).isEqualTo(far);
      }
      Stream.of(near, far).flatMap(Optional::stream).forEach(host -> cluster.assertBest(host, request, levels));
    }
  }

  @Provide
  Arbitrary<ServiceOption> placementOptions() {
    return Arbitraries.of(ServiceOption.SPREAD_BY_RESERVATION, ServiceOption.UNLABELLED_LAST,
        ServiceOption.AVOID);
  }

  /** Checks that the host is in the branch with the fewest tasks among those with a suitable host, level by level. */
  private void assertBest(Host host, PlacementRequest request, int levels) {
    List<Host> rivals = hosts.all().stream().filter(Host::present)
        .filter(other -> request.filters().firstFailed(other) < 0).toList();
    List<Level> ranking = request.ranking().levels();
    if (ranking.stream().anyMatch(NodeRanking.Avoided.class::isInstance)
        && rivals.stream().anyMatch(rival -> !isAvoided(rival))) {
      assertThat(isAvoided(host)).isFalse();
      rivals = rivals.stream().filter(rival -> !isAvoided(rival)).toList();
    }
    for (int level = 1; level <= levels; level++) {
      int depth = level;
      boolean unlabelledLast = ranking.get(ranking.size() - levels + level - 1).isLast("");
      if (unlabelledLast && rivals.stream().anyMatch(rival -> isLabelled(rival, depth))) {
        assertThat(isLabelled(host, depth)).isTrue();
        rivals = rivals.stream().filter(rival -> isLabelled(rival, depth)).toList();
      }
      assertThat(rivals).allMatch(rival -> tasksBeside(rival, depth) >= tasksBeside(host, depth));
      rivals = rivals.stream().filter(rival -> beside(host, rival, depth)).toList();
    }
    Rank rank = request.ranking().rank(host, NOW);
    assertThat(rivals).allMatch(rival -> request.ranking().rank(rival, NOW).compareTo(rank) >= 0);
  }

  private void change(Random random, int nodes) {
    int number = random.nextInt(nodes);
    switch (random.nextInt(6)) {
      case 0 -> hosts.remove("n" + number);
      case 1, 2 -> describe(number, random.nextInt(5) == 0 ? State.DOWN : State.READY, random.nextInt(3),
          random.nextInt(2), random.nextInt(4));
      case 3 -> hosts.release("c" + random.nextInt(charged + 1));
      default -> charge("n" + number, random.nextBoolean() ? "s" : "other");
    }
  }

  private long tasksBeside(Host host, int level) {
    return hosts.all().stream().filter(Host::present).filter(other -> beside(host, other, level))
        .mapToLong(other -> other.activeOf("s")).sum();
  }

  private static boolean beside(Host one, Host other, int level) {
    return sameLabel(one, other, "zone") && (level == 1 || sameLabel(one, other, "rack"));
  }

  private static boolean isAvoided(Host host) {
    return host.node().getSpec().getAnnotations().getLabelsOrThrow("zone").equals("z2");
  }

  private static boolean isLabelled(Host host, int level) {
    return !host.node().getSpec().getAnnotations().getLabelsOrThrow(level == 1 ? "zone" : "rack").isEmpty();
  }

  private static boolean sameLabel(Host one, Host other, String key) {
    return one.node().getSpec().getAnnotations().getLabelsOrThrow(key)
        .equals(other.node().getSpec().getAnnotations().getLabelsOrThrow(key));
  }

  @Test
  void aHostBeyondTheFirstFewIsNotLookedFor() {
    for (int i = 0; i < HostsByLoad.MAX_CHECKS; i++) {
      describe(i, State.READY, 0, 0, 0);
    }
    PlacementRequest request = request(List.of());
    HostsByLoad open = new HostsByLoad(hosts, HostsByLoad.Key.of(request));
    describe(HostsByLoad.MAX_CHECKS, State.READY, 0, 0, 5);
    assertThat(open.best(request, NOW)).isEmpty();
    assertThat(byLookingAtAll(request)).hasValue(hosts.find("n" + HostsByLoad.MAX_CHECKS).orElseThrow());
    hosts.remove("n0");
    assertThat(open.best(request, NOW)).hasValue(hosts.find("n" + HostsByLoad.MAX_CHECKS).orElseThrow());
  }

  @Test
  void branchesThatAreEvenGiveTheirLeastLoadedHost() {
    for (int i = 0; i < 6; i++) {
      describe(i, State.READY, i % 3, 0, 5);
    }
    PlacementRequest request = request(List.of(), "node.labels.zone");
    HostsByLoad open = new HostsByLoad(hosts, HostsByLoad.Key.of(request));
    for (int i = 0; i < 6; i++) {
      Host host = open.best(request, NOW).orElseThrow();
      charge(host.id(), "other" + i);
    }
    assertThat(hosts.all()).allMatch(host -> host.active() == 1);
  }
}
