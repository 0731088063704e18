package io.swarmd.scheduler.waiting;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.RefusingNode;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.WaitingReason;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.access.QuotaUse;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.scheduler.Predecessor;
import io.swarmd.scheduler.Standing;
import io.swarmd.scheduler.StartFirst;
import io.swarmd.scheduler.data.Destination;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.Filters.Reason;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.host.Hosts;
import io.swarmd.scheduler.placement.GroupKey;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.data.Homes;
import io.swarmd.store.data.MissingHome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Explains why tasks are pending in one state of the store. Identical tasks share an explanation. Not thread-safe. */
final class WaitingReasons {

  private record CacheKey(GroupKey key, String nodeId) {}

  private static final WaitingTask ABOUT_TO_BE_PLACED =
      WaitingTask.newBuilder().setText("a suitable node was found; the task is about to be scheduled").build();

  private final StoreView view;
  private Map<String, QuotaUse> uses = Map.of();
  private final Map<CacheKey, WaitingTask> known = new HashMap<>();
  private Optional<Hosts> hosts = Optional.empty();
  private Optional<Volumes> volumes = Optional.empty();

  WaitingReasons(StoreView view) {
    this.view = view;
  }

  /** Empty for tasks that do not wait for a node, or for other services. */
  Optional<WaitingTask> of(Task task) {
    if (TaskStates.desired(task) > TaskState.COMPLETE_VALUE) {
      return Optional.empty();
    }
    if (TaskStates.observed(task) < TaskState.PENDING_VALUE) {
      return Optional.of(unallocated(task));
    }
    if (task.getWaitsForOthers()) {
      return Optional.of(WaitingTask.newBuilder().setTaskId(task.getId()).setText(task.getStatus().getErr()).build());
    }
    return switch (Standing.of(task)) {
      case WAITING, PRESET -> Optional.of(withData(task).orElseGet(() -> unplaced(task)).toBuilder()
          .setTaskId(task.getId()).build());
      default -> Optional.empty();
    };
  }

  private static WaitingTask unallocated(Task task) {
    String error = task.getStatus().getErr();
    return WaitingTask.newBuilder().setTaskId(task.getId())
        .setText("its networks and ports are not allocated yet" + (error.isEmpty() ? "" : ": " + error)).build();
  }

  /** Empty for tasks that have neither data nor a placement group. */
  private Optional<WaitingTask> withData(Task task) {
    List<Home> homes = Homes.of(task, view);
    if (!task.getNodeId().isEmpty()
        || (homes.isEmpty() && PlacementGroup.key(task).isEmpty() && MissingHome.of(task, view).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(switch (Destination.of(task, view)) {
      case Destination.Anywhere _ -> unplaced(Destination.mode(task, view).in(task));
      case Destination.Unknown _ -> WaitingTask.newBuilder().setText("waits while the nodes are searched for its data").build();
      case Destination.Absent absent -> withoutItsNode(absent.error().text(), homes);
      case Destination.At home -> home.rejectionReason(task, hosts().find(home.nodeId()).orElseThrow(), volumes(),
          Teams.of(task, view)).map(error -> withoutItsNode(error.text(), homes)).orElseGet(() -> withNode(task));
      case Destination.Occupied old -> WaitingTask.newBuilder().setText("waits for task " + old.taskId() + " to stop on "
          + NodeName.of(view.get(Table.NODE, old.nodeId()), old.nodeId()) + ", as both would write the same data").build();
    });
  }

  private static WaitingTask withoutItsNode(String error, List<Home> homes) {
    if (homes.isEmpty()) {
      return WaitingTask.newBuilder().setText(error).build();
    }
    return WaitingTask.newBuilder().setText(error).setHint(homes.getFirst().hasFiles()
        ? "swarmctl volume ls shows which nodes have the volume; volume home chooses one, and volume forget lets it start empty"
        : "swarmctl service forget starts a slot on another node, without its data; service home chooses the node").build();
  }

  private WaitingTask unplaced(Task task) {
    CacheKey alike = new CacheKey(GroupKey.of(task), task.getNodeId());
    WaitingTask explained = known.get(alike);
    if (explained == null) {
      explained = task.getNodeId().isEmpty() ? ofAnyNode(task) : ofItsNode(task);
      known.put(alike, explained);
    }
    return explained.equals(ABOUT_TO_BE_PLACED) ? withNode(task) : explained;
  }

  private WaitingTask ofAnyNode(Task task) {
    Rejections rejections = Rejections.of(task, hosts().all().stream().filter(Host::present).toList(), volumes(),
        Teams.of(task, view));
    if (rejections.fitting() > 0) {
      return ABOUT_TO_BE_PLACED;
    }
    return explained(rejections.withRequirements().apply(Filters.noSuitableNode(rejections.text())), task, rejections);
  }

  /** The task of a global service, or an attachment to a network. */
  private WaitingTask ofItsNode(Task task) {
    Optional<Host> host = hosts().find(task.getNodeId()).filter(Host::present);
    if (host.isEmpty()) {
      return WaitingTask.newBuilder().setText("its node " + task.getNodeId() + " is not in the cluster").build();
    }
    Rejections rejections = Rejections.of(task, List.of(host.get()), volumes(), Teams.of(task, view));
    return rejections.fitting() > 0 ? ABOUT_TO_BE_PLACED : explained(rejections.withRequirements().apply(rejections.text()), task,
        rejections);
  }

  /** A node suits, so only the quota of the task's team may keep it waiting. */
  private WaitingTask withNode(Task task) {
    Optional<Predecessor> predecessor = Predecessor.of(task, view);
    if (predecessor.isPresent()) {
      return WaitingTask.newBuilder().setText(predecessor.get().reason()).build();
    }
    return Teams.of(task, view).filter(QuotaUse::isLimited).flatMap(team -> {
      if (uses.isEmpty()) {
        uses = Teams.usageByTeam(view);
      }
      Slot slot = Slot.of(task);
      List<QuotaUse> others = view.find(Index.TASK_BY_SLOT, Index.slotKey(slot))
          .stream().filter(other -> Teams.counts(other, view)).map(other -> QuotaUse.of(other.getSpec())).toList();
      return uses.get(team.getName()).rejection(team, QuotaUse.of(task.getSpec()).addedTo(others));
    }).map(why -> WaitingTask.newBuilder().setText(why)
        .setHint("it starts when other tasks of the team end, or an admin raises the quota").build()).orElse(ABOUT_TO_BE_PLACED);
  }

  private WaitingTask explained(String text, Task task, Rejections rejections) {
    return WaitingTask.newBuilder().setText(text).addAllReasons(rejections.reasons())
        .setHint(StartFirst.advice(task, view)).build();
  }

  private Hosts hosts() {
    if (hosts.isEmpty()) {
      hosts = Optional.of(CapacityService.hosts(view, view.all(Table.NODE)));
    }
    return hosts.get();
  }

  private Volumes volumes() {
    if (volumes.isEmpty()) {
      volumes = Optional.of(Volumes.of(view, hosts()));
    }
    return volumes.get();
  }

  /**
   * The hosts that reject a task, grouped by the first rule each fails, most frequent first (docs/reference/scheduling/nodes.md,
   * 2.1).
   *
   * @param text each reason with the names of its nodes
   * @param fitting how many hosts would accept it
   * @param withRequirements prefixes a text with the task's requirements
   */
  record Rejections(List<WaitingReason> reasons, String text, int fitting, UnaryOperator<String> withRequirements) {

    /** Nodes listed for a reason; all are counted. */
    private static final int MAX_LISTED = 100;
    /** Nodes named in the text of a reason. */
    private static final int MAX_NAMED = 10;

    static Rejections of(Task task, Collection<Host> hosts, Volumes volumes, Optional<Team> team) {
      Filters filters = Filters.of(task, volumes, team);
      Map<Reason, List<Host>> rejected = new HashMap<>();
      int fitting = 0;
      for (Host host : hosts) {
        int filter = filters.firstFailed(host);
        if (filter < 0) {
          fitting++;
        } else {
          rejected.computeIfAbsent(filters.reason(filter, host), key -> new ArrayList<>()).add(host);
        }
      }
      List<WaitingReason> reasons = new ArrayList<>();
      List<String> texts = new ArrayList<>();
      List<Map.Entry<Reason, List<Host>>> sorted = rejected.entrySet().stream()
          .sorted(Comparator.comparingInt((Map.Entry<Reason, List<Host>> entry) -> entry.getValue().size()).reversed()
              .thenComparing(Map.Entry::getKey)).toList();
      sorted.forEach(entry -> {
        WaitingReason reason = reason(filters, entry.getKey(), entry.getValue());
        reasons.add(reason);
        String names = names(reason);
        texts.add(reason.getReason() + (entry.getKey().cause().isEmpty() ? ": " + names : " (" + names + ")"));
      });
      return new Rejections(reasons, String.join("; ", texts), fitting,
          text -> filters.withAsked(sorted.stream().map(Map.Entry::getKey), text));
    }

    private static WaitingReason reason(Filters filters, Reason reason, List<Host> rejected) {
      return WaitingReason.newBuilder().setReason(filters.explain(reason, rejected.size())).setNodeCount(rejected.size())
          .addAllNodes(rejected.stream().sorted(Comparator.comparing(host -> nameOf(host.node()))).limit(MAX_LISTED)
              .map(host -> RefusingNode.newBuilder().setNodeId(host.id()).setName(nameOf(host.node()))
                  .setDetail(filters.detail(reason.filter(), host)).build()).toList())
          .build();
    }

    private static String names(WaitingReason reason) {
      String named = reason.getNodesList().stream().limit(MAX_NAMED).map(RefusingNode::getName)
          .collect(Collectors.joining(", "));
      int more = reason.getNodeCount() - MAX_NAMED;
      return more > 0 ? named + " and " + more + " more" : named;
    }

    private static String nameOf(Node node) {
      String given = node.getSpec().getAnnotations().getName();
      String host = node.getDescription().getHostname();
      return !given.isEmpty() ? given : !host.isEmpty() ? host : node.getId();
    }
  }
}
