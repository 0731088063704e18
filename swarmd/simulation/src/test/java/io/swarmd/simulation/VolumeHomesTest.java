package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.PortConfig;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.controlapi.ControlService;
import io.swarmd.controlapi.data.VolumeHomesService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Volumes with homes. The cluster continuously checks that no task misses a write or overlaps with the one it replaces. */
@Tag("longer")
class VolumeHomesTest {

  private static final Duration SETTLE_TIME = Duration.ofMinutes(2);
  private static final TaskBehavior SLOW_TO_STOP = new TaskBehavior(Duration.ofSeconds(1), Duration.ofSeconds(1),
      Duration.ofHours(1), 0, 0, 0, 0, 0, Duration.ofSeconds(1), Duration.ofSeconds(1), 0);

  private SimulatedEnvironment environment;
  private CheckedCluster cluster;
  private final Answers answers = new Answers();

  @Test
  void volumeIsFoundAfterUpdatesRemovalAndPowerLoss() {
    start(1);
    deploy(spec("db", "data"));
    String home = home("data");

    update("db", spec -> spec.getTaskBuilder().setForceUpdate(1));
    advance(SETTLE_TIME);
    remove("db");
    advance(SETTLE_TIME);
    deploy(spec("db", "data"));
    cluster.crash(worker(home), true);
    advance(SETTLE_TIME);
    assertThat(errors()).containsExactly("waits for host-" + home + ", which has volume data: it is down");
    cluster.start(worker(home));
    advance(SETTLE_TIME);

    assertThat(running()).isEqualTo(Map.of("db", home));
    assertThat(cluster.commits().sticky().returns()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replicaOfAnyClientStaysWithItsData(boolean hasHostPort) {
    start(1);
    String node = cluster.workers().getLast().nodeId();
    ServiceSpec.Builder db = spec("db", "data");
    if (hasHostPort) {
      db.getEndpointBuilder().addPortsBuilder().setPublishMode(PortConfig.PublishMode.HOST).setPublishedPort(80)
          .setTargetPort(80);
    }
    for (ServiceSpec.Builder service : List.of(db, spec("neighbor"))) {
      service.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==" + node);
      create(service);
    }
    advance(SETTLE_TIME);

    update("db", spec -> spec.getTaskBuilder().setForceUpdate(1).clearPlacement());
    advance(SETTLE_TIME);
    assertThat(running()).containsEntry("db", node);
    assertThat(errors()).containsExactly("", "");

    cluster.crash(worker(node), true);
    advance(SETTLE_TIME);
    assertThat(running()).doesNotContainKey("db");
    assertThat(errors()).anyMatch(error -> error.endsWith("which has volume data: it is down"));
  }

  @Test
  void directoryIsToBeCreatedOnlyUntilATaskHasRun() {
    start(1);
    String name = "shop:/srv/db";
    ServiceSpec.Builder db = spec("shop_db");
    db.getAnnotationsBuilder().putLabels(Stack.LABEL, "shop");
    db.getTaskBuilder().getContainerBuilder().addMountsBuilder().setSource("/srv/db").setTarget("/data");
    homes().setHome(SetHomeRequest.newBuilder().setName(name).setNodeId(cluster.workers().getLast().nodeId()).build(),
        answers.then(_ -> { }));
    advance(SETTLE_TIME);
    assertThat(Homes.named(name, view()).map(Home::toCreate)).contains(true);

    deploy(db);
    assertThat(running()).containsEntry("shop_db", home(name));
    assertThat(Homes.named(name, view()).map(Home::toCreate)).contains(false);
  }

  @Test
  void replicaThatIsAddedLaterGetsAHome() {
    start(1);
    deploy(spec("db", "data.{{.Task.Slot}}"));
    update("db", spec -> spec.getReplicatedBuilder().setReplicas(2));
    advance(SETTLE_TIME);
    String home = home("data.2");
    assertThat(home).isNotEmpty().isNotEqualTo(home("data.1"));

    cluster.crash(worker(home), true);
    advance(SETTLE_TIME);

    assertThat(errors()).contains("waits for host-" + home + ", which has volume data.2: it is down");
  }

  @Test
  void newServiceWaitsForTheTaskOfTheRemovedOne() {
    start(1);
    deploy(spec("db", "data"));
    SimulatedWorker home = worker(home("data"));
    Set<String> old = home.machine().running();
    home.machine().behavior(SLOW_TO_STOP);

    remove("db");
    advance(Duration.ofSeconds(1));
    deploy(spec("db", "data"));
    assertThat(home.machine().running()).isEqualTo(old);
    advance(Duration.ofHours(1));
    assertThat(running()).isEqualTo(Map.of("db", home.nodeId()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void renamedDatabaseWaitsForTheOldServerEvenWithoutAHome(boolean prunes) {
    start(1);
    SimulatedWorker node = cluster.workers().getFirst();
    ServiceSpec.Builder db = spec("db", "data");
    db.getTaskBuilder().getContainerBuilder().setImage("postgres:17");
    db.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==" + node.nodeId());
    create(db);
    advance(SETTLE_TIME);
    node.machine().behavior(SLOW_TO_STOP);
    if (prunes) {
      remove("db");
    } else {
      update("db", spec -> spec.getReplicatedBuilder().setReplicas(0));
    }
    advance(Duration.ofMillis(200));
    db.getAnnotationsBuilder().setName("postgres");
    create(db);
    advance(Duration.ofSeconds(5));
    assertThat(running()).containsOnlyKeys("db");
    assertThat(errors()).containsExactly("waits for the previous server on volume data to stop");
    for (int minute = 0; minute <= 60 && !running().containsKey("postgres"); minute++) {
      advance(Duration.ofMinutes(1));
    }
    assertThat(running()).containsOnlyKeys("postgres");
  }

  @Test
  @Tag("soak")
  void taskThatWasCutOffForDaysIsKept() {
    start(1);
    deploy(spec("db", "data"));
    String home = home("data");
    worker(home).machine().behavior(SLOW_TO_STOP);

    List<String> before = List.copyOf(worker(home).machine().running());
    cluster.cutOff(home);
    advance(Duration.ofHours(25));
    cluster.network().healAll();
    advance(Duration.ofMinutes(65));
    assertThat(running()).isEqualTo(Map.of("db", home));
    assertThat(worker(home).machine().running()).hasSize(1).containsExactlyElementsOf(before);
  }

  @Test
  void servicesAndAJobThatShareVolumesRunAndMoveTogether() {
    start(1);
    deploy(shop());
    String home = home("media");
    assertThat(running()).containsEntry("app", home).containsEntry("proxy", home).containsEntry("db", home);

    setAvailability(home, Availability.DRAIN);
    advance(SETTLE_TIME);
    assertThat(running()).isEmpty();
    assertThat(errors()).isNotEmpty().allMatch(error -> error.endsWith("it is drained"));
    move(home);
    advance(SETTLE_TIME.multipliedBy(3));

    String next = home("media");
    assertThat(List.of(home("data"), home("dumps"), home("static"))).containsOnly(next).doesNotContain(home);
    assertThat(running()).containsEntry("app", next).containsEntry("proxy", next).containsEntry("db", next);
    assertThat(cluster.commits().sticky().moves()).isEqualTo(4);
  }

  private static ServiceSpec.Builder withDirectory(String name, String path) {
    ServiceSpec.Builder spec = spec(name);
    spec.getAnnotationsBuilder().putLabels(Stack.LABEL, "shop");
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setSource(path).setTarget("/data");
    return spec;
  }

  @Test
  void directoriesMoveWithTheirData() {
    start(1);
    deploy(withDirectory("shop_app", "/srv/shop"), withDirectory("shop_worker", "/srv/shop"));
    String home = home("shop:/srv/shop");
    setAvailability(home, Availability.DRAIN);
    advance(SETTLE_TIME);
    assertThat(running()).isEmpty();

    move(home);
    advance(SETTLE_TIME.multipliedBy(3));

    String next = home("shop:/srv/shop");
    assertThat(next).isNotEqualTo(home);
    assertThat(running()).isEqualTo(Map.of("shop_app", next, "shop_worker", next));
    assertThat(worker(next).machine().data().all().get("shop:/srv/shop")).isEqualTo(6);
  }

  @Test
  void volumeMovesWithoutATask() {
    start(1);
    deploy(spec("db", "data"), spec("backup", "data", "dumps"));
    String home = home("data");
    update("backup", spec -> spec.getReplicatedBuilder().setReplicas(0));
    setAvailability(home, Availability.DRAIN);
    advance(SETTLE_TIME);
    move(home);
    advance(SETTLE_TIME);
    assertThat(home("dumps")).isNotEqualTo(home).isEqualTo(home("data"));

    setAvailability(home, Availability.ACTIVE);
    update("backup", spec -> spec.getReplicatedBuilder().setReplicas(1));
    advance(SETTLE_TIME);
    assertThat(running()).isEqualTo(Map.of("db", home("data"), "backup", home("dumps"))).doesNotContainValue(home);
  }

  @Test
  void stickySlotMovesWithItsVolumeAndOtherUsersFollow() {
    start(1);
    ServiceSpec.Builder db = spec("db", "data");
    db.getAnnotationsBuilder().putLabels(Sticky.LABEL, "move");
    deploy(db, spec("reader", "data"));
    String home = home("data");

    setAvailability(home, Availability.DRAIN);
    advance(SETTLE_TIME.multipliedBy(2));
    assertThat(home("data")).isNotEqualTo(home);
    assertThat(running()).isEqualTo(Map.of("db", home("data"), "reader", home("data")));
  }

  @Test
  void cacheAndForgottenVolumeStartElsewhere() {
    start(1);
    deploy(spec("db", "data"));
    String home = home("data");
    update("db", spec -> spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).getVolumeOptionsBuilder()
        .putLabels(VolumeNames.LABEL, "false"));
    cluster.crash(worker(home), true);
    deploy(spec("other", "data"));
    assertThat(running()).containsOnlyKeys("db");

    homes().setHome(SetHomeRequest.newBuilder().setName("data").build(), answers.then(_ -> { }));
    advance(SETTLE_TIME);
    assertThat(running().get("other")).isEqualTo(home("data")).isNotEqualTo(home);
  }

  @Test
  @Tag(Seeds.TAG)
  void noWriteIsLostUnderAnyFaults() {
    int moves = 0;
    for (long seed : Seeds.first(5)) {
      start(seed);
      deploy(shop());
      Random random = new Random(seed);
      for (int step = 0; step < 40; step++) {
        injectFault(random);
        advance(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 30_000 : 500)));
      }
      cluster.network().healAll();
      cluster.workers().stream().filter(worker -> !worker.isRunning()).forEach(cluster::start);
      advance(SETTLE_TIME);
      cluster.workers().forEach(worker -> setAvailability(worker.nodeId(), Availability.ACTIVE));
      deploy(shop());
      // An aborted move may have left the volumes on two nodes. Another move reunites them.
      List<String> apart = Stream.of("data", "dumps", "media", "static").map(this::home).distinct().toList();
      for (String node : apart.subList(1, apart.size())) {
        setAvailability(node, Availability.DRAIN);
        advance(SETTLE_TIME);
        move(node);
        advance(SETTLE_TIME.multipliedBy(3));
      }
      assertThat(running()).as("seed %d: %s", seed, errors()).containsKeys("app", "proxy", "db");
      moves += cluster.commits().sticky().moves();
    }
    assertThat(moves).isPositive();
  }

  private void injectFault(Random random) {
    if (cluster.leader().isEmpty()) {
      return;
    }
    SimulatedWorker worker = random.nextBoolean() ? worker(home("media")) : cluster.workers().get(random.nextInt(4));
    ServiceSpec.Builder service = shop()[random.nextInt(4)];
    String name = service.getAnnotations().getName();
    switch (random.nextInt(12)) {
      case 0 -> {
        if (worker.isRunning()) {
          cluster.crash(worker, random.nextBoolean());
        }
      }
      case 1 -> cluster.cutOff(worker.nodeId());
      case 2, 3, 4 -> {
        cluster.network().healAll();
        cluster.workers().stream().filter(each -> !each.isRunning()).forEach(cluster::start);
      }
      case 5, 6 -> {
        setAvailability(worker.nodeId(), Availability.DRAIN);
        advance(Duration.ofMillis(200));
        move(worker.nodeId());
      }
      case 7 -> cluster.workers().forEach(each -> setAvailability(each.nodeId(), Availability.ACTIVE));
      case 8 -> update(name, spec -> spec.getTaskBuilder().setForceUpdate(random.nextInt(1000)));
      case 9 -> {
        remove(name);
        advance(Duration.ofMillis(200));
        create(service);
      }
      default -> cluster.group().elect(random.nextInt(3));
    }
  }

  @Test
  void groupWithoutDataStaysTogetherThroughUpdatesAndTheLossOfItsNode() {
    start(1);
    deploy(grouped("a"), grouped("b"), grouped("c"));
    String first = nodeOfGroup(3);
    update("b", spec -> spec.getTaskBuilder().setForceUpdate(1));
    advance(SETTLE_TIME);
    assertThat(nodeOfGroup(3)).isEqualTo(first);
    assertThat(view().all(Table.TASK)).as("no task had to move").hasSize(4);

    cluster.crash(worker(first), true);
    advance(SETTLE_TIME);
    assertThat(nodeOfGroup(3)).isNotEqualTo(first);
  }

  @Test
  void groupFollowsTheConstraintOfANewMemberUnlessNoNodeMeetsIt() {
    start(1);
    deploy(grouped("a"));
    String first = nodeOfGroup(1);
    ServiceSpec.Builder picky = grouped("b");
    picky.getTaskBuilder().getPlacementBuilder().addConstraints("node.id==none");
    deploy(picky);
    assertThat(nodeOfGroup(1)).isEqualTo(first);
    assertThat(errors()).anyMatch(error -> error.startsWith("waits for host-" + first + ", which runs group shop: "));

    update("b", spec -> spec.getTaskBuilder().getPlacementBuilder().setConstraints(0, "node.id!=" + first));
    advance(SETTLE_TIME);
    assertThat(nodeOfGroup(2)).isNotEqualTo(first);
  }

  @Test
  void groupGoesToTheDataOfAMemberWaitsForItAndMovesWithIt() {
    start(1);
    deploy(spec("db", "data"));
    deploy(grouped("web"));
    String home = home("data");
    assertThat(running().get("web")).isNotEqualTo(home);
    update("db", spec -> spec.getAnnotationsBuilder().putLabels(PlacementGroup.LABEL, "shop"));
    advance(SETTLE_TIME);
    deploy(grouped("files", "media"));
    assertThat(nodeOfGroup(3)).isEqualTo(home);

    setAvailability(home, Availability.DRAIN);
    advance(SETTLE_TIME);
    assertThat(errors()).contains("waits for host-" + home + ", which has the data of group shop: it is drained");
    move(home);
    advance(SETTLE_TIME);
    assertThat(nodeOfGroup(3)).isNotEqualTo(home).isEqualTo(home("data")).isEqualTo(home("media"));
  }

  @Test
  void namespaceOfAServiceOutsideTheGroupIsNotJoined() {
    start(1);
    ServiceSpec.Builder app = grouped("app");
    app.getAnnotationsBuilder().putLabels(SharedNamespace.NETWORK.label(), "vpn");
    deploy(spec("vpn"), app);

    assertThat(errors()).contains("waits for vpn, whose namespace it shares: group shop has no such service");
  }

  private static ServiceSpec.Builder grouped(String name, String... volumes) {
    ServiceSpec.Builder spec = spec(name, volumes);
    spec.getAnnotationsBuilder().putLabels(PlacementGroup.LABEL, "shop");
    return spec;
  }

  private String nodeOfGroup(int members) {
    assertThat(running()).hasSize(members);
    assertThat(Set.copyOf(running().values())).hasSize(1);
    return running().values().iterator().next();
  }

  /** No task mounts all volumes, and yet they need one node. */
  private static ServiceSpec.Builder[] shop() {
    ServiceSpec.Builder job = spec("backup", "data", "dumps", "static");
    job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    job.getAnnotationsBuilder().putLabels(Schedule.LABEL, "* * * * *").putLabels(Schedule.OVERLAP, "replace");
    return new ServiceSpec.Builder[] {spec("app", "media"), spec("db", "data"), spec("proxy", "media", "static"), job};
  }

  private static ServiceSpec.Builder spec(String name, String... volumes) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(1);
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/db:1");
    Stream.of(volumes).forEach(
        volume -> container.addMountsBuilder().setType(Mount.Type.VOLUME).setSource(volume).setTarget("/" + volume));
    return spec;
  }

  private void start(long seed) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 4, LogFaults.NONE);
    cluster.network().conditions(Conditions.GOOD);
    for (SimulatedWorker worker : cluster.workers()) {
      worker.machine().behavior(TaskBehavior.CALM);
      NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
      machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "simulated");
      worker.changeHardware(machine.setHostname("host-" + worker.nodeId()).build());
    }
    cluster.start();
    advance(Duration.ofSeconds(10));
  }

  private void deploy(ServiceSpec.Builder... services) {
    List<ServiceSpec> specs = Stream.of(services).map(ServiceSpec.Builder::build).toList();
    CreateHomesRequest.Builder request = CreateHomesRequest.newBuilder();
    VolumeNames.groups(specs, _ -> true).forEach(names -> request.addGroupsBuilder().addAllNames(names).addAllUsers(specs));
    cluster.leader().orElseThrow().createHomes(request.build(),
        answers.then(_ -> Stream.of(services).forEach(this::create)));
    advance(SETTLE_TIME);
  }

  private void create(ServiceSpec.Builder spec) {
    cluster.leader().flatMap(SimulatedManager::control).ifPresent(
        control -> control.createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(_ -> { })));
  }

  private void update(String name, Consumer<ServiceSpec.Builder> change) {
    for (Service service : view().byName(Table.SERVICE, name)) {
      ServiceSpec.Builder spec = service.getSpec().toBuilder();
      change.accept(spec);
      control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
          .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build(), answers.then(_ -> { }));
    }
  }

  private void remove(String name) {
    view().byName(Table.SERVICE, name).forEach(service ->
        control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build(), answers.then(_ -> { })));
  }

  private void move(String nodeId) {
    cluster.leader().flatMap(SimulatedManager::homes).ifPresent(
        homes -> homes.moveHomes(MoveHomesRequest.newBuilder().setNodeId(nodeId).build(), answers.then(_ -> { })));
  }

  private void setAvailability(String id, Availability availability) {
    Node node = view().get(Table.NODE, id).orElseThrow();
    control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(id).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec().toBuilder().setAvailability(availability)).build(), answers.then(_ -> { }));
  }

  private void advance(Duration span) {
    environment.runFor(span);
    cluster.violations().throwIfAny();
  }

  /** The nodes on which services really run. */
  private Map<String, String> running() {
    return view().all(Table.TASK).stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING
            && worker(task.getNodeId()).machine().running().contains(task.getId()))
        .collect(Collectors.toMap(task -> task.getServiceAnnotations().getName(), Task::getNodeId));
  }

  private List<String> errors() {
    return view().all(Table.TASK).stream().filter(task -> TaskStates.wanted(task) && !TaskStates.terminal(task))
        .map(task -> task.getStatus().getErr()).toList();
  }

  private String home(String volume) {
    return Homes.named(volume, view()).orElseThrow().nodeId();
  }

  private SimulatedWorker worker(String nodeId) {
    return cluster.workers().stream().filter(worker -> worker.nodeId().equals(nodeId)).findFirst().orElseThrow();
  }

  private ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  private VolumeHomesService homes() {
    return cluster.leader().flatMap(SimulatedManager::homes).orElseThrow();
  }

  private StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }
}
