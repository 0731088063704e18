package io.swarmd.swarmd.manager;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.ca.issuance.SelfIssuance;
import io.swarmd.controlapi.access.EnforcementService;
import io.swarmd.controlapi.call.LeaderAbsence;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.controlapi.forward.LeaderChannels;
import io.swarmd.controlapi.forward.LeaderProxy;
import io.swarmd.controlapi.forward.Port;
import io.swarmd.controlapi.health.HealthService;
import io.swarmd.dispatcher.connection.ConnectionLimits;
import io.swarmd.dispatcher.connection.ConnectionRequestsService;
import io.swarmd.dispatcher.connection.NodeCalls;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.dispatcher.connection.NodeTaskProbes;
import io.swarmd.dispatcher.connection.TaskConnectionsService;
import io.swarmd.dispatcher.data.NodeVolumeCalls;
import io.swarmd.dispatcher.data.VolumeMovesService;
import io.swarmd.dispatcher.image.ImageCalls;
import io.swarmd.dispatcher.image.ImageFinder;
import io.swarmd.dispatcher.image.ImageSourcesService;
import io.swarmd.dispatcher.image.ImagesService;
import io.swarmd.dispatcher.image.NodeImageLookup;
import io.swarmd.dockerapi.local.ImageLoader;
import io.swarmd.history.SwarmHistory;
import io.swarmd.history.segment.DiskFiles;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.authorization.Authorization;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.identity.transport.ReadableRequests;
import io.swarmd.identity.transport.Reconnection;
import io.swarmd.identity.transport.RemoteApi;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.model.release.Release;
import io.swarmd.orchestrator.image.ImagesOnNodes;
import io.swarmd.proto.AuditReporter;
import io.swarmd.raftstore.RaftLog;
import io.swarmd.raftstore.RaftSettings;
import io.swarmd.raftstore.state.StalledStoreException;
import io.swarmd.restic.LockOwner;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.local.StoreLimits;
import io.swarmd.swarmd.audit.AuditLog;
import io.swarmd.swarmd.audit.AuditService;
import io.swarmd.swarmd.audit.AuditedCalls;
import io.swarmd.swarmd.audit.ReportService;
import io.swarmd.swarmd.failure.CleanupStack;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.flags.ListenAddress;
import io.swarmd.swarmd.gossip.EngineGossip;
import io.swarmd.swarmd.gossip.GossipMembers;
import io.swarmd.swarmd.keys.LockWatch;
import io.swarmd.swarmd.keys.RestoreKeyWatch;
import io.swarmd.swarmd.metrics.SwarmCollector.ManagerState;
import io.swarmd.swarmd.metrics.SwarmTally;
import io.swarmd.swarmd.migration.StoreMigration;
import io.swarmd.swarmd.migration.StoreMigrator;
import io.swarmd.swarmd.release.ReleaseCheck;
import io.swarmd.swarmd.release.ReleaseService;
import io.swarmd.swarmd.remote.ManagerNodeService;
import io.swarmd.swarmd.repair.StoreRecovery;
import io.swarmd.swarmd.replica.ReplicaService;
import io.swarmd.swarmd.stuck.ProgressWatch;
import io.swarmd.swarmd.stuck.StuckStoreGate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager: its copy of the cluster, the servers on the remote port and the control socket, and the leader's parts while it
 * leads. Either everything starts or nothing does.
 */
public final class Manager implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Manager.class);
  private static final int STOP_SECONDS = 8;
  private static final int DRAIN_SECONDS = 1;
  /** Longer than one attempt of the log. On a busy machine the election after an abandoned transfer takes longer still. */
  private static final int HAND_OVER_SECONDS = 5;
  /** Several elections long: a manager that has seen no leader for this time is isolated, or no longer a member. */
  private static final Duration ISOLATION_TIMEOUT = Duration.ofSeconds(5);

  private final Environment environment;
  private final OwnedLoops loops;
  private final AuditLog audit;
  private final List<BindableService> auditServices;
  private final List<BindableService> volumeServices;
  private final ServerInterceptor audited;
  private final RaftLog raft;
  private final LocalStore store;
  private final ManagerParts parts;
  private final ConnectionParts connections;
  private final EngineGossip engines;
  private final Leadership leadership;
  private final ManagerChannels links;
  private final Server remote;
  private final ControlSocket control;
  private final ProgressWatch progress;
  private final SwarmTally tally;
  private final ServerInterceptor stuckGate = new StuckStoreGate(this::stuckReason);
  private volatile boolean stuck;
  private final HealthService remoteHealth = new HealthService(HealthService.RAFT);
  private final HealthService localHealth = new HealthService(HealthService.CONTROL_API);

  private Manager(Environment environment, Metrics metrics, ManagerSettings settings) throws IOException {
    NodeIdentity identity = settings.identity();
    NodeCredentials self = identity.current();
    CleanupStack undo = new CleanupStack();
    try {
      this.environment = environment;
      loops = undo.keep(new OwnedLoops(environment));
      links = undo.keep(new ManagerChannels(identity, environment.newLoop("manager-links")));
      audit = undo.keep(new AuditLog(environment, metrics, settings.directory().path().resolve("audit"), settings.syslog()));
      Environment storeLoops = new StoreLoops(environment, settings.failed());
      raft = undo.keep(RaftLog.open(raftSettings(settings, self), ManagerData.in(settings.directory()).raft(),
          (nodeId, address) -> NodeChannels.withPings(NodeChannels.toNode(identity, nodeId, address)).build(),
          settings.keys(), storeLoops));
      raft.beforeStoring(audit::sync);
      store = undo.keep(
          LocalStore.start(storeLoops, new WatchedLog(raft.log(), settings.failed()), metrics, StoreLimits.DEFAULT, audit));
      ReleaseCheck.requireSwarmsRelease(store.view());
      // A manager that missed a new key fetches it for the first entry that is encrypted with it.
      settings.keys().onNewKey(store::appendEmptyEntry);
      raft.timeSnapshots(took -> metrics.time("swarm_raft_snapshot_latency_seconds", took));
      raft.group().onChange(() -> links.keepOnly(raft.group().members()));
      connections = undo.keep(
          new ConnectionParts(environment, loops, store, raft.group(), settings.controlSocket()));
      BackupsFeature backups = BackupsFeature.over(connections.rpc, store, this::backupStub,
          LockOwner.of(self.nodeId(), Optional.of(settings.directory().path().resolve("worker"))));
      VolumeNodes volumeNodes = new NodeVolumeCalls(connections.rpc)::query;
      parts = undo.keep(new ManagerParts(environment, loops, metrics, store, raft.group(), raft.log()::readBarrier,
          settings.self(), backups, volumeNodes, new NodeTaskProbes(connections.rpc, store::view), connections.lookup,
          ImageCalls.over(connections.rpc), Optional.of(backups.keeperIn(settings.directory().path())::keep),
          SwarmHistory.Storage.of(new DiskFiles(ManagerData.in(settings.directory()).history()), links), links));
      auditServices = List.of(new AuditService(store, audit), new ReportService(loops, store));
      volumeServices = parts.volumeServices(volumeNodes);
      audited = new AuditedCalls(store, AuditReporter.to(connections.leader));
      engines = undo.keep(new EngineGossip(environment, store, parts.networks(),
          GossipMembers.ofManager(environment, settings.remote(), settings.advertised())).start());
      EventLoop keyFileLoop = loops.newLoop("key-lock");
      new LockWatch(keyFileLoop, store, settings.directory().certificates(), () -> {
        raft.keysLocked();
        settings.onLocked().run();
      }).start();
      new RestoreKeyWatch(keyFileLoop, store, settings.directory().certificates()).start();
      // Nothing is counted unless there is an address that serves the metrics.
      tally = metrics == Metrics.NONE ? new SwarmTally() : SwarmTally.watch(store, loops.newLoop("figures"));
      leadership = undo.keep(newLeadership(settings, self));
      Authorization gate = Authorization.remote(() -> identity.current().organization(), this::isRemoved,
          nodeId -> SelfIssuance.isManager(store.view(), nodeId));
      localHealth.reportQuorum(new LeaderAbsence(environment, raft.group()));
      remote = serveRemote(settings, gate);
      undo.keep(remote::shutdownNow);
      remoteHealth.set(HealthService.RAFT, true);
      control = undo.keep(ControlSocket.open(settings.controlSocket(), identity,
          Authorization.controlSocket(() -> identity.current().asLocalCaller()), localServices(settings)));
      localHealth.set(HealthService.CONTROL_API, true);
      progress = undo.keep(new ProgressWatch(environment, store, new StuckStoreHandler(settings.failed())));
      parts.startQuorumAlert(settings.directory().path().resolve("quorum-alert"));
    } catch (IOException | RuntimeException | Error failed) {
      undo.all();
      throw failed;
    }
  }

  private Leadership newLeadership(ManagerSettings settings, NodeCredentials self) {
    ClusterInitializer firstObjects = new ClusterInitializer(environment, store, settings.directory().certificates(), self,
        settings.cluster(), settings.availability());
    StoreMigrator migrator = new StoreMigrator(store, loops.newLoop("migrations"), StoreMigration.all());
    List<Leadership.Part> all = new ArrayList<>(connections.leaderParts(store));
    all.addAll(parts.leaderParts(connections::callDriver, connections.rpc::exec,
        new ImagesOnNodes(connections.images::list, connections.images::remove)));
    all.add(new Leadership.Part("migrations", _ -> migrator.followRelease()));
    return new Leadership(environment, store, () -> firstObjects.get().thenCompose(_ -> migrator.migrate()), all);
  }

  private static RaftSettings raftSettings(ManagerSettings settings, NodeCredentials self) {
    return RaftSettings
        .of(self.organization(), self.nodeId(), settings.advertised().toString(), settings.start())
        .withElectionTimeout(RaftSettings.TICK.multipliedBy(settings.cluster().electionTick()));
  }

  /**
   * Starts a manager. It serves when this returns, but may not have a leader yet.
   *
   * @throws IdentityException with one line when a file, the port or the socket cannot be used
   */
  public static Manager start(Environment environment, Metrics metrics, ManagerSettings settings) {
    try {
      return new Manager(environment, metrics, settings);
    } catch (IOException failed) {
      throw new IdentityException("can't initialize raft node: " + failed.getMessage(), failed);
    }
  }

  private Server serveRemote(ManagerSettings settings, Authorization gate) {
    NettyServerBuilder builder = RemoteApi.builder(
        ListenAddress.socketAddress(settings.remote()), settings.identity(), gate);
    ServerInterceptor proxy = new LeaderProxy(Port.REMOTE, loops, store, raft.group(), links);
    Stream.of(parts.services(), parts.remoteServices(), connections.services(), auditServices, volumeServices,
            List.of(remoteHealth, new ReplicaService(store::replicated, store::leading), new ReleaseService(Release.CURRENT)))
        .flatMap(List::stream)
        .forEach(service -> builder.addService(
            ReadableRequests.of(ServerInterceptors.intercept(service, parts.accessWithAuthors(), proxy, audited, stuckGate))));
    raft.services().forEach(service -> builder.addService(ServerInterceptors.intercept(service, parts.access())));
    try {
      return builder.build().start();
    } catch (IOException failed) {
      throw new IdentityException("failed to listen on remote API address: " + settings.remote() + ": "
          + FailureMessage.of(failed.getCause() != null ? failed.getCause() : failed), failed);
    }
  }

  private List<BindableService> localServices(ManagerSettings settings) {
    BindableService node = new ManagerNodeService(store, settings.identity().current().nodeId(),
        settings.directory().certificates().certificatePath(), new ImageLoader(settings.engine()));
    ServerInterceptor proxy = new LeaderProxy(Port.CONTROL_SOCKET, loops, store, raft.group(), links);
    return Stream.of(parts.services(), connections.services(), auditServices, volumeServices, ServerReflection.services(),
            List.of(localHealth, node, new ReplicaService(store::replicated, store::leading)))
        .flatMap(List::stream)
        .<BindableService>map(service -> intercepted(proxy, service)).toList();
  }

  private BindableService intercepted(ServerInterceptor proxy, BindableService service) {
    ServerServiceDefinition intercepted =
        ServerInterceptors.intercept(service, parts.accessWithAuthors(), proxy, audited, stuckGate);
    return () -> intercepted;
  }

  /**
   * This manager calls itself through its socket, as its own address may be unreachable. It may lead before that socket is
   * served.
   */
  private BackupGrpc.BackupBlockingStub backupStub(Member manager) {
    return manager.raftId() == raft.group().ownRaftId()
        ? BackupGrpc.newBlockingStub(connections.leader).withWaitForReady() : BackupGrpc.newBlockingStub(links.to(manager));
  }

  private boolean isRemoved(String nodeId) {
    return store.view().all(Table.CLUSTER).stream()
        .anyMatch(cluster -> cluster.containsBlacklistedCertificates(nodeId));
  }

  /** See {@link EnforcementService#expectDockerApi}. */
  void expectDockerApi() {
    parts.enforcement().expectDockerApi();
  }

  ManagerGroup group() {
    return raft.group();
  }

  /** Whether there is a leader, or was one until just now. */
  boolean hasRecentLeader() {
    return raft.group().leaderlessSinceNanos()
        .map(since -> environment.monotonicNanos() - since < ISOLATION_TIMEOUT.toNanos()).orElse(true);
  }

  List<NetworkChange> proxyItems(String nodeId) {
    return parts.networks().lastKnownProxyItems(nodeId);
  }

  Optional<ManagerCondition> condition() {
    if (raft.diskHangs()) {
      return Optional.of(new ManagerCondition(ManagerCondition.Kind.DISK_FAILURE,
          "the disk of the manager's state directory does not complete writes"));
    }
    if (stuck) {
      return Optional.of(new ManagerCondition(ManagerCondition.Kind.FAILED,
          "the manager's store has made no progress for " + ProgressWatch.STUCK_AFTER.toSeconds() + " s"));
    }
    if (raft.unrepairedDamage().isPresent()) {
      return raft.unrepairedDamage().map(cause -> new ManagerCondition(ManagerCondition.Kind.DAMAGED,
          "the manager may not restart, so run 'swarmctl cluster backup' now: " + cause));
    }
    return raft.lastRepair().filter(repair -> repair.age().compareTo(StoreRecovery.REPORT_PERIOD) < 0)
        .map(repair -> new ManagerCondition(ManagerCondition.Kind.REPAIRED, repair.description()));
  }

  private Optional<String> stuckReason() {
    return stuck ? condition().map(ManagerCondition::reason) : Optional.empty();
  }

  /** Its current view of the cluster. */
  ManagerState state() {
    return new ManagerState(store.view(), store.leading().isPresent(), tally, parts.proxyReports(), parts.statuses());
  }

  public Path controlSocket() {
    return control.path();
  }

  /** The services of the remote port. */
  public List<ServerServiceDefinition> remoteServices() {
    return remote.getServices();
  }

  /** The services of the control socket. */
  public List<ServerServiceDefinition> socketServices() {
    return control.services();
  }

  /** When the leader stops, another manager takes over at once, instead of after an election timeout. */
  private void handOver() {
    if (store.leading().isEmpty()) {
      return;
    }
    successor().ifPresent(successor -> raft.group().transferLeadership(successor.raftId())
        .orTimeout(HAND_OVER_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> {
          log.info("leadership transfer failed: {}", FailureMessage.of(failure));
          return null;
        }).join());
  }

  private Optional<ManagerGroup.Member> successor() {
    return raft.group().members().stream()
        .filter(member -> member.reachable() && member.raftId() != raft.group().ownRaftId()).findFirst();
  }

  /** How this manager reacts when its store makes no progress. */
  private final class StuckStoreHandler implements ProgressWatch.Watched {

    private final Consumer<Throwable> failed;

    StuckStoreHandler(Consumer<Throwable> failed) {
      this.failed = failed;
    }

    /** A manager whose disk hangs could not even stop, and continues when the disk does. */
    @Override
    public void restart() {
      if (!raft.diskHangs()) {
        failed.accept(new StalledStoreException("it has made no progress for minutes"));
      }
    }

    @Override
    public void serving(boolean serving) {
      stuck = !serving;
      remoteHealth.set(HealthService.RAFT, serving);
      localHealth.set(HealthService.CONTROL_API, serving);
    }

    @Override
    public CompletableFuture<Void> giveUpLeadership() {
      return successor().map(successor -> raft.group().transferLeadership(successor.raftId())
              .exceptionallyCompose(failure -> raft.stepDown()))
          .orElseGet(() -> CompletableFuture.failedFuture(
              new IllegalStateException("no other manager can be reached")));
    }
  }

  /** Transfers leadership, then stops the leader's parts, the servers and the log. */
  @Override
  public void close() {
    progress.close();
    handOver();
    leadership.stop().orTimeout(STOP_SECONDS, TimeUnit.SECONDS).exceptionally(late -> null).join();
    engines.close();
    parts.closeStreams();
    connections.close();
    remote.shutdown();
    control.close();
    boolean interrupted = awaitRemote();
    closeLog();
    // Calls that ended with the log finish in a moment. A node that connected at the last moment may take longer.
    interrupted |= awaitRemote();
    remote.shutdownNow();
    parts.close();
    loops.close();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns and clears the thread's interrupt status, with which the log could not flush its files. */
  private boolean awaitRemote() {
    try {
      remote.awaitTermination(DRAIN_SECONDS, TimeUnit.SECONDS);
      return Thread.interrupted();
    } catch (InterruptedException interrupted) {
      return true;
    }
  }

  /** Also ends the streams of the other managers and those forwarded to the leader, and not earlier. */
  private void closeLog() {
    links.close();
    try {
      raft.close();
    } catch (IOException | UncheckedIOException failed) {
      log.warn("cannot close the replicated log: {}", failed.getMessage());
    }
    store.close();
    audit.close();
  }

  /** The parts of a manager that connect users to tasks, and that call nodes. */
  private static final class ConnectionParts implements AutoCloseable {

    /** Nodes let a CSI plugin work for two minutes, and need some time to connect. */
    private static final Duration CSI_TIMEOUT = Duration.ofSeconds(150);

    private final Environment environment;
    private final AtomicReference<Optional<NodeCalls>> nodeCalls = new AtomicReference<>(Optional.empty());
    /** Connects to this manager's own socket, which forwards to the leader what only the leader can do. */
    private final ManagedChannel leader;
    private final TaskConnectionsService connections;
    private final NodeRpc rpc;
    private final AtomicReference<Optional<ImageFinder>> imageFinder = new AtomicReference<>(Optional.empty());
    private final ImagesService images;
    private final ImageLookup lookup;
    private final VolumeMovesService moves;

    /** @param longLived environment for parts that live as long as the manager */
    ConnectionParts(Environment environment, Environment longLived, Store store, ManagerGroup group, Path controlSocket) {
      this.environment = environment;
      this.leader = ControlSocket.ownChannel(controlSocket).build();
      this.connections = new TaskConnectionsService(longLived, store, group, nodeCalls::get, leader, ConnectionLimits.standard());
      this.rpc = connections.rpc();
      this.images = new ImagesService(store, rpc);
      this.lookup = new NodeImageLookup(environment, store, ImageCalls.over(rpc));
      this.moves = new VolumeMovesService(store, rpc);
    }

    /** The services of both the remote port and the control socket. */
    List<BindableService> services() {
      return List.of(connections, new ConnectionRequestsService(nodeCalls::get, Thread::startVirtualThread),
          images, moves, new ImageSourcesService(imageFinder::get));
    }

    /**
     * Calls the controller of a CSI plugin on a node (docs/reference/dispatch/connections.md, 12.6). A plugin failure is returned
     * in the response.
     */
    CompletableFuture<DriverAnswer> callDriver(String nodeId, DriverCall call) {
      return rpc.call(OpenConnection.newBuilder().setNodeId(nodeId).setDriver(call).build(), CSI_TIMEOUT)
          .thenApply(answer -> NodeRpc.parse(DriverAnswer.parser(), answer));
    }

    /** Start before nodes have sessions, over which they listen. */
    List<Leadership.Part> leaderParts(Store store) {
      return List.of(
          part("node-calls", nodeCalls, term -> new NodeCalls(environment, term, ConnectionLimits.standard())),
          part("images", imageFinder, term ->
              new ImageFinder(environment, term, store, ImageCalls.over(rpc), new SecureRandom())));
    }

    /** @param current what the services use while this manager leads */
    private static <T extends AutoCloseable> Leadership.Part part(
        String name, AtomicReference<Optional<T>> current, LongFunction<T> start) {
      return new Leadership.Part(name, term -> {
        T started = start.apply(term);
        current.set(Optional.of(started));
        return () -> {
          current.set(Optional.empty());
          started.close();
        };
      });
    }

    /** Closes all connections. */
    @Override
    public void close() {
      connections.endStreams();
      leader.shutdownNow();
    }
  }

  /**
   * Channels to other managers with this node's certificate, one per address, kept while a manager has that address. Thread-safe.
   */
  private static final class ManagerChannels implements LeaderChannels, AutoCloseable {

    private final NodeIdentity identity;
    private final EventLoop loop;
    /** One for each manager address that was called. */
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /** @param loop on which broken channels are watched; closed together with the channels */
    ManagerChannels(NodeIdentity identity, EventLoop loop) {
      this.identity = identity;
      this.loop = loop;
    }

    @Override
    public Channel to(Member member) {
      return to(member.address());
    }

    Channel to(String address) {
      return channels.computeIfAbsent(address, _ -> Reconnection.keep(
          NodeChannels.withPings(NodeChannels.toManager(identity, address)).build(), loop, Reconnection.BETWEEN_MANAGERS));
    }

    /** Closes channels to addresses that no manager has any more; calls on them may fail. */
    void keepOnly(List<Member> members) {
      Set<String> addresses = members.stream().map(Member::address).collect(Collectors.toSet());
      for (String address : Set.copyOf(channels.keySet())) {
        if (!addresses.contains(address)) {
          channels.remove(address).shutdown();
        }
      }
    }

    @Override
    public void close() {
      channels.values().forEach(ManagedChannel::shutdownNow);
      loop.close();
    }
  }
}
