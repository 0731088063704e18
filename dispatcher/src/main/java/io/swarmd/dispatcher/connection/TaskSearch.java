package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds a task by the names that users may give it (docs/reference/dispatch/connections.md, 12.1). */
record TaskSearch(StoreView view) {

  /** Shorter prefixes of a container id would often match a container that the user does not mean. */
  private static final int MIN_PREFIX_LENGTH = 6;
  private static final int MAX_SHOWN = 5;

  /**
   * Finds a task by its id, name or container.
   *
   * @throws StatusRuntimeException if none or several match
   */
  Task find(String reference) {
    List<Task> named = named(reference);
    return only(reference, named.isEmpty() ? byContainerName(reference) : named);
  }

  /**
   * Like {@link #find}, but also finds the running task of a slot, such as {@code web.2}, and the only running task of a service.
   */
  Task findIncludingSlots(String reference) {
    List<Task> named = named(reference);
    List<Task> found = named.isEmpty() ? bySlot(reference) : named;
    return only(reference, found.isEmpty() ? byContainerName(reference) : found);
  }

  /** One task for each service with this {@code container_name}: the one that runs, or else the last that did. */
  private List<Task> byContainerName(String name) {
    return view.all(Table.SERVICE).stream()
        .filter(service -> ServiceOption.CONTAINER_NAME.value(service.getSpec().getAnnotations()).equals(Optional.of(name)))
        .flatMap(service -> view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
            .filter(task -> !container(task).isEmpty() && TaskRole.of(service, task).getsTraffic())
            .max(Comparator.comparing(TaskStates::onAgent).thenComparing(TaskTime.FIRST_MADE_FIRST)).stream()).toList();
  }

  private List<Task> named(String reference) {
    List<Task> byId = view.get(Table.TASK, reference).stream().toList();
    if (!byId.isEmpty()) {
      return byId;
    }
    List<Task> byName = view.byName(Table.TASK, reference).stream()
        .filter(task -> TaskName.of(task).equals(reference)).toList();
    return byName.isEmpty() && reference.length() >= MIN_PREFIX_LENGTH
        ? view.all(Table.TASK).stream().filter(task -> container(task).startsWith(reference)).toList() : byName;
  }

  private static String container(Task task) {
    return task.getStatus().getContainer().getContainerId();
  }

  private List<Task> bySlot(String reference) {
    List<Task> ofService = running(reference);
    int dot = reference.lastIndexOf('.');
    if (!ofService.isEmpty() || dot <= 0) {
      return ofService;
    }
    String service = reference.substring(0, dot);
    String place = reference.substring(dot + 1);
    List<Task> tasks = running(service);
    List<Task> inSlot = tasks.stream().filter(task -> isAt(task, place)).toList();
    if (inSlot.isEmpty() && view.byName(Table.SERVICE, service).stream().anyMatch(TaskSearch::hasSetsOfDeploys)) {
      return IntStream.range(0, tasks.size()).filter(at -> Integer.toString(at + 1).equals(place)).mapToObj(tasks::get).toList();
    }
    return inSlot;
  }

  /** Nobody has asked for the second set that a deploy starts in other slots, so "web" and "web.1" must keep working. */
  private static boolean hasSetsOfDeploys(Service service) {
    return service.getRollout().getLastSet() != 0 && RolloutPolicy.of(service.getSpec()).isEmpty();
  }

  private List<Task> running(String name) {
    return view.byName(Table.SERVICE, name).stream().flatMap(service -> view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
            .filter(task -> !hasSetsOfDeploys(service) || TaskRole.of(service, task).getsTraffic()))
        .filter(task -> TaskStates.onAgent(task) && TaskStates.wanted(task)).sorted(Comparator.comparingLong(Task::getSlot))
        .toList();
  }

  /** Whether a task has this slot. For tasks of global services, the node replaces the slot. */
  private boolean isAt(Task task, String place) {
    return task.getSlot() != 0 ? Long.toUnsignedString(task.getSlot()).equals(place)
        : task.getNodeId().equals(place) || view.get(Table.NODE, task.getNodeId()).map(Node::getDescription)
            .filter(node -> node.getHostname().equals(place)).isPresent();
  }

  private static Task only(String reference, List<Task> found) {
    if (found.isEmpty()) {
      throw Status.NOT_FOUND.withDescription("task " + reference + " not found").asRuntimeException();
    }
    if (found.size() > 1) {
      throw Status.INVALID_ARGUMENT.withDescription(reference + " matches " + found.size() + " tasks: name one, such as "
          + found.stream().limit(MAX_SHOWN).map(TaskName::of).collect(Collectors.joining(", "))).asRuntimeException();
    }
    return found.getFirst();
  }
}
