package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;
import static io.swarmd.dockerapi.object.CommonShapes.META;
import static io.swarmd.dockerapi.object.CommonShapes.PLATFORM;
import static io.swarmd.dockerapi.object.CommonShapes.RESOURCES;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.api.EngineDescription;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.NodeTLSInfo;
import io.swarmd.api.PluginDescription;
import io.swarmd.api.Topology;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.dockerapi.shape.Words;
import io.swarmd.model.node.DiskLabels;
import java.util.List;

/** JSON of nodes (engine sheet, 5.2), without their membership. */
public final class NodeShapes {

  private static final Shape ENGINE = Shape.of(EngineDescription.getDefaultInstance())
      .shown("EngineVersion", (EngineDescription engine) -> version(engine))
      .field("Labels", "labels")
      .field("Plugins", "plugins", Shape.of(PluginDescription.getDefaultInstance())
          .field("Type", "type").field("Name", "name").build()).build();

  private static final Shape TRUST = Shape.of(NodeTLSInfo.getDefaultInstance())
      .shown("TrustRoot", (NodeTLSInfo info) -> info.getTrustRoot().isEmpty() ? null
          : new TextNode(info.getTrustRoot().toStringUtf8()))
      .field("CertIssuerSubject", "cert_issuer_subject")
      .field("CertIssuerPublicKey", "cert_issuer_public_key").build();

  private static final Shape DESCRIPTION = Shape.of(NodeDescription.getDefaultInstance())
      .shown("Hostname", (NodeDescription description) -> CommonShapes.visible(description.getHostname()))
      .always("Platform", "platform", PLATFORM)
      .always("Resources", "resources", RESOURCES)
      .always("Engine", "engine", ENGINE)
      .always("TLSInfo", "tls_info", TRUST)
      .field("CSIInfo", "csi_info", Shape.of(NodeCSIInfo.getDefaultInstance())
          .field("PluginName", "plugin_name").field("NodeID", "node_id").field("MaxVolumesPerNode", "max_volumes_per_node")
          .field("AccessibleTopology", "accessible_topology",
              Shape.of(Topology.getDefaultInstance()).field("Segments", "segments").build()).build()).build();

  private static final Shape MANAGER = Shape.of(ManagerStatus.getDefaultInstance())
      .field("Leader", "leader")
      .always("Reachability", "reachability")
      .field("Addr", "addr").build();

  /** The node's spec; role and availability are required. */
  public static final Shape SPEC = Shape.of(NodeSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .always("Role", "desired_role", Words.of(NodeRole.getDescriptor()).inAnyCase()
          .refusing("invalid Role: \"%s\""))
      .always("Availability", "availability", Words.of(NodeSpec.Availability.getDescriptor()).inAnyCase()
          .refusing("invalid Availability: \"%s\"")).build();

  /** A complete node. */
  public static final Shape NODE = Shape.of(Node.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .always("Spec", "spec", SPEC)
      .always("Description", "description", DESCRIPTION)
      .always("Status", "status", Shape.of(NodeStatus.getDefaultInstance())
          .always("State", "state").field("Message", "message").field("Addr", "addr").build())
      .field("ManagerStatus", "manager_status", MANAGER).build();

  private NodeShapes() {}

  /** Adds a warning to the version, as {@code docker node ls} has no other column for one. */
  private static JsonNode version(EngineDescription engine) {
    String version = engine.getEngineVersion() + (engine.containsLabels(DiskLabels.FULL) ? " (disk full)" : "");
    return version.isEmpty() ? null : new TextNode(version);
  }

  /** Refuses requests without role or availability, as Engines do; managers would take the default value. */
  public static void requireRoleAndAvailability(JsonNode json) {
    for (String name : List.of("Role", "Availability")) {
      if (Member.find(json, name).filter(value -> !value.asText().isEmpty()).isEmpty()) {
        throw new BodyFault("invalid " + name + ": \"\"");
      }
    }
  }
}
