package io.swarmd.embed.memory;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.simulated.FixedGroup;
import io.swarmd.store.simulated.LogFaults;
import io.swarmd.store.simulated.SimulatedGroup;
import io.swarmd.store.simulated.SimulatedLog;
import io.swarmd.swarmd.manager.MemoryManager;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The managers of a swarm in memory. While more than half of them run, one leads, as with Raft; this class chooses which one.
 * Thread-safe.
 */
final class Managers implements AutoCloseable {

  private static final int SHUTDOWN_TIMEOUT_SECONDS = 2;

  private final Environment environment;
  private final Cluster cluster;
  private final SimulatedGroup log;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  /** By raft id, which is the index in the log's group plus one. */
  private final Map<Long, String> names = new TreeMap<>();
  private final Map<Long, MemoryManager> running = new ConcurrentSkipListMap<>();
  /** Includes channels to stopped managers: calls on them fail, and callers then use another manager. */
  private final Map<Long, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> firstElection = new CompletableFuture<>();
  private Optional<Long> elected = Optional.empty();
  private volatile Optional<Long> leaderlessSince;
  private volatile Optional<Long> ledUntil = Optional.empty();

  /** @param names of their nodes */
  Managers(Environment environment, Cluster cluster, List<String> names) {
    this.environment = environment;
    this.cluster = cluster;
    this.log = new SimulatedGroup(environment, names.size(), LogFaults.NONE);
    names.forEach(name -> this.names.put(this.names.size() + 1L, name));
    this.leaderlessSince = Optional.of(environment.monotonicNanos());
  }

  private List<Member> members() {
    return names.entrySet().stream().map(entry -> new Member(entry.getKey(), cluster.nodeId(entry.getValue()),
        "127.0.0.1:0", leads(entry.getKey()), running.containsKey(entry.getKey()))).toList();
  }

  private boolean leads(long raftId) {
    MemoryManager manager = running.get(raftId);
    return manager != null && manager.store().leading().isPresent();
  }

  /** Starts the manager of the node. */
  void start(String name) {
    long raftId = raftId(name);
    SimulatedLog own = log.restarted((int) raftId - 1).join();
    String address = InProcessServerBuilder.generateName();
    NodeIdentity identity = cluster.identity(name);
    MemoryManager manager = new MemoryManager(environment, identity, new MemoryManager.Connections(own,
        new MemberView(raftId, this), member -> channels.get(member.raftId()),
        InProcessServerBuilder.forName(address).executor(calls)
            .intercept(new CallerHeader(identity.current().asLocalCaller()))), cluster::writeObjects, this::leads);
    channels.put(raftId, InProcessChannelBuilder.forName(address).executor(calls)
        .maxInboundMessageSize(Integer.MAX_VALUE).build());
    running.put(raftId, manager);
    updateLeader();
  }

  private void leads() {
    leaderChanged();
    firstElection.complete(null);
  }

  /** Completes after the first election: nodes that call earlier would have to back off. */
  CompletableFuture<Void> firstElection() {
    return firstElection;
  }

  private long raftId(String name) {
    return names.entrySet().stream().filter(entry -> entry.getValue().equals(name)).findFirst().orElseThrow().getKey();
  }

  /** Chooses a leader if there are enough managers, and removes it if not. */
  private synchronized void updateLeader() {
    if (2 * running.size() <= names.size()) {
      elected = Optional.empty();
      log.depose();
    } else if (elected.filter(running::containsKey).isEmpty()) {
      elect(running.keySet().iterator().next());
    }
  }

  private synchronized void elect(long raftId) {
    elected = Optional.of(raftId);
    log.elect((int) raftId - 1);
  }

  /** A channel to the node's manager; empty while it does not run. */
  Optional<Channel> channel(String name) {
    return Optional.of(raftId(name)).filter(running::containsKey).map(channels::get);
  }

  /** A channel to any running manager. */
  Channel any() {
    return running.keySet().stream().findFirst().map(channels::get)
        .orElseThrow(() -> new IllegalStateException("no manager is running"));
  }

  void stop(String name) {
    long raftId = raftId(name);
    MemoryManager stopped = running.remove(raftId);
    ManagedChannel channel = channels.get(raftId).shutdownNow();
    stopped.close();
    updateLeader();
    leaderChanged();
    try {
      channel.awaitTermination(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    log.close();
    calls.shutdown();
  }

  /** A member has gained or lost leadership. */
  private void leaderChanged() {
    if (members().stream().anyMatch(Member::leader)) {
      leaderlessSince = Optional.empty();
    } else if (leaderlessSince.isEmpty()) {
      leaderlessSince = Optional.of(environment.monotonicNanos());
      ledUntil = leaderlessSince;
    }
    listeners.forEach(Runnable::run);
  }

  /** The managers as one of them sees them. */
  private record MemberView(long ownRaftId, Managers all) implements FixedGroup {

    @Override
    public List<Member> members() {
      return all.members();
    }

    @Override
    public Optional<Long> leaderlessSinceNanos() {
      return all.leaderlessSince;
    }

    @Override
    public Optional<Long> ledBeforeUntilNanos() {
      return all.ledUntil;
    }

    @Override
    public void onChange(Runnable listener) {
      all.listeners.add(listener);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long raftId) {
      all.elect(raftId);
      return CompletableFuture.completedFuture(null);
    }
  }

}
