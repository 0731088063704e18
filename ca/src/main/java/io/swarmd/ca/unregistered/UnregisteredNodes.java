package io.swarmd.ca.unregistered;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.ca.ClusterObject;
import io.swarmd.identity.authorization.Blacklist;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the remains of failed joins: nodes that requested a certificate and have never registered with a manager, such as a
 * Docker Engine that was refused as a manager (identity sheet, 8.4). Each is kept for {@link #PATIENCE} after its last write.
 * Nodes that have ever registered, are managers, or have tasks are never removed. The certificate of a removed node is
 * blacklisted.
 */
public final class UnregisteredNodes extends Reconciler<UnregisteredNodes.Key> {

  /** Far longer than any join takes; a machine that comes later has to join again. */
  public static final Duration PATIENCE = Duration.ofHours(1);

  /**
   * The least time for each node after a leader's start. The last write may have a time from a former leader's clock, or from
   * this one's before it was set, and the node may be about to register.
   */
  static final Duration PATIENCE_AFTER_START = Duration.ofMinutes(10);

  private static final Logger log = LoggerFactory.getLogger(UnregisteredNodes.class);
  /** The most nodes removed in one transaction. */
  private static final int MOST_AT_ONCE = 100;

  /** What is looked at. */
  sealed interface Key {

    /** A node that has not registered yet. */
    record Candidate(String nodeId) implements Key {}

    /** All overdue nodes. They are removed together, because each removal changes the cluster object. */
    record Removal() implements Key {}
  }

  private static final Key REMOVAL = new Key.Removal();

  private final Predicate<String> isManager;
  /** The ids of overdue nodes. */
  private final Set<String> overdue = new LinkedHashSet<>();

  /** @param isManager whether the node with this id is a member of the Raft group */
  public UnregisteredNodes(Predicate<String> isManager) {
    this.isManager = isManager;
  }

  @Override
  public String name() {
    return "unregistered-nodes";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE).lookingUp(Table.CLUSTER, Table.TASK);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    overdue.clear();
    Instant soonest = now.plus(PATIENCE_AFTER_START);
    view.all(Table.NODE).stream().filter(UnregisteredNodes::hasNeverRegistered).forEach(
        node -> enqueueAt(new Key.Candidate(node.getId()), Collections.max(List.of(soonest, end(node)))));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    overdue.remove(change.id());
    if (!(change instanceof Change.Deleted<?>) && change.object() instanceof Node node && hasNeverRegistered(node)) {
      enqueueAt(new Key.Candidate(node.getId()), now.plus(PATIENCE));
    }
  }

  private static boolean hasNeverRegistered(Node node) {
    return !node.hasDescription();
  }

  private static Instant end(Node node) {
    return WireTime.instant(node.getMeta().getUpdatedAt()).plus(PATIENCE);
  }

  @Override
  protected void reconcile(Key key, StoreView view, Instant now) {
    switch (key) {
      case Key.Candidate(String nodeId) -> view.get(Table.NODE, nodeId).filter(UnregisteredNodes::hasNeverRegistered)
          .ifPresent(node -> removeOrWait(node, now));
      case Key.Removal removal -> removeOverdue(view, now);
    }
  }

  private void removeOrWait(Node node, Instant now) {
    if (now.isBefore(end(node))) {
      enqueueAt(new Key.Candidate(node.getId()), end(node));
    } else {
      overdue.add(node.getId());
      enqueue(REMOVAL);
    }
  }

  private void removeOverdue(StoreView view, Instant now) {
    List<Node> gone = new ArrayList<>();
    for (String id : List.copyOf(overdue)) {
      if (isNeeded(id, view)) {
        overdue.remove(id);
        enqueueAt(new Key.Candidate(id), now.plus(PATIENCE));
      } else if (gone.size() < MOST_AT_ONCE) {
        view.get(Table.NODE, id).ifPresent(gone::add);
      }
    }
    if (!gone.isEmpty()) {
      write(REMOVAL, removal(ClusterObject.in(view).orElseThrow(), gone, now));
      enqueue(REMOVAL);
    }
  }

  /** A global service has a task for each node, also for one that never comes: it waits there for ever. */
  private boolean isNeeded(String nodeId, StoreView view) {
    return isManager.test(nodeId)
        || !view.find(Index.TASK_BY_NODE, nodeId).stream().allMatch(TaskStates::unassigned);
  }

  private static Unit removal(Cluster cluster, List<Node> gone, Instant now) {
    Cluster barring = cluster;
    List<Unit.Write> writes = new ArrayList<>();
    for (Node node : gone) {
      log.info("node {} requested a certificate but never registered: removing it", node.getId());
      writes.add(new Unit.Delete<>(Table.NODE, node.getId(), Table.NODE.version(node)));
      if (!node.getCertificate().getCertificate().isEmpty()) {
        barring = Blacklist.add(barring, node, now);
      }
    }
    if (barring != cluster) {
      writes.add(new Unit.Update<>(Table.CLUSTER, barring));
    }
    return new Unit(cluster.getId(), writes);
  }
}
