package io.swarmd.controlapi.status;

import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Relates the statuses of single objects to each other, and adds those of stacks. Pure. */
public final class StatusList {

  /** By kind and id. */
  private final Map<List<String>, ObjectStatus> statuses = new LinkedHashMap<>();

  private StatusList() {}

  /**
   * Returns the worst first. Problems with one cause are adjacent, and start with their root.
   *
   * @param found may have several for one object, such as a volume's location and its backups
   */
  public static List<ObjectStatus> of(Stream<ObjectStatus> found) {
    StatusList list = new StatusList();
    found.forEach(status -> list.statuses.merge(List.of(status.getKind(), status.getId()), status, StatusList::worse));
    list.ofKind(StatusRules.ROUTE).forEach(list::relateToService);
    list.statuses.values().stream().filter(status -> !status.getStack().isEmpty())
        .collect(Collectors.groupingBy(ObjectStatus::getStack)).forEach((name, parts) -> list.put(stack(name, parts)));
    return list.grouped();
  }

  /** Merges two statuses of one object. At the same level, the first gives the state. */
  static ObjectStatus worse(ObjectStatus one, ObjectStatus other) {
    boolean otherIsWorse = other.getLevelValue() > one.getLevelValue();
    ObjectStatus.Builder shown = (otherIsWorse ? other : one).toBuilder();
    ObjectStatus lesser = otherIsWorse ? one : other;
    // The problems of a node are independent of each other.
    if (lesser.getKind().equals(StatusRules.NODE) && StatusRules.isProblem(lesser)) {
      shown.setReason(shown.getReason() + "; also: " + lesser.getReason())
          .setNextStep(shown.getNextStep() + "; also: " + lesser.getNextStep());
    }
    return shown.clearAlerts().addAllAlerts(one.getAlertsList()).addAllAlerts(other.getAlertsList()).build();
  }

  private List<ObjectStatus> ofKind(String kind) {
    return statuses.values().stream().filter(status -> status.getKind().equals(kind)).toList();
  }

  private void put(ObjectStatus.Builder status) {
    statuses.put(List.of(status.getKind(), status.getId()), status.build());
  }

  private void relateToService(ObjectStatus route) {
    ObjectStatus service = statuses.get(List.of(StatusRules.SERVICE, route.getServiceId()));
    if (service == null) {
      return;
    }
    boolean tasksFail =
        Stream.of(StateName.PORT_CLOSED, StateName.UNHEALTHY, StateName.DEGRADED).anyMatch(state -> state.isStateOf(route));
    if (StateName.NO_TASKS.isStateOf(route) && !StatusRules.isProblem(service)) {
      put(route.toBuilder().setLevel(service.getLevel() == Level.PROGRESS ? Level.PROGRESS : Level.IDLE).clearCause());
    } else if (tasksFail && service.getLevel() == Level.OK) {
      put(failingWith(route, service.toBuilder()));
    } else if (service.getLevel() == Level.CRITICAL && service.getAlertsCount() > 0 && !StatusRules.isProblem(route)) {
      // Between two crashes the route has a task, and no check has failed yet.
      put(route.toBuilder().mergeFrom(routeWithoutTasks(service.getName()).build()));
    }
  }

  private static ObjectStatus.Builder failingWith(ObjectStatus route, ObjectStatus.Builder service) {
    service.setState((route.getLevel() == Level.CRITICAL ? StateName.UNHEALTHY : StateName.DEGRADED).toString())
        .setLevel(route.getLevel()).setReason(route.getReason()).setNextStep(route.getNextStep());
    return route.hasSince() ? service.setSince(route.getSince()) : service.clearSince();
  }

  public static ObjectStatus.Builder routeWithoutTasks(String service) {
    return StateName.NO_TASKS.with(Level.CRITICAL, "service " + service + " has no working task")
        .setCause(StatusRules.causedByService(service)).setNextStep(NextStep.CHECK_SERVICE.text(service));
  }

  private static ObjectStatus.Builder stack(String name, List<ObjectStatus> parts) {
    List<ObjectStatus> services = parts.stream().filter(part -> part.getKind().equals(StatusRules.SERVICE)).toList();
    return stackState(parts, services).setKind(StatusRules.STACK).setId(name).setName(name).setStack(name)
        .setRunning(services.stream().mapToInt(ObjectStatus::getRunning).sum())
        .setDesired(services.stream().mapToInt(ObjectStatus::getDesired).sum());
  }

  private static ObjectStatus.Builder stackState(List<ObjectStatus> parts, List<ObjectStatus> services) {
    ObjectStatus worst = Collections.min(parts, StatusRules.WORST_FIRST);
    boolean runs = services.stream().anyMatch(StateName.RUNNING::isStateOf);
    ObjectStatus.Builder status = ObjectStatus.newBuilder().setLevel(worst.getLevel()).setState(worst.getState());
    if (worst.getLevelValue() <= Level.OK_VALUE) {
      return runs ? StateName.RUNNING.with(Level.OK, "") : status;
    }
    if (StatusRules.isProblem(worst) && runs && !StateName.AWAITING_PROMOTION.isStateOf(worst)) {
      // A failed deploy is the worst only if all services work.
      status.setState((worst.getKind().equals(StatusRules.DEPLOY) ? StateName.RUNNING : StateName.DEGRADED).toString());
    }
    status.setNextStep(worst.getNextStep())
        .setReason(worst.getKind() + " " + worst.getName() + ": " + worst.getState().toLowerCase(Locale.ROOT));
    return worst.hasSince() ? status.setSince(worst.getSince()) : status;
  }

  private List<ObjectStatus> grouped() {
    List<ObjectStatus> sorted = statuses.values().stream().sorted(StatusRules.WORST_FIRST).toList();
    Map<String, String> causeOfService = new HashMap<>();
    ofKind(StatusRules.SERVICE).stream().filter(service -> !service.getCause().isEmpty())
        .forEach(service -> causeOfService.put(asCause(service), service.getCause()));
    Map<String, List<ObjectStatus>> groups = sorted.stream().filter(StatusRules::isProblem)
        .collect(Collectors.groupingBy(status -> causes(status, causeOfService).getLast(), LinkedHashMap::new,
            Collectors.toList()));
    List<ObjectStatus> all = new ArrayList<>();
    groups.forEach((cause, group) -> group.stream().sorted(Comparator.comparing(status -> causes(status, causeOfService).size()))
        .forEach(status -> all.add(status.toBuilder().setCause(group.size() > 1 ? cause : "").build())));
    all.addAll(sorted.subList(all.size(), sorted.size()));
    return List.copyOf(all);
  }

  /** The chain from a problem to its root. */
  private static SequencedSet<String> causes(ObjectStatus status, Map<String, String> causeOfService) {
    SequencedSet<String> chain = new LinkedHashSet<>(List.of(asCause(status)));
    String cause = status.getCause();
    while (!cause.isEmpty() && chain.add(cause)) {
      cause = causeOfService.getOrDefault(cause, "");
    }
    return chain;
  }

  private static String asCause(ObjectStatus status) {
    return status.getKind().equals(StatusRules.SERVICE) ? StatusRules.causedByService(status.getName())
        : status.getKind() + " " + status.getId();
  }
}
