package io.swarmd.takeover;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.BackupManifest;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;

/**
 * Converts the objects for swarmd's managers. They stay the same, except for the managers among the nodes: these are Engines,
 * which can only be workers here (docs/reference/take-over.md, 4, 1). Pure.
 */
public final class ImportedObjects {

  private ImportedObjects() {}

  /**
   * The swarm in the form of a backup.
   *
   * @param manager the node whose identity the new manager keeps; empty when it is a new node
   */
  public static BackupContents of(EngineSwarm swarm, String manager) {
    List<Stored> objects = swarm.objects().stream().filter(stored -> !isGone(stored.object(), swarm, manager))
        .map(stored -> stored.object() instanceof Node node
            ? new Stored(Table.NODE, node.getId().equals(manager) ? drained(node) : worker(node)) : stored).toList();
    return new BackupContents(BackupManifest.newBuilder().setClusterId(swarm.cluster().getId())
        .setVersion(swarm.version()).setTakenAt(lastChange(swarm.objects())).setObjects(objects.size()).build(), objects);
  }

  /**
   * Whether this is the node of the replaced manager: its Engine can return only as a new node. If it has tasks, the node is
   * kept, so that they are replaced like those of any lost node.
   */
  private static boolean isGone(Message object, EngineSwarm swarm, String manager) {
    String left = swarm.self().nodeId();
    return object instanceof Node node && node.getId().equals(left) && !left.equals(manager) && swarm.objects().stream()
        .noneMatch(stored -> stored.object() instanceof Task task && task.getNodeId().equals(left));
  }

  private static Node worker(Node node) {
    Node.Builder worker = node.toBuilder().setRole(NodeRole.WORKER).clearManagerStatus();
    worker.getSpecBuilder().setDesiredRole(NodeRole.WORKER);
    if (worker.hasCertificate()) {
      worker.getCertificateBuilder().setRole(NodeRole.WORKER);
    }
    return worker.build();
  }

  /** The manager has no Engine any more that could run its tasks. */
  private static Node drained(Node node) {
    Node.Builder manager = node.toBuilder().clearManagerStatus();
    manager.getSpecBuilder().setAvailability(NodeSpec.Availability.DRAIN);
    return manager.build();
  }

  /** When the swarm was last changed. */
  private static Timestamp lastChange(List<Stored> objects) {
    return objects.stream().map(stored -> changed(stored.table(), stored.object()))
        .max(Comparator.comparingLong(Timestamp::getSeconds).thenComparingInt(Timestamp::getNanos))
        .orElse(Timestamp.getDefaultInstance());
  }

  @SuppressWarnings("unchecked")
  private static <T extends Message> Timestamp changed(Table<T> table, Message object) {
    return table.meta((T) object).getUpdatedAt();
  }
}
