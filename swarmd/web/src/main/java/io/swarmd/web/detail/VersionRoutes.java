package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.GetResourceRequest;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.history.ShownVersion;
import io.swarmd.model.text.VisibleText;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The versions of a service. Browsers request them when one is added. */
public record VersionRoutes(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/services/{id}/versions", new ManagerCallHandler(this::versions));
  }

  private ObjectNode versions(Call call) {
    Service service = managers.control()
        .getService(GetServiceRequest.newBuilder().setServiceId(call.variable("id")).build()).getService();
    Map<String, String> networks = managers.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList()
        .stream().collect(Collectors.toMap(Network::getId, network -> network.getSpec().getAnnotations().getName()));
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode versions = answer.putArray("versions");
    for (ShownVersion version : ShownVersion.of(ServiceHistory.of(service, stored(service.getId())),
        id -> networks.getOrDefault(id, id))) {
      versions.addObject().put("number", version.number()).put("since", version.since().getSeconds())
          .put("changes", VisibleText.message(version.changes())).put("update", VisibleText.message(version.update()));
    }
    return answer;
  }

  /** Empty for a service that never changed. */
  private Optional<Resource> stored(String serviceId) {
    try {
      return Optional.of(managers.control().getResource(GetResourceRequest.newBuilder().setResourceId(serviceId).build())
          .getResource());
    } catch (StatusRuntimeException refused) {
      if (refused.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      throw refused;
    }
  }
}
