package io.swarmd.web.detail;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.GetTaskRequest;
import io.swarmd.api.Task;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.web.entry.TaskEntry;

/** Serves the details of one task. */
public record TaskRoute(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/tasks/{id}", new ManagerCallHandler(call -> TaskEntry.details(find(managers, call.variable("id"))).json()));
  }

  static Task find(Managers managers, String id) {
    try {
      return managers.control().getTask(GetTaskRequest.newBuilder().setTaskId(id).build()).getTask();
    } catch (StatusRuntimeException refused) {
      throw refused.getStatus().getCode() != Status.Code.NOT_FOUND ? refused
          : Failure.notFound("This task was not found. Managers keep only the last tasks of each replica.");
    }
  }
}
