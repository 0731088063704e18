package io.swarmd.simulation.data;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.machine.Hardware;
import io.swarmd.simulation.machine.SlotData;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Three managers and three workers that stamp and back up their volumes. */
final class DataSwarm {
  static final List<String> NODES = List.of("w1", "w2", "w3");
  private static final Duration TICK = Duration.ofMillis(100);
  private static final int MAX_TICKS = 200;

  private final SimulatedEnvironment environment;
  private final Cluster cluster;
  private final Set<String> cutOff = new HashSet<>();

  DataSwarm(SimulatedEnvironment environment, Observer observer) {
    this.environment = environment;
    this.cluster = new Cluster(environment, 3, DataSwarm::describe, LogFaults.NONE, observer);
    NODES.forEach(node -> cluster.addWorker(node).machine().behavior(TaskBehavior.CALM));
    cluster.network().conditions(Conditions.GOOD);
  }

  private static NodeDescription describe(String name) {
    NodeDescription.Builder node = Hardware.any(new Random(1)).describe().toBuilder().setHostname(name).setCanManage(true)
        .setRelease(Release.CURRENT.number());
    node.getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "docker").putLabels(Sticky.COPIES_LABEL, "true")
        .putLabels(VolumeBackup.RESTIC_LABEL, "true");
    return node.build();
  }

  Cluster cluster() {
    return cluster;
  }

  SimulatedWorker node(String id) {
    return cluster.workers().get(NODES.indexOf(id));
  }

  SlotData disk(String id) {
    return node(id).machine().data();
  }

  SimulatedManager leader() {
    return cluster.leader().orElseThrow();
  }

  StoreView view() {
    return leader().store().orElseThrow().view();
  }

  List<Service> services(App app) {
    return view().all(Table.SERVICE).stream().filter(service -> App.of(service.getSpec().getTask()) == app).toList();
  }

  /** Waits for the response. Returns false if the call was refused. */
  <Q, R> boolean call(BiConsumer<Q, StreamObserver<R>> method, Q request) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    method.accept(request, new StreamObserver<>() {
      @Override
      public void onNext(R value) {
        response.complete(true);
      }

      @Override
      public void onError(Throwable refusal) {
        response.complete(false);
      }

      @Override
      public void onCompleted() {}
    });
    await(response::isDone);
    return response.join();
  }

  private void await(BooleanSupplier condition) {
    environment.runDue();
    for (int tick = 0; !condition.getAsBoolean(); tick++) {
      if (tick == MAX_TICKS) {
        throw new IllegalStateException("the leader does not respond");
      }
      environment.runFor(TICK);
    }
  }

  void loseLeader() {
    SimulatedManager lost = leader();
    cluster.crash(lost);
    cluster.start(lost);
    elect((lost.member() + 1) % cluster.managers().size());
  }

  private void elect(int member) {
    environment.runDue();
    cluster.group().elect(member);
    await(() -> cluster.leader().isPresent());
  }

  /** Starts all managers from a backup. */
  void restore(StoreView backup, UnaryOperator<Resource> adjust) {
    cluster.managers().forEach(cluster::crash);
    cluster.group().restore(backup.version(), Table.ALL.stream().<Message>flatMap(table -> backup.all(table).stream())
        .map(object -> object instanceof Resource resource ? adjust.apply(resource) : object).toList());
    environment.runDue();
    cluster.managers().forEach(cluster::start);
    elect(0);
  }

  void cutOff(String id) {
    cutOff.add(id);
    cluster.cutOff(id);
  }

  boolean isReachable(String id) {
    return node(id).isRunning() && !cutOff.contains(id);
  }

  void repair() {
    cluster.network().healAll();
    // The simulated network does not retransmit.
    NODES.stream().filter(cutOff::remove).forEach(cluster.network()::breakConnections);
    cluster.workers().forEach(cluster::start);
  }
}
