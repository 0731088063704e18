package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.data.SlotPlace;
import io.swarmd.model.text.VisibleText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Serves the nodes of a service's sticky replicas. */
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
    for (SlotPlace place : places(call.variable("id"))) {
      LocalVolume home = place.home();
      slots.addObject().put("slot", place.replica().slot()).put("node", home.getNodeId())
          .put("name", VisibleText.message(home.getNodeName()))
          .put("use", home.getUse().name().toLowerCase(Locale.ROOT).replace('_', '-'))
          .put("text", VisibleText.message(home.getState()));
    }
    return answer;
  }

  /** Takes the slot, and the node that the user saw: the data may have moved since. */
  private ObjectNode forget(Call call) {
    JsonNode slot = call.body().path("slot");
    if (!slot.isIntegralNumber()) {
      throw Failure.invalid("slot: a whole number is expected");
    }
    Optional<String> rejection = place(call.variable("id"), slot.longValue(), call.body().path("node").asText()).rejection();
    if (rejection.isPresent()) {
      throw Failure.invalid(VisibleText.message(rejection.get()));
    }
    forget(call.variable("id"), slot.longValue());
    return JsonNodeFactory.instance.objectNode();
  }

  public void forget(String serviceId, long slot) {
    managers.volumeHomes().setHome(SetHomeRequest.newBuilder().setServiceId(serviceId).setSlot(slot).build());
  }

  /** Fails unless the slot has its data on this node. */
  public SlotPlace place(String serviceId, long slot, String nodeId) {
    return places(serviceId).stream().filter(one -> one.replica().slot() == slot && one.home().getNodeId().equals(nodeId))
        .findFirst().orElseThrow(() -> Failure.invalid("node: slot " + slot + " does not have its data there"));
  }

  private List<SlotPlace> places(String serviceId) {
    ListLocalVolumesRequest request = ListLocalVolumesRequest.newBuilder().setStoredOnly(true).build();
    return SlotPlace.of(serviceId, managers.localVolumes().listLocalVolumes(request).getVolumesList());
  }
}
