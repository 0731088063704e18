package io.swarmd.dispatcher;

import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.Volume;
import io.swarmd.dispatcher.session.HeartbeatPeriod;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.model.access.Policy;
import io.swarmd.model.data.Home;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Passes committed changes on to the parts of the dispatcher: changes of the cluster, of a node, of a task or of a cluster
 * volume. Runs on the loop.
 */
final class ClusterWatch implements Subscription.Watcher {

  private final DispatcherContext context;
  private final NodeRegistry registry;
  private final Presence presence;
  private final SessionUpdates sessionUpdates;
  private final DownNodes downNodes;
  private final Assignments assignments;

  ClusterWatch(DispatcherContext context, NodeRegistry registry, Presence presence, SessionUpdates sessionUpdates,
      DownNodes downNodes, Assignments assignments) {
    this.context = context;
    this.registry = registry;
    this.presence = presence;
    this.sessionUpdates = sessionUpdates;
    this.downNodes = downNodes;
    this.assignments = assignments;
  }

  /** Sets the state that the first changes apply to. */
  void begin(StoreView view) {
    assignments.advance(view);
    view.all(Table.CLUSTER).stream().findFirst().ifPresent(this::clusterChanged);
  }

  /** Includes configs and secrets: a starting task gets their latest version. */
  @Override
  public Collection<Table<?>> kinds() {
    return List.of(Table.CLUSTER, Table.CONFIG, Table.NODE, Table.RESOURCE, Table.SECRET, Table.TASK, Table.VOLUME);
  }

  @Override
  public void onChanges(ChangeSet changes) {
    assignments.advance(changes.after());
    for (Change<?> change : changes.changes()) {
      switch (change.object()) {
        case Task ignored -> assignments.changed(of(Table.TASK, change));
        case Volume ignored -> assignments.volumeChanged(of(Table.VOLUME, change));
        case Node node -> nodeChanged(node.getId(), change);
        case Cluster cluster -> clusterChanged(cluster);
        case Resource resource when resource.getId().equals(Policy.ID) -> sessionUpdates.sendToAll();
        case Resource resource ->
            resourceChanged(change instanceof Change.Updated<?> updated ? (Resource) updated.old() : resource, resource);
        default -> { }
      }
    }
  }

  @Override
  public void onResync(StoreView view) {
    begin(view);
    List.copyOf(registry.all()).stream()
        .filter(record -> view.get(Table.NODE, record.nodeId()).isEmpty())
        .forEach(record -> removed(record.nodeId()));
    sessionUpdates.sendToAll();
    assignments.resync(view);
    downNodes.lookAgain();
  }

  private void resourceChanged(Resource before, Resource after) {
    Home.of(before).ifPresent(former -> downNodes.lookAgain(former.nodeId()));
    Stream.of(before, after).flatMap(resource -> Home.of(resource).stream()).distinct().forEach(assignments::homeChanged);
  }

  private void nodeChanged(String nodeId, Change<?> change) {
    if (change instanceof Change.Deleted<?>) {
      removed(nodeId);
    } else {
      registry.find(nodeId).ifPresent(sessionUpdates::send);
    }
  }

  /** Ends the session of a removed node. The node learns the reason when it calls again. */
  private void removed(String nodeId) {
    downNodes.remove(nodeId);
    registry.find(nodeId).ifPresent(record -> {
      registry.remove(record);
      record.end(new Refusal(Refusal.Reason.NODE_NOT_REGISTERED));
    });
  }

  private void clusterChanged(Cluster cluster) {
    presence.period(HeartbeatPeriod.of(cluster, context.settings().defaultHeartbeat()));
    sessionUpdates.clusterChanged(cluster);
  }

  @SuppressWarnings("unchecked")
  private static <T extends Message> Change<T> of(Table<T> table, Change<?> change) {
    assert change.table() == table;
    return (Change<T>) change;
  }
}
