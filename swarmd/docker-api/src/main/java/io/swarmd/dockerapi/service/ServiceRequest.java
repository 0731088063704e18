package io.swarmd.dockerapi.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CountSource;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.image.BuiltImages;
import io.swarmd.dockerapi.network.NetworkReferences;
import io.swarmd.dockerapi.object.ServiceShapes;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.model.scaling.Scaling;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Converts a client's service spec for the managers: with network ids, registry credentials from the header, and a name. */
final class ServiceRequest {

  private static final String CREDENTIALS = "X-Registry-Auth";

  private final NetworkReferences networks;
  private final BuiltImages built;

  ServiceRequest(Managers managers, BuiltImages built) {
    this.networks = new NetworkReferences(managers);
    this.built = built;
  }

  /** For a new service. */
  ServiceSpec spec(Call call) {
    ServiceSpec.Builder spec = read(call, withNetworkIds(call.body()), ServiceSpec.getDefaultInstance()).toBuilder();
    call.header(CREDENTIALS).ifPresent(credentials -> put(spec, credentials));
    if (spec.getAnnotations().getName().isEmpty()) {
      spec.getAnnotationsBuilder().setName(RandomName.next());
    }
    return built.withBuiltLabel(spec.build(), ServiceSpec.getDefaultInstance());
  }

  /** For an existing service: keeps fields that the client's version does not have, and credentials that are not sent again. */
  ServiceSpec changed(Call call, Service service) {
    ServiceSpec stored = service.getSpec();
    JsonNode body = withNetworkIds(call.body());
    boolean besideStay = LegacyNetworksField.relocate(call.version(), body, stored);
    ServiceSpec.Builder spec = read(call, body, stored).toBuilder();
    if (besideStay) {
      spec.clearNetworks().addAllNetworks(stored.getNetworksList());
    }
    switch (call.text("registryAuthFrom")) {
      case "", "spec" -> { }
      case "previous-spec" -> {
        if (!service.hasPreviousSpec()) {
          throw Failure.invalid("service does not have a previous spec");
        }
        if (spec.getTask().hasContainer()) {
          ContainerSpec before = service.getPreviousSpec().getTask().getContainer();
          ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder().clearPullOptions();
          if (before.hasPullOptions()) {
            container.setPullOptions(before.getPullOptions());
          }
        }
      }
      default -> throw Failure.invalid("unsupported registryAuthFrom value: " + call.text("registryAuthFrom"));
    }
    call.header(CREDENTIALS).ifPresent(credentials -> put(spec, credentials));
    return built.withBuiltLabel(spec.build(), stored);
  }

  /**
   * Where the count comes from, for a service that is scaled by load. Only a client that has read the service sends its runtime
   * back; one that makes the spec from a file sends none.
   */
  static CountSource countSource(Call call, ServiceSpec spec) {
    if (!Scaling.isSet(spec.getAnnotations())) {
      return CountSource.COUNT_BY_HAND;
    }
    JsonNode body = call.body();
    if (Member.find(body, "Mode").flatMap(mode -> Member.find(mode, "Replicated"))
        .flatMap(replicated -> Member.find(replicated, "Replicas")).isEmpty()) {
      return CountSource.COUNT_NOT_GIVEN;
    }
    return wasReadBack(body) ? CountSource.COUNT_BY_HAND : CountSource.COUNT_OF_FILE;
  }

  static boolean wasReadBack(JsonNode body) {
    return Member.find(body, "TaskTemplate").flatMap(task -> Member.find(task, "Runtime"))
        .filter(runtime -> !runtime.asText().isEmpty()).isPresent();
  }

  /**
   * Whether an unchanged spec is no request for the tag's current image. That holds for {@code docker service scale},
   * which unlike {@code update} says nothing about credentials. It also holds for {@code docker stack deploy} if that has left a
   * registry's tag unresolved.
   */
  static boolean keepsImage(Call call, Service service) {
    if (call.header("User-Agent").filter(agent -> agent.startsWith("Docker-Client/")).isEmpty()) {
      return false;
    }
    return wasReadBack(call.body()) ? call.text("registryAuthFrom").isEmpty() && call.header(CREDENTIALS).isEmpty()
        : !service.getResolvedImage().getDigest().isEmpty();
  }

  private static void put(ServiceSpec.Builder spec, String credentials) {
    if (!credentials.isEmpty() && spec.getTask().hasContainer()) {
      spec.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth(credentials);
    }
  }

  private static ServiceSpec read(Call call, JsonNode body, ServiceSpec stored) {
    ServiceSpec spec = (ServiceSpec) ServiceShapes.SPEC.onto(stored, body, FieldLocation.body(call.version().minor()));
    if (!spec.getTask().hasContainer() && !spec.getTask().hasGeneric()) {
      throw Failure.invalid("mismatched Runtime and *Spec fields");
    }
    return spec;
  }

  /** Clients may refer to networks by name, managers need ids. */
  private JsonNode withNetworkIds(JsonNode body) {
    JsonNode changed = body.deepCopy();
    resolve(changed);
    Member.find(changed, "TaskTemplate").ifPresent(this::resolve);
    return changed;
  }

  private void resolve(JsonNode holder) {
    Member.find(holder, "Networks").filter(JsonNode::isArray).ifPresent(list -> list.forEach(attachment -> {
      if (attachment instanceof ObjectNode object) {
        Member.find(object, "Target").or(() -> Optional.of(new TextNode(""))).filter(JsonNode::isTextual)
            .ifPresent(target -> object.set("Target", new TextNode(networks.find(target.textValue()).getId())));
      }
    }));
  }

  /** Makes up readable names for services that are created without one. */
  private static final class RandomName {

    private static final List<String> QUALITIES = List.of("able", "amber", "brave", "bright", "brisk", "calm", "clear",
        "clever", "cosy", "eager", "early", "fair", "fresh", "gentle", "glad", "golden", "happy", "honest", "keen", "kind",
        "light", "lively", "lucky", "merry", "mild", "neat", "noble", "patient", "proud", "quick", "quiet", "ready", "robust",
        "silver", "steady", "sunny", "swift", "tidy", "warm", "wise");
    private static final List<String> BIRDS = List.of("avocet", "bittern", "bunting", "chough", "crane", "curlew", "dipper",
        "dotterel", "dunlin", "eider", "egret", "falcon", "finch", "gannet", "goldcrest", "grebe", "heron", "hoopoe",
        "jackdaw", "kestrel", "kingfisher", "lapwing", "linnet", "martin", "merlin", "nuthatch", "oriole", "osprey", "petrel",
        "pipit", "plover", "redstart", "robin", "siskin", "skylark", "starling", "swallow", "teal", "wagtail", "wren");

    private RandomName() {}

    static String next() {
      return any(QUALITIES) + "_" + any(BIRDS) + ThreadLocalRandom.current().nextInt(100);
    }

    private static String any(List<String> words) {
      return words.get(ThreadLocalRandom.current().nextInt(words.size()));
    }
  }
}
