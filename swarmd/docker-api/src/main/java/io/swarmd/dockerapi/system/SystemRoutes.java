package io.swarmd.dockerapi.system;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Cluster;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.SharedMachine;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.object.ClusterShapes;
import io.swarmd.dockerapi.swarm.NodeLife;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Routes that work in every state of the node (engine sheet, 1.2 and 4.6). */
public final class SystemRoutes {

  private final Program program;
  private final NodeLife node;
  private final LocalEngine engine;
  private final Information information;

  public SystemRoutes(Program program, NodeLife node, LocalEngine engine) {
    this.program = program;
    this.node = node;
    this.engine = engine;
    this.information = new Information(program, node, engine);
  }

  /** Returns the headers of all responses. */
  public static Map<String, String> headers(Program program) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Api-Version", ApiVersion.NEWEST.toString());
    headers.put("Docker-Experimental", "false");
    headers.put("Ostype", "linux");
    headers.put("Server", "Docker/" + program.version() + " (linux)");
    return headers;
  }

  public void routes(Routes routes) {
    routes.on("HEAD", "/_ping", call -> ping("")).get("/_ping", call -> ping("OK"))
        .get("/version", this::version).get("/info", this::info);
  }

  private Reply ping(String text) {
    Map<String, String> headers = new LinkedHashMap<>(Map.of("Cache-Control", "no-cache, no-store, must-revalidate",
        "Pragma", "no-cache", "Builder-Version", "1", "Swarm", word(node.standing())));
    headers.putAll(engine.abilities());
    return new Reply.Text(200, text, headers);
  }

  /** Returns the swarm's state, by which clients decide which commands to list. */
  private static String word(NodeLife.Standing standing) {
    return switch (standing.state()) {
      case ACTIVE -> standing.managers().isPresent() ? "active/manager" : "active/worker";
      default -> standing.state().name().toLowerCase();
    };
  }

  private Reply info(Call call) {
    return Reply.ok(information.whole(call.target()));
  }

  private Reply version(Call call) {
    Versions versions = new Versions(program);
    return Reply.ok(engine.show(call.target()).filter(ObjectNode.class::isInstance).map(ObjectNode.class::cast)
        .map(versions::beside).orElseGet(versions::alone));
  }

  /** The response of {@code docker info} (engine sheet, section 6). */
  static final class Information {

    private static final String TWO_MANAGERS = "WARNING: Running Swarm in a two-manager configuration. This configuration "
        + "provides no fault tolerance, and poses a high risk to lose control over the cluster. Refer to "
        + "https://docs.docker.com/engine/swarm/admin_guide/ to configure the Swarm for fault-tolerance.";

    private final Program program;
    private final NodeLife node;
    private final LocalEngine engine;

    Information(Program program, NodeLife node, LocalEngine engine) {
      this.program = program;
      this.node = node;
      this.engine = engine;
    }

    /** @param target for the Engine, which knows more about the machine and its containers */
    ObjectNode whole(String target) {
      NodeLife.Standing standing = node.standing();
      ObjectNode swarm = swarm(standing);
      Optional<ObjectNode> shown = engine.show(target).filter(ObjectNode.class::isInstance).map(ObjectNode.class::cast);
      ObjectNode json = shown.map(engine -> beside(engine, program)).orElseGet(() -> machine(standing));
      json.set("Swarm", swarm);
      ArrayNode warnings = json.arrayNode();
      json.path("Warnings").forEach(warnings::add);
      swarm.path("Warnings").forEach(warnings::add);
      if (shown.isEmpty()) {
        engine.trouble().ifPresent(trouble -> {
          json.put("DockerRootDir", "");
          warnings.add("WARNING: " + trouble);
        });
      }
      json.set("Warnings", warnings.isEmpty() ? json.nullNode() : warnings);
      return json;
    }

    /** Takes the Engine's response, but with the host name that the managers have for this node, as programs search for it. */
    static ObjectNode beside(ObjectNode engine, Program program) {
      return program.isNamed() ? engine.put("Name", program.hostname()) : engine;
    }

    private ObjectNode machine(NodeLife.Standing standing) {
      ObjectNode json = JsonNodeFactory.instance.objectNode().put("ID", standing.nodeId())
          .put("Containers", 0).put("ContainersRunning", 0).put("ContainersPaused", 0).put("ContainersStopped", 0)
          .put("Images", 0).put("Driver", "").put("LoggingDriver", "").put("CgroupDriver", "")
          .put("KernelVersion", program.kernel()).put("OperatingSystem", program.operatingSystem()).put("OSType", "linux")
          .put("Architecture", program.architecture()).put("NCPU", program.processors())
          .put("MemTotal", program.memoryBytes()).put("Name", program.hostname())
          .put("ServerVersion", program.version()).put("DockerRootDir", engine.isHidden() ? "" : program.stateDirectory());
      json.putObject("Plugins").put("Volume", (String) null).put("Network", (String) null).put("Log", (String) null);
      json.putArray("SecurityOptions");
      return json;
    }

    private ObjectNode swarm(NodeLife.Standing standing) {
      ObjectNode json = JsonNodeFactory.instance.objectNode().put("NodeID", standing.nodeId())
          .put("NodeAddr", standing.address()).put("LocalNodeState", standing.state().name().toLowerCase())
          .put("ControlAvailable", standing.managers().isPresent()).put("Error", standing.error());
      if (standing.peers().isEmpty()) {
        json.putNull("RemoteManagers");
      } else {
        ArrayNode peers = json.putArray("RemoteManagers");
        standing.peers().forEach(peer -> peers.addObject().put("NodeID", peer.nodeId()).put("Addr", peer.address()));
      }
      standing.managers().ifPresent(channel -> addCluster(json, new Managers(() -> channel).forUsers()));
      return json;
    }

    /** Without a quorum, a manager still returns what it knows, and the error. */
    private static void addCluster(ObjectNode json, Managers managers) {
      try {
        List<Node> nodes = managers.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
        long count = nodes.stream().filter(Node::hasManagerStatus).count();
        List<SharedMachine> shared = SharedMachine.all(nodes);
        json.put("Nodes", nodes.size() - shared.size()).put("Managers", count);
        // Lets clients find their own node among the others.
        shared.stream().filter(machine -> machine.manager().getId().equals(json.path("NodeID").asText())).findFirst()
            .ifPresent(machine -> json.put("NodeID", machine.engine().getId()));
        for (Cluster cluster : managers.control().listClusters(ListClustersRequest.getDefaultInstance())
            .getClustersList()) {
          json.set("Cluster", ClusterShapes.CLUSTER.toJson(cluster));
        }
        if (count == 2) {
          json.putArray("Warnings").add(TWO_MANAGERS);
        }
      } catch (StatusRuntimeException unavailable) {
        // What a user may not see is left out, and no error of the node.
        if (unavailable.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
          // The node's own problem, such as its clock, may be the cause.
          String own = json.path("Error").asText();
          json.put("Error", (own.isEmpty() ? "" : own + ". ") + Failure.of(unavailable).getMessage());
        }
      }
    }
  }

  /** The response of {@code docker version}. */
  record Versions(Program program) {

    private static final String NEWEST = "ApiVersion";
    private static final String OLDEST = "MinAPIVersion";

    /** Adds this program, and the supported API versions, to the Engine's own response. */
    ObjectNode beside(ObjectNode engine) {
      ObjectNode json = engine.deepCopy();
      json.put(NEWEST, ApiVersion.NEWEST.toString());
      json.put(OLDEST, ApiVersion.OLDEST.toString());
      ObjectNode own = json.withArray("Components").addObject().put("Name", "swarmd").put("Version", program.version());
      own.putObject("Details").put(NEWEST, ApiVersion.NEWEST.toString());
      return json;
    }

    ObjectNode alone() {
      ObjectNode json = JsonNodeFactory.instance.objectNode();
      json.putObject("Platform").put("Name", "swarmd");
      ObjectNode engine = json.putArray("Components").addObject().put("Name", "Engine").put("Version", program.version());
      ObjectNode details = facts(JsonNodeFactory.instance.objectNode());
      details.put("Experimental", "false");
      engine.set("Details", details);
      json.put("Version", program.version());
      return facts(json);
    }

    private ObjectNode facts(ObjectNode json) {
      return json.put(NEWEST, ApiVersion.NEWEST.toString()).put(OLDEST, ApiVersion.OLDEST.toString())
          .put("GitCommit", "").put("GoVersion", "").put("Os", "linux").put("Arch", program.imageArchitecture())
          .put("KernelVersion", program.kernel()).put("BuildTime", "");
    }
  }
}
