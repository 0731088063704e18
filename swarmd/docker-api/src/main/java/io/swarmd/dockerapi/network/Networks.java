package io.swarmd.dockerapi.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.Network;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.local.CopiedNetworks;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.object.NetworkRequest;
import io.swarmd.dockerapi.object.NetworkShapes;
import io.swarmd.dockerapi.object.OverlayMembers;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.swarm.SwarmRefusal;
import io.swarmd.model.network.NetworkDrivers;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Routes of networks: the cluster's, and those of this node's Engine. */
public final class Networks {

  private static final String SCOPE = "swarm";
  private static final Set<String> FILTERS = Set.of("dangling", "driver", "id", "label", "name", "scope", "type");
  /** Label of the cluster's counterparts of networks that each Engine has, such as {@code bridge}. */
  private static final String PREDEFINED = "com.docker.swarm.predefined";
  private static final Set<String> PREDEFINED_NAMES = Set.of("bridge", "host", "none", "default");
  /** The errors of nodes that are no managers, as opposed to managers that cannot answer now. */
  private static final Set<String> NO_MANAGER = Set.of(SwarmRefusal.IS_WORKER.text(), SwarmRefusal.NOT_IN_SWARM.text());

  private final Managers managers;
  private final NetworkReferences references;
  private final LocalEngine engine;
  private final CopiedNetworks copies;
  private final NetworkPruning pruning;
  private final Function<String, OverlayMembers> members;

  public Networks(Managers managers, LocalEngine engine) {
    this(managers, engine, _ -> OverlayMembers.NONE);
  }

  /** @param members of a network, by its id */
  public Networks(Managers managers, LocalEngine engine, Function<String, OverlayMembers> members) {
    this.members = members;
    this.managers = managers;
    this.references = new NetworkReferences(managers);
    this.engine = engine;
    this.copies = new CopiedNetworks(engine);
    this.pruning = new NetworkPruning(managers, engine);
  }

  public void routes(Routes routes) {
    routes.get("/networks", this::list).get("/networks/{id}", this::get).post("/networks/create", this::create)
        .post("/networks/prune", call -> pruning.prune(call, prunable())).delete("/networks/{id}", this::remove);
  }

  private Reply list(Call call) {
    Filters filters = Filters.of(call, FILTERS);
    check(filters, "type", Set.of("builtin", "custom"));
    check(filters, "dangling", Set.of("1", "true", "0", "false"));
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    List<Network> known = known();
    known.stream().filter(network -> !isPredefined(network) && fits(network, filters))
        .forEach(network -> list.add(NetworkShapes.NETWORK.toJson(network)));
    Set<String> listed = known.stream().map(Network::getId).collect(Collectors.toSet());
    engine.show(call.target()).ifPresent(others -> others.forEach(network -> {
      if (!listed.contains(network.path("Id").asText())
          && !listed.contains(CopiedNetworks.clusterId(network))) {
        list.add(network);
      }
    }));
    return Reply.ok(list);
  }

  private static void check(Filters filters, String key, Set<String> words) {
    filters.get(key).stream().filter(word -> !words.contains(word)).findFirst().ifPresent(word -> {
      throw Failure.invalid("invalid filter '" + key + "=" + word + "'");
    });
  }

  /** Returns the networks that containers of this node can use, for when there is no manager or no leader. */
  private List<Network> known() {
    try {
      return references.all();
    } catch (Failure | StatusRuntimeException noManager) {
      return copies.known();
    }
  }

  /** On a worker, and without a leader, only the Engine's own networks are pruned. */
  private List<ObjectNode> prunable() {
    try {
      return references.all().stream().filter(network -> !isPredefined(network)).map(NetworkShapes.NETWORK::toJson).toList();
    } catch (Failure | StatusRuntimeException noManager) {
      return List.of();
    }
  }

  private static boolean isPredefined(Network network) {
    return network.getSpec().getAnnotations().getLabelsOrDefault(PREDEFINED, "").equals("true");
  }

  /** Networks of the cluster never count as unused or predefined here. */
  private static boolean fits(Network network, Filters filters) {
    return filters.finds("name", network.getSpec().getAnnotations().getName()) && filters.finds("id", network.getId())
        && filters.allows("driver", network.getDriverState().getName()::equals)
        && filters.allows("scope", SCOPE::equals)
        && filters.allows("type", "custom"::equals)
        && filters.allows("dangling", value -> Set.of("1", "true").contains(value))
        && filters.labelled(network.getSpec().getAnnotations().getLabelsMap());
  }

  private Reply get(Call call) {
    String scope = call.text("scope");
    boolean verbose = call.truth("verbose");
    Optional<Reply> own = local("GET", call);
    Optional<String> copied = own.flatMap(Networks::copied);
    if (own.isPresent() && copied.isEmpty()) {
      return own.get();
    }
    Network found = find(call, copied.filter(id -> scope.isEmpty()).orElse(call.variable("id")));
    // With a scope, only names are looked up.
    if (!scope.isEmpty() && !scope.equals(SCOPE) && !found.getId().startsWith(call.variable("id"))) {
      throw missing(call);
    }
    ObjectNode shown = NetworkShapes.NETWORK.toJson(call.version().before(1, 52) ? found : withUse(found));
    if (copies.containers(found) instanceof ObjectNode containers) {
      shown.set("Containers", containers);
    }
    members.apply(found.getId()).addTo(shown, verbose);
    return Reply.ok(shown);
  }

  /** Asks the managers, as only they know how many addresses are allocated. */
  private Network withUse(Network network) {
    try {
      return references.withUse(network);
    } catch (Failure | StatusRuntimeException noManager) {
      return network;
    }
  }

  /** Returns the cluster's id if the Engine answered with a copy of a network. */
  private static Optional<String> copied(Reply reply) {
    return reply instanceof Reply.Json(int status, JsonNode network)
        ? Optional.of(CopiedNetworks.clusterId(network)).filter(id -> !id.isEmpty()) : Optional.empty();
  }

  private static Failure missing(Call call) {
    return Failure.notFound("network " + call.variable("id") + " not found");
  }

  private Network find(Call call, String reference) {
    List<Network> known = known();
    if (known.isEmpty()) {
      throw missing(call);
    }
    return NetworkReferences.find(known, reference);
  }

  /** Returns the Engine's response about one of its own networks. The cluster's are found by full id or name first. */
  private Optional<Reply> local(String method, Call call) {
    String reference = call.variable("id");
    String scope = call.text("scope");
    boolean isCluster = scope.equals(SCOPE) || known().stream().filter(network -> !isPredefined(network))
        .anyMatch(network -> network.getId().equals(reference)
            || scope.isEmpty() && network.getSpec().getAnnotations().getName().equals(reference));
    return isCluster ? Optional.empty() : engine.ask(method, call.target(), Optional.empty())
        .filter(reply -> !(reply instanceof Reply.Json(int status, JsonNode body) && status == 404));
  }

  private Reply create(Call call) {
    String driver = text(call, "Driver");
    boolean isLocal = !driver.equals("overlay") && !text(call, "Scope").equals(SCOPE);
    String name = text(call, "Name");
    if ((isLocal ? known() : allForCreate()).stream()
        .anyMatch(network -> network.getSpec().getAnnotations().getName().equals(name)) || !isLocal && isLocalName(name)) {
      throw new Failure(409, "network with name " + name + " already exists");
    }
    if (PREDEFINED_NAMES.contains(name)) {
      throw new Failure(403, name + " is a pre-defined network and cannot be created");
    }
    if (NetworkDrivers.isThirdParty(driver)) {
      checkThirdParty(driver, isLocal);
    }
    if (isLocal) {
      return engine.ask("POST", call.target(), Optional.of(call.body())).orElseThrow(() -> new Failure(501,
          "a network of the driver " + (driver.isEmpty() ? "bridge" : driver) + " belongs to one node: create it on that "
              + "node's Engine, or give --driver overlay or --scope swarm"));
    }
    String id = managers.control().createNetwork(
        CreateNetworkRequest.newBuilder().setSpec(NetworkRequest.read(call.body())).build()).getNetwork().getId();
    return new Reply.Json(201, JsonNodeFactory.instance.objectNode().put("Id", id).put("Warning", ""));
  }

  /** A node that knows no network of a swarm leaves local networks to its Engine. */
  private void checkThirdParty(String driver, boolean isLocal) {
    ThirdPartyDrivers drivers = new ThirdPartyDrivers(managers, engine);
    if (!isLocal || !known().isEmpty()) {
      drivers.rejectGlobalScope(driver);
    }
    if (!isLocal) {
      drivers.requireInSwarm(driver);
    }
  }

  /** Outside a manager, Docker rejects this one call with 403, and all others about the cluster with 503. */
  private List<Network> allForCreate() {
    try {
      return references.all();
    } catch (Failure noManager) {
      throw NO_MANAGER.contains(noManager.getMessage()) ? new Failure(403, noManager.getMessage()) : noManager;
    }
  }

  /** This node's Engine could not copy a network with the name of one of its own, so it would reject every task in it. */
  private boolean isLocalName(String name) {
    return enginesOwn(name).filter(network -> name.equals(network.path("Name").textValue()))
        .filter(network -> !network.path("Scope").asText().equals(SCOPE)).isPresent();
  }

  private Optional<JsonNode> enginesOwn(String reference) {
    return engine.show("/networks/" + URLEncoder.encode(reference, StandardCharsets.UTF_8))
        .filter(network -> !CopiedNetworks.isCopy(network));
  }

  private static String text(Call call, String member) {
    return Member.find(call.body(), member).map(JsonNode::asText).orElse("");
  }

  private Reply remove(Call call) {
    requireLeaderUnlessOwn(call);
    return local("DELETE", call).orElseGet(() -> {
      // Looked up first, so that a missing network is 404 on a worker too.
      String id = find(call, call.variable("id")).getId();
      managers.control().removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(id).build());
      copies.remove(id);
      return new Reply.Empty(204);
    });
  }

  /** Without a leader, only the Engine's own networks can be removed, never copies of the cluster's. */
  private void requireLeaderUnlessOwn(Call call) {
    try {
      references.all();
    } catch (Failure | StatusRuntimeException noLeader) {
      if (!NO_MANAGER.contains(noLeader.getMessage()) && enginesOwn(call.variable("id")).isEmpty()) {
        throw noLeader;
      }
    }
  }
}
