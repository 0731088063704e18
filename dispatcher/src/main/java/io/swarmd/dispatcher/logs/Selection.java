package io.swarmd.dispatcher.logs;

import io.swarmd.api.LogSelector;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.Task;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The tasks whose output a reader selects: the named tasks, all tasks of the named services, and all tasks on the named nodes
 * (dispatch sheet, 7 and 7.1). Pure.
 *
 * @param past whether tasks are also selected by names, which any node may know
 */
record Selection(Set<String> services, Set<String> tasks, Set<String> nodes, boolean follow, boolean past) {

  /**
   * The nodes that have the output.
   *
   * @param unscheduled selected tasks that may run later but have no node yet
   */
  record Targets(Set<String> nodes, Set<String> unscheduled) {}

  /** @throws Refusal if nothing is selected */
  static Selection of(SubscribeLogsRequest request) {
    boolean past = request.getPast().getServiceNamesCount() + request.getPast().getStacksCount() > 0;
    if (!request.hasSelector() && !past) {
      throw new Refusal(Refusal.Reason.INVALID_REQUEST, "log selector must be provided");
    }
    LogSelector wanted = request.getSelector();
    Selection selection = new Selection(new LinkedHashSet<>(wanted.getServiceIdsList()),
        new LinkedHashSet<>(wanted.getTaskIdsList()), new LinkedHashSet<>(wanted.getNodeIdsList()),
        request.getOptions().getFollow(), past);
    if (selection.services.isEmpty() && selection.tasks.isEmpty() && selection.nodes.isEmpty() && !past) {
      throw new Refusal(Refusal.Reason.INVALID_REQUEST, "log selector must not be empty");
    }
    return selection;
  }

  Targets targets(StoreView view) {
    Targets targets = new Targets(new LinkedHashSet<>(nodes), new LinkedHashSet<>());
    tasks.forEach(id -> view.get(Table.TASK, id).ifPresent(task -> add(task, view, targets)));
    services.stream().flatMap(id -> view.find(Index.TASK_BY_SERVICE, id).stream())
        .filter(task -> follow || TaskStates.mayHaveOutput(task))
        .forEach(task -> add(task, view, targets));
    if (past) {
      view.all(Table.NODE).stream().filter(Selection::savesLogs).map(Node::getId).sorted().forEach(targets.nodes::add);
    }
    return targets;
  }

  /**
   * Adds a task's node. A task that ended before it had a node never wrote anything, and the output on a removed node is lost.
   */
  private static void add(Task task, StoreView view, Targets targets) {
    if (task.getNodeId().isEmpty()) {
      if (!TaskStates.terminal(task)) {
        targets.unscheduled.add(task.getId());
      }
    } else if (view.get(Table.NODE, task.getNodeId()).isPresent()) {
      targets.nodes.add(task.getNodeId());
    }
  }

  private static boolean savesLogs(Node node) {
    return node.getDescription().getCanManage();
  }

  /** Whether a selected task may still write. A service can get new tasks; an ended task stays ended. */
  boolean mayWriteMore(StoreView view) {
    return nodes.stream().anyMatch(id -> view.get(Table.NODE, id).isPresent())
        || services.stream().anyMatch(id -> view.get(Table.SERVICE, id).isPresent())
        || tasks.stream().flatMap(id -> view.get(Table.TASK, id).stream()).anyMatch(Selection::lives)
        || services.stream().flatMap(id -> view.find(Index.TASK_BY_SERVICE, id).stream()).anyMatch(Selection::lives);
  }

  private static boolean lives(Task task) {
    return !TaskStates.terminal(task);
  }

  /** Whether a node can be expected to connect: it exists and is not down. */
  static boolean mayConnect(String nodeId, StoreView view) {
    return view.get(Table.NODE, nodeId).filter(Selection::isUp).isPresent();
  }

  static boolean isUp(Node node) {
    return node.getStatus().getState() != NodeStatus.State.DOWN;
  }

  /** The ids of all selected objects. */
  Stream<String> named() {
    return Stream.of(services, tasks, nodes).flatMap(Set::stream);
  }
}
