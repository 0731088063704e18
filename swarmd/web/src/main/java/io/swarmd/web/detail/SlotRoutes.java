package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.data.ShownHome;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.text.VisibleText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Serves the home nodes of a service's sticky slots. */
public record SlotRoutes(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/services/{id}/slots", new ManagerCallHandler(this::slots));
  }

  /** For pages that may change the swarm. */
  public void changes(Routes routes) {
    routes.post("/api/services/{id}/forget", new ManagerCallHandler(this::forget));
  }

  private ObjectNode slots(Call call) {
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode slots = answer.putArray("slots");
    for (ShownHome shown : shown(call.variable("id"), stored(call.variable("id")))) {
      slots.addObject().put("slot", shown.home().slot()).put("node", shown.home().nodeId())
          .put("name", VisibleText.message(shown.node()))
          .put("use", shown.use().name().toLowerCase(Locale.ROOT).replace('_', '-'))
          .put("text", VisibleText.message(shown.text()));
    }
    return answer;
  }

  /** Takes the slot, and the node that the user saw: the data may have moved since. */
  private ObjectNode forget(Call call) {
    JsonNode slot = call.body().path("slot");
    if (!slot.isIntegralNumber()) {
      throw Failure.invalid("slot: a whole number is expected");
    }
    Pin pin = pin(call.variable("id"), slot.longValue(), call.body().path("node").asText());
    pin.home.forgetRejection("slot " + slot).ifPresent(why -> {
      throw Failure.invalid(VisibleText.message(why));
    });
    managers.control().updateResource(pin.removal);
    return JsonNodeFactory.instance.objectNode();
  }

  /** A slot's home, and the request that unpins it. */
  public record Pin(ShownHome home, UpdateResourceRequest removal) {}

  /** Fails unless the slot has its data on this node. */
  public Pin pin(String serviceId, long slot, String nodeId) {
    String id = SlotHome.id(serviceId, slot);
    List<Resource> stored = stored(serviceId).stream().filter(resource -> resource.getId().equals(id)).toList();
    ShownHome shown = shown(serviceId, stored).stream().filter(one -> one.home().nodeId().equals(nodeId)).findFirst()
        .orElseThrow(() -> Failure.invalid("node: slot " + slot + " does not have its data there"));
    return new Pin(shown, UpdateResourceRequest.newBuilder().setResourceId(id)
        .setResourceVersion(stored.getFirst().getMeta().getVersion())
        .setAnnotations(shown.home().forgotten().resource(Optional.empty()).getAnnotations()).build());
  }

  private List<Resource> stored(String serviceId) {
    return managers.control().listResources(ListResourcesRequest.newBuilder()
        .setFilters(ListResourcesRequest.Filters.newBuilder().addIdPrefixes(SlotHome.prefix(serviceId))).build())
        .getResourcesList();
  }

  private List<ShownHome> shown(String serviceId, List<Resource> stored) {
    List<Task> tasks = managers.control().listTasks(ListTasksRequest.newBuilder()
        .setFilters(ListTasksRequest.Filters.newBuilder().addServiceIds(serviceId)).build()).getTasksList();
    Map<String, Node> nodes = managers.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .collect(Collectors.toMap(Node::getId, node -> node));
    return ShownHome.of(SlotHome.of(stored), tasks, id -> Optional.ofNullable(nodes.get(id)));
  }
}
