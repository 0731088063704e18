package io.swarmd.web.change;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.BoolValue;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.update.ServiceAction;
import io.swarmd.web.detail.ManagerCallHandler;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Changes the availability of nodes and the replicas of services, promotes versions, and rolls back to earlier ones. */
public record ChangeRoutes(Managers managers) {

  private static final Map<String, Availability> AVAILABILITIES =
      Map.of("active", Availability.ACTIVE, "pause", Availability.PAUSE, "drain", Availability.DRAIN);
  private static final int MAX_REPLICAS = 100_000;

  public void routes(Routes routes) {
    routes.post("/api/nodes/{id}/availability", new ManagerCallHandler(this::availability))
        .post("/api/services/{id}/replicas", new ManagerCallHandler(this::replicas))
        .post("/api/services/{id}/promotion", new ManagerCallHandler(this::promotion))
        .post("/api/services/{id}/rollback", new ManagerCallHandler(this::rollback))
        .post("/api/services/{id}/scaling", new ManagerCallHandler(this::scaling))
        .post("/api/services/{id}/version", new ManagerCallHandler(this::version));
  }

  private ObjectNode availability(Call call) {
    String word = call.body().path("availability").asText();
    Availability wanted = AVAILABILITIES.get(word);
    if (wanted == null) {
      throw Failure.invalid("availability: " + VisibleText.value(word) + " is none of active, pause, drain");
    }
    new NodeActions(managers).setAvailability(call.variable("id"), wanted);
    return JsonNodeFactory.instance.objectNode();
  }

  private ObjectNode replicas(Call call) {
    long replicas = replicasIn(new Fields(call.body()));
    Service service = service(call);
    return resize(service, withReplicas(service, replicas));
  }

  static long replicasIn(Fields fields) {
    return fields.number("replicas", 0, MAX_REPLICAS);
  }

  static ServiceSpec.Builder withReplicas(Service service, long replicas) {
    if (!service.getSpec().hasReplicated()) {
      throw Failure.invalid("replicas: the service has no replica count to change");
    }
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    spec.getReplicatedBuilder().setReplicas(replicas);
    return spec;
  }

  /** Replaces all autoscaling labels; an empty object removes them. Managers validate the values. */
  private ObjectNode scaling(Call call) {
    JsonNode wanted = call.body();
    if (!wanted.isObject()) {
      throw Failure.invalid("an object with cpu, memory, requests, min and max is expected");
    }
    Service service = service(call);
    ServiceSpec.Builder spec = withScaling(service, wanted);
    // An update that changes nothing would take the place of the previous spec.
    return spec.build().equals(service.getSpec()) ? JsonNodeFactory.instance.objectNode() : resize(service, spec);
  }

  static ServiceSpec.Builder withScaling(Service service, JsonNode wanted) {
    ServiceSpec.Builder spec = service.getSpec().toBuilder().setAnnotations(Scaling.without(service.getSpec().getAnnotations()));
    wanted.properties().forEach(setting -> {
      String label = Scaling.PREFIX + "." + setting.getKey();
      if (!Scaling.LABELS.contains(label)) {
        throw Failure.invalid(VisibleText.value(setting.getKey()) + " is none of cpu, memory, requests, min, max");
      }
      spec.getAnnotationsBuilder().putLabels(label, setting.getValue().asText());
    });
    return spec;
  }

  private ObjectNode resize(Service service, ServiceSpec.Builder spec) {
    return update(updateOf(service).setSpec(spec).setResolveImage(BoolValue.of(false)));
  }

  private ObjectNode update(UpdateServiceRequest.Builder request) {
    String warning = String.join("; ", warnings(managers.control().updateService(request.build())));
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    return warning.isEmpty() ? answer : answer.put("warning", warning);
  }

  private ObjectNode version(Call call) {
    JsonNode wanted = call.body().path("version");
    if (!wanted.isIntegralNumber() || wanted.longValue() < 1) {
      throw Failure.invalid("version: a whole number from 1 is expected");
    }
    Service service = service(call);
    return update(updateOf(service).setRollbackTo(wanted.longValue()));
  }

  private ObjectNode promotion(Call call) {
    Service service = requireUnchanged(call);
    if (!service.getRollout().hasTrial()) {
      throw Failure.invalid("no version of the service waits for its promotion");
    }
    ServiceAction.PROMOTE.rejection(service).ifPresent(why -> {
      throw Failure.invalid(why);
    });
    ServiceSpec.Builder spec = service.getSpec().toBuilder();
    ServiceAction.PROMOTE.applyTo(spec);
    return update(updateOf(service).setSpec(spec));
  }

  private ObjectNode rollback(Call call) {
    Service service = requireUnchanged(call);
    if (!service.getRollout().hasTrial() && !service.getRollout().hasKept()) {
      throw Failure.invalid("no version of the service waits for its promotion, and no old tasks are kept");
    }
    return update(updateOf(service).setRollback(UpdateServiceRequest.Rollback.PREVIOUS));
  }

  /** The service, if it still has the spec that the user saw. A second click must not undo the first. */
  private Service requireUnchanged(Call call) {
    JsonNode seen = call.body().path("seen");
    if (!seen.isIntegralNumber()) {
      throw Failure.invalid("seen: the number of the service's version is expected");
    }
    Service service = service(call);
    if (service.getSpecVersion().getIndex() != seen.longValue()) {
      throw Failure.invalid("seen: the service was changed meanwhile; review it and try again");
    }
    return service;
  }

  static UpdateServiceRequest.Builder updateOf(Service service) {
    return UpdateServiceRequest.newBuilder().setServiceId(service.getId()).setServiceVersion(service.getMeta().getVersion())
        .setSpec(service.getSpec());
  }

  private Service service(Call call) {
    return service(managers, call.variable("id"));
  }

  static Service service(Managers managers, String id) {
    return managers.control().getService(GetServiceRequest.newBuilder().setServiceId(id).build()).getService();
  }

  static List<String> warnings(UpdateServiceResponse response) {
    return Stream.concat(Stream.of(response.getCountWarning()), response.getAdvice().getWarningsList().stream())
        .filter(text -> !text.isEmpty()).toList();
  }
}
