package io.swarmd.simulation.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Annotations;
import io.swarmd.api.Certificate;
import io.swarmd.api.Driver;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.IssueNodeCertificateResponse;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateTaskStatusRequest;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.network.NetworkFeed;
import io.swarmd.dispatcher.usage.UsageTracker;
import io.swarmd.history.SwarmHistory;
import io.swarmd.history.segment.SegmentFiles;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.certificate.NodeCertificate;
import io.swarmd.simulation.certificate.SimulatedAcme;
import io.swarmd.simulation.certificate.SimulatedIssuer;
import io.swarmd.simulation.network.Managers;
import io.swarmd.simulation.network.Network;
import io.swarmd.simulation.network.SimulatedConnections;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.Disks;
import io.swarmd.simulation.storage.SimulatedBackups;
import io.swarmd.simulation.storage.SimulatedImages;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.store.simulated.SimulatedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Simulated managers, workers and their network, all controlled by one seed. */
public class Cluster implements Managers {

  private static final int TASK_HISTORY = 3;

  /** The hardware and labels of the nodes. */
  public interface Machines {

    /** The description of a new machine. */
    NodeDescription describe(String nodeId);

    /** The labels of the node in the cluster. */
    default Map<String, String> labels(String nodeId) {
      return Map.of();
    }
  }

  private final SimulatedEnvironment environment;
  private final Machines machines;
  private final Observer observer;
  private final Network network;
  private final SimulatedAcme acme;
  private final SimulatedGroup group;
  private final Disks disks;
  private final SimulatedImages images;
  private final SimulatedBackups backups;
  private final VolumeCalls volumeCalls;
  private final List<SimulatedManager> managers = new ArrayList<>();
  private final List<SimulatedWorker> workers = new ArrayList<>();
  /** When the last leader crashed. Elections forced by the simulation do not change it. */
  private IntPredicate handOver = _ -> false;
  private Optional<Long> ledUntil = Optional.empty();

  /** Creates a cluster without workers. Nothing runs before {@link #start}. */
  public Cluster(SimulatedEnvironment environment, int managerCount, Machines machines, LogFaults faults,
      Observer observer) {
    this.environment = environment;
    this.machines = machines;
    this.observer = observer;
    this.network = new Network(environment);
    this.acme = new SimulatedAcme(environment);
    this.group = new SimulatedGroup(environment, managerCount, faults);
    this.images = new SimulatedImages(environment, network,
        id -> workers.stream().anyMatch(worker -> worker.nodeId().equals(id) && worker.isRunning()));
    this.backups = new SimulatedBackups(environment, network);
    this.volumeCalls = new VolumeCalls(environment, network, managers, workers);
    this.disks = new Disks(environment, observer, this::isMember);
    for (int i = 0; i < managerCount; i++) {
      Members members = new Members(i + 1, this::members, () -> ledUntil, raftId -> handOver.test((int) raftId - 1));
      String place = SimulatedManager.place(i);
      managers.add(new SimulatedManager(
          environment, group, i, members, (node, call) -> callDriver(place, node, call), acme, images,
          () -> backups.from(place), volumeCalls, observer));
    }
  }

  /** Elections are up to the caller. It gets the member that a leader hands over to, and returns whether it has elected it. */
  public void onHandOver(IntPredicate elects) {
    handOver = elects;
  }

  /** Has a manager keep a history from its next start on. Its timers would slow down simulations that do not need it. */
  public void recordHistory(SimulatedManager manager, SegmentFiles files) {
    EventLoop timeouts = environment.newLoop("history-calls");
    manager.recordHistory(new SwarmHistory.Storage(files,
        other -> new HistoryCalls(timeouts, network, manager, managers.get((int) other.raftId() - 1))));
  }

  public SimulatedAcme acme() {
    return acme;
  }

  /** Whether all managers still know the node. */
  private boolean isMember(String nodeId) {
    return managers.stream().flatMap(manager -> manager.store().stream())
        .allMatch(store -> store.view().get(Table.NODE, nodeId).isPresent());
  }

  /** Requires a running agent, because nodes call the driver. */
  private CompletableFuture<DriverAnswer> callDriver(String manager, String nodeId, DriverCall call) {
    return network.call(manager, nodeId, () -> workers.stream()
        .filter(worker -> worker.nodeId().equals(nodeId) && worker.isRunning()).findFirst()
        .map(worker -> disks.on(nodeId).call(call)).orElseGet(() -> CompletableFuture.failedFuture(
            Status.UNAVAILABLE.withDescription("the node is not connected").asRuntimeException())));
  }

  /** Adds a machine with an agent. Use a manager's name to give that manager an agent. Call this before {@link #start}. */
  public final SimulatedWorker addWorker(String nodeId) {
    SimulatedWorker worker = new SimulatedWorker(environment, nodeId, machines.describe(nodeId),
        new SimulatedConnections(environment, network, this, nodeId, keys -> observer.keysReceived(nodeId, keys)),
        disks.on(nodeId), observer);
    worker.machine().data().setRemoteReader(move -> volumeCalls.read(worker.nodeId(), move));
    worker.machine().fetchImagesBy(task -> images.fetch(nodeId, task));
    workers.add(worker);
    return worker;
  }

  /** Starts the managers, waits until the cluster and its nodes are stored, and starts the agents. */
  public void start() {
    managers.forEach(SimulatedManager::start);
    group.elect(0);
    while (leader().flatMap(SimulatedManager::store).filter(store -> !store.view().all(Table.CLUSTER).isEmpty()).isEmpty()) {
      leader().flatMap(SimulatedManager::store).ifPresent(this::writeFirstObjects);
      environment.runFor(Duration.ofSeconds(1));
    }
    workers.forEach(SimulatedWorker::start);
  }

  private void writeFirstObjects(LocalStore store) {
    store.update(tx -> {
      io.swarmd.api.Cluster.Builder cluster = FirstObjects.cluster(
          "cluster", SimulatedIssuer.FIRST_ROOT, ClusterSettings.defaults(), new Secrets(environment.random())).toBuilder();
      cluster.getSpecBuilder().getOrchestrationBuilder().setTaskHistoryRetentionLimit(TASK_HISTORY);
      workers.forEach(worker -> tx.create(Table.NODE, node(worker.nodeId())));
      tx.create(Table.NETWORK, ingress());
      return tx.create(Table.CLUSTER, cluster.build());
    });
  }

  final Node node(String id) {
    NodeRole role = places().contains(id) ? NodeRole.MANAGER : NodeRole.WORKER;
    return Node.newBuilder().setId(id).setRole(role)
        .setSpec(NodeSpec.newBuilder().setMembership(NodeSpec.Membership.ACCEPTED).setDesiredRole(role)
            .setAnnotations(Annotations.newBuilder().putAllLabels(machines.labels(id))))
        .setStatus(NodeStatus.newBuilder().setState(NodeStatus.State.UNKNOWN))
        .setCertificate(Certificate.newBuilder().setCn(id).setRole(role).setCsr(NodeCertificate.firstRequest(id))
            .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.PENDING))).build();
  }

  private static io.swarmd.api.Network ingress() {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder().setIngress(true).setDriverConfig(Driver.getDefaultInstance());
    spec.getAnnotationsBuilder().setName("ingress");
    return io.swarmd.api.Network.newBuilder().setId("ingress").setSpec(spec).build();
  }

  private List<Member> members() {
    return IntStream.range(0, managers.size()).mapToObj(i -> new Member(
        i + 1, SimulatedManager.place(i), "192.0.2." + (i + 1) + ":4242", managers.get(i).isLeader(),
        managers.get(i).isRunning())).toList();
  }

  @Override
  public List<String> places() {
    return managers.stream().map(SimulatedManager::place).toList();
  }

  @Override
  public Optional<Dispatcher> dispatcher(String place) {
    return at(place).dispatcher();
  }

  @Override
  public Optional<NetworkFeed> networks(String place) {
    return at(place).networks();
  }

  @Override
  public Optional<UsageTracker> usage(String place) {
    return at(place).usage();
  }

  private SimulatedManager at(String place) {
    return managers.stream().filter(manager -> manager.place().equals(place)).findFirst().orElseThrow();
  }

  @Override
  public void requestCertificate(
      String place, String nodeId, ByteString request, StreamObserver<IssueNodeCertificateResponse> answer) {
    at(place).requestCertificate(nodeId, request, answer);
  }

  @Override
  public Certificate certificate(String place, String nodeId) {
    return at(place).store().flatMap(store -> store.view().get(Table.NODE, nodeId)).map(Node::getCertificate)
        .orElse(Certificate.getDefaultInstance());
  }

  @Override
  public boolean admits(String place, String nodeId) {
    return workers.stream().filter(worker -> worker.nodeId().equals(nodeId))
        .allMatch(worker -> worker.certificate().isValid(at(place).now()));
  }

  /** Checks that each acknowledged report is committed, unless its task has been deleted. */
  @Override
  public void acknowledged(String place, UpdateTaskStatusRequest report) {
    at(place).store().ifPresent(store -> report.getUpdatesList().forEach(update -> {
      Optional<Task> task = store.view().get(Table.TASK, update.getTaskId());
      if (task.filter(now -> now.getStatus().getStateValue() < update.getStatus().getStateValue()).isPresent()) {
        observer.violation("a report was acknowledged and not stored: " + update);
      }
    }));
  }

  /** The first manager that considers itself the leader. There may be several. */
  public Optional<SimulatedManager> leader() {
    return managers.stream().filter(SimulatedManager::isLeader).findFirst();
  }

  public List<SimulatedManager> managers() {
    return managers;
  }

  public List<SimulatedWorker> workers() {
    return workers;
  }

  public Network network() {
    return network;
  }

  public SimulatedImages images() {
    return images;
  }

  public SimulatedBackups backups() {
    return backups;
  }

  public Disks disks() {
    return disks;
  }

  public SimulatedGroup group() {
    return group;
  }

  public void crash(SimulatedManager manager) {
    if (manager.isLeader()) {
      ledUntil = Optional.of(environment.monotonicNanos());
    }
    manager.crash();
    environment.runDue();
    if (environment.random().nextInt(4) != 0) {
      network.breakConnections(manager.place());
    }
  }

  /** Cuts the power of a machine. All its processes end without notice to the others. */
  public void loseMachine(String place) {
    managers.stream().filter(manager -> manager.place().equals(place)).forEach(this::crash);
    workers.stream().filter(worker -> worker.nodeId().equals(place)).forEach(worker -> crash(worker, true));
    cutOff(place);
  }

  /** Disconnects a machine from all others. */
  public void cutOff(String place) {
    places().forEach(other -> network.cut(place, other));
    workers.forEach(worker -> network.cut(place, worker.nodeId()));
  }

  public void start(SimulatedManager manager) {
    if (!manager.isRunning()) {
      manager.start();
    }
  }

  /**
   * Crashes an agent.
   *
   * @param power whether the machine also loses its power, which ends its tasks
   */
  public void crash(SimulatedWorker worker, boolean power) {
    worker.crash();
    if (power) {
      worker.machine().losePower();
    }
    if (environment.random().nextInt(4) != 0) {
      network.breakConnections(worker.nodeId());
    }
  }

  public void start(SimulatedWorker worker) {
    if (!worker.isRunning()) {
      worker.start();
    }
  }
}
