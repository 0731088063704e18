package io.swarmd.dockerapi.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.BoolValue;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.ObjectVersion;
import io.swarmd.dockerapi.cluster.References;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.image.BuiltImages;
import io.swarmd.dockerapi.object.ServiceShapes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Routes of services. */
public final class Services {

  private static final Set<String> FILTERS = Set.of("name", "id", "label", "mode", "runtime");
  private static final String CONTAINER = "container";

  private final Managers managers;
  private final References references;
  private final ServiceRequest requests;
  private final BuiltImages built;
  private final DeployKeepAlive deploys;

  /** @param built what clients were told of images before they create a service */
  public Services(Managers managers, BuiltImages built) {
    this.managers = managers;
    this.references = new References(managers);
    this.built = built;
    this.requests = new ServiceRequest(managers, built);
    this.deploys = new DeployKeepAlive(managers);
  }

  /** Add the route for image lookups first. */
  public void routes(Routes routes) {
    routes.get("/services", this::list).post("/services/create", this::create).get("/services/{id}", this::get)
        .post("/services/{id}/update", this::update).delete("/services/{id}", this::remove);
    // Managers may ask a registry too, before they write a service.
    routes.around("GET", "/distribution/", deploys::during).around("POST", "/services/", deploys::during);
  }

  private Reply list(Call call) {
    Filters filters = Filters.of(call, FILTERS);
    List<Service> services = managers.control().listServices(ListServicesRequest.newBuilder().setFilters(
        ListServicesRequest.Filters.newBuilder().addAllNamePrefixes(filters.get("name"))
            .addAllIdPrefixes(filters.get("id")).putAllLabels(filters.labels("label"))
            .addAllRuntimes(filters.has("runtime") ? filters.get("runtime") : List.of(CONTAINER))).build())
        .getServicesList().stream()
        .filter(service -> !filters.has("mode") || filters.get("mode").contains(mode(service.getSpec()))).toList();
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    services.forEach(service -> list.add(shown(service, call)));
    if (call.truth("status") && !call.version().before(1, 41)) {
      addStatuses(services, list);
    }
    return Reply.ok(list);
  }

  private static String mode(ServiceSpec spec) {
    return switch (spec.getModeCase()) {
      case GLOBAL -> "global";
      case REPLICATED_JOB -> "replicated-job";
      case GLOBAL_JOB -> "global-job";
      default -> "replicated";
    };
  }

  /** Managers return the statuses in the order of the request. */
  private void addStatuses(List<Service> services, ArrayNode list) {
    List<ServiceStatus> statuses = managers.control().listServiceStatuses(ListServiceStatusesRequest.newBuilder()
        .addAllServices(services.stream().map(Service::getId).toList()).build()).getStatusesList();
    for (int index = 0; index < statuses.size(); index++) {
      ServiceStatus status = statuses.get(index);
      ((ObjectNode) list.get(index)).putObject("ServiceStatus").put("RunningTasks", status.getRunningTasks())
          .put("DesiredTasks", status.getDesiredTasks()).put("CompletedTasks", status.getCompletedTasks());
    }
  }

  private Reply get(Call call) {
    boolean defaults = call.truth("insertDefaults");
    Service service = references.service(call.variable("id"));
    return Reply.ok(shown(!defaults ? service : managers.control().getService(
        GetServiceRequest.newBuilder().setServiceId(service.getId()).setInsertDefaults(true).build()).getService(), call));
  }

  private static JsonNode shown(Service service, Call call) {
    return LegacyNetworksField.forClient(call.version(), ServiceShapes.SERVICE.toJson(service));
  }

  private Reply create(Call call) {
    ServiceSpec spec = requests.spec(call);
    CreateServiceResponse answer = managers.control().createService(CreateServiceRequest.newBuilder()
        .setSpec(spec).setCheckCluster(true).setCountSource(ServiceRequest.countSource(call, spec)).build());
    Service created = answer.getService();
    deploys.written(call, created);
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("ID", created.getId());
    json.set("Warnings", warnings(created, answer.getCountWarning(), answer.getAdvice().getWarningsList()));
    return new Reply.Json(201, json);
  }

  private Reply update(Call call) {
    UpdateServiceRequest.Builder request =
        UpdateServiceRequest.newBuilder().setServiceVersion(ObjectVersion.of(call, "service"));
    boolean back = switch (call.text("rollback")) {
      case "", "none" -> false;
      case "previous" -> true;
      default -> throw new Failure(500, "unrecognized rollback option " + call.text("rollback"));
    };
    Service service = references.service(call.variable("id"));
    request.setServiceId(service.getId());
    if (back) {
      // Clients send the current spec with a rollback, where it has no effect; managers require a valid one.
      request.setRollback(UpdateServiceRequest.Rollback.PREVIOUS).setSpec(service.getSpec());
    } else {
      request.setSpec(requests.changed(call, service));
      request.setCountSource(ServiceRequest.countSource(call, request.getSpec()));
      request.setKeepGeneratedMounts(BoolValue.of(!ServiceRequest.wasReadBack(call.body())));
      if (ServiceRequest.keepsImage(call, service)) {
        request.setResolveImage(BoolValue.of(false));
      }
    }
    UpdateServiceResponse answer = managers.control().updateService(request.setCheckCluster(true).build());
    deploys.written(call, answer.getService());
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.set("Warnings", warnings(answer.getService(), answer.getCountWarning(), answer.getAdvice().getWarningsList()));
    return Reply.ok(json);
  }

  private Reply remove(Call call) {
    managers.control().removeService(RemoveServiceRequest.newBuilder()
        .setServiceId(references.service(call.variable("id")).getId()).build());
    return Reply.ok();
  }

  /** Returns null when there are none, as Engines do. */
  private JsonNode warnings(Service service, String ofCount, List<String> others) {
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    Stream.concat(Stream.of(ofCount).filter(text -> !text.isEmpty()), others.stream()).forEach(list::add);
    built.fallbackWarning(service.getSpec()).ifPresent(list::add);
    return list.isEmpty() ? JsonNodeFactory.instance.nullNode() : list;
  }
}
