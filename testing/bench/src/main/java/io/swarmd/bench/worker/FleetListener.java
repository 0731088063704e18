package io.swarmd.bench.worker;

import io.swarmd.api.UpdateTaskStatusRequest.TaskStatusUpdate;
import java.util.List;

/** Is notified of events of simulated workers. Calls come from any thread and must not block. */
interface FleetListener {

  /** A manager has accepted these reports. */
  void reported(List<TaskStatusUpdate> updates);

  /** A session ended unexpectedly. The worker opens another. */
  void sessionLost(String nodeId, Throwable failure);
}
