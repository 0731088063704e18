package io.swarmd.simulation.observe;

import io.swarmd.alerts.WebhookSender.DeliveryError;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.api.v1.Notice;
import io.swarmd.api.v1.WebhookSettings;
import io.swarmd.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Is notified of events in a simulated cluster, at the time they happen. */
public interface Observer {

  /** A manager has started with this store. */
  default void managerStarted(Store store) {}

  /**
   * Returns the store for a component of a manager; override this to wrap it.
   *
   * @param part name of a leader's control loop, {@code dispatcher} or {@code control-api}
   */
  default Store storeOf(String part, Store store) {
    return store;
  }

  /** A task has started on a machine. */
  default void taskStarts(Task task, String nodeId) {}

  /** A node has started a task again, without a manager. */
  default void taskRestarts(Task task, String nodeId) {
    taskStarts(task, nodeId);
  }

  /** A running task has ended: by itself, because it was stopped, or with its machine. */
  default void taskEnds(Task task, String nodeId) {}

  /** A task of a sticky slot has started or ended on a machine. */
  default void stickyTaskRuns(Task task, String nodeId, boolean starts) {}

  /** A task has written to a volume, which had {@code found} writes before, when it started or else when it ended. */
  default void volumeWritten(Task task, String volume, String nodeId, long found, boolean starts) {}

  /** A leader has sent the command of a scheduled job to a task. */
  default void commandRuns(String taskId, String job) {}

  /** A leader posts a message to the webhook. Returns the delivery error, if any. */
  default CompletableFuture<Optional<DeliveryError>> webhookIsCalled(WebhookSettings to, String text, List<Notice> notices) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** An agent has started on a machine and has no instructions yet. */
  default void agentStarted(String nodeId) {}

  /** An agent has received the networks. */
  default void networksReceived(String nodeId, NetworksMessage message) {}

  /** A node has received new keys of the networks. */
  default void keysReceived(String nodeId, List<EncryptionKey> keys) {}

  /** A condition that must always hold was violated. */
  default void violation(String description) {
    throw new IllegalStateException(description);
  }
}
