package io.swarmd.simulation.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.alerts.StatusBoard;
import io.swarmd.api.EngineDescription;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.leader.data.HomesFeature;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.RestoredRecords;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.status.StatusRules;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.StoreView;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator sees of a lost or outdated volume, and the command that resolves it. */
@Tag("longer")
class VolumeIdentityTest {
  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final DataSwarm swarm = new DataSwarm(environment, new Observer() {});
  private final Commands commands = new Commands(swarm, Set.of());

  @ParameterizedTest
  @CsvSource({"DATABASE, volume forget shop_db", "QUEUE, volume forget queue"})
  void taskWaitsForAPrunedVolumeUntilItIsForgotten(App app, String command) {
    String home = start(app);
    scale(app, 0);
    swarm.disk(home).remove(app.volume());
    commands.update(app, spec -> spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE));
    scale(app, 1);

    assertThat(problem(app)).contains(home + " has lost volume " + app.volume(), "swarmctl " + command);
    assertThat(swarm.disk(home).exists(app.volume())).isFalse();
    assertThat(commands.setHome(app, "")).isTrue();
    settle();
    assertThat(nodesOf(app)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"DATABASE, true", "QUEUE, true", "DATABASE, false", "QUEUE, false"})
  void swarmFromBeforeAMoveNamesBothCopies(App app, boolean knowsOfRestore) {
    String old = start(app);
    StoreView backup = swarm.view();
    commands.drainAndMove(old);
    settle();
    String moved = nodesOf(app).getFirst();
    commands.setAvailability(old, Availability.ACTIVE);
    swarm.restore(backup, knowsOfRestore ? RestoredRecords::of : UnaryOperator.identity());
    settle();

    assertThat(nodesOf(app)).isEmpty();
    assertThat(problem(app)).contains(old, moved, "choose a copy");
    commands.setHome(app, moved);
    settle();
    assertThat(nodesOf(app)).containsExactly(moved);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void restoredSwarmWaitsForALostNodeUnlessTheTaskStillRuns(int replicas) {
    String home = start(App.DATABASE);
    scale(App.DATABASE, replicas);
    String lost = DataSwarm.NODES.stream().filter(node -> !node.equals(home)).findFirst().orElseThrow();
    swarm.cutOff(lost);
    swarm.restore(swarm.view(), RestoredRecords::of);
    settle();

    assertThat(new HomesFeature(VolumeNodes.NONE).statuses(swarm.view(), swarm.view(), environment.now())
        .flatMap(status -> status.getAlertsList().stream())).hasSize(1 - replicas)
        .allMatch(problem -> problem.getText().contains(lost + ", which may have newer data"));
    swarm.repair();
    scale(App.DATABASE, 1);
    assertThat(nodesOf(App.DATABASE)).containsExactly(home);
  }

  @ParameterizedTest
  @EnumSource(names = {"DATABASE", "QUEUE"})
  void nodeThatLearnsToStampAdoptsItsVolumesWithoutARestart(App app) {
    DataSwarm.NODES.forEach(node -> changeEngine(node, engine -> engine.removeLabels(Sticky.COPIES_LABEL)
        .putLabels(NetworkCarrier.EXECUTOR_LABEL, "simulated")));
    String home = start(app);
    Set<String> tasks = swarm.node(home).machine().running();
    assertThat(swarm.disk(home).read(app.volume())).isEmpty();

    changeEngine(home, engine -> engine.putLabels(Sticky.COPIES_LABEL, "true"));
    settle();

    assertThat(swarm.node(home).machine().running()).isEqualTo(tasks);
    assertThat(Homes.named(app.volume(), swarm.view()).stream()).extracting(volume -> volume.data().identity())
        .containsExactly(swarm.disk(home).read(app.volume()).orElseThrow().getIdentity());
  }

  @Test
  void moreVolumesThanANodeIsAskedAboutAtOnceAreAllConfirmed() {
    List<String> names = IntStream.range(0, 50).mapToObj(number -> "shop_part" + number).toList();
    ServiceSpec.Builder spec = App.SEARCH.spec(true);
    spec.getTaskBuilder().getContainerBuilder().clearMounts();
    names.forEach(name -> spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME)
        .setSource(name).setTarget("/" + name));
    swarm.cluster().start();
    commands.createHomes(names);

    commands.deploy(spec);
    settle();

    assertThat(Homes.all(swarm.view())).hasSize(50).noneMatch(volume -> volume.data().identity().isEmpty());
  }

  private void changeEngine(String node, Consumer<EngineDescription.Builder> change) {
    SimulatedWorker worker = swarm.node(node);
    NodeDescription.Builder description = worker.machine().describe().join().toBuilder();
    change.accept(description.getEngineBuilder());
    worker.changeHardware(description.build());
  }

  /** Returns the node of its task. */
  private String start(App app) {
    swarm.cluster().start();
    commands.createHomes();
    commands.deploy(app.spec(true));
    settle();
    return nodesOf(app).getFirst();
  }

  private void scale(App app, int replicas) {
    commands.update(app, spec -> spec.getReplicatedBuilder().setReplicas(replicas));
    settle();
  }

  private List<String> nodesOf(App app) {
    return DataSwarm.NODES.stream().filter(node -> swarm.node(node).machine().uses(app.volume())).toList();
  }

  private String problem(App app) {
    return new StatusBoard(List.of()).list(swarm.view(), Rights.EVERYTHING, List.of(), environment.now()).stream()
        .filter(status -> status.getId().equals(swarm.services(app).getFirst().getId()) && StatusRules.isProblem(status))
        .map(ObjectStatus::getReason).findFirst().orElse("");
  }

  private void settle() {
    environment.runFor(Duration.ofSeconds(90));
  }
}
