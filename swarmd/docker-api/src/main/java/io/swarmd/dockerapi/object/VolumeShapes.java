package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;
import static io.swarmd.dockerapi.object.CommonShapes.META;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.api.Annotations;
import io.swarmd.api.CapacityRange;
import io.swarmd.api.Driver;
import io.swarmd.api.Topology;
import io.swarmd.api.TopologyRequirement;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeInfo;
import io.swarmd.api.VolumePublishStatus;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.VolumeSpec;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.dockerapi.shape.Words;
import io.swarmd.model.volume.ShownVolume;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** JSON of cluster volumes (docs/reference/engine/objects.md, 5.10): like local volumes, with one more member. */
public final class VolumeShapes {

  private static final String CLUSTER_SPEC = "ClusterVolumeSpec";
  private static final String AVAILABILITY = "Availability";
  private static final int MAX_REASON_LENGTH = 80;

  private static final Shape TOPOLOGY = Shape.of(Topology.getDefaultInstance()).field("Segments", "segments").build();

  private static final Shape ACCESS = Shape.of(VolumeAccessMode.getDefaultInstance())
      .always("Scope", "scope", Words.of(VolumeAccessMode.Scope.getDescriptor()).without("_node"))
      .always("Sharing", "sharing", Words.of(VolumeAccessMode.Sharing.getDescriptor()).without("_"))
      .field("MountVolume", "mount", Shape.of(VolumeAccessMode.MountVolume.getDefaultInstance())
          .field("FsType", "fs_type").field("MountFlags", "mount_flags").build())
      .field("BlockVolume", "block", Shape.of(VolumeAccessMode.BlockVolume.getDefaultInstance()).build()).build();

  private static final Shape SPEC = Shape.of(VolumeSpec.getDefaultInstance())
      .field("Group", "group")
      .field("AccessMode", "access_mode", ACCESS)
      .field("AccessibilityRequirements", "AccessibilityRequirements", Shape.of(TopologyRequirement.getDefaultInstance())
          .field("Requisite", "requisite", TOPOLOGY).field("Preferred", "preferred", TOPOLOGY).build())
      .field("CapacityRange", "capacity_range", Shape.of(CapacityRange.getDefaultInstance())
          .always("RequiredBytes", "required_bytes").always("LimitBytes", "limit_bytes").build())
      .field("Secrets", "secrets", Shape.of(VolumeSecret.getDefaultInstance())
          .always("Key", "key").always("Secret", "secret").build())
      .always(AVAILABILITY, "availability").build();

  private static final Shape CLUSTER_VOLUME = Shape.of(Volume.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .always("Spec", "spec", SPEC)
      .field("PublishStatus", "publish_status", Shape.of(VolumePublishStatus.getDefaultInstance())
          .field("NodeID", "node_id")
          .shown("State", (VolumePublishStatus status) -> new TextNode(ShownVolume.stateOnNode(status.getState())))
          .field("PublishContext", "publish_context").build())
      .field("Info", "volume_info", Shape.of(VolumeInfo.getDefaultInstance())
          .field("CapacityBytes", "capacity_bytes").field("VolumeContext", "volume_context").field("VolumeID", "volume_id")
          .field("AccessibleTopology", "accessible_topology", TOPOLOGY).build()).build();

  private static final Shape REQUEST = Shape.of(VolumeSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .flat("driver", Shape.of(Driver.getDefaultInstance()).field("Driver", "name").field("DriverOpts", "options").build())
      .build();

  private static final Shape COMMON_FIELDS = Shape.of(VolumeSpec.getDefaultInstance())
      .flat("annotations", Shape.of(Annotations.getDefaultInstance()).always("Name", "name").nullable("Labels", "labels").build())
      .flat("driver", Shape.of(Driver.getDefaultInstance()).always("Driver", "name").nullable("Options", "options").build())
      .build();

  private VolumeShapes() {}

  /** Whether a request asks for a cluster volume and not for one of the Engine. */
  public static boolean isForCluster(JsonNode request) {
    return Member.find(request, CLUSTER_SPEC).isPresent();
  }

  public static VolumeSpec read(JsonNode request) {
    FieldLocation place = FieldLocation.of(CLUSTER_SPEC);
    return (VolumeSpec) SPEC.onto(REQUEST.fromJson(request), Member.find(request, CLUSTER_SPEC).orElseThrow(), place);
  }

  /** Applies a request's changes to the stored spec. Clients may omit unchanged fields. */
  public static VolumeSpec applyUpdate(VolumeSpec stored, JsonNode request) {
    ObjectNode spec = SPEC.toJson(stored);
    Member.find(request, "Spec").ifPresent(sent -> sent.properties().stream().filter(member -> !member.getValue().isNull())
        .forEach(member -> spec.set(member.getKey(), member.getValue())));
    // Clients may send back the value from a list.
    spec.put(AVAILABILITY, spec.path(AVAILABILITY).asText().replaceFirst(" \\(.*", ""));
    return (VolumeSpec) SPEC.onto(stored, spec, FieldLocation.of("Spec"));
  }

  public static ObjectNode toJson(Volume volume) {
    ObjectNode json = COMMON_FIELDS.toJson(volume.getSpec()).put("Mountpoint", "").put("Scope", "global");
    ObjectNode inCluster = CLUSTER_VOLUME.toJson(volume);
    json.set("CreatedAt", inCluster.get("CreatedAt"));
    json.set("ClusterVolume", inCluster);
    pendingReason(volume).ifPresent(text -> json.putObject("Status").put("Message", text));
    return json;
  }

  /** Returns why the volume is not in its desired state, if so. */
  private static Optional<String> pendingReason(Volume volume) {
    ShownVolume shown = ShownVolume.of(volume, UnaryOperator.identity());
    return Optional.of(volume.getPendingDelete() ? shown.toString() : shown.reason()).filter(text -> !text.isEmpty());
  }

  /** Appends the pending reason to the availability, as {@code docker volume ls --cluster} has no other column for it. */
  public static ObjectNode toListEntry(Volume volume) {
    ObjectNode json = toJson(volume);
    pendingReason(volume).map(text -> text.length() > MAX_REASON_LENGTH ? text.substring(0, MAX_REASON_LENGTH) + "..." : text)
        .ifPresent(text -> {
      ObjectNode spec = (ObjectNode) json.at("/ClusterVolume/Spec");
      spec.put(AVAILABILITY, spec.path(AVAILABILITY).asText() + " (" + text + ")");
    });
    return json;
  }
}
