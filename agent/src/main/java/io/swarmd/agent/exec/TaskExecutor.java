package io.swarmd.agent.exec;

import io.swarmd.agent.image.ClusterImages;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.agent.move.OfferedVolumes;
import io.swarmd.agent.move.RemoteVolumes;
import io.swarmd.agent.network.Attachments;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the tasks of one node (dispatch sheet, 4.1). No method blocks: long work runs on the executor's own threads and completes
 * a future. An executor without threads can therefore run in a simulation.
 */
public interface TaskExecutor extends AutoCloseable {

  /**
   * Describes the node and its resources. After a failure, the last description stays valid; after several in a row, the agent
   * assumes that no task can run here.
   */
  CompletableFuture<NodeDescription> describe();

  /**
   * Creates a controller for a task; does no other work.
   *
   * @throws RuntimeException if this executor does not support what the task requires; the message is shown to users
   */
  TaskController controller(Task task, TaskDependencies dependencies);

  /** Called once before any task runs. The argument attaches manually started containers to cluster networks. */
  default void setAttachments(Attachments attachments) {}

  /** Called once before any task runs. The argument has the images of other nodes. */
  default void setImages(ClusterImages images) {}

  /** The images that other nodes may get from this one; empty if its tasks have none. */
  default Optional<OfferedImages> images() {
    return Optional.empty();
  }

  /** Called once before any task runs. The argument has the volumes of other nodes. */
  default void setVolumes(RemoteVolumes volumes) {}

  /** The volumes that other nodes may copy from this one; empty if its tasks have none. */
  default Optional<OfferedVolumes> volumes() {
    return Optional.empty();
  }

  /** Called with the node object when more than its status has changed. */
  default void configure(Node node) {}

  /**
   * Called with all gossip and encryption keys of the cluster's networks when one of them is new. Only an executor with overlay
   * networks of its own needs them.
   */
  default void setNetworkKeys(List<EncryptionKey> keys) {}

  /** Called with network updates from a manager: the complete state at the beginning of a session, then changes. */
  default void setNetworks(NetworksMessage message) {}

  /** Called when the manager does not send network updates and no manager ever did, as in a cluster of Docker Engines. */
  default void networksUntold() {}

  /** Called once before any controller is created. The executor removes all remaining tasks that are not in the set. */
  default void sweep(Set<String> knownTaskIds) {}

  /** Releases the executor's resources. Its tasks keep running; no method is called afterwards. */
  @Override
  default void close() {}
}
