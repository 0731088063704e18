package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.MovedTask;
import io.swarmd.api.v1.PreviewDrainRequest;
import io.swarmd.api.v1.PreviewDrainResponse;
import io.swarmd.api.v1.RefusingNode;
import io.swarmd.api.v1.WaitingReason;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.text.VisibleText;
import java.util.List;
import java.util.stream.Stream;

/** Explains why tasks are pending, and previews which tasks would be pending after a drain. */
public record WaitingRoutes(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/waiting", new ManagerCallHandler(this::waiting)).get("/api/nodes/{id}/drain",
        new ManagerCallHandler(this::drain));
  }

  /** Takes the ids of tasks, separated by commas. */
  private ObjectNode waiting(Call call) {
    return json().set("tasks", tasks(managers.waiting().explainTasks(
        ExplainTasksRequest.newBuilder().addAllTaskIds(List.of(call.text("tasks").split(","))).build()).getTasksList()));
  }

  private ObjectNode drain(Call call) {
    PreviewDrainResponse preview =
        managers.waiting().previewDrain(PreviewDrainRequest.newBuilder().setNodeId(call.variable("id")).build());
    ObjectNode answer = json();
    ObjectNode moved = answer.putObject("moved");
    for (MovedTask task : preview.getMovedList()) {
      moved.put(task.getTaskId(), task.getNodeId());
    }
    answer.set("waiting", tasks(preview.getWaitingList()));
    preview.getEndingTaskIdsList().forEach(answer.putArray("ending")::add);
    Stream.concat(preview.getWarningsList().stream(), preview.getDataWarningsList().stream())
        .forEach(warning -> answer.withArray("warnings").add(warning));
    return answer;
  }

  private static ArrayNode tasks(List<WaitingTask> waiting) {
    ArrayNode tasks = JsonNodeFactory.instance.arrayNode();
    for (WaitingTask task : waiting) {
      ObjectNode json = tasks.addObject().put("task", task.getTaskId()).put("text", VisibleText.message(task.getText()))
          .put("hint", VisibleText.message(task.getHint()));
      ArrayNode reasons = json.putArray("reasons");
      for (WaitingReason reason : task.getReasonsList()) {
        ArrayNode nodes = reasons.addObject().put("reason", VisibleText.message(reason.getReason()))
            .put("count", reason.getNodeCount()).putArray("nodes");
        for (RefusingNode node : reason.getNodesList()) {
          nodes.addObject().put("id", node.getNodeId()).put("name", VisibleText.message(node.getName()))
              .put("detail", VisibleText.message(node.getDetail()));
        }
      }
    }
    return tasks;
  }

  private static ObjectNode json() {
    return JsonNodeFactory.instance.objectNode();
  }
}
