package io.swarmd.store.data;

import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.oneoff.OneOff;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the node of a placement group (docs/reference/orchestration/groups.md). It follows from the homes and tasks of the
 * members, so no record can contradict them. Pure.
 */
public final class GroupNodes {

  private final String key;
  private final StoreView view;
  private final List<Service> members;

  /** @param key as in {@link PlacementGroup#key} */
  public GroupNodes(String key, StoreView view) {
    this.key = key;
    this.view = view;
    // A one-off command follows its group, and never moves it.
    this.members = view.find(Index.SERVICE_BY_GROUP, key).stream().filter(service -> !OneOff.is(service.getSpec())).toList();
  }

  public boolean hasMember(String name) {
    return members.stream().anyMatch(member -> member.getSpec().getAnnotations().getName().equals(name));
  }

  /** The id of the node, which may be down or removed if it is a home. Empty if the next task chooses it. */
  public Optional<String> current() {
    return home().map(this::nodeAfterMove).or(this::ofTasks);
  }

  /** The home that pins the group. */
  public Optional<Home> home() {
    return members.stream().flatMap(this::homes).filter(home -> !home.isForgotten()).findFirst();
  }

  private Stream<Home> homes(Service member) {
    return Homes.usesOf(member, view).stream().map(Homes.Use::home);
  }

  private String nodeAfterMove(Home home) {
    return !home.movesTo().isEmpty() && NodeFitness.losesTasks(node(home.nodeId())) ? home.movesTo() : home.nodeId();
  }

  /** The newest task shows the latest decision. An older one may have returned with a lost node. */
  private Optional<String> ofTasks() {
    List<Task> tasks = placedTasks().filter(task -> isInGroup(task) || hasLocalData(task))
        .sorted(TaskTime.FIRST_MADE_FIRST.reversed()).toList();
    Predicate<Node> suitsAll = suitsAll();
    return tasks.stream().filter(this::hasLocalData).findFirst()
        .or(() -> tasks.stream().filter(task -> !isReplaceable(task)).findFirst())
        .or(() -> tasks.stream().filter(task -> node(task.getNodeId()).filter(suitsAll).isPresent()).findFirst())
        .or(() -> tasks.stream().findFirst()
            .filter(_ -> view.all(Table.NODE).stream().filter(NodeFitness::takesTasks).noneMatch(suitsAll)))
        .map(Task::getNodeId);
  }

  /** The best node for a group that has none. Empty if no node can run all members. */
  public Optional<Node> choose(Predicate<Node> allowed) {
    return new HomeChoice(view).of(members.stream().map(Service::getSpec).toList(), allowed);
  }

  public boolean hasTasksOutside(String nodeId) {
    return placedTasks().anyMatch(task -> !task.getNodeId().equals(nodeId));
  }

  /** The tasks on other nodes that can move to this one without loss. */
  public List<Task> tasksToMove(Node target) {
    return placedTasks().filter(task -> isInGroup(task) && !task.getNodeId().equals(target.getId()))
        .filter(task -> isReplaceable(task) && !hasLocalData(task) && canRun(serviceOf(task)).test(target)).toList();
  }

  private Stream<Task> placedTasks() {
    return members.stream().flatMap(member -> view.find(Index.TASK_BY_SERVICE, member.getId()).stream())
        .filter(task -> TaskStates.onAgent(task) && TaskStates.wanted(task) && !NodeFitness.losesTasks(node(task.getNodeId())));
  }

  /** Tasks from before their service joined are left to its update. */
  private boolean isInGroup(Task task) {
    return PlacementGroup.key(task).filter(key::equals).isPresent();
  }

  private static boolean isReplaceable(Task task) {
    return !task.hasJobIteration() && RestartRule.of(task.getSpec()).condition() != RestartCondition.NONE;
  }

  /** Includes data without a home, such as that of several replicas. */
  private boolean hasLocalData(Task task) {
    ServiceSpec spec = serviceOf(task).getSpec();
    return Sticky.isOn(spec) || !Homes.of(task, view).isEmpty() || task.getSpec().getContainer().getMountsList().stream()
        .anyMatch(mount -> !mount.getReadonly() && VolumeNames.followsHome(mount, spec)
            && !(mount.getType() == Mount.Type.BIND && HostPaths.isSystem(mount.getSource())));
  }

  private Predicate<Node> suitsAll() {
    return members.stream().map(this::canRun).reduce(_ -> true, Predicate::and);
  }

  private Predicate<Node> canRun(Service service) {
    return NodeRules.canRun(service, Teams.of(service, view));
  }

  private Service serviceOf(Task task) {
    return view.get(Table.SERVICE, task.getServiceId()).orElseThrow();
  }

  private Optional<Node> node(String id) {
    return view.get(Table.NODE, id);
  }

  /** The group of a changed service or task. */
  public static Optional<String> keyOf(Change<?> change) {
    return switch (change.object()) {
      case Service service -> PlacementGroup.key(service.getSpec().getAnnotations())
          .or(() -> change instanceof Change.Updated<?> updated && updated.old() instanceof Service old
              ? PlacementGroup.key(old.getSpec().getAnnotations()) : Optional.empty());
      case Task task -> PlacementGroup.key(task);
      default -> Optional.empty();
    };
  }

  /** Whether a node or a home has changed, which may concern any group. */
  public static boolean mayMoveAny(Change<?> change) {
    return change.object() instanceof Node
        || (change.object() instanceof Resource resource && resource.getKind().equals(Home.KIND));
  }
}
