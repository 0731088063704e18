package io.swarmd.membership;

import io.swarmd.api.Cluster;
import io.swarmd.api.HealthCheckResponse.ServingStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.authorization.Blacklist;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.membership.MembershipException.Reason;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.release.Release;
import io.swarmd.model.release.UnfinishedUpgrade;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import io.swarmd.store.release.SwarmRelease;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets managers join and leave, one after the other (identity sheet, section 13). Any thread may call; nothing blocks. Exists as
 * long as the manager: each call checks whether this manager leads.
 */
public final class Membership implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Membership.class);
  /** The most waiting calls; further ones are refused. */
  static final int MAX_WAITING = 100;
  private static final Duration STEP_LIMIT = Duration.ofSeconds(20);
  /** A node that does not return must not block the repair of others. */
  private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(2);

  private final Environment environment;
  private final Store store;
  private final ManagerGroup group;
  private final HealthProbe probe;
  private final EventLoop loop;
  private final Instant started;
  private final Deque<Turn<?>> turns = new ArrayDeque<>();
  /** Raft ids of nodes whose join may still be in progress: a retry must not create a second member. */
  private final Map<String, Long> pendingIds = new HashMap<>();
  /** The node that has left to join with a new store; empty if there is none. */
  private String repairing = "";
  private long repairBeganNanos;

  /** A call that waits, or is running if it is the first. */
  private record Turn<T>(Supplier<CompletableFuture<T>> work, CompletableFuture<T> answer) {}

  public Membership(Environment environment, Store store, ManagerGroup group, HealthProbe probe) {
    this.environment = environment;
    this.store = store;
    this.group = group;
    this.probe = probe;
    this.started = environment.now();
    this.loop = environment.newLoop("membership");
  }

  /**
   * Makes the node a manager at the address, or updates the address of an existing one; returns its raft id.
   *
   * @param nodeId from the certificate of the caller
   * @param address as the caller gave it
   * @param remoteAddress host:port the call came from
   */
  public CompletableFuture<Long> join(String nodeId, String address, String remoteAddress) {
    return join(nodeId, address, remoteAddress, Release.CURRENT);
  }

  /** The same for a node of any release. A new manager needs the leader's release, and a known one the swarm's. */
  public CompletableFuture<Long> join(String nodeId, String address, String remoteAddress, Release release) {
    return inTurn(() -> {
      requireLeader();
      requireManager(nodeId);
      String reachable = JoinAddress.of(address, remoteAddress);
      Optional<Member> known = group.members().stream().filter(m -> m.nodeId().equals(nodeId)).findFirst();
      if (known.isPresent() && release.isBefore(SwarmRelease.of(store.view()))) {
        throw tooOld(release, "");
      }
      if (known.isEmpty() && release.isBefore(Release.CURRENT)) {
        turnAway(nodeId);
        throw tooOld(release, ", or join with the worker token");
      }
      known.ifPresent(member -> pendingIds.remove(nodeId));
      if (known.filter(member -> member.address().equals(reachable)).isPresent()) {
        return CompletableFuture.completedFuture(known.get().raftId());
      }
      return probed(reachable).thenComposeAsync(healthy -> known.isPresent() ? moved(known.get(), reachable)
          : added(nodeId, reachable), loop);
    });
  }

  private static MembershipException tooOld(Release release, String alternative) {
    return new MembershipException(Reason.TOO_OLD,
        "this node cannot be a manager: " + UnfinishedUpgrade.ofNewManager(release) + alternative);
  }

  /**
   * Removes a node that joined as a manager and cannot be one, and blacklists its certificate. A node that was in the cluster
   * before is kept. If the write fails, the loop that removes unregistered nodes does it later, unless the node has registered.
   */
  public void turnAway(String nodeId) {
    store.update(tx -> {
      Optional<Node> newcomer = tx.get(Table.NODE, nodeId).filter(this::isNewcomer);
      Optional<Cluster> cluster = tx.byName(Table.CLUSTER, "default").stream().findFirst();
      if (newcomer.isPresent() && cluster.isPresent()) {
        tx.update(Table.CLUSTER, Blacklist.add(cluster.get(), newcomer.get(), environment.now()));
        List.copyOf(tx.find(Index.TASK_BY_NODE, nodeId)).forEach(task -> tx.update(Table.TASK, orphaned(task)));
        tx.delete(Table.NODE, nodeId);
      }
      return newcomer;
    }).thenAccept(newcomer -> newcomer.ifPresent(
        node -> log.info("node {} cannot be a manager of this cluster: it is removed", NodeName.of(node))));
  }

  /**
   * An Engine starts its agent and its manager side by side, so it may have registered already. It cannot be promoted, so it has
   * joined with the managers' token, unless it is older than this manager: then it may be of a swarm that was taken over.
   */
  private boolean isNewcomer(Node node) {
    return !node.hasDescription()
        || (!node.getDescription().getCanManage() && !WireTime.instant(node.getMeta().getCreatedAt()).isBefore(started));
  }

  private Task orphaned(Task task) {
    return task.getStatus().getStateValue() >= TaskState.COMPLETE_VALUE ? task : task.toBuilder()
        .setStatus(TaskStatus.newBuilder().setTimestamp(WireTime.timestamp(environment.now())).setState(TaskState.ORPHANED)
            .setMessage("Task belonged to a node that has been deleted")).build();
  }

  /** Removes a manager if the quorum allows it. */
  public CompletableFuture<Void> leave(long raftId) {
    return leave(raftId, "");
  }

  /** The same for a calling node. One that removes its own unreachable member is repairing its store, and will join again. */
  public CompletableFuture<Void> leave(long raftId, String callerId) {
    return inTurn(() -> {
      requireLeader();
      if (group.members().stream().noneMatch(member -> member.raftId() == raftId)) {
        throw MembershipException.notFound(raftId);
      }
      group.members().stream().filter(member -> member.raftId() == raftId && member.nodeId().equals(callerId)).findFirst()
          .filter(member -> !member.reachable()).ifPresent(this::beginRepair);
      return TimeLimit.on(MemberRemoval.remove(group, raftId), loop, STEP_LIMIT, "removing the member");
    });
  }

  private void beginRepair(Member member) {
    long now = environment.monotonicNanos();
    if (!repairing.isEmpty() && !repairing.equals(member.nodeId()) && now - repairBeganNanos < REPAIR_TIMEOUT.toNanos()) {
      throw new MembershipException(Reason.BUSY, "manager " + repairing + " is being repaired, try again later");
    }
    repairing = member.nodeId();
    repairBeganNanos = now;
  }

  /** All members. */
  public List<Member> members() {
    return group.members();
  }

  @Override
  public void close() {
    loop.close();
  }

  private CompletableFuture<Long> added(String nodeId, String address) {
    long raftId = pendingIds.computeIfAbsent(nodeId, ignored -> freshRaftId());
    Member member = new Member(raftId, nodeId, address, false, true);
    return TimeLimit.on(group.add(member), loop, STEP_LIMIT, "bringing the new manager up to date")
        .thenApplyAsync(done -> {
          pendingIds.remove(nodeId);
          if (repairing.equals(nodeId)) {
            repairing = "";
          }
          return raftId;
        }, loop);
  }

  private CompletableFuture<Long> moved(Member member, String address) {
    return TimeLimit.on(group.updateAddress(member.raftId(), address), loop, STEP_LIMIT, "changing the address")
        .thenApply(done -> member.raftId());
  }

  private CompletableFuture<Void> probed(String address) {
    return probe.raftStatus(address).handle((status, failure) -> {
      if (failure != null) {
        throw unreachable(FailureCause.of(failure).getMessage());
      }
      if (status != ServingStatus.SERVING) {
        throw unreachable("health check returned status " + status);
      }
      return null;
    });
  }

  private static MembershipException unreachable(String why) {
    return new MembershipException(Reason.UNREACHABLE,
        "could not connect to prospective new cluster member using its advertised address: " + why);
  }

  /** A random 64-bit raft id, so that in practice none is ever reused. */
  private long freshRaftId() {
    Set<Long> taken = group.members().stream().map(Member::raftId).collect(Collectors.toSet());
    long id = environment.random().nextLong();
    while (id == 0 || taken.contains(id)) {
      id = environment.random().nextLong();
    }
    return id;
  }

  private void requireLeader() {
    if (group.ownRaftId() == 0) {
      throw MembershipException.notAMember();
    }
    if (store.leading().isEmpty()) {
      throw MembershipException.notLeader();
    }
  }

  /** A manager's certificate stays valid after its demotion, but must not be enough for joining again. */
  private void requireManager(String nodeId) {
    boolean demoted = store.view().get(Table.NODE, nodeId)
        .filter(node -> node.getSpec().getDesiredRole() == NodeRole.WORKER).isPresent();
    if (demoted) {
      throw new MembershipException(Reason.NOT_A_MANAGER,
          "node " + nodeId + " has the desired role worker; promote it before it joins as a manager");
    }
  }

  private <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    loop.execute(() -> {
      if (turns.size() > MAX_WAITING) {
        answer.completeExceptionally(new MembershipException(Reason.BUSY,
            "too many managers are joining or leaving at once, try again later"));
        return;
      }
      turns.add(new Turn<>(work, answer));
      if (turns.size() == 1) {
        run(turns.element());
      }
    });
    return answer;
  }

  private <T> void run(Turn<T> turn) {
    CompletableFuture<T> done;
    try {
      done = turn.work().get();
    } catch (RuntimeException refused) {
      done = CompletableFuture.failedFuture(refused);
    }
    done.whenCompleteAsync((value, failure) -> {
      turns.remove();
      if (failure == null) {
        turn.answer().complete(value);
      } else {
        turn.answer().completeExceptionally(FailureCause.of(failure));
      }
      if (!turns.isEmpty()) {
        run(turns.element());
      }
    }, loop);
  }

  /** Determines the address that is recorded for a joining manager (identity sheet, 13.1). */
  private static final class JoinAddress {

    private static final Set<String> UNSPECIFIED = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    private JoinAddress() {}

    /**
     * The given address; if its host is a wildcard, it is replaced by the host that the call came from.
     *
     * @param remoteAddress host:port of the caller
     * @throws MembershipException {@code INVALID_ADDRESS}
     */
    static String of(String given, String remoteAddress) {
      HostAndPort address = parse(given, given);
      boolean unspecified = UNSPECIFIED.contains(address.host());
      String host = unspecified ? parse(remoteAddress, given).host() : address.host();
      return new HostAndPort(host, address.port()).toString();
    }

    private static HostAndPort parse(String text, String given) {
      try {
        return HostAndPort.parse(text);
      } catch (IdentityException invalid) {
        throw new MembershipException(MembershipException.Reason.INVALID_ADDRESS,
            "invalid address " + given + " in raft join request");
      }
    }
  }
}
