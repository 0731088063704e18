package io.swarmd.embed.memory;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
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
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The managers of a swarm in memory. While more than half of them run, one leads, as with Raft; this class chooses which one.
 * Thread-safe.
 */
final class Managers implements AutoCloseable {

  private static final int SHUTDOWN_TIMEOUT_SECONDS = 2;

  private final Environment environment;
  private final Cluster cluster;
  private final SimulatedGroup log;
  private final Roster roster;
  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  /** By raft id, which is the index in the log's group plus one. */
  private final Map<Long, String> names = new TreeMap<>();
  private final Map<Long, MemoryManager> running = new ConcurrentSkipListMap<>();
  /** Includes channels to stopped managers: calls on them fail, and callers then use another manager. */
  private final Map<Long, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> firstElection = new CompletableFuture<>();
  private Optional<Long> elected = Optional.empty();

  /** @param names of their nodes */
  Managers(Environment environment, Cluster cluster, List<String> names) {
    this.environment = environment;
    this.cluster = cluster;
    this.log = new SimulatedGroup(environment, names.size(), LogFaults.NONE);
    names.forEach(name -> this.names.put(this.names.size() + 1L, name));
    this.roster = new Roster(environment, this::members);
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
        new MemberView(raftId, roster, this::elect), member -> channels.get(member.raftId()),
        InProcessServerBuilder.forName(address).executor(calls)
            .intercept(new CallerHeader(identity.current().asLocalCaller()))), cluster::writeObjects, this::leads);
    channels.put(raftId, InProcessChannelBuilder.forName(address).executor(calls)
        .maxInboundMessageSize(Integer.MAX_VALUE).build());
    running.put(raftId, manager);
    updateLeader();
  }

  private void leads() {
    roster.changed();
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
    roster.changed();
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

  /**
   * The managers as one of them sees them. They never change: only nodes on disk are promoted and demoted.
   *
   * @param elect makes the manager with this raft id the leader
   */
  private record MemberView(long ownRaftId, Roster roster, LongConsumer elect) implements ManagerGroup {

    @Override
    public List<Member> members() {
      return roster.members();
    }

    @Override
    public Optional<Member> leader() {
      return roster.leader();
    }

    @Override
    public Optional<Long> leaderlessSinceNanos() {
      return roster.leaderlessSince();
    }

    @Override
    public Optional<Long> ledBeforeUntilNanos() {
      return roster.ledUntil();
    }

    @Override
    public void onChange(Runnable listener) {
      roster.onChange(listener);
    }

    @Override
    public CompletableFuture<Void> add(Member member) {
      return unchangeable();
    }

    @Override
    public CompletableFuture<Void> remove(long raftId) {
      return unchangeable();
    }

    @Override
    public CompletableFuture<Void> updateAddress(long raftId, String address) {
      return unchangeable();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(long raftId) {
      elect.accept(raftId);
      return CompletableFuture.completedFuture(null);
    }

    private static CompletableFuture<Void> unchangeable() {
      return CompletableFuture.failedFuture(new UnsupportedOperationException(
          "the managers of an in-memory swarm cannot change: use a swarm with a directory"));
    }
  }

  /** The managers and their leader, the same for all of them. Thread-safe. */
  private static final class Roster {

    private final Environment environment;
    private final Supplier<List<Member>> members;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Optional<Long> leaderlessSince;
    private volatile Optional<Long> ledUntil = Optional.empty();

    /** @param members the current members */
    Roster(Environment environment, Supplier<List<Member>> members) {
      this.environment = environment;
      this.members = members;
      this.leaderlessSince = Optional.of(environment.monotonicNanos());
    }

    List<Member> members() {
      return members.get();
    }

    Optional<Member> leader() {
      return members().stream().filter(Member::leader).findFirst();
    }

    Optional<Long> leaderlessSince() {
      return leaderlessSince;
    }

    Optional<Long> ledUntil() {
      return ledUntil;
    }

    void onChange(Runnable listener) {
      listeners.add(listener);
    }

    /** A member has gained or lost leadership. */
    void changed() {
      if (leader().isPresent()) {
        leaderlessSince = Optional.empty();
      } else if (leaderlessSince.isEmpty()) {
        leaderlessSince = Optional.of(environment.monotonicNanos());
        ledUntil = leaderlessSince;
      }
      listeners.forEach(Runnable::run);
    }
  }
}
