package io.swarmd.swarmd.node;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.swarmd.agent.Agent;
import io.swarmd.agent.AgentSettings;
import io.swarmd.agent.NodeFeatures;
import io.swarmd.agent.backup.TargetDirectory;
import io.swarmd.agent.database.RocksLibrary;
import io.swarmd.agent.database.TaskDatabase;
import io.swarmd.agent.dispatch.ManagerConnections;
import io.swarmd.agent.docker.DeferredExecutor;
import io.swarmd.agent.docker.plugin.StandbyDriver;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.lease.ShellWatchdog;
import io.swarmd.agent.system.OutdatedPrograms;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeTLSInfo;
import io.swarmd.api.v1.OpenConnection.ToCase;
import io.swarmd.ca.issuance.SelfIssuance;
import io.swarmd.csi.NodeStorage;
import io.swarmd.dispatcher.assignment.ClusterLogins;
import io.swarmd.dockerapi.access.PolicyMarker;
import io.swarmd.dockerapi.object.OverlayMembers;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.file.DirectoryState;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.StoredNode;
import io.swarmd.identity.join.Renewer;
import io.swarmd.identity.join.TrustedRoots;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.raftstore.state.WriteFailure;
import io.swarmd.swarmd.executor.CsiPlugins;
import io.swarmd.swarmd.executor.ExecutorChoice;
import io.swarmd.swarmd.executor.LocalEngine;
import io.swarmd.swarmd.executor.NetworkAdmission;
import io.swarmd.swarmd.executor.Networks;
import io.swarmd.swarmd.executor.PluginMarker;
import io.swarmd.swarmd.failure.CleanupStack;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.ListenAddress;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.leave.LeaveCoordinator;
import io.swarmd.swarmd.leave.LeaveNotifier;
import io.swarmd.swarmd.leave.NodeSocket;
import io.swarmd.swarmd.manager.ManagerData;
import io.swarmd.swarmd.manager.ManagerLauncher;
import io.swarmd.swarmd.manager.ManagerSupervisor;
import io.swarmd.swarmd.metrics.NodeMetrics;
import io.swarmd.swarmd.migration.FileMigrator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of a swarm: obtains an identity, runs a manager while it has a manager certificate, and always runs an agent. It
 * runs until it is stopped or an essential part fails.
 */
public final class Node implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Node.class);
  private static final Duration FINAL_REPORT_TIMEOUT = Duration.ofSeconds(2);
  private static final int STOP_TASKS_SECONDS = 60;
  /** While this file exists, a stop ends the tasks despite --live-restore. The package creates it when the machine shuts down. */
  private static final Path STOP_TASKS = Path.of("/run/swarmd/stop-tasks");

  private final Environment environment = new RealEnvironment();
  private final EventLoop loop = environment.newLoop("node");
  private final CompletableFuture<Optional<String>> end = new CompletableFuture<>();
  private final StateDirectory directory;
  private final StateDisk disk;
  /** Everything to close when the node ends or fails to start, except the agent, whose tasks may continue. */
  private final CleanupStack cleanup;
  private final NodeIdentity identity;
  private final KnownManagers managers;
  private final Renewer renewer;
  private final ManagerSupervisor manager;
  private final Networks networks;
  private final NodeFeatures features;
  private final TaskExecutor executor;
  private final NodeStorage storage;
  private final AgentEventHandler agentEvents;
  private final Agent agent;
  private final LeaveCoordinator leaveCoordinator;
  private final NodeSocket socket;
  private final boolean liveRestore;
  private final AtomicReference<CompletableFuture<Void>> nextChange = new AtomicReference<>(new CompletableFuture<>());
  private boolean stopped;
  private boolean leaving;

  private Node(Options options, StateDirectory directory, CleanupStack resources) throws IOException {
    this.directory = directory;
    this.disk = new StateDisk(directory.path());
    this.cleanup = resources;
    resources.keep(loop);
    liveRestore = options.liveRestore;
    // A starting Engine responds to the queries below only after its calls to the network plugin have returned.
    Optional<StandbyDriver> standby = new PluginMarker(directory.path()).standBy().map(resources::keep);
    FileMigrator migrator = new FileMigrator(directory);
    migrator.migrate(options);
    ExecutorChoice settled = ExecutorChoice.parse(options.executor).resolveChoice(options);
    Recovery recovery = new Recovery(options, directory);
    boolean wasMember = !recovery.importsCluster() && DirectoryState.of(directory.path()).isMemberOrThrow();
    RememberedManagers remembered = new RememberedManagers(directory.path());
    remembered.repair();
    recovery.chooseAddress();
    HostAndPort listen = HostAndPort.parse(options.listenRemoteApi);
    boolean joins = !options.joinAddress.isEmpty() && !wasMember;
    HostAndPort remote = joins ? ListenAddress.checkHost(listen) : ListenAddress.claim(listen, isWorker(directory));
    NodeMetrics measuring = NodeMetrics.at(options.listenMetrics, resources);
    boolean alone = options.forcesNewCluster();
    recovery.prepare(remote, environment.now());
    managers = remembered.load(environment, options);
    LocalEngine engine = LocalEngine.of(options);
    ExecutorChoice choice = options.ownExecutor.isPresent() ? settled : settled.beside(engine, managers.all(), directory.path());
    if (choice == ExecutorChoice.BESIDE) {
      log.info("this node takes no tasks: the Docker Engine of this machine is in the same swarm, and runs them");
    }
    if (!recovery.importsCluster()) { // imported data is already locked with the cluster's own key
      options.unlockKey().ifPresent(directory.certificates()::unlockWith);
    }
    if (options.createsCluster()) {
      Enrolment.clearUnfinished(directory);
    }
    boolean known = DirectoryState.of(directory.path()).isMemberOrThrow();
    identity = new NodeIdentity(new Enrolment(environment, loop, directory, managers,
        Path.of(options.listenControlApi), !options.externalCa.isEmpty(), options.autolock)
        .credentials(options.joinAddress, options.joinToken,
            choice == ExecutorChoice.BESIDE ? NodeSpec.Availability.DRAIN : options.availability()));
    if (joins) {
      ListenAddress.claim(remote, isWorker(directory));
    }
    ManagerData data = ManagerData.in(directory);
    ManagerLauncher launcher = new ManagerLauncher(environment, measuring.metrics(), options, remote, directory, identity,
        managers, this::renew, new AtomicBoolean(alone));
    manager = resources.keep(new ManagerSupervisor(environment, identity, data, launcher,
        new ManagerSupervisor.Callbacks(this::renew, this::failed), disk::hasRoom, launcher.repairs()));
    measuring.exportSwarm(identity::current, manager::state);
    renewer = resources.keep(
        new Renewer(environment, loop, identity, directory.certificates(), managers, manager::controlSocket));
    RocksLibrary.load(); // before the manager's store, which would make RocksDB load it in its own way
    enableSelfIssuance(options, data);
    CompletableFuture<Void> managing = manager.begin(!known || data.holdsMember() || managers.all().isEmpty());
    networks = new Networks(environment, options.dataPath(), options.tunnel, managers, Optional.of(identity), directory.path());
    features = new NodeFeatures(ManagerConnections.of(manager::channel, managers, identity));
    features.readProxyItemsFrom(manager::proxyItems);
    standby.ifPresent(StandbyDriver::close);
    executor = resources.keep(options.ownExecutor.isPresent() ? options.ownExecutor.get()
        : choice.open(directory.path(), engine, identity.current().nodeId(), networks, features));
    storage = resources.keep(CsiPlugins.find(environment, options, choice));
    agentEvents = new AgentEventHandler(environment, loop, identity, new TrustedRoots(identity, directory.certificates()),
        managers, renewer::renewNow, this::failed, exists -> {
          new PolicyMarker(directory.path()).set(exists);
          changed();
        });
    identity.onChange(_ -> changed());
    agent = newAgent(options, wasMember);
    migrator.markCurrent();
    measuring.exportUsage(agent::usage, environment::now, directory.path());
    try {
      // Start the agent while the manager starts: tasks that kept running wait for DNS answers.
      startAgent(managing);
      // Wait only for a vital manager: an existing node without a member's data was stopped during its promotion.
      Waiting.await(managing);
      renewer.start();
      identity.onChange(renewed -> agent.describeAgain());
      networks.onDescriptionChange(agent::describeAgain);
      manager.onConditionChange(agent::describeAgain);
      leaveCoordinator = new LeaveCoordinator(
          new NodeLeave(identity, manager, agent, this::beginLeave, this::erase, this::ended),
          new LeaveNotifier(managers, address -> NodeChannels.toManager(identity, address).build()));
      socket = NodeSocket.open(directory.path(), identity, leaveCoordinator);
    } catch (RuntimeException | Error failed) {
      agent.detach().join();
      throw failed;
    }
  }

  private static boolean isWorker(StateDirectory directory) {
    StoredNode known = new StoredNode(directory.certificates());
    return known.exists() && !known.isManager();
  }

  /**
   * Starts a node; it serves when this returns, but may not be ready.
   *
   * @throws IdentityException with one line when a given value cannot be used; so does {@link InvalidOption}
   */
  public static Node start(Options options) {
    StateDirectory directory = StateDirectory.open(options.stateDirectory);
    CleanupStack resources = new CleanupStack();
    boolean started = false;
    try {
      CompletableFuture.runAsync(RocksLibrary::load); // takes a while; the first user waits for it
      Node node = new Node(options, directory, resources);
      started = true;
      return node;
    } catch (IOException unwritten) {
      throw new UncheckedIOException(WriteFailure.isRefusedByDisk(unwritten)
          ? WriteFailure.of(directory.path(), "the node's state", unwritten) : unwritten);
    } finally {
      if (!started) {
        resources.all();
        directory.close();
      }
    }
  }

  /**
   * Requests a new certificate. The certificate of a removed manager is useless, and the next one has the node's new role. When a
   * manager's key was just locked, it was unencrypted until then and must be replaced.
   */
  private void renew() {
    renewer.renewNow(Optional.empty());
  }

  private void enableSelfIssuance(Options options, ManagerData data) {
    OwnAuthority own = new OwnAuthority(environment, new SelfIssuance(Duration.ofDays(options.recovery.lateRenewal)));
    own.issueFromDisk(identity.current(), data).ifPresent(identity::replace);
    renewer.selfIssueWith(last -> manager.state().flatMap(state -> own.issue(last, state.cluster())));
  }

  private Agent newAgent(Options options, boolean wasMember) {
    // Handshakes may fail until the certificate is renewed, although the address to join is right.
    boolean joining = !options.joinAddress.isEmpty() && renewer.problem().isEmpty();
    AgentSettings settings = AgentSettings.defaults().withTlsInfo(() -> TlsInfo.of(identity.current()))
        .whenJoining(joining).withGenericResources(options.genericResources());
    if (!options.hostname.isEmpty()) {
      settings = settings.withHostname(options.hostname);
    }
    features.handle(ToCase.FOLDER, (request, answer) ->
        answer.write(TargetDirectory.handle(request.getFolder(), environment.now()).toByteArray()));
    features.saveLogsIn(directory.path().resolve("worker").resolve("logs"));
    features.useWatchdog(new ShellWatchdog(directory.path().resolve("worker").resolve("watchdog")));
    features.measureHost(directory.path());
    OutdatedPrograms outdated = new OutdatedPrograms();
    features.reportOutdatedPrograms(() -> outdated.names(environment.now()));
    features.reportLabels(disk::labels);
    Map<String, String> webLabels = options.web.labels();
    features.reportLabels(() -> webLabels);
    features.reportLabels(() -> manager.condition().map(ManagerCondition::labels).orElse(Map.of()));
    TaskDatabase tasks = BufferedTaskDatabase.open(loop, directory.path(), wasMember, disk::hasRoom);
    try {
      return new Agent(environment, settings, features, executor, storage, tasks, agentEvents);
    } catch (RuntimeException | Error failed) {
      tasks.close();
      throw failed;
    }
  }

  private void startAgent(CompletableFuture<Void> managing) {
    agent.start(managing).exceptionally(failure -> {
      failed(FailureMessage.of(failure));
      return null;
    });
    agent.ready().thenRun(() -> log.info("node is ready"));
  }

  /** Ends the node because an essential part has failed. Parts that a leave interrupts do not count. */
  private synchronized void failed(String reason) {
    if (!leaving) {
      end.complete(Optional.of(reason));
    }
  }

  private synchronized boolean beginLeave() {
    leaving = !hasEnded() && beginStop();
    return leaving;
  }

  /** Whether it has begun to leave its swarm, so that it must not be started again. */
  public synchronized boolean isLeaving() {
    return leaving;
  }

  public boolean hasEnded() {
    return end.isDone();
  }

  public String id() {
    return identity.current().nodeId();
  }

  /** Whether it is a manager, or is about to become one. */
  public boolean isManager() {
    return manager.isWanted();
  }

  /** Completes when the certificate is replaced, or the managers report whether there is an access policy. */
  public CompletableFuture<Void> nextChange() {
    return nextChange.get();
  }

  private void changed() {
    nextChange.getAndSet(new CompletableFuture<>()).complete(null);
  }

  /** A channel to the node's own manager once it is a member; calls fail there while it has no leader. */
  public Optional<Channel> ownManager() {
    return manager.services();
  }

  /** Whether it knows other managers, or has a leader itself. */
  public boolean hasManagerContact() {
    return !isManager() || manager.channel().isPresent();
  }

  /** A problem that makes the node unusable, as a text for users; empty when there is none. */
  public String problem() {
    if (executor instanceof DeferredExecutor late && late.isMissing()) {
      return "this node accepts no tasks until its Docker Engine is available";
    }
    return agentEvents.isRemoved() ? "this node was removed from its swarm: use \"docker swarm leave\", then join again"
        : agent.rejectionAsClone().or(this::managerFailure).or(this::lostManagers).or(renewer::problem)
            .or(agentEvents::clockProblem).orElse("");
  }

  private Optional<String> lostManagers() {
    return isManager() || !managers.all().isEmpty() ? Optional.empty()
        : Optional.of("this node has lost its list of managers: start swarmd with --join-addr and the address of one");
  }

  /** Why the node's manager is stopped while its agent keeps running. */
  public Optional<String> managerFailure() {
    return manager.storeFailure();
  }

  /** The managers that this node could connect to. */
  public List<KnownManager> knownManagers() {
    return managers.all();
  }

  /** Completes when the managers have admitted this node. */
  public CompletableFuture<Void> ready() {
    return agent.ready();
  }

  /** Whether standalone containers with a restart policy may still wait for their cluster networks. */
  public boolean isStartingContainers() {
    return executor instanceof DeferredExecutor late && late.isSearching() || features.isStartingContainers();
  }

  /** Connects containers that users create by hand to the cluster's networks. */
  public NetworkAdmission admission() {
    return new NetworkAdmission(agent, identity.current().nodeId());
  }

  public OverlayMembers overlayMembers(String networkId) {
    return networks.members(networkId);
  }

  /** Whether a local volume holds data of the swarm. */
  public boolean keepsVolume(String name) {
    return features.keepsVolume(name);
  }

  /** The cluster's login for the registry of an image, if this is a manager. */
  public Optional<String> registryLogin(String image) {
    return manager.state().flatMap(state -> ClusterLogins.find(image, state.cluster()));
  }

  /** How this node leaves its cluster. */
  public LeaveCoordinator leaveCoordinator() {
    return leaveCoordinator;
  }

  /** Waits for the end of the node; returns the reason, unless it was requested. */
  public Optional<String> awaitEnd() {
    return end.join();
  }

  /**
   * Stops tasks, agent and manager, in this order; the process may exit when it returns. With live restore, tasks continue.
   *
   * @return false when the node was already ending for another reason
   */
  public boolean stop() {
    if (liveRestore && !Files.exists(STOP_TASKS)) {
      return end("the tasks keep running until the next start", agent::detach, () -> Duration.ZERO);
    }
    return end("tasks first, then the manager", this::stopTasks, () -> NodeLeave.longestGrace(agent));
  }

  private CompletableFuture<Void> stopTasks() {
    boolean machineStops = Files.exists(STOP_TASKS);
    if (machineStops || NodeLeave.liveTasks(agent).findAny().isPresent()) {
      leaveCoordinator.announceShutdown(machineStops);
    }
    return agent.stop(FINAL_REPORT_TIMEOUT);
  }

  private boolean end(String how, Supplier<CompletableFuture<Void>> stopAgent, Supplier<Duration> grace) {
    if (!beginStop()) {
      return false;
    }
    log.info("stopping: {}", how);
    try {
      long seconds = STOP_TASKS_SECONDS + grace.get().toSeconds();
      stopAgent.get().get(seconds, TimeUnit.SECONDS);
    } catch (Exception failure) {
      log.warn("tasks did not stop cleanly: {}", FailureMessage.of(failure));
    }
    cleanup.all();
    directory.close();
    ended(Optional.empty());
    return true;
  }

  private synchronized boolean beginStop() {
    boolean first = !stopped;
    stopped = true;
    return first;
  }

  /** Ends the node but not its tasks: the next start finds them again. */
  @Override
  public void close() {
    end("tasks keep running", agent::detach, () -> Duration.ZERO);
  }

  private void erase() {
    // Tasks that did not end in time keep the agent open. Its database would stay locked for the next swarm of this process.
    agent.detach().exceptionally(_ -> null).completeOnTimeout(null, STOP_TASKS_SECONDS, TimeUnit.SECONDS).join();
    new PluginMarker(directory.path()).cleanEngine(networks.areManaged());
    networks.erase();
    cleanup.all();
    directory.erase();
    directory.close();
  }

  /** Callers that made this node leave get their last messages first, then it ends. */
  private void ended(Optional<String> failure) {
    socket.close();
    end.complete(failure);
  }

  /** The certificate information that a node reports, which shows the managers the root it trusts. */
  private static final class TlsInfo {

    private TlsInfo() {}

    static NodeTLSInfo of(NodeCredentials current) {
      return NodeTLSInfo.newBuilder()
          .setTrustRoot(ByteString.copyFrom(current.roots().bundle()))
          .setCertIssuerSubject(ByteString.copyFrom(current.issuerSubject()))
          .setCertIssuerPublicKey(ByteString.copyFrom(current.issuerPublicKey()))
          .build();
    }
  }
}
