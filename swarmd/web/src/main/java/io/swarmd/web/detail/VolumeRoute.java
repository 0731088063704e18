package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.VolumeCopy;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.volume.LocalVolumeRow;

/** Serves the local volumes that the user may see. Nodes take seconds to measure them, so the page first gets the stored ones. */
public record VolumeRoute(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/volumes/stored",
        new ManagerCallHandler(_ -> list(ListLocalVolumesRequest.newBuilder().setStoredOnly(true))));
    routes.get("/api/volumes/measured", new ManagerCallHandler(_ -> list(ListLocalVolumesRequest.newBuilder().setMeasure(true))));
  }

  private ObjectNode list(ListLocalVolumesRequest.Builder request) {
    ListLocalVolumesResponse listed = managers.localVolumes().listLocalVolumes(request.build());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode volumes = answer.putArray("volumes");
    listed.getVolumesList().stream().flatMap(volume -> LocalVolumeRow.of(volume).stream())
        .forEach(row -> describe(row, volumes.addObject()));
    ArrayNode missing = answer.putArray("missing");
    listed.getUnaskedList().forEach(node -> missing.add(VisibleText.message(node.getNodeName() + ": " + node.getReason())));
    return answer;
  }

  private static void describe(LocalVolumeRow row, ObjectNode volume) {
    VolumeCopy copy = row.copy();
    volume.put("name", VisibleText.message(row.volume().getName())).put("node", copy.getNodeId())
        .put("nodeName", VisibleText.message(copy.getNodeName())).put("status", VisibleText.message(row.status()))
        .put("users", VisibleText.message(row.users()));
    if (copy.getMeasured()) {
      volume.put("size", copy.getSize()).put("changed", copy.getChangedSeconds());
    }
  }
}
