package io.swarmd.scheduler.sticky;

import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.v1.Team;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.sticky.SlotHome;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.model.task.TaskStates;
import io.swarmd.scheduler.filter.Filters;
import io.swarmd.scheduler.filter.ReadyFilter;
import io.swarmd.scheduler.host.Host;
import io.swarmd.scheduler.volume.Volumes;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.Optional;

/** The node, if any, where a sticky slot's task may be placed now. Pure, and looks up by key only. */
public sealed interface Destination {

  /** The node whose changes may change this; empty if there is none. */
  String nodeId();

  /** To any node, as the slot has no data. */
  record Anywhere() implements Destination {
    @Override
    public String nodeId() {
      return "";
    }
  }

  /** To the node that has the data, if it fits there. */
  record Home(SlotHome home) implements Destination {
    @Override
    public String nodeId() {
      return home.nodeId();
    }

    /** The task's error; empty if it fits. */
    public Optional<String> refusal(Task task, Host host, Volumes volumes, Optional<Team> team) {
      // Its own node need not be able to copy.
      Filters filters = Filters.of(Sticky.STAY.in(task), volumes, team);
      int failed = filters.firstFailed(host);
      if (failed < 0) {
        return Optional.empty();
      }
      String detail = filters.detail(failed, host);
      String why = !ReadyFilter.ready(host.node()) ? unready(host.node())
          : filters.explain(filters.reason(failed, host), 1).replace(" on 1 node", "")
              + (detail.isEmpty() || !filters.reason(failed, host).cause().isEmpty() ? "" : " (" + detail + ")");
      return Optional.of(waitsFor(NodeName.of(host.node()), why));
    }

    private static String unready(Node node) {
      return NodeFitness.paused(node) ? "it is paused" : "it is not connected";
    }
  }

  /** To another node than the drained one that has the data. */
  record Away(SlotHome home) implements Destination {
    @Override
    public String nodeId() {
      return home.nodeId();
    }
  }

  /** Nowhere, as the node that has the data is not to be had. */
  record Absent(String nodeId, String error) implements Destination {}

  /** Nowhere, until another task of the slot has stopped on this node. */
  record Occupied(String nodeId, String taskId) implements Destination {}

  static Sticky mode(Task task, StoreView view) {
    return view.get(Table.SERVICE, task.getServiceId()).map(service -> Sticky.of(service.getSpec())).orElse(Sticky.OFF);
  }

  /** @param task one without a node */
  static Destination of(Task task, Sticky mode, StoreView view) {
    Collection<Task> slot = view.find(Index.TASK_BY_SLOT, Index.slotKey(task.getServiceId(), task.getSlot(), ""));
    Destination free = SlotHome.present(view.get(Table.RESOURCE, SlotHome.id(task.getServiceId(), task.getSlot())), slot,
        id -> view.get(Table.NODE, id)).filter(home -> !home.isForgotten())
        .map(home -> from(home, view.get(Table.NODE, home.nodeId()), mode)).orElseGet(Anywhere::new);
    return free instanceof Absent ? free : slot.stream().filter(other -> mayRun(other, view)).findFirst()
        .<Destination>map(other -> new Occupied(other.getNodeId(), other.getId())).orElse(free);
  }

  private static Destination from(SlotHome home, Optional<Node> found, Sticky mode) {
    if (found.isEmpty()) {
      return new Absent(home.nodeId(), waitsFor(home.nodeName(), "it was removed from the swarm"));
    }
    Node node = found.get();
    if (!NodeFitness.losesTasks(found)) {
      return new Home(home);
    }
    if (!NodeFitness.down(node) && mode == Sticky.MOVE && Sticky.copies(node)) {
      return new Away(home);
    }
    return new Absent(home.nodeId(), waitsFor(NodeName.of(node), NodeFitness.down(node) ? "it is down"
        : mode == Sticky.MOVE ? "it is drained, and has no swarmd that could send the data" : "it is drained"));
  }

  /** What is to stop on a lost node has no data that counts, unless that node is the home. Then the slot waits for it anyway. */
  private static boolean mayRun(Task task, StoreView view) {
    return TaskStates.onAgent(task) && (TaskStates.wanted(task)
        || view.get(Table.NODE, task.getNodeId()).filter(node -> !NodeFitness.down(node)).isPresent());
  }

  /** The node comes early, as the docker command line shows 30 characters. */
  private static String waitsFor(String node, String why) {
    return "waits for " + node + ", which has its data: " + why;
  }
}
