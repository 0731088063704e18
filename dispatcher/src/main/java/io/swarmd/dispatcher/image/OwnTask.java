package io.swarmd.dispatcher.image;

import io.grpc.Status;
import io.swarmd.api.Task;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;

/** Checks that a node requests images and volumes only for its own tasks. */
public final class OwnTask {

  private OwnTask() {}

  /** @throws io.grpc.StatusRuntimeException if there is no such task, or it belongs to another node */
  public static Task require(String taskId, String nodeId, StoreView view) {
    Task task = view.get(Table.TASK, taskId).orElseThrow(() ->
        Status.NOT_FOUND.withDescription("task " + taskId + " not found").asRuntimeException());
    if (!task.getNodeId().equals(nodeId)) {
      throw Status.PERMISSION_DENIED.withDescription("task " + taskId + " is not assigned to this node").asRuntimeException();
    }
    return task;
  }
}
