package io.swarmd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.alerts.StatusBoard;
import io.swarmd.alerts.WebhookSender.DeliveryError;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.controlapi.ControlService;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.leader.data.HomesFeature;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.node.NetworkLabels;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.machine.TaskBehavior;
import io.swarmd.simulation.network.Conditions;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.LogFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Three managers, two workers and a webhook. */
abstract class MonitoredSwarm {

  static final TaskBehavior CRASHING = behavior(1, Duration.ofSeconds(5));
  static final TaskBehavior HANGING = behavior(0, Duration.ofDays(20));

  final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  final List<String> lines = new ArrayList<>();
  final List<Integer> tries = new ArrayList<>();
  private final StatusBoard board = new StatusBoard(List.of(new HomesFeature(VolumeNodes.NONE)));
  Optional<DeliveryError> refusal = Optional.empty();
  final Cluster cluster = new Cluster(environment, 3,
      MonitoredSwarm::swarmd, LogFaults.NONE, new Observer() {
        @Override
        public CompletableFuture<Optional<DeliveryError>> webhookIsCalled(WebhookSettings to, String text, List<Notice> notices) {
          tries.add(text.length());
          if (refusal.isEmpty()) {
            lines.addAll(text.lines().toList());
          }
          return CompletableFuture.completedFuture(refusal);
        }
      });

  MonitoredSwarm() {
    cluster.addWorker("w1");
    cluster.addWorker("w2");
    setBehavior(TaskBehavior.CALM);
    cluster.network().conditions(Conditions.GOOD);
    cluster.start();
    advance(10);
    cluster.leader().flatMap(SimulatedManager::store).orElseThrow().update(tx -> tx.create(Table.SECRET, InternalSecrets.with(
        Webhook.SETTINGS, WebhookSettings.newBuilder().setUrl("http://chat.test").build(), Optional.empty())));
  }

  static NodeDescription swarmd(String id) {
    NodeDescription.Builder node = NodeDescription.newBuilder().setHostname(id);
    node.getEngineBuilder().putLabels(NetworkLabels.CARRIES, NetworkLabels.OVERLAY);
    return node.build();
  }

  static TaskBehavior behavior(double end, Duration work) {
    Duration second = Duration.ofSeconds(1);
    return new TaskBehavior(second, second, second, 0, 0, 0, 0, end, Duration.ofSeconds(10), work, 0);
  }

  void setBehavior(TaskBehavior behavior) {
    cluster.workers().forEach(worker -> worker.machine().behavior(behavior));
  }

  void create(String name, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getTaskBuilder().getContainerBuilder().setImage("registry.example/app:1");
    change.accept(spec);
    control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build(), new Answers().then(_ -> { }));
    environment.runFor(Duration.ofMillis(200));
  }

  void update(String name, Consumer<ServiceSpec.Builder> change) {
    Service service = service(name);
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    change.accept(spec);
    control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
        .setServiceVersion(service.getMeta().getVersion()).setSpec(spec).build(), new Answers().then(_ -> { }));
    advance(1);
    assertThat(service(name).getSpec()).isNotEqualTo(service.getSpec());
  }

  Service service(String name) {
    return view().byName(Table.SERVICE, name).iterator().next();
  }

  List<Task> tasks(String name) {
    return List.copyOf(view().find(Index.TASK_BY_SERVICE, service(name).getId()));
  }

  void electAnother(int thenSeconds) {
    cluster.group().elect((cluster.leader().orElseThrow().member() + 1) % cluster.managers().size());
    advance(thenSeconds);
  }

  void advance(int seconds) {
    environment.runFor(Duration.ofSeconds(seconds));
  }

  ControlService control() {
    return cluster.leader().flatMap(SimulatedManager::control).orElseThrow();
  }

  StoreView view() {
    return cluster.leader().flatMap(SimulatedManager::store).orElseThrow().view();
  }

  List<ObjectStatus> statuses() {
    return board.list(view(), Rights.EVERYTHING, List.of(), environment.now());
  }

  ObjectStatus status(String name) {
    return statuses().stream().filter(status -> status.getName().equals(name)).findFirst().orElseThrow();
  }
}
