package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.controlapi.ControlService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.QuotaUse;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.scheduler.waiting.WaitingService;
import io.swarmd.simulation.cluster.CheckedCluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.testtools.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Team quotas and node restrictions with the real loops. The cluster continuously checks that no assignment violates them. */
@Tag("longer")
class TeamQuotasTest {

  private static final long CPU = 1_000_000_000;
  private static final Duration SETTLE_TIME = Duration.ofMinutes(1);
  private static final String FULL = "team shop: 2 of 2 CPUs used";

  private SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private CheckedCluster cluster = new CheckedCluster(environment, 4, LogFaults.NONE);
  private final Answers answers = new Answers();

  @Test
  @Tag("teams-23")
  void globalServiceRunsOnlyOnTheNodesOfItsTeam() {
    start();
    label("node-1", "shop");
    label("node-2", "shop");
    apply(team -> team.addNodes("node.labels.team==shop"));
    create("shop_agent", 0, spec -> spec.getGlobalBuilder());
    create("shop_job", 0, spec -> spec.getGlobalJobBuilder());
    assertThat(tasks("shop_agent")).extracting(Task::getNodeId).containsExactlyInAnyOrder("node-1", "node-2");
    assertThat(tasks("shop_job")).extracting(Task::getNodeId).containsOnly("node-1", "node-2");
    assertThat(service("shop_agent").getSpec().getTask().getPlacement().getConstraintsList()).isEmpty();

    label("node-2", "pay");
    label("node-3", "shop");
    assertThat(running("shop_agent")).containsExactlyInAnyOrder("node-1", "node-3");
    apply(team -> team.addNodes("node.labels.team!=shop"));
    assertThat(running("shop_agent")).containsExactlyInAnyOrder("node-2", "node-4");
  }

  @Test
  void tasksMoveWhenThePolicyOrTheirOwnerChanges() {
    start();
    create("shop_web", 4, spec -> spec.getAnnotationsBuilder().putLabels("swarmd.rebalance", "true"));
    create("other", 4, spec -> { });
    apply(team -> team.addNodes("node.id==node-1"));
    assertThat(running("shop_web")).hasSize(4).containsOnly("node-1");
    assertThat(running("other")).contains("node-2");
    long version = view().version();
    advance();
    assertThat(view().version()).as("no moves are tried to nodes of others").isEqualTo(version);

    change("other", spec -> spec.getAnnotationsBuilder().putLabels(Stack.LABEL, "shop"));
    assertThat(running("other")).hasSize(4).containsOnly("node-1");
    apply(team -> { });
    advance();
    assertThat(running("shop_web")).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void stickySlotWaitsWhenItsNodeIsNoLongerOfItsTeam() {
    start();
    create("shop_db", 1, spec -> spec.getAnnotationsBuilder().putLabels(Sticky.LABEL, "true"));
    String home = running("shop_db").getFirst();
    apply(team -> team.addNodes("node.id!=" + home));
    assertThat(errors("shop_db")).singleElement().asString().contains("has its data: team shop may not run");
    apply(team -> { });
    assertThat(running("shop_db")).containsExactly(home);
  }

  @Test
  void tasksOfATeamNeverRunAsProcesses() {
    start("process");
    apply(team -> { });
    create("shop_sh", 1, spec -> spec.getTaskBuilder().getContainerBuilder().setImage("host").addCommand("sh"));
    assertThat(errors("shop_sh")).containsExactly("no suitable node (no Docker Engine: team shop may not run on 4 nodes)");
    assertThat(warnings("shop_sh")).contains("team shop: no node for this service, as its tasks need one with Docker Engine");
  }

  @Test
  @Tag("teams-25")
  void tasksWaitWithTheReasonAndStartWhenThereIsRoom() {
    start();
    apply(team -> team.getQuotaBuilder().setNanoCpus(2 * CPU));
    create("shop_a", 2, spec -> { });
    create("shop_b", 3, spec -> { });
    create("other", 3, spec -> { });
    assertThat(running("other")).hasSize(3);
    assertThat(errors("shop_b")).containsExactly(FULL, FULL, FULL);
    assertThat(explanations("shop_b")).containsExactly(FULL, FULL, FULL);
    assertThat(warnings("shop_a")).isEmpty();
    assertThat(warnings("shop_b")).containsExactly(FULL + "; tasks of this service wait until there is room");

    cluster.group().elect(1);
    advance();
    change("shop_a", spec -> spec.getReplicatedBuilder().setReplicas(1));
    assertThat(errors("shop_b")).containsExactly(FULL, FULL);
    apply(team -> team.getQuotaBuilder().setNanoCpus(7 * CPU / 2));
    assertThat(errors("shop_b")).containsExactly("team shop: 3 of 3.5 CPUs used, 1 more needed");
    remove("shop_a");
    advance();
    assertThat(running("shop_b")).hasSize(3);
    assertThat(Teams.usageByTeam(view())).containsEntry("shop", new QuotaUse(3 * CPU, 0, 3));
  }

  @Test
  void globalServicesAndJobsCountAndLostNodesFreeTheirShare() {
    start();
    apply(team -> team.getQuotaBuilder().setTasks(3));
    create("shop_agent", 0, spec -> spec.getGlobalBuilder());
    create("shop_job", 0, spec -> spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1));
    assertThat(errors("shop_agent")).containsExactly("team shop: 3 of 3 tasks used");
    assertThat(errors("shop_job")).containsExactly("team shop: 3 of 3 tasks used");
    remove("shop_job");

    String lost = running("shop_agent").getFirst();
    cluster.crash(cluster.workers().stream().filter(worker -> worker.nodeId().equals(lost)).findFirst().orElseThrow(), true);
    advance();
    assertThat(running("shop_agent")).hasSize(3).doesNotContain(lost);
  }

  @Test
  @Tag("teams-26")
  void updateCompletesWithFullQuota() {
    start();
    apply(team -> team.getQuotaBuilder().setNanoCpus(2 * CPU));
    create("shop_a", 2, spec -> spec.getUpdateBuilder().setParallelism(1).setOrder(UpdateConfig.UpdateOrder.START_FIRST));
    create("shop_b", 1, spec -> { });
    change("shop_a", spec -> spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/web:2"));

    assertThat(service("shop_a").getUpdateStatus().getState()).isEqualTo(UpdateStatus.UpdateState.COMPLETED);
    assertThat(running("shop_a")).hasSize(2);
    assertThat(errors("shop_b")).containsExactly(FULL);
  }

  @Test
  void secondSetOfBlueGreenNeedsRoomOfItsOwn() {
    start();
    apply(team -> team.getQuotaBuilder().setNanoCpus(2 * CPU));
    create("shop_a", 2, spec -> spec.getAnnotationsBuilder().putLabels("swarmd.update", "blue-green"));
    change("shop_a", spec -> spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/web:2"));

    assertThat(errors("shop_a")).containsExactly(FULL, FULL);
    assertThat(warnings("shop_a")).satisfiesExactly(quota -> assertThat(quota).contains("4 more needed for both sets"),
        next -> assertThat(next).startsWith("promote the new version"));
  }

  static long[] seeds() {
    return Seeds.first(3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag(Seeds.TAG)
  void quotaHoldsUnderFaultsAndIsUsedUpAfterwards(long seed) {
    environment = new SimulatedEnvironment(seed);
    cluster = new CheckedCluster(environment, 4, LogFaults.NONE);
    start();
    apply(team -> team.getQuotaBuilder().setNanoCpus(5 * CPU));
    List<String> names = List.of("shop_a", "shop_b", "shop_c");
    names.forEach(name -> create(name, 2, spec -> spec.getUpdateBuilder().setOrderValue(names.indexOf(name) % 2)));
    cluster.group().behave(LogFaults.WILD);
    cluster.network().conditions(Conditions.BAD);
    Random random = new Random(seed);
    Chaos chaos = new Chaos(cluster, random);
    for (int step = 0; step < 80; step++) {
      String name = names.get(random.nextInt(names.size()));
      switch (cluster.leader().flatMap(SimulatedManager::control).isEmpty() ? 0 : random.nextInt(6)) {
        case 0, 1 -> chaos.act();
        case 2 -> submitPolicy(team -> team.getQuotaBuilder().setNanoCpus((3 + random.nextInt(3)) * CPU));
        case 3 -> submitUpdate(name, spec -> spec.getTaskBuilder().setForceUpdate(random.nextInt(100)));
        default -> submitUpdate(name, spec -> spec.getReplicatedBuilder().setReplicas(2 + random.nextInt(4)));
      }
      environment.runFor(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 30 : 5000)));
    }
    chaos.stop();
    advance();
    advance();
    advance();

    assertThat(Teams.usageByTeam(view()).get("shop").nanoCpus())
        .isGreaterThanOrEqualTo(Teams.of(service("shop_a"), view()).orElseThrow().getQuota().getNanoCpus());
  }

  /** A lost node returns, and its old task ends just when the successor is placed. */
  @Test
  void regressionSeed() {
    quotaHoldsUnderFaultsAndIsUsedUpAfterwards(7_200_014);
  }

  private void start() {
    start("simulated");
  }

  private void start(String executor) {
    cluster.network().conditions(Conditions.GOOD);
    for (SimulatedWorker worker : cluster.workers()) {
      worker.machine().behavior(TaskBehavior.CALM);
      NodeDescription.Builder machine = worker.machine().describe().join().toBuilder();
      machine.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, executor);
      worker.changeHardware(machine.setHostname("host-" + worker.nodeId()).build());
    }
    cluster.start();
    advance();
  }

  private void apply(Consumer<Team.Builder> settings) {
    submitPolicy(settings);
    advance();
  }

  private void submitPolicy(Consumer<Team.Builder> settings) {
    Team.Builder team = Team.newBuilder().setName("shop").addStacks("shop");
    settings.accept(team);
    Policy policy = new Policy(AccessPolicy.newBuilder().addTeams(team).build());
    store().update(tx -> {
      Optional<Resource> stored = tx.get(Table.RESOURCE, Policy.ID);
      if (stored.isPresent()) {
        return tx.update(Table.RESOURCE, policy.toResource(stored));
      }
      tx.create(Table.EXTENSION, Policy.EXTENSION);
      return tx.create(Table.RESOURCE, policy.toResource(stored));
    });
  }

  /** Each task has a limit of one CPU. */
  private void create(String name, int replicas, Consumer<ServiceSpec.Builder> settings) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/web:1");
    spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder().setNanoCpus(CPU);
    settings.accept(spec);
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), answers.then(created -> { }));
    advance();
  }

  private void change(String name, Consumer<ServiceSpec.Builder> change) {
    submitUpdate(name, change);
    advance();
  }

  private void submitUpdate(String name, Consumer<ServiceSpec.Builder> change) {
    Service service = service(name);
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    change.accept(spec);
    control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build(), answers.then(updated -> { }));
  }

  private void remove(String name) {
    control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service(name).getId()).build(),
        answers.then(removed -> { }));
  }

  private void label(String id, String team) {
    Node.Builder node = view().get(Table.NODE, id).orElseThrow().toBuilder();
    node.getSpecBuilder().getAnnotationsBuilder().putLabels("team", team);
    control().updateNode(UpdateNodeRequest.newBuilder().setNodeId(id).setNodeVersion(node.getMeta().getVersion())
        .setSpec(node.getSpec()).build(), answers.then(updated -> { }));
    advance();
  }

  private List<String> warnings(String name) {
    return new WaitingService(store(), Runnable::run).advice(service(name), view());
  }

  private List<String> explanations(String name) {
    List<String> texts = new ArrayList<>();
    new WaitingService(store(), Runnable::run).explainTasks(
        ExplainTasksRequest.newBuilder().addAllTaskIds(tasks(name).stream().map(Task::getId).toList()).build(),
        answers.then(explained -> explained.getTasksList().forEach(task -> texts.add(task.getText()))));
    advance();
    return texts;
  }

  private List<Task> tasks(String name) {
    String id = service(name).getId();
    return view().all(Table.TASK).stream().filter(task -> task.getServiceId().equals(id)).toList();
  }

  /** The node of each task whose actual and desired state is running. */
  private List<String> running(String name) {
    return tasks(name).stream().filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING)
        .map(Task::getNodeId).toList();
  }

  private List<String> errors(String name) {
    return tasks(name).stream().filter(task -> TaskStates.wanted(task) && TaskStates.unassigned(task))
        .map(task -> task.getStatus().getErr()).toList();
  }

  private Service service(String name) {
    return view().byName(Table.SERVICE, name).iterator().next();
  }

  private void advance() {
    environment.runFor(SETTLE_TIME);
    cluster.violations().throwIfAny();
  }

  private ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  private Store store() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow();
  }

  private StoreView view() {
    return store().view();
  }
}
