package io.swarmd.controlapi.data;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.DrainNodesResponse;
import io.swarmd.api.v1.LocalVolumesCall;
import io.swarmd.api.v1.MoveHomesRequest;
import io.swarmd.api.v1.MoveHomesResponse;
import io.swarmd.api.v1.NodeVolumes;
import io.swarmd.api.v1.RemoveLocalVolumeRequest;
import io.swarmd.api.v1.RemoveLocalVolumeResponse;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.SetHomeResponse;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeHomesGrpc;
import io.swarmd.controlapi.call.Calls;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.controlapi.node.Nodes;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.Replica;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.data.Homes;
import io.swarmd.store.group.ManagerGroup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Changes and removes the homes of local volumes, on the leader. Members do so for those of their stacks. */
public final class VolumeHomesService extends VolumeHomesGrpc.VolumeHomesImplBase {

  /** One transaction writes them all. */
  private static final int MAX_NAMES = 1000;

  private final Calls calls;
  private final Store store;
  private final VolumeNodes nodes;
  private final Drains drains;
  private final StoredPolicy policy = new StoredPolicy();

  /** @param workers compute and send the responses */
  public VolumeHomesService(Environment environment, Store store, ManagerGroup managers, Executor workers, VolumeNodes nodes) {
    this.calls = new Calls(environment, store, managers, workers);
    this.store = store;
    this.nodes = nodes;
    this.drains = new Drains(environment, nodes);
  }

  static void checkNames(List<String> names) {
    if (names.size() > MAX_NAMES) {
      throw Refusal.invalidArgument("names: more than " + MAX_NAMES + " volumes in one request");
    }
    names.stream().filter(name -> !VolumeNames.isValid(name)).findFirst().ifPresent(name -> {
      throw Refusal.invalidArgument("name: '" + VisibleText.value(name) + "' is neither the name of a volume nor STACK:PATH");
    });
  }

  /** Checks before any lookup, so that errors do not reveal other teams' volumes. */
  private void checkOwn(List<String> names) {
    checkNames(names);
    Optional<User> user = CallingUser.current();
    Rights rights = policy.rightsOf(user, store.view());
    names.stream().filter(name -> !rights.owns(VolumeNames.owner(name))).findFirst().ifPresent(name -> {
      throw Refusal.denied(user.orElseThrow(), "change " + VolumeNames.describe(name)
          + ": it does not belong to any of their teams' stacks");
    });
  }

  @Override
  public void setHome(SetHomeRequest request, StreamObserver<SetHomeResponse> observer) {
    calls.write(observer, () -> {
      if (request.getServiceId().isEmpty()) {
        checkOwn(List.of(request.getName()));
      }
      return tx -> {
        HomeChange change = new HomeChange(tx,
            Optional.of(request.getNodeId()).filter(id -> !id.isEmpty()).map(id -> Nodes.find(tx, id)));
        if (request.getServiceId().isEmpty()) {
          change.ofName(request.getName(), request.getAcceptData());
        } else {
          change.ofReplica(NamedObjects.find(tx, Table.SERVICE, request.getServiceId()), request.getSlot());
        }
        return SetHomeResponse.getDefaultInstance();
      };
    });
  }

  @Override
  public void moveHomes(MoveHomesRequest request, StreamObserver<MoveHomesResponse> observer) {
    calls.writeAsync(observer, () -> _ -> drains.move(request, store.view())
        .thenApply(move -> tx -> MoveHomesResponse.newBuilder().putAllNodes(move.apply(tx)).build()));
  }

  @Override
  public void drainNodes(DrainNodesRequest request, StreamObserver<DrainNodesResponse> observer) {
    calls.writeAsync(observer, () -> _ -> drains.drain(request, store.view()));
  }

  @Override
  public void removeLocalVolume(RemoveLocalVolumeRequest request, StreamObserver<RemoveLocalVolumeResponse> observer) {
    calls.writeAsync(observer, () -> {
      String name = request.getName();
      checkOwn(List.of(name));
      if (VolumeNames.isDirectory(name) || VolumeNames.local(name).isEmpty()) {
        throw Refusal.invalidArgument("name: directories are not deleted; \"swarmctl volume forget\" removes the home");
      }
      return _ -> {
        StoreView view = store.view();
        Optional<Home> home = Homes.named(name, view);
        boolean whole = request.getNodeId().isEmpty() || home.filter(its -> its.nodeId().equals(request.getNodeId())).isPresent();
        List<Node> asked = toClear(request, home, whole, view);
        return nodes.query(asked.stream().map(Node::getId).toList(),
                LocalVolumesCall.newBuilder().addNames(VolumeNames.local(name)).setRemove(true).build())
            .thenApply(responses -> tx -> removed(tx, name, whole, cleared(asked, responses)));
      };
    });
  }

  /** @param whole false if only a copy outside the home is deleted */
  private static List<Node> toClear(RemoveLocalVolumeRequest request, Optional<Home> home, boolean whole, StoreView view) {
    String name = request.getName();
    VolumeUses uses = new VolumeUses(view);
    List<Home> ofReplicas = Homes.all(view).stream()
        .filter(other -> !other.name().equals(name) && other.localName().equals(VolumeNames.local(name))).toList();
    boolean isPinnedElsewhere = home.map(its -> !its.isForgotten()).orElseGet(() -> !ofReplicas.isEmpty()
        && uses.running(name).stream().noneMatch(task -> task.getNodeId().equals(request.getNodeId())));
    if ((whole || !isPinnedElsewhere) && !uses.services(name).isEmpty()) {
      throw Refusal.failedPrecondition("a service mounts volume " + name + ": \"swarmctl volume ls\" shows which");
    }
    home.filter(its -> !whole && hasRejoined(its, Nodes.find(view, request.getNodeId()), view)).ifPresent(its -> {
      throw Refusal.failedPrecondition("this may be the only copy of volume " + name + ": its home is an earlier node with the "
          + "name " + its.nodeName() + ". To use it, run \"swarmctl volume home " + name + " " + its.nodeName() + "\"");
    });
    List<Node> wanted =
        request.getNodeId().isEmpty() ? VolumeNodes.withEngines(view) : List.of(Nodes.find(view, request.getNodeId()));
    if (Replica.in(name).isPresent()) {
      wanted = wanted.stream().filter(node -> home.filter(its -> its.nodeId().equals(node.getId())).isPresent()).toList();
    }
    for (Home other : ofReplicas) {
      if (wanted.stream().anyMatch(node -> node.getId().equals(other.nodeId())) && !uses.services(other.name()).isEmpty()) {
        throw Refusal.failedPrecondition(other.nodeName() + " has " + VolumeNames.describe(other.name()) + ", which is in use");
      }
    }
    Predicate<Node> needed = node -> !request.getNodeId().isEmpty()
        || home.map(Home::nodeId).orElse("").equals(node.getId());
    wanted.stream().filter(needed).flatMap(node -> VolumeNodes.skipReason(node).stream()).findFirst().ifPresent(node -> {
      throw Refusal.failedPrecondition("volume " + name + " cannot be deleted on " + node.getNodeName() + ": " + node.getReason()
          + ". Run \"docker volume rm\" there; \"swarmctl volume forget\" removes the home");
    });
    return wanted.stream().filter(node -> VolumeNodes.skipReason(node).isEmpty()).toList();
  }

  private static boolean hasRejoined(Home home, Node node, StoreView view) {
    return home.nodeName().equals(NodeName.of(node)) && view.get(Table.NODE, home.nodeId()).map(NodeFitness::down).orElse(true);
  }

  /** The names of the nodes that had the volume. */
  private static List<String> cleared(List<Node> asked, Map<String, NodeVolumes> responses) {
    List<String> errors = asked.stream().filter(node -> !responses.get(node.getId()).getError().isEmpty())
        .map(node -> NodeName.of(node) + ": " + responses.get(node.getId()).getError()).toList();
    if (!errors.isEmpty()) {
      throw Refusal.failedPrecondition("the volume may still exist on " + String.join("; ", errors));
    }
    return asked.stream().filter(node -> responses.get(node.getId()).getVolumesCount() > 0).map(NodeName::of).toList();
  }

  private static RemoveLocalVolumeResponse removed(Transaction tx, String name, boolean whole, List<String> nodeNames) {
    boolean hasHome = HomeRecords.read(tx, name).isPresent();
    List<Home> ofReplicas = Homes.all(tx).stream().filter(other -> whole && !other.name().equals(name)
        && other.localName().equals(name) && Homes.usesOf(other, tx).isEmpty()).toList();
    ofReplicas.forEach(other -> tx.delete(Table.RESOURCE, other.id()));
    if (!hasHome && nodeNames.isEmpty() && ofReplicas.isEmpty()) {
      throw Refusal.notFound("volume", name);
    }
    if (!hasHome) {
      // The audit log has only calls that write.
      HomeRecords.put(tx, Home.undecided(name));
    }
    // A deploy may have come meanwhile, and relies on the home.
    boolean removesHome = !hasHome || whole && new VolumeUses(tx).services(name).isEmpty();
    tx.get(Table.RESOURCE, Home.id(name)).ifPresent(stored -> {
      if (removesHome) {
        tx.delete(Table.RESOURCE, stored.getId());
      } else {
        tx.update(Table.RESOURCE, stored);
      }
    });
    return RemoveLocalVolumeResponse.newBuilder().addAllNodeNames(nodeNames).build();
  }
}
