package io.swarmd.dockerapi.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.GetVolumeRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.Version;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeSpec;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.ObjectVersion;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.object.VolumeShapes;
import io.swarmd.model.volume.DriverName;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Routes of volumes: those of this node's Engine, and the cluster's since 1.42 (docs/reference/engine/objects.md, section 5.10).
 * A local volume hides a cluster volume of the same name.
 */
public final class Volumes {

  private static final Set<String> FILTERS = Set.of("dangling", "driver", "label", "name");
  private static final Set<String> TRUE_VALUES = Set.of("1", "true");

  /** What docker sends without {@code --driver}. */
  private static final Set<String> LOCAL_DRIVERS = Set.of("", "local");

  private final Managers managers;
  private final LocalEngine engine;

  public Volumes(Managers managers, LocalEngine engine) {
    this.managers = managers;
    this.engine = engine;
  }

  public void routes(Routes routes) {
    routes.get("/volumes", this::list).get("/volumes/{name*}", this::get).post("/volumes/create", this::create)
        .on("PUT", "/volumes/{name*}", this::update).delete("/volumes/{name*}", this::remove);
  }

  /** Whether the client supports cluster volumes and this node can query managers. */
  private boolean hasCluster(Call call) {
    try {
      return !call.version().before(1, 42) && managers.channel().get() != null;
    } catch (Failure noManager) {
      return false;
    }
  }

  private Reply list(Call call) {
    Filters filters = Filters.of(call, FILTERS);
    Optional<Reply> own = engine.askForWork("GET", call.target(), Optional.empty());
    if (own.isPresent() && !(own.get() instanceof Reply.Json(int status, JsonNode body) && status == 200)) {
      return own.get();
    }
    ObjectNode response = JsonNodeFactory.instance.objectNode();
    own.map(reply -> ((Reply.Json) reply).body()).filter(JsonNode::isObject)
        .ifPresent(body -> response.setAll((ObjectNode) body));
    ArrayNode volumes = list(response, "Volumes");
    ArrayNode warnings = list(response, "Warnings");
    if (hasCluster(call)) {
      try {
        managers.control().listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList().stream()
            .filter(volume -> matches(volume, filters)).forEach(volume -> volumes.add(VolumeShapes.toListEntry(volume)));
      } catch (StatusRuntimeException noLeader) {
        warnings.add(Failure.of(noLeader).getMessage());
      }
    }
    return Reply.ok(warnings.isEmpty() ? response.putNull("Warnings") : response);
  }

  private static ArrayNode list(ObjectNode response, String name) {
    return response.path(name) instanceof ArrayNode given ? given : response.putArray(name);
  }

  private static boolean matches(Volume volume, Filters filters) {
    String driver = volume.getSpec().getDriver().getName();
    List<String> unused = filters.get("dangling");
    return filters.finds("name", volume.getSpec().getAnnotations().getName())
        && filters.labelled(volume.getSpec().getAnnotations().getLabelsMap())
        && filters.allows("driver", name -> DriverName.isSame(name, driver))
        && (unused.isEmpty() || unused.stream().anyMatch(TRUE_VALUES::contains) == (volume.getPublishStatusCount() == 0));
  }

  private Reply get(Call call) {
    Optional<Reply> own = engine.askForWork("GET", call.target(), Optional.empty());
    if (own.isPresent() && !isMissing(own.get())) {
      return own.get();
    }
    return find(call).<Reply>map(volume -> Reply.ok(VolumeShapes.toJson(volume))).or(() -> own).orElseThrow(() -> missing(call));
  }

  static boolean isMissing(Reply reply) {
    return reply instanceof Reply.Json(int status, JsonNode body) && status == 404;
  }

  private Failure missing(Call call) {
    return Failure.notFound("volume " + call.variable("name") + " not found" + engine.trouble().map("; "::concat).orElse(""));
  }

  /** Finds a cluster volume by name or full id. An id prefix could be the name of something else. */
  private Optional<Volume> find(Call call) {
    return hasCluster(call) ? find(call.variable("name")) : Optional.empty();
  }

  private Optional<Volume> find(String reference) {
    List<Volume> named = managers.control().listVolumes(ListVolumesRequest.newBuilder()
        .setFilters(ListVolumesRequest.Filters.newBuilder().addNames(reference)).build()).getVolumesList();
    if (!named.isEmpty()) {
      return Optional.of(named.getFirst());
    }
    try {
      return Optional.of(
          managers.control().getVolume(GetVolumeRequest.newBuilder().setVolumeId(reference).build()).getVolume());
    } catch (StatusRuntimeException refused) {
      if (refused.getStatus().getCode() == Status.Code.NOT_FOUND) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  private Reply create(Call call) {
    if (call.version().before(1, 42) || !VolumeShapes.isForCluster(call.body())) {
      return engine.askForWork("POST", call.target(), Optional.of(call.body())).map(Volumes::withHint)
          .orElseThrow(() -> new Failure(501, engine.absence()
              + "; a cluster volume needs --type: docker volume create --type mount --driver DRIVER NAME"));
    }
    VolumeSpec spec = VolumeShapes.read(call.body());
    if (LOCAL_DRIVERS.contains(spec.getDriver().getName())) {
      throw Failure.invalid("the local driver cannot create a cluster volume: specify a CSI plugin with --driver");
    }
    return new Reply.Json(201, VolumeShapes.toJson(
        managers.control().createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build()).getVolume()));
  }

  /** Without a type, docker requests an Engine volume, and the Engine sees cluster drivers as plugins of another kind. */
  private static Reply withHint(Reply reply) {
    return reply instanceof Reply.Json(int status, JsonNode body) && status >= 400
        && body.path("message").asText().contains("\"volumedriver\"")
        ? new Reply.Json(status, ((ObjectNode) body.deepCopy()).put("message", body.path("message").asText()
            + "; for a cluster volume, add --type mount or --type block")) : reply;
  }

  /** Only volumes of the cluster can be updated. */
  private Reply update(Call call) {
    Version version = ObjectVersion.of(call, "swarm object");
    Volume volume = find(call.variable("name")).orElseThrow(() -> missing(call));
    managers.control().updateVolume(UpdateVolumeRequest.newBuilder().setVolumeId(volume.getId()).setVolumeVersion(version)
        .setSpec(VolumeShapes.applyUpdate(volume.getSpec(), call.body())).build());
    return Reply.ok();
  }

  /** Looks for the Engine's volume first: with force, an Engine also succeeds if there is none. */
  Reply remove(Call call) {
    boolean isOwn = engine.askForWork("GET", call.target().replaceFirst("\\?.*", ""), Optional.empty())
        .filter(reply -> !isMissing(reply)).isPresent();
    Optional<Volume> volume = isOwn ? Optional.empty() : find(call);
    if (volume.isPresent()) {
      managers.control().removeVolume(
          RemoveVolumeRequest.newBuilder().setVolumeId(volume.get().getId()).setForce(call.on("force")).build());
      return new Reply.Empty(204);
    }
    return engine.askForWork("DELETE", call.target(), Optional.empty()).orElseGet(() -> {
      if (call.on("force")) {
        return new Reply.Empty(204);
      }
      throw missing(call);
    });
  }
}
