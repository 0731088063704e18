package io.swarmd.agent.pressure;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDisk;
import io.swarmd.api.Task;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** A task of this node, with its latest status. */
record LocalTask(Task task, TaskController controller) {

  CompletableFuture<TaskDisk.Size> measure(Predicate<String> includesVolume) {
    return controller.disk().map(disk -> disk.measure(includesVolume))
        .orElseGet(() -> CompletableFuture.completedFuture(TaskDisk.Size.NONE));
  }
}
