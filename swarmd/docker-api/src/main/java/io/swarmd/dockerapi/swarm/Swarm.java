package io.swarmd.dockerapi.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.api.Cluster;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.KeyRotation;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.UpdateClusterRequest;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.ObjectVersion;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.object.ClusterShapes;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Routes of the swarm: init, join, update, leave and unlock. */
public final class Swarm {

  private static final String NAME = "default";
  private static final String KEY_PREFIX = "SWMKEY-1-";
  private static final Set<String> AVAILABILITIES = Set.of("", "active", "pause", "drain");
  private static final int LEAST_PORT = 1024;
  private static final int MAX_PORT = 49151;

  private final NodeLife node;
  private final Managers managers;
  private final Runnable onManager;

  /** @param onManager runs when the node may have become a manager, before the client gets its response */
  public Swarm(NodeLife node, Managers managers, Runnable onManager) {
    this.node = node;
    this.managers = managers;
    this.onManager = onManager;
  }

  public void routes(Routes routes) {
    routes.get("/swarm", call -> Reply.ok(ClusterShapes.withTokens(cluster())))
        .post("/swarm/init", withDockerFlags(this::found)).post("/swarm/join", withDockerFlags(this::join))
        .post("/swarm/leave", call -> {
          node.leave(call.on("force"));
          return Reply.ok();
        })
        .post("/swarm/update", this::update).get("/swarm/unlockkey", call -> unlockKey())
        .post("/swarm/unlock", call -> {
          node.unlock(text(call.body(), "UnlockKey"));
          onManager.run();
          return Reply.ok();
        });
  }

  private static Routes.Handler withDockerFlags(Routes.Handler handler) {
    return call -> {
      try {
        return handler.answer(call);
      } catch (Failure failure) {
        throw DockerFlags.reword(failure);
      }
    };
  }

  private Cluster cluster() {
    return managers.control().listClusters(ListClustersRequest.getDefaultInstance()).getClustersList().stream()
        .findFirst().orElseThrow(() -> new Failure(503, "the cluster is being initialized; try again in a moment"));
  }

  private static String text(JsonNode body, String name) {
    return Member.find(body, name).map(JsonNode::asText).orElse("");
  }

  /** Returns the availability in lower case, as the node's flags have it; empty when it is missing. */
  private static String availability(JsonNode body) {
    String word = text(body, "Availability").toLowerCase(Locale.ROOT);
    if (!AVAILABILITIES.contains(word)) {
      throw Failure.invalid("invalid Availability: \"" + text(body, "Availability") + "\"");
    }
    return word;
  }

  private static int number(JsonNode body, String name) {
    return Member.find(body, name).map(JsonNode::asInt).orElse(0);
  }

  private static boolean on(JsonNode body, String name) {
    return Member.find(body, name).filter(JsonNode::asBoolean).isPresent();
  }

  private static List<String> texts(JsonNode body, String name) {
    return Member.find(body, name).stream().flatMap(JsonNode::valueStream).map(JsonNode::asText).toList();
  }

  private static ClusterSpec spec(Call call, ClusterSpec stored, JsonNode json) {
    FieldLocation body = FieldLocation.body(call.version().minor());
    ClusterSpec.Builder spec = ((ClusterSpec) ClusterShapes.SPEC.onto(stored, json, body)).toBuilder();
    String name = spec.getAnnotations().getName();
    if (!name.isEmpty() && !name.equals(NAME)) {
      throw Failure.invalid("swarm spec must be named \"" + NAME + "\"");
    }
    spec.getAnnotationsBuilder().setName(NAME);
    return spec.build();
  }

  /** Creates the cluster, and then updates its spec with the remaining options. */
  private Reply found(Call call) {
    JsonNode body = call.body();
    int port = number(body, "DataPathPort");
    if (port != 0 && (port < LEAST_PORT || port > MAX_PORT)) {
      throw Failure.invalid("invalid DataPathPort: " + port + " must be from " + LEAST_PORT + " to " + MAX_PORT);
    }
    JsonNode json = Member.find(body, "Spec").orElse(JsonNodeFactory.instance.objectNode());
    ClusterSpec asked = spec(call, ClusterSpec.getDefaultInstance(), json);
    boolean autolock = on(body, "AutoLockManagers") || asked.getEncryptionConfig().getAutoLockManagers();
    Optional<NodeLife.Restore> restore = Member.find(body, "SwarmdRestore")
        .map(backup -> new NodeLife.Restore(text(backup, "File"), text(backup, "Key"), on(backup, "Drill"), on(backup, "Open")));
    String id = node.found(new NodeLife.Founding(text(body, "ListenAddr"), text(body, "AdvertiseAddr"),
        availability(body), autolock, on(body, "ForceNewCluster"), texts(body, "DefaultAddrPool"),
        number(body, "SubnetSize"), port, text(body, "DataPathAddr"), restore));
    onManager.run();
    if (restore.isPresent()) {
      return Reply.ok(new TextNode(id));
    }
    Cluster cluster = cluster();
    ClusterSpec merged = InitSpec.merged(cluster.getSpec(), asked, json);
    if (!merged.equals(cluster.getSpec())) {
      managers.control().updateCluster(UpdateClusterRequest.newBuilder().setClusterId(cluster.getId())
          .setClusterVersion(cluster.getMeta().getVersion()).setSpec(merged).build());
    }
    return Reply.ok(new TextNode(id));
  }

  private Reply join(Call call) {
    JsonNode body = call.body();
    List<String> addresses = texts(body, "RemoteAddrs");
    if (addresses.isEmpty()) {
      throw Failure.invalid("at least 1 RemoteAddr is required to join");
    }
    if (text(body, "ListenAddr").isEmpty()) {
      throw Failure.invalid("ListenAddr is required");
    }
    node.join(new NodeLife.Joining(text(body, "ListenAddr"), text(body, "AdvertiseAddr"), addresses,
        text(body, "JoinToken"), availability(body), text(body, "DataPathAddr")));
    onManager.run();
    return Reply.ok();
  }

  private Reply update(Call call) {
    UpdateClusterRequest.Builder request =
        UpdateClusterRequest.newBuilder().setClusterVersion(ObjectVersion.of(call, "swarm"));
    Cluster cluster = cluster();
    request.setClusterId(cluster.getId()).setSpec(spec(call, cluster.getSpec(), call.body())).setRotation(KeyRotation.newBuilder()
        .setWorkerJoinToken(call.truth("rotateWorkerToken")).setManagerJoinToken(call.truth("rotateManagerToken"))
        .setManagerUnlockKey(call.truth("rotateManagerUnlockKey")));
    managers.control().updateCluster(request.build());
    return Reply.ok();
  }

  private Reply unlockKey() {
    byte[] key = managers.authority().getUnlockKey(GetUnlockKeyRequest.getDefaultInstance())
        .getUnlockKey().toByteArray();
    String text = key.length == 0 ? "" : KEY_PREFIX + Base64.getEncoder().withoutPadding().encodeToString(key);
    return Reply.ok(JsonNodeFactory.instance.objectNode().put("UnlockKey", text));
  }

  /**
   * Merges the spec of {@code docker swarm init} with the new cluster's defaults: missing values and most zeros keep the default.
   * Later updates send the whole spec, where a zero is a zero.
   */
  static final class InitSpec {

    private InitSpec() {}

    /** @param json the JSON of {@code asked}, which distinguishes zeros from missing values */
    static ClusterSpec merged(ClusterSpec chosen, ClusterSpec asked, JsonNode json) {
      ClusterSpec.Builder merged = chosen.toBuilder();
      merged.getAnnotationsBuilder().putAllLabels(asked.getAnnotations().getLabelsMap());
      if (isSet(json, "Orchestration", "TaskHistoryRetentionLimit")) {
        merged.setOrchestration(asked.getOrchestration());
      }
      if (asked.getDispatcher().hasHeartbeatPeriod()) {
        merged.setDispatcher(asked.getDispatcher());
      }
      // Proto3 does not distinguish zeros from missing values, so merging takes only other values.
      merged.getRaftBuilder().mergeFrom(asked.getRaft());
      if (isSet(json, "Raft", "KeepOldSnapshots")) {
        merged.getRaftBuilder().setKeepOldSnapshots(asked.getRaft().getKeepOldSnapshots());
      }
      merged.getCaConfigBuilder().mergeFrom(asked.getCaConfig());
      if (asked.hasTaskDefaults()) {
        merged.setTaskDefaults(asked.getTaskDefaults());
      }
      return merged.build();
    }

    private static boolean isSet(JsonNode spec, String part, String member) {
      return Member.find(spec, part).flatMap(found -> Member.find(found, member)).isPresent();
    }
  }
}
