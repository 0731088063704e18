package io.swarmd.simulation.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.IssueNodeCertificateRequest;
import io.swarmd.api.IssueNodeCertificateResponse;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.CreateHomesResponse;
import io.swarmd.api.v1.FailedPage;
import io.swarmd.backups.swarm.BackupKeepers;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.backups.volume.Repositories;
import io.swarmd.backups.volume.VolumeBackupsService;
import io.swarmd.ca.service.NodeCertificateService;
import io.swarmd.controlapi.ControlService;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.HomeRecords;
import io.swarmd.controlapi.data.VolumeHomesService;
import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.network.NetworkFeed;
import io.swarmd.dispatcher.network.NetworkLimits;
import io.swarmd.dispatcher.usage.UsageTracker;
import io.swarmd.history.SwarmHistory;
import io.swarmd.identity.Caller;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.model.rollout.RequestCounts.Counts;
import io.swarmd.restic.Restic;
import io.swarmd.routes.certificate.HostAuthorities;
import io.swarmd.simulation.machine.ProcessEnvironment;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.SimulatedImages;
import io.swarmd.stacks.StacksFeature;
import io.swarmd.stacks.StacksService;
import io.swarmd.store.Store;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.simulated.SimulatedGroup;
import io.swarmd.store.stack.DeployActivity;
import io.swarmd.store.stack.TaskProbes;
import io.swarmd.volumes.DriverControllers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A simulated manager: its store over the simulated log, the leader's components and the control API. It can crash and restart.
 */
public final class SimulatedManager {

  private final SimulatedEnvironment machine;
  private final SimulatedGroup group;
  private final int member;
  private final ManagerGroup members;
  private final DriverControllers drivers;
  private final HostAuthorities hosts;
  private final SimulatedImages images;
  private final Supplier<BackupKeepers> keepers;
  private final VolumeCalls volumeCalls;
  private final Observer observer;
  private Duration clockShift = Duration.ZERO;
  private TaskProbes probes = TaskProbes.NONE;
  private Optional<RequestCounts> proxyCounts = Optional.empty();
  private BackupNodes volumes = BackupNodes.NONE;
  private Repositories repositories = Repositories.NONE;
  private Optional<SwarmHistory.Storage> historyStorage = Optional.empty();
  private Optional<Running> running = Optional.empty();

  /** The parts that are lost in a crash. */
  private record Running(ProcessEnvironment process, LocalStore store, Leadership leadership, ControlService control,
      NetworkFeed networks, NodeCertificateService certificates, UsageTracker usage, Optional<SwarmHistory> history,
      StacksFeature stacks) {}

  SimulatedManager(SimulatedEnvironment machine, SimulatedGroup group, int member, ManagerGroup members,
      DriverControllers drivers, HostAuthorities hosts, SimulatedImages images, Supplier<BackupKeepers> keepers,
      VolumeCalls volumeCalls, Observer observer) {
    this.machine = machine;
    this.group = group;
    this.member = member;
    this.members = members;
    this.drivers = drivers;
    this.hosts = hosts;
    this.images = images;
    this.keepers = keepers;
    this.volumeCalls = volumeCalls;
    this.observer = observer;
  }

  static String place(int member) {
    return "manager-" + (member + 1);
  }

  public int member() {
    return member;
  }

  public ManagerGroup members() {
    return members;
  }

  public String place() {
    return place(member);
  }

  public boolean isRunning() {
    return running.isPresent();
  }

  void start() {
    ProcessEnvironment process = new ProcessEnvironment(machine, clockShift);
    LocalStore store = LocalStore.start(process, group.log(member), Metrics.NONE);
    UsageTracker usage = new UsageTracker(process, store);
    Store api = observer.storeOf("control-api", store);
    StacksFeature stacks = new StacksFeature(api, new DeployActivity(), ImageLookup.NONE,
        (task, requests) -> probes.probe(task, requests), new ProxyCounts(usage),
        volumeCalls.withoutDelay(), (_, _) -> List.of(), (_, _, _) -> { });
    Leadership leadership = new Leadership(process, store, members, place(),
        drivers, hosts, images, keepers.get(), volumes, repositories, volumeCalls.from(place()), usage, stacks, observer);
    ControlService control = new ControlService(process, api, members, Runnable::run);
    NetworkFeed networks = new NetworkFeed(process, store, NetworkLimits.standard());
    Optional<SwarmHistory> history = historyStorage.map(storage ->
        new SwarmHistory(new ManagerContext(process, store, members, Runnable::run), place(), storage,
            new SwarmHistory.Sources(leadership.statuses(), usage::list, usage.proxies())));
    history.ifPresent(SwarmHistory::start);
    running = Optional.of(new Running(process, store, leadership, control, networks,
        new NodeCertificateService(store, process), usage, history, stacks));
    observer.managerStarted(store);
  }

  /** Crashes the manager. Log entries that have not reached the disk are lost. */
  void crash() {
    running.ifPresent(now -> {
      clockShift = now.process().clockShift();
      now.process().kill();
      group.restart(member);
    });
    running = Optional.empty();
  }

  void shiftClock(Duration by) {
    running.ifPresent(now -> now.process().shiftClock(by));
  }

  public Optional<LocalStore> store() {
    return running.map(Running::store);
  }

  /** The control API, while the manager runs. */
  public Optional<ControlService> control() {
    return running.map(Running::control);
  }

  /** The API for stacks, while the manager runs. */
  public Optional<StacksService> stacks() {
    return running.map(now ->
        now.stacks().service(new ManagerContext(now.process(), now.stacks().store(), members, Runnable::run)));
  }

  public Optional<ImageCopies> imageCopies() {
    return running.map(now -> now.leadership().imageCopies());
  }

  public Optional<StacksFeature> stacksFeature() {
    return running.map(Running::stacks);
  }

  /** Sets what nodes respond when a deploy checks their tasks. */
  public void setTaskProbes(TaskProbes nodes) {
    probes = nodes;
  }

  /** Sets what proxies report to deploys. Simulated nodes run none. */
  public void setProxyCounts(RequestCounts counts) {
    proxyCounts = Optional.of(counts);
  }

  private final class ProxyCounts implements RequestCounts {

    private final RequestCounts reported;

    ProxyCounts(UsageTracker usage) {
      this.reported = usage.requests();
    }

    @Override
    public Optional<Counts> of(String taskId) {
      return proxyCounts.orElse(reported).of(taskId);
    }

    @Override
    public List<FailedPage> failedPages(String taskId) {
      return proxyCounts.orElse(reported).failedPages(taskId);
    }
  }

  /** The API for volume homes, while the manager runs. Its nodes report no volumes. */
  public Optional<VolumeHomesService> homes() {
    return running.map(now -> new VolumeHomesService(now.process(), observer.storeOf("control-api", now.store()), members,
        Runnable::run, (_, _) -> CompletableFuture.completedFuture(Map.of())));
  }

  /** Creates homes as a deploy does before it writes its services. */
  public void createHomes(CreateHomesRequest request, StreamObserver<CreateHomesResponse> client) {
    Store store = observer.storeOf("control-api", running.orElseThrow().store());
    new Calls(running.orElseThrow().process(), store, members, Runnable::run)
        .writeWithSnapshot(client, () -> _ -> HomeRecords.creation(request, store.view()));
  }

  /** Sets the node-side handler of backup calls; takes effect at the next start. */
  public void setBackupNodes(BackupNodes nodes, Repositories targets) {
    volumes = nodes;
    repositories = targets;
  }

  /** The API for volume backups, while the manager runs. It cannot read dumps. */
  public Optional<VolumeBackupsService> volumeBackups() {
    return running.map(now -> new VolumeBackupsService(
        new ManagerContext(now.process(), observer.storeOf("control-api", now.store()), members, Runnable::run),
        repositories, target -> new Restic(target, Restic.Directories.NONE)));
  }

  void recordHistory(SwarmHistory.Storage storage) {
    historyStorage = Optional.of(storage);
  }

  /** Its history, while it runs and keeps one. */
  public Optional<SwarmHistory> history() {
    return running.flatMap(Running::history);
  }

  /** Whether this manager considers itself the leader. */
  public boolean isLeader() {
    return store().flatMap(LocalStore::leading).isPresent();
  }

  Optional<NetworkFeed> networks() {
    return running.map(Running::networks);
  }

  /** The usage that nodes have reported to this manager, while it runs. */
  public Optional<UsageTracker> usage() {
    return running.map(Running::usage);
  }

  /** Handles a node's request for a new certificate. */
  void requestCertificate(String nodeId, ByteString request, StreamObserver<IssueNodeCertificateResponse> response) {
    Caller caller = new Caller(nodeId, Set.of(), "", "", Optional.empty());
    running.ifPresent(now -> Context.current().withValue(Caller.KEY, caller).run(() -> now.certificates()
        .issueNodeCertificate(IssueNodeCertificateRequest.newBuilder().setCsr(request).build(), response)));
  }

  /** The time on this manager's clock. */
  Instant now() {
    return running.map(now -> now.process().now()).orElseThrow();
  }

  Optional<Dispatcher> dispatcher() {
    return running.flatMap(now -> now.leadership().dispatcher());
  }
}
