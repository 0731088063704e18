package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.web.access.WebStreams;
import io.swarmd.web.live.LiveSwarm;

/** Past tasks and addresses of tasks. Browsers request them only when needed; the live updates would be too large with them. */
public record HistoryRoutes(LiveSwarm swarm, WebStreams streams) {

  public void routes(Routes routes) {
    routes.get("/api/services/{id}/past", this::past).get("/api/addresses/{id}", this::addresses);
  }

  private Reply past(Call call) {
    ObjectNode tasks = JsonNodeFactory.instance.objectNode();
    swarm.past(streams.current(), call.variable("id"))
        .forEach(task -> tasks.putRawValue(task.getKey(), new RawValue(task.getValue())));
    return Reply.ok(tasks);
  }

  private Reply addresses(Call call) {
    ObjectNode tasks = JsonNodeFactory.instance.objectNode();
    swarm.addresses(streams.current(), call.variable("id")).forEach((task, addresses) -> {
      ObjectNode byNetwork = tasks.putObject(task);
      addresses.forEach(byNetwork::put);
    });
    return Reply.ok(tasks);
  }
}
