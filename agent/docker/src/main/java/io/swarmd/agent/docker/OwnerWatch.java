package io.swarmd.agent.docker;

import io.swarmd.api.Task;
import io.swarmd.model.container.SharedNamespace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Watches the containers whose namespaces one task shares. Calls block. */
final class OwnerWatch {

  private final String taskId;
  private final List<String> names;
  private final DockerExecutorContext context;
  /** Pass the events of the owners' tasks on to this one, by their ids. */
  private final Map<String, CompletableFuture<Void>> watches = new ConcurrentHashMap<>();
  private volatile boolean hasLeft;

  OwnerWatch(Task task, DockerExecutorContext context) {
    this.taskId = task.getId();
    this.names = SharedNamespace.owners(task.getServiceAnnotations());
    this.context = context;
  }

  /** The owners' services; empty for most tasks. */
  List<String> names() {
    return names;
  }

  boolean hasLostOne(Container container) {
    return !names.isEmpty() && NamespaceOwners.tasksJoinedBy(container, context.engine()).isEmpty();
  }

  /** Stops the task when an owner has stopped, as it would stay in the abandoned namespace. Returns whether it ever did. */
  boolean follow(Container container, Runnable stop) {
    if (!names.isEmpty() && !container.hasEnded()) {
      NamespaceOwners.tasksJoinedBy(container, context.engine()).ifPresentOrElse(ids -> ids.forEach(this::watch), () -> {
        hasLeft = true;
        stop.run();
      });
    }
    return hasLeft;
  }

  private void watch(String ownerId) {
    watches.computeIfAbsent(ownerId, id -> context.events().until(id, () -> {
      context.events().wakeUp(taskId);
      return false;
    }));
  }

  /** Call this before the task starts again. */
  void reset() {
    hasLeft = false;
    cancel();
  }

  void cancel() {
    watches.values().forEach(watch -> watch.cancel(false));
    watches.clear();
  }
}
