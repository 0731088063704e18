package io.swarmd.swarmd.manager;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.swarmd.alerts.AlertsFeature;
import io.swarmd.alerts.HttpWebhook;
import io.swarmd.alerts.QuorumAlert;
import io.swarmd.alerts.StatusBoard;
import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.allocator.key.NetworkKeyRotation;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.ca.issuance.CertificateIssuer;
import io.swarmd.ca.service.NodeCertificateService;
import io.swarmd.ca.service.RootService;
import io.swarmd.controlapi.ControlService;
import io.swarmd.controlapi.FarewellService;
import io.swarmd.controlapi.ResourceAllocatorService;
import io.swarmd.controlapi.access.AccessCheck;
import io.swarmd.controlapi.access.AccessService;
import io.swarmd.controlapi.access.EnforcementService;
import io.swarmd.controlapi.access.PolicyConfirmations;
import io.swarmd.controlapi.call.Author;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.LocalVolumesService;
import io.swarmd.controlapi.data.VolumeHomesService;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.controlapi.forward.LeaderChannels;
import io.swarmd.controlapi.login.CurrentProvider;
import io.swarmd.controlapi.plan.PlansService;
import io.swarmd.controlapi.service.StackMountsService;
import io.swarmd.controlapi.watch.WatchService;
import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.DispatcherSettings;
import io.swarmd.dispatcher.image.ImageCalls;
import io.swarmd.dispatcher.logs.LogBroker;
import io.swarmd.dispatcher.logs.LogBrokerService;
import io.swarmd.dispatcher.logs.LogLimits;
import io.swarmd.dispatcher.logs.LogsService;
import io.swarmd.dispatcher.network.NetworkFeed;
import io.swarmd.dispatcher.network.NetworkLimits;
import io.swarmd.dispatcher.network.NetworksService;
import io.swarmd.dispatcher.secret.SecretProvider;
import io.swarmd.dispatcher.service.CurrentDispatcher;
import io.swarmd.dispatcher.service.DispatcherService;
import io.swarmd.dispatcher.usage.UsageServices;
import io.swarmd.dispatcher.usage.UsageTracker;
import io.swarmd.history.HistoryFeature;
import io.swarmd.history.SwarmHistory;
import io.swarmd.identity.external.CfsslAuthorities;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.leader.ImageCopiesFeature;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.leader.StatusSource;
import io.swarmd.leader.data.HomesFeature;
import io.swarmd.leader.evacuation.EvacuationsFeature;
import io.swarmd.loop.Environment;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SharedLoop;
import io.swarmd.membership.Membership;
import io.swarmd.membership.role.RoleManager;
import io.swarmd.membership.service.ChannelHealthProbe;
import io.swarmd.membership.service.RaftMembershipService;
import io.swarmd.membership.service.RaftService;
import io.swarmd.orchestrator.image.ImagesOnNodes;
import io.swarmd.orchestrator.schedule.TaskCommands;
import io.swarmd.raftstore.backup.BackupService;
import io.swarmd.routes.RouteHealth;
import io.swarmd.routes.RoutesFeature;
import io.swarmd.routes.certificate.AcmeAuthorities;
import io.swarmd.scheduler.waiting.CapacityService;
import io.swarmd.scheduler.waiting.DrainPreview;
import io.swarmd.scheduler.waiting.WaitingService;
import io.swarmd.stacks.StacksFeature;
import io.swarmd.store.Store;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.route.ProxyReports;
import io.swarmd.store.stack.DeployActivity;
import io.swarmd.store.stack.TaskProbes;
import io.swarmd.volumes.DriverControllers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The parts of a manager above the store: the services it binds and the loops its leader runs. */
final class ManagerParts implements AutoCloseable {

  /** Configurable, so that tests need not wait half a day. */
  private static final Duration KEY_PERIOD = Optional.ofNullable(System.getProperty("swarmd.network-keys.period"))
      .map(Duration::parse).orElse(NetworkKeyRotation.PERIOD);

  /** Configurable, so that a benchmark can measure its cost. */
  private static final boolean RECORDS_HISTORY = !Boolean.getBoolean("swarmd.history.off");

  /**
   * The owning manager.
   *
   * @param advertised its address for other nodes
   * @param allocation the subnets and ports excluded while it leads
   * @param lateRenewal how long after expiry a worker may still renew its certificate
   */
  record Self(NodeIdentity identity, HostAndPort advertised, AllocatorSettings allocation, Duration lateRenewal,
      SecretProvider secretDrivers) {}

  private final Environment environment;
  private final Environment longLived;
  private final Metrics metrics;
  private final Store store;
  private final ManagerGroup group;
  private final Self self;
  private final Supplier<CompletableFuture<Void>> barrier;
  private final Membership membership;
  private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
  private final CurrentDispatcher dispatcher;
  private final AtomicReference<Optional<LogBroker>> logBroker = new AtomicReference<>(Optional.empty());
  private final CfsslAuthorities cfssl;
  private final ExternalAuthorities externalCas;
  private final WatchService watches;
  private final AccessCheck access;
  private final EnforcementService enforcement;
  private final PolicyConfirmations confirmations;
  private final NetworkFeed networks;
  private final UsageTracker usage;
  /** For loops that one change wakes together: they share a thread while they have little to do. */
  private final Environment sharedThread;
  private final Optional<BackupService.Keeper> keeper;
  private final List<ManagerFeature> features;
  private final StatusSource statuses;
  private final SwarmHistory history;
  private final ImageLookup images;
  private final ImageCopies soleImages = new ImageCopies();
  private final WaitingService waiting;
  private final DeployActivity deploys = new DeployActivity();

  /**
   * The parts of one manager.
   *
   * @param longLived for what lives as long as the manager; its loops are closed with it
   * @param barrier done when all that was committed before is in the store
   * @param keeper empty without a state directory
   */
  ManagerParts(Environment environment, Environment longLived, Metrics metrics, Store store, ManagerGroup group,
      Supplier<CompletableFuture<Void>> barrier, Self self, BackupsFeature backups, VolumeNodes volumeNodes,
      TaskProbes probes, ImageLookup images, ImageCalls imageCalls, Optional<BackupService.Keeper> keeper,
      SwarmHistory.Storage historyStorage, LeaderChannels otherManagers) {
    this.environment = environment;
    this.longLived = longLived;
    this.metrics = metrics;
    this.store = store;
    this.group = group;
    this.barrier = barrier;
    this.self = self;
    this.keeper = keeper;
    this.cfssl = new CfsslAuthorities(self.identity());
    this.externalCas = new GuardedAuthorities(cfssl, store::view);
    this.watches = new WatchService(longLived, store);
    this.sharedThread = new SharedLoop(longLived, "loops");
    this.access = new AccessCheck(sharedThread, store);
    this.enforcement = new EnforcementService(store, workers);
    this.confirmations =
        new PolicyConfirmations(new ManagerContext(sharedThread, store, group, workers), enforcement, otherManagers);
    this.dispatcher = new CurrentDispatcher(() -> store.leading().isPresent());
    store.onLeadership(sharedThread.newLoop("leadership-lost"), leading -> {
      if (leading.isEmpty()) {
        dispatcher.leadershipLost();
      }
    });
    this.networks = new NetworkFeed(sharedThread, store, NetworkLimits.standard());
    this.usage = new UsageTracker(longLived, store);
    RoutesFeature routes = new RoutesFeature(new AcmeAuthorities(), usage.proxies());
    HomesFeature homes = new HomesFeature(volumeNodes);
    this.images = images;
    this.waiting = new WaitingService(store, workers, RouteHealth::advice);
    StacksFeature stacks =
        new StacksFeature(store, deploys, images, probes, usage.requests(), volumeNodes, waiting::advice, this::recordAuthor);
    StatusBoard board = new StatusBoard(List.of(routes, backups, homes, stacks, new SessionsFeature(dispatcher)), soleImages);
    this.statuses = board.source(environment, store, group);
    this.membership = new Membership(environment, store, group, new ChannelHealthProbe(
        address -> NodeChannels.toManager(self.identity(), address).build()));
    this.history = new SwarmHistory(new ManagerContext(longLived, store, group, workers), self.identity().current().nodeId(),
        historyStorage, new SwarmHistory.Sources(statuses, usage::list, usage.proxies()));
    this.features = List.of(routes, backups.restoringWith(stacks.restorer(longLived, workers)), homes, stacks,
        new AlertsFeature(new HttpWebhook(workers), board),
        new ImageCopiesFeature(imageCalls, new SecureRandom(), soleImages), new EvacuationsFeature(soleImages),
        backups.ofImages(soleImages), new HistoryFeature(history), new LoginsFeature(new CurrentProvider(longLived), workers));
    if (RECORDS_HISTORY) {
      history.start();
    }
  }

  private void recordAuthor(long version, List<String> ids, AuditEvent author) {
    if (RECORDS_HISTORY) {
      history.authors().proposed(version, ids, author);
    }
  }

  EnforcementService enforcement() {
    return enforcement;
  }

  StatusSource statuses() {
    return statuses;
  }

  ProxyReports proxyReports() {
    return usage.proxies();
  }

  /** The services of both the remote port and the control socket. */
  List<BindableService> services() {
    ManagerContext context = new ManagerContext(longLived, store, group, workers);
    return Stream.concat(features.stream().flatMap(feature -> feature.services(context).stream()), Stream.of(
        new ControlService(longLived, store, group, workers, externalCas, waiting::adviseOn, self.secretDrivers()::has, images),
        new AccessService(longLived, store, group, workers, confirmations::unconfirmed),
        enforcement,
        watches,
        new StackMountsService(longLived, store, group, workers, images),
        new ResourceAllocatorService(longLived, store, group, workers),
        new RootService(store),
        new NodeCertificateService(store, longLived, self.lateRenewal()),
        new DispatcherService(dispatcher, () -> Optional.of(self.advertised().toString()), workers),
        new LogsService(logBroker::get, workers),
        new LogBrokerService(logBroker::get, workers),
        new NetworksService(networks, workers),
        waiting,
        new PlansService(context, images, waiting::advice, DrainPreview::of, soleImages),
        new CapacityService(store, workers),
        UsageServices.reports(usage),
        UsageServices.lists(usage),
        new BackupService(environment, store::view,
            () -> group.members().stream().map(ManagerGroup.Member::address).toList(), barrier, workers, keeper))).toList();
  }

  /** The services for local volumes, which both serve too. */
  List<BindableService> volumeServices(VolumeNodes nodes) {
    return List.of(new LocalVolumesService(longLived, store, group, workers, nodes,
            (volume, view) -> BackedUpVolumes.status(volume, view, environment.now())),
        new VolumeHomesService(longLived, store, group, workers, nodes));
  }

  /** Intercepts every service, after the leader proxy: the manager that handles a call checks it. */
  ServerInterceptor access() {
    return access;
  }

  /** As {@link #access}, and tells the history who changes what. */
  ServerInterceptor accessWithAuthors() {
    return RECORDS_HISTORY ? Author.reportingTo(history.authors(), access) : access;
  }

  /** The services of the remote port only, which only other nodes call. */
  List<BindableService> remoteServices() {
    return List.of(new RaftMembershipService(membership), new RaftService(group),
        new FarewellService(longLived, store, group, workers));
  }

  /** @param drivers create cluster volumes */
  List<Leadership.Part> leaderParts(DriverControllers drivers, TaskCommands commands, ImagesOnNodes images) {
    List<Leadership.Part> parts = new ArrayList<>();
    LeaderLoop.Settings settings = new LeaderLoop.Settings(
        new SecureRandom(), KEY_PERIOD, CertificateIssuer.Source.KEY, externalCas, self.allocation(),
        drivers.whileLeading(store), commands, usage, usage.requests(), images, deploys);
    for (LeaderLoop loop : LeaderLoop.all(environment, sharedThread, group, settings, features)) {
      parts.add(new Leadership.Part(loop.name(), term -> loop.start(store, term, metrics)::run));
    }
    // Start the broker before the dispatcher, so that a node with a session finds it.
    parts.add(new Leadership.Part("log-broker", this::startLogBroker));
    parts.add(new Leadership.Part("dispatcher", this::startDispatcher));
    parts.add(new Leadership.Part("roles", this::startRoles));
    return parts;
  }

  /** Starts the alert that needs no leader. */
  void startQuorumAlert(Path marker) {
    new QuorumAlert(sharedThread, group, store::view, new HttpWebhook(workers), self.identity().current().nodeId(), marker)
        .start();
  }

  /** The network updates for nodes. */
  NetworkFeed networks() {
    return networks;
  }

  private AutoCloseable startRoles(long term) {
    RoleManager roles = new RoleManager(sharedThread, store, group, term);
    roles.start();
    return roles;
  }

  private AutoCloseable startDispatcher(long term) {
    String nodeId = self.identity().current().nodeId();
    Dispatcher started = new Dispatcher(environment, store, group, term, nodeId, metrics, DispatcherSettings.standard(),
        self.secretDrivers());
    started.start();
    dispatcher.begin(started);
    return () -> {
      dispatcher.end();
      started.close();
    };
  }

  private AutoCloseable startLogBroker(long term) {
    LogBroker started = new LogBroker(environment, store, term, LogLimits.standard());
    started.start();
    logBroker.set(Optional.of(started));
    return () -> {
      logBroker.set(Optional.empty());
      started.close();
    };
  }

  /** Closes the streams that would delay server shutdown. */
  void closeStreams() {
    watches.endStreams();
    networks.endStreams();
    membership.close();
  }

  /** Call this after the servers have stopped, as their last responses need the workers. */
  @Override
  public void close() {
    history.close();
    cfssl.close();
    workers.shutdown();
  }
}
