package io.swarmd.swarmd.manager;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.agent.exec.MachineDescription;
import io.swarmd.api.HealthCheckRequest;
import io.swarmd.api.HealthGrpc;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.UsedFlags;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.remote.ManagerListFile;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.loop.Environment;
import io.swarmd.loop.Metrics;
import io.swarmd.membership.join.ChannelJoinCall;
import io.swarmd.membership.join.ManagerJoin;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.swarmd.failure.FailureMessage;
import io.swarmd.swarmd.flags.KnownAddress;
import io.swarmd.swarmd.flags.ListenAddress;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.metrics.SwarmCollector.ManagerState;
import io.swarmd.swarmd.repair.RaftDirectories;
import io.swarmd.swarmd.repair.Repairs;
import io.swarmd.swarmd.repair.StoreRepairs;
import io.swarmd.swarmd.secret.SecretDrivers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts this process's manager according to its options, and makes it join the others.
 *
 * @param remote where the remote API listens, with the actual port
 * @param onLocked called when the node's key, unencrypted until then, was locked
 * @param forceNew whether the first manager launched continues without the others; false from then on
 */
public record ManagerLauncher(Environment environment, Metrics metrics, Options options, HostAndPort remote,
    StateDirectory directory, NodeIdentity identity, KnownManagers managers,
    Runnable onLocked, AtomicBoolean forceNew) implements RunningManager.Launch {

  @Override
  public RunningManager launch(Consumer<Throwable> failed) {
    if (!directory.certificates().hasNode()) {
      throw new UncheckedIOException(new DamagedState(directory.path(), "the node's key or certificate is missing"));
    }
    finishRebuild();
    HostAndPort advertised = advertised();
    ClusterSettings cluster = new ClusterSettings(options.heartbeatTick, options.electionTick,
        options.pools.addressPool, options.pools.maskLength, options.pools.dataPathPort,
        directory.certificates().readKey().lock(), options.externalCas());
    ManagerStart start = new ManagerStart(directory, identity, managers, forceNew.get(), !options.externalCa.isEmpty());
    new DuplicateMemberCheck(identity).rejectIfRunning(new ManagerListFile(directory.managerList()).read(),
        advertised.toString());
    Manager manager = Manager.start(environment, metrics, new ManagerSettings(directory, identity, start.keys(),
        remote, advertised, Path.of(options.listenControlApi), start.logStart(), cluster,
        options.availability(), options.allocation.settings(), Duration.ofDays(options.recovery.lateRenewal), onLocked, failed,
        options.audit.syslog(options.hostname.isEmpty() ? MachineDescription.hostname() : options.hostname),
        new SecretDrivers(options.secretDriverDirectory, options::engineAddress), LocalEngine.at(options::engineAddress)));
    if (forceNew.getAndSet(false)) {
      confirmFlags(manager);
    }
    if (options.engineApi.isEnabled()) {
      manager.expectDockerApi();
    }
    AdvertisedAddress address = AdvertisedAddress.keep(environment, identity, manager.group(), advertised.toString());
    return new Launched(manager, start.joinGroup(manager.group(), advertised.toString(), environment), address);
  }

  /** No manager may join while the next start would drop it. */
  private void confirmFlags(Manager manager) {
    try {
      new UsedFlags(directory.path()).confirm();
    } catch (IdentityException unwritable) {
      manager.close();
      throw unwritable;
    }
  }

  @Override
  public Optional<Runnable> refuseCalls(Supplier<String> reason) {
    try {
      return Optional.of(ControlSocket.refusing(Path.of(options.listenControlApi), identity, reason)::close);
    } catch (IdentityException unusable) {
      // The socket may be on the disk that has failed.
      return Optional.empty();
    }
  }

  public Repairs repairs() {
    return new StoreRepairs(environment, new RaftDirectories(directory.path()), ManagerData.in(directory).keyRing(), identity,
        managers, () -> advertised().toString(), forceNew::get);
  }

  private void finishRebuild() {
    try {
      new RaftDirectories(directory.path()).finishRebuild();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * When no flag sets it, the advertised address is the one from which this manager reaches the others; the first manager has to
   * guess.
   */
  private HostAndPort advertised() {
    HostAndPort listened = HostAndPort.parse(options.listenRemoteApi);
    HostAndPort guessed = ListenAddress.advertised(listened, options.advertiseRemoteApi, remote.port());
    if (!options.advertiseRemoteApi.isEmpty()) {
      return guessed;
    }
    Optional<String> known = KnownAddress.toAdvertise(identity.current().nodeId(), managers.all());
    if (known.isEmpty() && ListenAddress.isWildcardOrLoopback(guessed)) {
      System.out.println("Warning: Specifying a valid address with --listen-remote-api may be necessary for other "
          + "managers to reach this one.");
    }
    return known.filter(host -> ListenAddress.isWildcard(listened.host()))
        .map(host -> new HostAndPort(host, guessed.port())).orElse(guessed);
  }

  private record Launched(Manager manager, CompletableFuture<?> joined, AdvertisedAddress address) implements RunningManager {

    @Override
    public List<NetworkChange> proxyItems(String nodeId) {
      return manager.proxyItems(nodeId);
    }

    @Override
    public boolean hasRecentLeader() {
      return manager.hasRecentLeader();
    }

    @Override
    public Optional<ManagerCondition> condition() {
      return manager.condition();
    }

    @Override
    public ManagerState state() {
      return manager.state();
    }

    @Override
    public Path controlSocket() {
      return manager.controlSocket();
    }

    @Override
    public void close() {
      joined.cancel(false);
      address.close();
      manager.close();
    }
  }

  /**
   * Prevents a copied state directory from running next to its original. Two processes that are the same Raft member could both
   * vote in one term, which could give two leaders. So before it takes part, a manager checks whether a process with its own
   * identity already answers at its future or last known address. A manager that was moved finds nobody there.
   *
   * @param identity of the manager that starts
   */
  private record DuplicateMemberCheck(NodeIdentity identity) {

    private static final int TIMEOUT_SECONDS = 2;

    /**
     * Checks all known former addresses of this manager.
     *
     * @param remembered the managers as last reported by the cluster
     * @param advertised this manager's address from now on
     * @throws IdentityException with one line, when a process with this identity answers at one of them
     */
    void rejectIfRunning(List<KnownManager> remembered, String advertised) {
      String self = identity.current().nodeId();
      TreeSet<String> addresses = new TreeSet<>(List.of(advertised));
      remembered.stream().filter(manager -> manager.nodeId().equals(self)).map(KnownManager::address)
          .forEach(addresses::add);
      addresses.stream().filter(address -> responds(self, address)).findFirst().ifPresent(taken -> {
        throw new IdentityException("node " + self + " is already running at " + taken + ": two managers with one identity, "
            + "perhaps a copied state directory, would harm the quorum; stop that one, or empty this state directory and "
            + "join again");
      });
    }

    /** Only a process with this node's key can complete the handshake, whatever it answers then. */
    private boolean responds(String self, String address) {
      if (!isListening(HostAndPort.parse(address))) {
        return false;
      }
      ManagedChannel channel = NodeChannels.toNode(identity, self, address).build();
      try {
        HealthGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .check(HealthCheckRequest.newBuilder().setService("Raft").build());
        return true;
      } catch (StatusRuntimeException refused) {
        Status.Code code = refused.getStatus().getCode();
        return code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED;
      } finally {
        channel.shutdownNow();
      }
    }

    /** Usually nobody listens, and this detects that at once. */
    private static boolean isListening(HostAndPort address) {
      try (Socket probe = new Socket()) {
        probe.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_SECONDS * 1000);
        return true;
      } catch (IOException nobody) {
        return false;
      }
    }
  }

  /**
   * Updates the address in the member list when this manager was started with another one: it then joins again, which sets the
   * new address and keeps its raft id (docs/reference/identity/members.md, 13.3 and 13.10). It sends the call to itself, as any
   * manager forwards it to the leader. Checks whenever the leader or the members change.
   */
  private static final class AdvertisedAddress implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(AdvertisedAddress.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ManagerGroup group;
    private final String address;
    private final ManagerJoin join;
    private final AtomicBoolean updating = new AtomicBoolean();
    private volatile boolean closed;

    private AdvertisedAddress(ManagerGroup group, String address, ManagerJoin join) {
      this.group = group;
      this.address = address;
      this.join = join;
    }

    /** Starts to check. */
    static AdvertisedAddress keep(Environment environment, NodeIdentity identity, ManagerGroup group, String address) {
      AdvertisedAddress kept = new AdvertisedAddress(group, address, new ManagerJoin(environment,
          new ChannelJoinCall(() -> NodeChannels.toManager(identity, address).build())));
      group.onChange(kept::checkAddress);
      kept.checkAddress();
      return kept;
    }

    private void checkAddress() {
      if (!closed && isListedElsewhere() && updating.compareAndSet(false, true)) {
        join.join(address, TIMEOUT).whenComplete((answer, failure) -> {
          updating.set(false);
          if (failure == null) {
            log.info("this manager's address is now {}", address);
          } else {
            log.warn("the address {} could not be sent to the other managers: {}", address, FailureMessage.of(failure));
          }
        });
      }
    }

    private boolean isListedElsewhere() {
      long self = group.ownRaftId();
      return group.members().stream().anyMatch(member -> member.raftId() == self && !member.address().equals(address));
    }

    @Override
    public void close() {
      closed = true;
      join.close();
    }
  }
}
