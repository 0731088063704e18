package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.UsageOf;
import io.swarmd.api.v1.UsageRates;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.web.entry.Entry;
import java.util.List;

/** Serves the resource usage of services and nodes. For a single one it adds the usage per task and the last 15 minutes. */
public record UsageRoute(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/usage", new ManagerCallHandler(this::usage));
  }

  private ObjectNode usage(Call call) {
    String service = call.text("service");
    String node = call.text("node");
    boolean ofOne = !service.isEmpty() || !node.isEmpty();
    ListUsageResponse usage = managers.usage().listUsage(
        ListUsageRequest.newBuilder().setServiceId(service).setNodeId(node).setTasks(ofOne).setHistory(ofOne).build());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    byId(answer.putObject("services"), usage.getServicesList());
    byId(answer.putObject("nodes"), usage.getNodesList());
    byId(answer.putObject("tasks"), usage.getTasksList());
    ArrayNode history = answer.putArray("history");
    usage.getHistoryList().forEach(point ->
        putUsage(history.addObject().put("ago", point.getSecondsAgo()).put("tasks", point.getTasks()), point.getUse()));
    ObjectNode hosts = answer.putObject("hosts");
    usage.getHostsMap().forEach((id, host) -> hosts.set(id, describe(host)));
    return answer;
  }

  private static ObjectNode describe(HostUsage host) {
    ObjectNode json = new Entry().number("memory", host.getMemoryBytes()).number("memoryTotal", host.getMemoryTotalBytes())
        .number("diskUsed", host.getDiskUsedBytes()).number("diskTotal", host.getDiskTotalBytes()).json();
    return host.hasCpus() ? json.put("cpus", host.getCpus()) : json;
  }

  private static void byId(ObjectNode json, List<UsageOf> all) {
    for (UsageOf one : all) {
      ObjectNode entry = json.putObject(one.getId()).put("tasks", one.getTasks());
      putUsage(entry, one.getUse());
      if (one.hasRequests()) {
        entry.putObject("requests").put("bad", one.getRequests().getBad()).put("all", one.getRequests().getAll())
            .put("problem", one.getRequests().getProblem());
      }
    }
  }

  /** Leaves out what was not measured, so that the page does not show it as 0. */
  private static void putUsage(ObjectNode json, UsageRates rates) {
    if (rates.hasCpus()) {
      json.put("cpus", rates.getCpus());
    }
    if (rates.hasMemoryBytes()) {
      json.put("memory", rates.getMemoryBytes());
    }
    if (rates.hasReceived()) {
      json.put("received", Math.round(rates.getReceived()));
    }
    if (rates.hasSent()) {
      json.put("sent", Math.round(rates.getSent()));
    }
  }
}
