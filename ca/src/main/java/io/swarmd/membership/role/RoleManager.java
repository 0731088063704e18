package io.swarmd.membership.role;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.membership.MemberRemoval;
import io.swarmd.membership.TimeLimit;
import io.swarmd.model.node.NodeName;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Outcome;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes nodes to their desired role, and removes deleted nodes from the managers, during one term (orchestration sheet, section
 * 15). Runs when nodes or members change; failed steps are retried every 5 s. A node with a step in progress is skipped until its
 * outcome is known.
 */
public final class RoleManager implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(RoleManager.class);
  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final Duration REMOVAL_LIMIT = Duration.ofSeconds(5);

  private final Store store;
  private final ManagerGroup group;
  private final long term;
  private final EventLoop loop;
  private final Set<String> pending = new LinkedHashSet<>();
  private final Set<String> underWay = new HashSet<>();
  private final AtomicReference<Runnable> onMembersChange = new AtomicReference<>(() -> {});
  private Optional<Timer> retry = Optional.empty();
  private Optional<Subscription> subscription = Optional.empty();
  private boolean closed;

  /** @param term the leader's term in which it runs */
  public RoleManager(Environment environment, Store store, ManagerGroup group, long term) {
    this.store = store;
    this.group = group;
    this.term = term;
    this.loop = environment.newLoop("roles-" + term);
  }

  /** Starts; also handles changes from before. Called once. */
  public void start() {
    loop.execute(() -> {
      Subscription changes = store.watch(loop, new NodeWatch());
      subscription = Optional.of(changes);
      watchMembers();
      takeAll(changes.start());
    });
  }

  /** The group exists longer than this term and keeps every listener, so the listener must hold little memory. */
  private void watchMembers() {
    AtomicReference<Runnable> hook = onMembersChange;
    hook.set(() -> loop.execute(this::work));
    group.onChange(() -> hook.get().run());
  }

  /** Ends it with the term. */
  @Override
  public void close() {
    loop.execute(() -> {
      closed = true;
      onMembersChange.set(() -> {});
      subscription.ifPresent(Subscription::close);
      loop.close();
    });
  }

  private final class NodeWatch implements Subscription.Watcher {

    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.NODE);
    }

    @Override
    public void onChanges(ChangeSet changes) {
      changes.changes().forEach(this::noted);
      work();
    }

    private void noted(Change<?> change) {
      Node node = (Node) change.object();
      if (change instanceof Change.Deleted<?> || node.getRole() != node.getSpec().getDesiredRole()) {
        pending.add(node.getId());
      }
    }

    @Override
    public void onResync(StoreView view) {
      takeAll(view);
    }
  }

  /** Queues every node and every member. */
  private void takeAll(StoreView view) {
    view.all(Table.NODE).stream()
        .filter(node -> node.getRole() != node.getSpec().getDesiredRole())
        .forEach(node -> pending.add(node.getId()));
    group.members().stream()
        .filter(member -> view.get(Table.NODE, member.nodeId()).isEmpty())
        .forEach(member -> pending.add(member.nodeId()));
    work();
  }

  /** Takes the next step for every queued node. */
  private void work() {
    if (closed) {
      return;
    }
    StoreView view = store.view();
    List<Member> members = pending.isEmpty() ? List.of() : group.members();
    for (String nodeId : List.copyOf(pending)) {
      if (!underWay.contains(nodeId)) {
        take(nodeId, RoleStep.next(view.get(Table.NODE, nodeId), memberOf(members, nodeId)));
      }
    }
    planRetry();
  }

  private void take(String nodeId, RoleStep step) {
    switch (step) {
      case RoleStep.Done() -> pending.remove(nodeId);
      case RoleStep.SetRole(Node node) -> write(node);
      case RoleStep.Remove(Member member) -> remove(member);
    }
  }

  private void write(Node node) {
    underWay.add(node.getId());
    Unit unit = Unit.of(node.getId(), new Unit.Update<>(Table.NODE, node));
    store.propose(term, List.of(unit), loop, (proposed, outcome) -> {
      underWay.remove(node.getId());
      if (outcome instanceof Outcome.Committed) {
        log.info("node {} now has the role {}", NodeName.of(node), node.getRole());
        work();
      } else if (hasChanged(node)) {
        work();
      }
    });
  }

  /** Whether the store already has a newer version; its change set will not come again. */
  private boolean hasChanged(Node decidedOn) {
    return store.view().get(Table.NODE, decidedOn.getId())
        .map(now -> Table.NODE.version(now) != Table.NODE.version(decidedOn))
        .orElse(true);
  }

  /** Removes a member; it stays pending until the configuration has changed. */
  private void remove(Member member) {
    underWay.add(member.nodeId());
    TimeLimit.on(MemberRemoval.remove(group, member.raftId()), loop, REMOVAL_LIMIT, "removing a manager")
        .whenCompleteAsync((done, failure) -> {
          underWay.remove(member.nodeId());
          if (failure == null) {
            log.info("manager {} ({}) was removed from the members", member.nodeId(), member.address());
            work();
          } else {
            log.warn("manager {} cannot be removed now: {}", member.nodeId(), failure.getMessage());
          }
        }, loop);
  }

  private void planRetry() {
    if (!pending.isEmpty() && retry.isEmpty()) {
      retry = Optional.of(loop.schedule(RETRY, () -> {
        retry = Optional.empty();
        work();
      }));
    }
  }

  private static Optional<Member> memberOf(List<Member> members, String nodeId) {
    return members.stream().filter(member -> member.nodeId().equals(nodeId)).findFirst();
  }

  /** The next step towards a node's desired role (orchestration sheet, section 15). */
  sealed interface RoleStep {

    /** Nothing is left to do. */
    record Done() implements RoleStep {}

    /** Write the node's role. */
    record SetRole(Node node) implements RoleStep {}

    /** Remove the member from the Raft group. */
    record Remove(Member member) implements RoleStep {}

    /**
     * Decides the step. A promoted node joins the managers by itself, with the certificate of its new role; a demoted or deleted
     * one is first removed from them.
     *
     * @param node the stored node; empty when it was deleted
     * @param member the node as a manager; empty when it is none
     */
    static RoleStep next(Optional<Node> node, Optional<Member> member) {
      if (node.isEmpty()) {
        return member.<RoleStep>map(Remove::new).orElseGet(Done::new);
      }
      NodeRole desired = node.get().getSpec().getDesiredRole();
      if (node.get().getRole() == desired) {
        return new Done();
      }
      if (desired == NodeRole.WORKER && member.isPresent()) {
        return new Remove(member.get());
      }
      return new SetRole(node.get().toBuilder().setRole(desired).build());
    }
  }
}
