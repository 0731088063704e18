package io.swarmd.scheduler.waiting;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CapacityGrpc;
import io.swarmd.api.v1.ListNodeCapacitiesRequest;
import io.swarmd.api.v1.ListNodeCapacitiesResponse;
import io.swarmd.api.v1.NodeCapacity;
import io.swarmd.api.v1.NodeRefusal;
import io.swarmd.model.access.Rights;
import io.swarmd.model.resource.Available;
import io.swarmd.model.task.TaskStates;
import io.swarmd.scheduler.Standing;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.host.Charge;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.placement.GroupKey;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.store.Index;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Reports the free resources of nodes, and the waiting tasks that each refuses (scheduling sheet, 1.7). */
public final class CapacityService extends CapacityGrpc.CapacityImplBase {

  /** Kinds of waiting tasks that are checked on every node; those with the most tasks. */
  private static final int MAX_KINDS = 100;

  /**
   * Waiting tasks that are alike.
   *
   * @param node the only one they may run on; empty for any
   */
  private record Kind(GroupKey key, String node) {}

  private record WaitingKind(Filters filters, int tasks) {}

  private final ConsistentReads reads;

  public CapacityService(Store store, Executor workers) {
    this.reads = new ConsistentReads(store, workers);
  }

  @Override
  public void listNodeCapacities(
      ListNodeCapacitiesRequest request, StreamObserver<ListNodeCapacitiesResponse> observer) {
    reads.respond(observer, (view, rights) -> {
      ListNodeCapacitiesResponse.Builder answer =
          ListNodeCapacitiesResponse.newBuilder().addAllNodes(capacities(view, nodes(view, request)));
      if (!rights.seesAll()) {
        // Refusals are about the tasks of all teams.
        answer.getNodesBuilderList().forEach(node -> node.clearRefusals().setTasks(ownTasks(node.getNodeId(), rights, view)));
      }
      return answer.build();
    });
  }

  private static int ownTasks(String nodeId, Rights member, StoreView view) {
    return (int) view.find(Index.TASK_BY_NODE, nodeId).stream().filter(task -> Standing.of(task) == Standing.PLACED
        && TaskStates.desired(task) <= TaskState.COMPLETE_VALUE
        && Teams.of(task, view).filter(member.teams()::contains).isPresent()).count();
  }

  private static Collection<Node> nodes(StoreView view, ListNodeCapacitiesRequest request) {
    return request.getNodeIdsCount() == 0 ? view.all(Table.NODE)
        : request.getNodeIdsList().stream().distinct().map(id -> view.get(Table.NODE, id)).flatMap(Optional::stream)
            .toList();
  }

  /** The nodes with their tasks, as the scheduler knows them. */
  static Hosts hosts(StoreView view, Collection<Node> nodes) {
    Hosts hosts = new Hosts();
    for (Node node : nodes) {
      hosts.describe(node);
      view.find(Index.TASK_BY_NODE, node.getId()).stream().filter(task -> Standing.of(task) == Standing.PLACED)
          .forEach(task -> hosts.charge(node.getId(), Charge.of(task, false)));
    }
    return hosts;
  }

  /** Sorted by node id. */
  static List<NodeCapacity> capacities(StoreView view, Collection<Node> nodes) {
    Map<Kind, List<Task>> tasks = waiting(view);
    Hosts hosts = hosts(view, tasks.isEmpty() ? nodes : view.all(Table.NODE));
    Map<String, List<WaitingKind>> waiting = byNode(tasks, Volumes.of(view, hosts), view);
    return nodes.stream().map(Node::getId).sorted().flatMap(id -> hosts.find(id).stream())
        .map(host -> capacity(host, waiting)).toList();
  }

  private static NodeCapacity capacity(Host host, Map<String, List<WaitingKind>> waiting) {
    Available left = host.available();
    return NodeCapacity.newBuilder().setNodeId(host.id()).setTasks(host.active())
        .setTotal(host.node().getDescription().getResources())
        .setLeft(Resources.newBuilder().setNanoCpus(left.nanoCpus()).setMemoryBytes(left.memoryBytes())
            .addAllGeneric(left.generic()))
        .addAllRefusals(refusals(host, waiting)).build();
  }

  private static List<NodeRefusal> refusals(Host host, Map<String, List<WaitingKind>> waiting) {
    Map<String, Integer> refused = new TreeMap<>();
    for (String node : List.of("", host.id())) {
      for (WaitingKind kind : waiting.getOrDefault(node, List.of())) {
        int filter = kind.filters.firstFailed(host);
        if (filter >= 0) {
          refused.merge(kind.filters.explain(kind.filters.reason(filter, host), 1), kind.tasks, Integer::sum);
        }
      }
    }
    return refused.entrySet().stream().sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
        .map(entry -> NodeRefusal.newBuilder().setReason(entry.getKey()).setTasks(entry.getValue()).build()).toList();
  }

  private static Map<Kind, List<Task>> waiting(StoreView view) {
    return view.all(Table.TASK).stream().filter(task -> switch (Standing.of(task)) {
      case WAITING, PRESET -> true;
      default -> false;
    }).collect(Collectors.groupingBy(task -> new Kind(GroupKey.of(task), task.getNodeId())));
  }

  /** By the only node that the tasks may run on; the key is empty for any node. */
  private static Map<String, List<WaitingKind>> byNode(Map<Kind, List<Task>> waiting, Volumes volumes, StoreView view) {
    Map<String, List<WaitingKind>> byNode = new HashMap<>();
    waiting.forEach((kind, tasks) -> byNode.computeIfAbsent(kind.node, node -> new ArrayList<>())
        .add(new WaitingKind(Filters.of(tasks.getFirst(), volumes, Teams.of(tasks.getFirst(), view)), tasks.size())));
    byNode.computeIfPresent("", (any, all) ->
        all.stream().sorted(Comparator.comparingInt(WaitingKind::tasks).reversed()).limit(MAX_KINDS).toList());
    return byNode;
  }
}
