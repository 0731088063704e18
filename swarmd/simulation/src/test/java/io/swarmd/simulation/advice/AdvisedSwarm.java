package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.swarmd.alerts.AlertsFeature;
import io.swarmd.alerts.StatusBoard;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.User;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.backups.volume.StackBackupsService;
import io.swarmd.controlapi.access.AccessService;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.LocalVolumesService;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.controlapi.service.StackMountsService;
import io.swarmd.leader.data.HomesFeature;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.release.Release;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StatusRules;
import io.swarmd.model.task.TaskStates;
import io.swarmd.routes.RoutesFeature;
import io.swarmd.routes.RoutesService;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.MachineVolumes;
import io.swarmd.simulation.machine.SimulatedMachine.Exit;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.SimulatedVolumeBackups;
import io.swarmd.store.Index;
import io.swarmd.store.Table;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/**
 * Three managers, and a database on the worker w1. After each test no problem may remain, and the database must have its data.
 * Programs whose image has the tag {@code bad} crash.
 */
@Tag("longer")
abstract class AdvisedSwarm {
  static final String VOLUME = "shop_data";
  static final long ROWS = 1_000_000;
  private static final int MAX_WAIT_SECONDS = 1200;

  final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  final Cluster cluster = new Cluster(environment, 3, AdvisedSwarm::describe, LogFaults.NONE, new Observer() { });
  final SimulatedVolumeBackups backups =
      new SimulatedVolumeBackups(environment, new MachineVolumes(this::node), Duration.ofSeconds(2));

  /** Who runs the next commands; null for root. */
  User user;

  static NodeDescription describe(String name) {
    NodeDescription.Builder node =
        NodeDescription.newBuilder().setHostname(name).setCanManage(true).setRelease(Release.CURRENT.number());
    node.getResourcesBuilder().setMemoryBytes(4L << 30).setNanoCpus(2_000_000_000L);
    node.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker").putLabels(VolumeBackup.RESTIC_LABEL, "true")
        .putLabels(RouteProxy.HAPROXY_LABEL, "true").putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY)
        .putLabels(Sticky.COPIES_LABEL, "true");
    return node.build();
  }

  @BeforeEach
  void startDatabase() {
    Stream.concat(cluster.places().stream(), Stream.of("w1")).forEach(cluster::addWorker);
    setBehavior(TaskBehavior.CALM);
    crashWhen(task -> task.getSpec().getContainer().getImage().contains(":bad"));
    cluster.managers().forEach(manager -> manager.setBackupNodes(backups, backups));
    cluster.managers().forEach(manager ->
        manager.setTaskProbes((_, _) -> CompletableFuture.completedFuture(Optional.of(new Served(Set.of(), Map.of())))));
    cluster.network().conditions(Conditions.GOOD);
    cluster.start();
    advance(5);
    node("w1").machine().data().put(VOLUME, ROWS);
    swarmctl("volume home --force " + VOLUME + " w1");
    create("db", "--mount type=volume,source=" + VOLUME + ",target=/data");
  }

  @AfterEach
  void problemHasEndedAndDataRemains() {
    await(() -> statuses().stream().allMatch(status -> status.getLevelValue() <= ObjectStatus.Level.OK_VALUE));
    advance(40);
    assertThat(statuses()).noneMatch(StatusRules::isProblem);
    assertHasData(VOLUME);
  }

  void assertHasData(String volume) {
    assertThat(cluster.workers()).map(SimulatedWorker::machine).filteredOn(machine -> machine.uses(volume)).singleElement()
        .satisfies(machine -> assertThat(machine.data().all().get(volume)).isGreaterThan(ROWS));
  }

  /** Waits until a status gives this advice, and returns it. */
  String awaitAdvice(NextStep step, Object... names) {
    await(() -> statuses().stream().anyMatch(status -> status.getNextStep().equals(step.text(names))));
    return step.text(names);
  }

  /** Runs the command with which the advice ends, and returns its output. */
  String follow(NextStep step, Object... names) {
    return swarmctl(awaitAdvice(step, names).replaceFirst(".*swarmctl ", ""));
  }

  private void await(BooleanSupplier condition) {
    for (int waited = 0; !condition.getAsBoolean(); waited += 2) {
      assertThat(waited).as(() -> statuses().stream().filter(status -> status.getLevel() != ObjectStatus.Level.OK)
          .map(status -> List.of(status.getName(), status.getState(), status.getReason(), status.getNextStep())).toList()
          .toString()).isLessThan(MAX_WAIT_SECONDS);
      advance(2);
    }
  }

  void create(String service, String flags) {
    swarmctl("service create --name " + service + " --image registry.example/app:1 " + flags);
    advance(20);
  }

  void update(String service, String flags) {
    swarmctl("service update " + service + " " + flags);
    advance(40);
  }

  /** @param line in which a tilde stands for a space within an argument */
  String swarmctl(String line) {
    SimulatedManager leader = leader();
    ManagerContext manager = new ManagerContext(environment, store(), leader.members(), Runnable::run);
    List<BindableService> services =
        new ArrayList<>(new AlertsFeature(new Observer() { }::webhookIsCalled, board()).services(manager));
    services.addAll(List.of(leader.control().orElseThrow(), leader.homes().orElseThrow(), leader.stacks().orElseThrow(),
        leader.volumeBackups().orElseThrow(), new RoutesService(manager, proxyReports()),
        stackBackups(), new AccessService(environment, store(), leader.members(), Runnable::run),
        new RemoteManager(), new StackMountsService(environment, store(), leader.members(), Runnable::run, ImageLookup.NONE),
        new LocalVolumesService(environment, store(), leader.members(), Runnable::run,
            (_, _) -> CompletableFuture.completedFuture(Map.of()), (_, _) -> "")));
    return new SimulatedSwarmctl(environment, services, user)
        .run(Stream.of(line.strip().split(" ", -1)).map(word -> word.replace('~', ' ')).toArray(String[]::new));
  }

  /** The manager is not on the client's machine. */
  private static final class RemoteManager extends ManagerNodeGrpc.ManagerNodeImplBase {
    @Override
    public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> client) {
      client.onNext(IdentifyResponse.getDefaultInstance());
      client.onCompleted();
    }
  }

  StackBackupsService stackBackups() {
    return new StackBackupsService(new ManagerContext(environment, store(), leader().members(), Runnable::run), backups);
  }

  <T> T call(Consumer<StreamObserver<T>> method) {
    StreamRecorder<T> recorder = new StreamRecorder<>(new CompletableFuture<>());
    method.accept(recorder);
    environment.runFor(Duration.ofMillis(300));
    return recorder.response().getNow(null);
  }

  private record StreamRecorder<T>(CompletableFuture<T> response) implements StreamObserver<T> {

    @Override
    public void onNext(T value) {
      response.complete(value);
    }

    @Override
    public void onError(Throwable failure) {
      response.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      // The response has arrived.
    }
  }

  ProxyReports proxyReports() {
    return ProxyReports.NONE;
  }

  private StatusBoard board() {
    return new StatusBoard(List.of(new HomesFeature(VolumeNodes.NONE), BackupsFeature.withoutStorage(),
        new RoutesFeature(cluster.acme(), proxyReports()), leader().stacksFeature().orElseThrow()),
        leader().imageCopies().orElseThrow());
  }

  List<ObjectStatus> statuses() {
    return board().list(store().view(), Rights.EVERYTHING, leader().members().members(), environment.now());
  }

  ObjectStatus status(String name) {
    return statuses().stream().filter(status -> status.getName().equals(name)).findFirst().orElseThrow();
  }

  List<Task> liveTasks(String service) {
    return store().view().find(Index.TASK_BY_SERVICE, store().view().byName(Table.SERVICE, service).iterator().next().getId())
        .stream().filter(TaskStates::wanted).toList();
  }

  void crashWhen(Predicate<Task> crashes) {
    cluster.workers().forEach(worker ->
        worker.machine().exitWhen(task -> Optional.of(task).filter(crashes).map(_ -> new Exit(Duration.ofSeconds(1), 3))));
  }

  void setBehavior(TaskBehavior behavior) {
    cluster.workers().forEach(worker -> worker.machine().behavior(behavior));
  }

  final SimulatedWorker node(String id) {
    return cluster.workers().stream().filter(worker -> worker.nodeId().equals(id)).findFirst().orElseThrow();
  }

  private SimulatedManager leader() {
    return cluster.leader().orElseThrow();
  }

  LocalStore store() {
    return leader().store().orElseThrow();
  }

  void delete(Table<?> table, String id) {
    var _ = store().update(tx -> {
      tx.delete(table, id);
      return id;
    });
  }

  void advance(int seconds) {
    environment.runFor(Duration.ofSeconds(seconds));
  }
}
