package io.swarmd.leader.data;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the data that has no home, although its service could move to another node. Docker's clients create no homes. Such data
 * is no problem yet, so it does not change the exit code of {@code swarmctl status}. Pure.
 */
final class UnpinnedData {

  private UnpinnedData() {}

  static Stream<ObjectStatus> statuses(StoreView all, StoreView visible) {
    Map<String, Set<String>> nodeIdsByName = new TreeMap<>();
    for (Service service : all.all(Table.SERVICE)) {
      ServiceSpec spec = service.getSpec();
      if (spec.getTask().getContainer().getMountsCount() == 0 || visible.get(Table.SERVICE, service.getId()).isEmpty()
          || !mayChangeNode(spec, all)) {
        continue;
      }
      for (Task task : all.find(Index.TASK_BY_SERVICE, service.getId())) {
        if (TaskStates.wanted(task) && TaskStates.onAgent(task)) {
          withoutHome(task, spec, all)
              .forEach(name -> nodeIdsByName.computeIfAbsent(name, _ -> new HashSet<>()).add(task.getNodeId()));
        }
      }
    }
    // Where several nodes have their own data under one name, no home would be right.
    return nodeIdsByName.entrySet().stream().filter(data -> data.getValue().size() == 1)
        .map(data -> status(data.getKey(), data.getValue().iterator().next(), visible));
  }

  private static boolean mayChangeNode(ServiceSpec spec, StoreView view) {
    List<Constraint> constraints = Constraint.parseOrNone(spec.getTask().getPlacement().getConstraintsList());
    return !Sticky.isOn(spec) && !ServiceMode.of(spec).job()
        && view.all(Table.NODE).stream().filter(node -> Constraint.allMatch(constraints, node)).limit(2).count() > 1;
  }

  private static Stream<String> withoutHome(Task task, ServiceSpec spec, StoreView view) {
    return spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> VolumeNames.holdsData(mount, spec) && VolumeNames.followsHome(mount, spec))
        .flatMap(mount -> VolumeNames.mounted(mount, spec.getAnnotations(), task.getSlot()).stream())
        .filter(name -> Homes.named(name, view).isEmpty());
  }

  private static ObjectStatus status(String name, String nodeId, StoreView visible) {
    String node = NodeName.of(visible.get(Table.NODE, nodeId), nodeId);
    return LocalVolumeStatuses.named(name,
        StateName.NOT_PINNED.with(Level.OK, "if " + node + " fails, its tasks start on another node without this data")
            .setNextStep(NextStep.PIN_DATA.text(name, node)), visible);
  }
}
