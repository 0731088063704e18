package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.alerts.StatusBoard;
import io.swarmd.api.v1.LossEffect;
import io.swarmd.api.v1.LossEffect.Code;
import io.swarmd.controlapi.data.LocalVolumesService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Builds a random swarm once for each of its nodes, loses that node, and compares what happens with the forecast. */
@Tag("longer")
@Tag(Seeds.TAG)
class LossForecastTest {

  private static final Set<Code> STAYS_DOWN = EnumSet.range(Code.NO_LEADER, Code.NOT_RESTARTED);
  private static final int SERVICES = 7;

  private SimulatedEnvironment environment;
  private Cluster cluster;
  private final Map<String, String> serviceByTask = new HashMap<>();

  static long[] seeds() {
    return Seeds.first(6);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void forecastMatchesTheLoss(long seed) {
    int node = 0;
    do {
      build(seed);
      lose(cluster.workers().get(node++), seed);
    } while (node < cluster.workers().size());
  }

  private void build(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    environment = new SimulatedEnvironment(seed);
    int managers = List.of(1, 2, 3, 3).get(random.nextInt(4));
    cluster = new Cluster(environment, managers, AdvisedSwarm::describe, LogFaults.NONE, new Observer() { });
    List<String> nodes = Stream.concat(cluster.places().stream(),
        IntStream.range(0, random.nextInt(managers == 1 ? 1 : 0, 3)).mapToObj(number -> "w" + number)).toList();
    nodes.forEach(name -> cluster.addWorker(name).machine().behavior(TaskBehavior.CALM));
    cluster.network().conditions(Conditions.GOOD);
    cluster.start();
    environment.runFor(Duration.ofSeconds(5));
    if (random.nextBoolean()) {
      cluster.images().failing().addAll(nodes);
    }
    int large = random.nextInt(SERVICES);
    for (int number = 0; number < SERVICES; number++) {
      String name = "s" + number;
      if (random.nextBoolean()) {
        cluster.images().holders(name + ":1").add(nodes.get(random.nextInt(nodes.size())));
      }
      swarmctl("service create --name " + name + " --image " + name + ":1 "
          + (number == large ? "--reserve-memory 3GiB --replicas " + (nodes.size() - 1) : options(name, nodes, random)));
    }
    environment.runFor(Duration.ofSeconds(90));
  }

  private String options(String name, List<String> nodes, RandomGenerator random) {
    String node = nodes.get(random.nextInt(nodes.size()));
    String replicas = "--replicas " + List.of(1, 1, 2, 3).get(random.nextInt(4));
    return switch (random.nextInt(11)) {
      case 0 -> replicas + " --constraint node.hostname==" + node;
      case 1 -> replicas + " --constraint node.hostname!=" + node;
      case 2 -> "--mode global" + (random.nextBoolean() ? "" : " --constraint node.hostname==" + node);
      case 3 -> replicas + " --restart-condition none";
      case 4 -> replicas + " --label swarmd.on-node-loss=" + (random.nextBoolean() ? "wait" : "at-most-one");
      case 5 -> replicas + " --replicas-max-per-node 1";
      case 6 -> "--label swarmd.sticky=move --mount type=volume,target=/data";
      case 7 -> {
        cluster.workers().get(nodes.indexOf(node)).machine().data().put(name + "_data", 1L);
        swarmctl("volume home --force " + name + "_data " + node);
        yield "--mount type=volume,source=" + name + "_data,target=/data";
      }
      case 8, 9 -> "--reserve-memory 2GiB";
      default -> replicas;
    };
  }

  private void lose(SimulatedWorker lost, long seed) {
    SimulatedManager leader = cluster.leader().orElseThrow();
    StoreView view = leader.store().orElseThrow().view();
    List<LossEffect> effects = new StatusBoard(List.of(), leader.imageCopies().orElseThrow())
        .forecast(view, Rights.EVERYTHING, leader.members().members(), "", environment.now()).getNodesList().stream()
        .filter(loss -> loss.getNodeId().equals(lost.nodeId())).flatMap(loss -> loss.getEffectsList().stream()).toList();
    String context = "seed " + seed + ", " + lost.nodeId() + ": " + effects.stream().map(LossEffect::getText).toList();
    Map<String, Long> before = running();

    cluster.loseMachine(lost.nodeId());
    Map<String, Long> atOnce = running();
    elect();
    environment.runFor(Duration.ofSeconds(150));
    Map<String, Long> after = running();

    assertThat(effects.stream().noneMatch(effect -> effect.getCode() == Code.QUORUM_LOST)).as(context)
        .isEqualTo(cluster.leader().flatMap(SimulatedManager::store).flatMap(store -> store.view().get(Table.NODE, lost.nodeId()))
            .filter(NodeFitness::down).isPresent());
    assertThat(names(effects, Set.of(Code.DATA_WITHOUT_BACKUP))).as(context).map(VolumeNames::local)
        .containsExactlyInAnyOrderElementsOf(lost.machine().data().all().keySet());
    before.forEach((name, count) -> {
      long left = after.getOrDefault(name, 0L);
      boolean isGlobal = ServiceMode.of(view.byName(Table.SERVICE, name).iterator().next()).everyNode();
      assertThat(Stream.of(STAYS_DOWN, Set.of(Code.INTERRUPTED), Set.of(Code.FEWER_REPLICAS))
          .map(codes -> names(effects, codes).contains(name))).as("%s has %d of %d tasks; %s", name, left, count, context)
          .containsExactly(left == 0, left > 0 && !atOnce.containsKey(name), left > 0 && left < count && !isGlobal);
    });
  }

  /** The simulated log leaves elections to the test. */
  private void elect() {
    List<SimulatedManager> left = cluster.managers().stream().filter(SimulatedManager::isRunning).toList();
    if (2 * left.size() <= cluster.managers().size()) {
      cluster.group().depose();
    } else if (cluster.leader().isEmpty()) {
      cluster.group().elect(left.getFirst().member());
    }
  }

  private static List<String> names(List<LossEffect> effects, Set<Code> codes) {
    return effects.stream().filter(effect -> codes.contains(effect.getCode())).flatMap(effect -> effect.getNamesList().stream())
        .toList();
  }

  /** Counts what the machines really run, by service. */
  private Map<String, Long> running() {
    cluster.leader().flatMap(SimulatedManager::store).ifPresent(store -> store.view().all(Table.TASK)
        .forEach(task -> serviceByTask.put(task.getId(), task.getServiceAnnotations().getName())));
    return cluster.workers().stream().flatMap(worker -> worker.machine().running().stream())
        .collect(Collectors.groupingBy(serviceByTask::get, Collectors.counting()));
  }

  private void swarmctl(String line) {
    SimulatedManager leader = cluster.leader().orElseThrow();
    new SimulatedSwarmctl(environment, List.of(leader.control().orElseThrow(), leader.homes().orElseThrow(),
        new LocalVolumesService(environment, leader.store().orElseThrow(), leader.members(), Runnable::run,
            (_, _) -> CompletableFuture.completedFuture(Map.of()), (_, _) -> "")), null).run(line.split(" ", -1));
  }
}
