package io.swarmd.takeover;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.store.ReplicatedLog.Stored;
import java.util.List;
import java.util.Optional;

/**
 * A swarm from the disk of one of its managers, a Docker Engine.
 *
 * @param cluster also among the objects
 * @param objects all objects, unchanged
 * @param version the last change that counts
 * @param self the manager
 * @param others the other managers that the swarm or this manager knows
 * @param certificate the manager's own with its chain, as PEM text
 * @param key the manager's own
 * @param state the condition of the files
 */
public record EngineSwarm(Cluster cluster, List<Stored> objects, long version, KnownManager self, List<KnownManager> others,
    byte[] certificate, KeyFile key, State state) {

  /**
   * Nodes that were demoted and have no worker certificate yet. With the old one they would start as managers again when they
   * find no manager, and never return by themselves.
   */
  public List<Node> stillManagers() {
    return objects.stream().map(Stored::object).filter(Node.class::isInstance).map(Node.class::cast)
        .filter(node -> node.getRole() == NodeRole.WORKER && node.getCertificate().getRole() == NodeRole.MANAGER).toList();
  }

  /**
   * The condition of a manager's files.
   *
   * @param running the Engine that still uses them, if there is one; the last changes may then be missing
   * @param unfinished whether the last record is incomplete and ignored
   * @param uncommitted the number of entries at the end that are ignored, because other managers may have others
   */
  public record State(Optional<RunningEngine> running, boolean unfinished, int uncommitted) {}
}
