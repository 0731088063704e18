package io.swarmd.simulation.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.leader.data.HomesFeature;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.Home;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which services the leader pins, and which keep Docker's rescheduling. */
@Tag("longer")
class HomeSearchTest {

  private static final String DATA = "/var/lib/postgresql/data";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final DataSwarm swarm = new DataSwarm(environment, new Observer() {});
  private final Commands commands = new Commands(swarm, Set.of());

  @BeforeEach
  void start() {
    swarm.cluster().start();
    settle();
  }

  private static ServiceSpec.Builder service(String name, String image, int replicas, String volume) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(replicas);
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/" + image);
    if (!volume.isEmpty()) {
      container.addMountsBuilder().setType(Mount.Type.VOLUME).setSource(volume).setTarget(DATA);
    }
    return spec;
  }

  private List<Task> deploy(ServiceSpec.Builder spec) {
    commands.deploy(spec);
    settle();
    return tasks(spec.getAnnotations().getName());
  }

  private List<Task> tasks(String service) {
    return swarm.view().all(Table.TASK).stream().filter(task -> TaskStates.wanted(task) && !TaskStates.terminal(task))
        .filter(task -> task.getServiceAnnotations().getName().equals(service)).toList();
  }

  private void lose(Task task) {
    swarm.cluster().crash(swarm.node(task.getNodeId()), true);
    settle();
  }

  private void settle() {
    environment.runFor(Duration.ofSeconds(60));
  }

  private static boolean runs(Task task) {
    return task.getStatus().getState() == TaskState.RUNNING;
  }

  @Test
  void severalReplicasKeepAVolumeOnEachNodeAlsoAfterScaling() {
    deploy(service("web", "web", 3, "cache"));
    deploy(service("web", "web", 1, "cache"));
    List<Task> tasks = deploy(service("web", "web", 3, "cache"));
    assertThat(tasks).extracting(Task::getNodeId).containsExactlyInAnyOrderElementsOf(DataSwarm.NODES);

    lose(tasks.getFirst());

    assertThat(tasks("web")).hasSize(3).allMatch(HomeSearchTest::runs);
  }

  @Test
  void homeStaysWhenItsServiceIsScaled() {
    String home = deploy(service("web", "web", 1, "uploads")).getFirst().getNodeId();

    assertThat(deploy(service("web", "web", 3, "uploads"))).extracting(Task::getNodeId).containsExactly(home, home, home);
  }

  @ParameterizedTest
  @CsvSource({"'', true", "--appendonly yes, false"})
  void redisFailsOverUnlessItKeepsItsData(String arguments, boolean failsOver) {
    DataSwarm.NODES.forEach(node -> swarm.disk(node).setImageVolumes(_ -> Optional.of("/data")));
    ServiceSpec.Builder redis = service("cache", "redis:7", 1, "");
    redis.getTaskBuilder().getContainerBuilder().addArgs("redis-server " + arguments);
    Task first = deploy(redis).getFirst();
    redis.getTaskBuilder().setForceUpdate(1);
    assertThat(deploy(redis)).extracting(Task::getNodeId).containsExactly(first.getNodeId());

    lose(first);

    assertThat(runs(tasks("cache").getFirst())).isEqualTo(failsOver);
  }

  @Test
  void newServiceFindsTheOnlyCopyAndDoesNotChooseAmongSeveral() {
    swarm.disk("w3").put("one", 5);
    swarm.disk("w1").put("one", 0);
    assertThat(deploy(service("a", "app", 1, "one"))).extracting(Task::getNodeId).containsExactly("w3");

    swarm.disk("w1").put("two", 5);
    swarm.disk("w2").put("two", 7);
    assertThat(deploy(service("b", "app", 1, "two")).getFirst().getStatus().getErr()).contains("swarmctl volume home two NODE");

    swarm.call(swarm.leader().homes().orElseThrow()::setHome, SetHomeRequest.newBuilder().setName("two").setNodeId("w2").build());
    settle();
    assertThat(tasks("b")).filteredOn(HomeSearchTest::runs).extracting(Task::getNodeId).containsExactly("w2");
  }

  @Test
  void runningTaskKeepsItsCopyAndStatusAsks() {
    Task running = deploy(service("db", "postgres:17", 1, "rows")).getFirst();
    swarm.disk(running.getNodeId().equals("w1") ? "w2" : "w1").put("rows", 9);

    swarm.leader().store().orElseThrow().update(tx -> {
      tx.delete(Table.RESOURCE, Home.id("rows"));
      return true;
    });
    settle();

    assertThat(tasks("db")).extracting(Task::getId).containsExactly(running.getId());
    assertThat(Homes.of(running, swarm.view())).extracting(Home::nodeId).containsExactly(running.getNodeId());
    assertThat(new HomesFeature(VolumeNodes.NONE).statuses(swarm.view(), swarm.view(), environment.now()))
        .singleElement().satisfies(status -> assertThat(status.getNextStep()).endsWith("swarmctl volume home rows NODE"));
  }

  @Test
  void servicesThatAreConstrainedApartEachHaveTheirOwn() {
    for (String node : List.of("w1", "w2")) {
      ServiceSpec.Builder member = service("member-" + node, "app", 1, "data");
      member.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==" + node);

      assertThat(deploy(member)).filteredOn(HomeSearchTest::runs).extracting(Task::getNodeId).containsExactly(node);
    }
  }

  @ParameterizedTest
  @CsvSource({"postgres:17, false", "app, true"})
  void onlyADatabaseOnAFileServerWaitsForItsLostNode(String image, boolean failsOver) {
    ServiceSpec.Builder spec = service("one", image, 1, "shared");
    spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).getVolumeOptionsBuilder().getDriverConfigBuilder()
        .putAllOptions(Map.of("type", "nfs", "device", ":/export"));

    lose(deploy(spec).getFirst());

    assertThat(runs(tasks("one").getFirst())).isEqualTo(failsOver);
  }

  private static ServiceSpec.Builder mounting(ServiceSpec.Builder spec, String volume, boolean isReadOnly) {
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(Mount.Type.VOLUME).setSource(volume)
        .setTarget("/" + volume).setReadonly(isReadOnly);
    return spec;
  }

  private void remove(String service) {
    String id = swarm.view().byName(Table.SERVICE, service).iterator().next().getId();
    swarm.leader().store().orElseThrow().update(tx -> {
      tx.delete(Table.SERVICE, id);
      return true;
    });
    settle();
  }

  @Test
  void constraintThatRulesOutTheHomeNeverGivesAnEmptyVolume() {
    String home = deploy(service("db", "postgres:17", 1, "rows")).getFirst().getNodeId();
    deploy(mounting(service("backup", "app", 1, ""), "rows", false));
    remove("db");
    ServiceSpec.Builder elsewhere = service("db", "postgres:17", 1, "rows");
    elsewhere.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname!=" + home);

    assertThat(deploy(elsewhere)).singleElement().matches(task -> !runs(task));
  }

  @Test
  void newSharedVolumeJoinsTheOtherDataOfItsServices() {
    String home = deploy(service("db", "postgres:17", 1, "rows")).getFirst().getNodeId();
    deploy(mounting(service("backup", "app", 0, ""), "dumps", false));

    List<Task> tasks = deploy(mounting(service("db", "postgres:17", 1, "rows"), "dumps", false));

    assertThat(tasks).filteredOn(HomeSearchTest::runs).extracting(Task::getNodeId).containsExactly(home);
  }

  @Test
  void readerOfAnEmptyCopyDoesNotKeepTheWriterFromItsFiles() {
    String reader = deploy(mounting(service("nginx", "nginx", 1, ""), "static", true)).getFirst().getNodeId();
    String withFiles = reader.equals("w1") ? "w2" : "w1";
    swarm.disk(withFiles).put("static", 5);

    assertThat(deploy(service("app", "app", 1, "static"))).filteredOn(HomeSearchTest::runs).extracting(Task::getNodeId)
        .containsExactly(withFiles);
  }

  @Test
  void otherProgramWithTheNameOfARemovedDatabaseIsNotPinned() {
    DataSwarm.NODES.forEach(node -> swarm.disk(node).setImageVolumes(_ -> Optional.of(DATA)));
    deploy(service("one", "postgres:17", 1, ""));
    remove("one");

    lose(deploy(service("one", "app", 1, "")).getFirst());

    assertThat(tasks("one")).singleElement().matches(HomeSearchTest::runs);
    assertThat(Homes.all(swarm.view())).extracting(Home::target).containsExactly(DATA);
  }

  @Test
  void homeThatNoTaskHasUsedGoesWithItsService() {
    ServiceSpec.Builder spec = service("one", "app", 1, "rows");
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==none");
    deploy(spec);
    assertThat(Homes.all(swarm.view())).hasSize(1);

    remove("one");

    assertThat(Homes.all(swarm.view())).isEmpty();
  }

  @Test
  void manyServicesGetTheirHomesInTurn() {
    IntStream.range(0, 30).forEach(number -> commands.deploy(service("app" + number, "app", 1, "data" + number)));
    settle();

    assertThat(Homes.all(swarm.view())).hasSize(30).allMatch(Home::isConfirmed);
  }
}
