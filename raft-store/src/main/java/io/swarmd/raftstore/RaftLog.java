package io.swarmd.raftstore;

import io.grpc.ServerServiceDefinition;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.raftstore.consistency.SupersededFile;
import io.swarmd.raftstore.sealing.KeyCalls;
import io.swarmd.raftstore.sealing.KeyRingService;
import io.swarmd.raftstore.sealing.KeyRotation;
import io.swarmd.raftstore.sealing.LiveKeyRing;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.raftstore.state.Snapshots;
import io.swarmd.raftstore.state.StateDirectory;
import io.swarmd.raftstore.state.StateKeeper;
import io.swarmd.raftstore.transport.Incoming;
import io.swarmd.raftstore.transport.PeerChannels;
import io.swarmd.raftstore.transport.PeerId;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.group.ManagerGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager's replicated log: the log that the store writes to, the group of managers, and the gRPC services that the other
 * managers call. Bind the services first, then start the log (the store does that), then join.
 */
public final class RaftLog implements AutoCloseable {

  private static final int TICKS_WHILE_IDLE_ALONE = 10;

  private static final Logger log = LoggerFactory.getLogger(RaftLog.class);

  private final StateDirectory directory;
  private final Snapshots snapshots;
  private final RatisLog replicated;
  private final RatisGroup group;
  private final GroupChanges changes;
  private final List<ServerServiceDefinition> services;
  private final LiveKeyRing keys;
  private final KeyRotation rotation;
  private boolean closed;

  private RaftLog(StateDirectory directory, Snapshots snapshots, RatisLog replicated, RatisGroup group,
      GroupChanges changes, List<ServerServiceDefinition> services, LiveKeyRing keys, KeyRotation rotation) {
    this.directory = directory;
    this.snapshots = snapshots;
    this.replicated = replicated;
    this.group = group;
    this.changes = changes;
    this.services = services;
    this.keys = keys;
    this.rotation = rotation;
  }

  /**
   * Locks the directory and opens the state in it; sends and receives nothing before the log is started.
   *
   * @param path used by this manager alone; created if missing
   * @param keys encrypt and decrypt the directory's content; waiting for a key ends when this log is closed
   * @throws IOException with one clear line: not writable, in use by another process, damaged
   */
  public static RaftLog open(RaftSettings settings, Path path, PeerChannels channels, LiveKeyRing keys,
      Environment environment) throws IOException {
    StateDirectory directory = StateDirectory.open(path);
    try {
      if (!(settings.start() instanceof RaftSettings.Start.Alone)) {
        new SupersededFile(path).throwIfPresent();
      }
      return assemble(settings, directory, channels, keys, environment);
    } catch (IOException | RuntimeException failure) {
      directory.close();
      throw failure;
    }
  }

  private static RaftLog assemble(RaftSettings settings, StateDirectory directory, PeerChannels channels,
      LiveKeyRing keys, Environment environment) throws IOException {
    Sealer sealer = new Sealer(keys);
    AtomicReference<RaftLog> self = new AtomicReference<>();
    Snapshots snapshots = new Snapshots(RaftNode.snapshotDirectory(directory.root(), settings.clusterId()));
    StateKeeper keeper = new StateKeeper(directory.state(), sealer, snapshots,
        new StateKeeper.SnapshotRule(settings.snapshotBytes(), settings.snapshotInterval()),
        failure -> self.get().replicated.stateFailed(failure));
    EventLoop watch = environment.newLoop("raft-watch");
    RaftNode node = new RaftNode(settings, directory, channels, sealer, keeper, snapshots,
        () -> watch.execute(() -> self.get().look()));
    RatisLog replicated = new RatisLog(node, keeper, sealer, settings.clusterId(), watch);
    GroupChanges changes = new GroupChanges(node, watch, settings.electionTimeout().multipliedBy(4));
    RatisGroup group = new RatisGroup(node, environment, settings.electionTimeout().multipliedBy(2), changes);
    KeyRotation rotation =
        new KeyRotation(environment.newLoop("key-rotation"), keys, group, new KeyCalls(channels));
    keys.onNewKey(keeper::sealAgain);
    List<ServerServiceDefinition> services =
        List.of(new Incoming(node).service(), new KeyRingService(keys, rotation::look).bindService());
    self.set(new RaftLog(directory, snapshots, replicated, group, changes, services, keys, rotation));
    rotation.start();
    self.get().lookAfter(1, watch);
    return self.get();
  }

  /** Ratis does not report when a follower lost its leader, so this polls. A lone manager has nobody to lose. */
  private void lookAfter(int ticks, EventLoop watch) {
    watch.schedule(RaftSettings.TICK.multipliedBy(ticks), () -> {
      lookAfter(replicated.isIdleAlone() ? TICKS_WHILE_IDLE_ALONE : 1, watch);
      replicated.files().tick(ticks);
      look();
    });
  }

  private void look() {
    replicated.look();
    group.look();
  }

  public ReplicatedLog log() {
    return replicated;
  }

  public ManagerGroup group() {
    return group;
  }

  /** The task runs before applied entries are stored as state, after which a restart does not apply them again. It may block. */
  public void beforeStoring(Runnable task) {
    replicated.beforeStoring(task);
  }

  /** The consumer receives the duration of each snapshot. */
  public void timeSnapshots(Consumer<Duration> took) {
    snapshots.time(took);
  }

  /** Whether writes to the directory have not completed for several seconds. */
  public boolean diskHangs() {
    return replicated.files().diskHangs();
  }

  /** Damage with which this manager keeps running, because no majority could repair it. */
  public Optional<String> unrepairedDamage() {
    return replicated.files().unrepairedDamage();
  }

  /** The last damage that needed no other manager. */
  public Optional<StateKeeper.LocalRepair> lastRepair() {
    return replicated.keeper().lastRepair();
  }

  /** Runs the daily check of the files now. */
  CompletableFuture<Void> verifyFiles() {
    return replicated.files().verify();
  }

  /** Gives up leadership, so that the managers elect a leader; for a leader that cannot do its work. */
  public CompletableFuture<Void> stepDown() {
    return changes.stepDown();
  }

  /** Call this when the keys on this manager's disk were locked: keys that were stored unencrypted until then are replaced. */
  public void keysLocked() {
    rotation.look();
  }

  /**
   * The services for the node's server. Their calls must be authorised first; the authorisation puts the caller into the context.
   */
  public List<ServerServiceDefinition> services() {
    return services;
  }

  /** Stops taking part in the group, writes the applied state to disk, and unlocks the directory. */
  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      rotation.close();
      keys.close();
      try {
        replicated.close();
      } finally {
        directory.close();
      }
      log.debug("the replicated log in {} is closed", directory.root());
    }
  }

  /** The group of managers according to Ratis' configuration. */
  private static final class RatisGroup implements ManagerGroup {

    private final RaftNode node;
    private final Environment environment;
    private final Duration reachableFor;
    private final GroupChanges changes;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile List<RaftPeer> committed = List.of();
    /** The members last reported to listeners; {@link #members} may already return newer ones. Used on the watch loop. */
    private List<RaftPeer> announced = List.of();
    private volatile Optional<RaftPeerId> leader = Optional.empty();
    private volatile Optional<Long> leaderlessSince;
    private volatile Optional<Long> ledBeforeUntil = Optional.empty();

    RatisGroup(RaftNode node, Environment environment, Duration reachableFor, GroupChanges changes) {
      this.node = node;
      this.environment = environment;
      this.reachableFor = reachableFor;
      this.changes = changes;
      this.leaderlessSince = Optional.of(environment.monotonicNanos());
    }

    /** Checks whether leader or members changed; on the watch loop. */
    void look() {
      Optional<RaftPeerId> leaderNow = node.running().map(running -> running.info().getLeaderId());
      boolean changed = !leaderNow.equals(leader);
      if (changed && leader.isPresent()) {
        ledBeforeUntil = Optional.of(environment.monotonicNanos());
      }
      leader = leaderNow;
      if (leaderNow.isPresent()) {
        leaderlessSince = Optional.empty();
        node.running().ifPresent(running -> running.outgoing().forgetSilence());
      } else if (leaderlessSince.isEmpty()) {
        leaderlessSince = Optional.of(environment.monotonicNanos());
      }
      refreshMembers();
      List<RaftPeer> members = committed;
      changed |= !sameMembers(members, announced);
      announced = members;
      if (changed) {
        listeners.forEach(Runnable::run);
      }
    }

    /**
     * Takes over the configuration once it is committed and the transition between two configurations is complete. Synchronized,
     * so that a slow reader cannot overwrite a newer list with the one that it read earlier.
     */
    private synchronized void refreshMembers() {
      RunningNode running = node.running().orElse(null);
      if (running == null) {
        return;
      }
      RaftConfiguration configuration = running.division().getRaftConf();
      List<RaftPeer> peers = List.copyOf(configuration.getAllPeers());
      boolean settled = configuration.getPreviousPeers().isEmpty()
          && configuration.getLogEntryIndex() <= running.division().getRaftLog().getLastCommittedIndex();
      if (!settled && !committed.isEmpty() || sameMembers(peers, committed)) {
        return;
      }
      committed = peers;
      running.outgoing().addRaftPeers(
          peers.stream().filter(peer -> !peer.getId().equals(running.server().getId())).toList());
    }

    private static boolean sameMembers(List<RaftPeer> left, List<RaftPeer> right) {
      return addresses(left).equals(addresses(right));
    }

    private static Map<RaftPeerId, String> addresses(List<RaftPeer> peers) {
      return peers.stream().collect(Collectors.toMap(RaftPeer::getId, RaftPeer::getAddress));
    }

    @Override
    public List<Member> members() {
      refreshMembers();
      Optional<RaftPeerId> leads = node.running().map(running -> running.info().getLeaderId());
      Predicate<RaftPeerId> reachable = node.running().map(this::reachable).orElse(peer -> true);
      return committed.stream().map(peer -> {
        PeerId id = PeerId.of(peer.getId());
        return new Member(id.raftId(), id.nodeId(), peer.getAddress(),
            leads.filter(peer.getId()::equals).isPresent(), reachable.test(peer.getId()));
      }).toList();
    }

    /** The leader uses its followers' last replies; a manager without a leader uses the replies to its last vote requests. */
    private Predicate<RaftPeerId> reachable(RunningNode running) {
      if (running.info().getLeaderId() == null) {
        return peer -> !running.outgoing().isSilent(peer);
      }
      RoleInfoProto role = running.info().isLeader() ? running.info().getRoleInfoProto() : null;
      if (role == null || !role.hasLeaderInfo()) {
        return peer -> true;
      }
      Map<RaftPeerId, Boolean> heardFrom = role.getLeaderInfo().getFollowerInfoList().stream().collect(Collectors.toMap(
          follower -> RaftPeerId.valueOf(follower.getId().getId()),
          follower -> follower.getLastRpcElapsedTimeMs() < reachableFor.toMillis()));
      return peer -> heardFrom.getOrDefault(peer, true);
    }

    @Override
    public long ownRaftId() {
      return node.running().map(running -> running.self().raftId()).orElse(0L);
    }

    @Override
    public Optional<Member> leader() {
      return members().stream().filter(Member::leader).findFirst();
    }

    @Override
    public Optional<Long> leaderlessSinceNanos() {
      return node.running().map(running -> running.info().getLeaderId()).isPresent()
          ? Optional.empty() : leaderlessSince.or(() -> Optional.of(environment.monotonicNanos()));
    }

    @Override
    public Optional<Long> ledBeforeUntilNanos() {
      return ledBeforeUntil;
    }

    @Override
    public void onChange(Runnable listener) {
      listeners.add(listener);
    }

    @Override
    public CompletableFuture<Void> add(Member member) {
      return changes.add(new PeerId(member.raftId(), member.nodeId()), member.address());
    }

    @Override
    public CompletableFuture<Void> remove(long raftId) {
      return changes.remove(raftId);
    }

    @Override
    public CompletableFuture<Void> updateAddress(long raftId, String address) {
      return changes.move(raftId, address);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long raftId) {
      return changes.transfer(raftId);
    }
  }
}
