package io.swarmd.simulation.check;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.restart.RestartRule;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that no slot but a canary runs a version that was not promoted, and that no such task of a second set gets traffic
 * (docs/reference/orchestration/rollouts.md, 23.2). It keeps its own record of what was promoted, and does not take that from the
 * service.
 */
public final class RolloutRules {

  /** Managers do not store the promote label, so requests that carry it also set this one to the version they change. */
  public static final String PROMOTED_AT = "promoted-at";

  /** The tracked state of one service. */
  private record Tracked(Set<TaskSpec> promoted, Set<Canary> canaries) {}

  private record Canary(Slot slot, TaskSpec version) {}

  private final Violations violations;
  private final Map<String, Tracked> services = new HashMap<>();

  RolloutRules(Violations violations) {
    this.violations = violations;
  }

  private Tracked tracked(String serviceId) {
    return services.computeIfAbsent(serviceId, id -> new Tracked(new HashSet<>(), new HashSet<>()));
  }

  private static TaskSpec version(Service service) {
    return normalize(service.getSpec().getTask());
  }

  /** Empty fields and the default restart policy are equivalent to absent ones. */
  private static TaskSpec normalize(TaskSpec spec) {
    RestartRule rule = RestartRule.of(spec);
    return spec.toBuilder().setPlacement(spec.getPlacement())
        .setResources(spec.getResources().toBuilder().setReservations(spec.getResources().getReservations()))
        .setRestart(spec.getRestart().toBuilder().setCondition(rule.condition()).setDelay(WireTime.span(rule.delay()))).build();
  }

  void check(ChangeSet committed) {
    Map<String, Service> before = new HashMap<>();
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Updated<?> updated && updated.object() instanceof Service service) {
        before.put(service.getId(), (Service) updated.old());
        changed((Service) updated.old(), service);
      } else if (change instanceof Change.Created<?> && change.object() instanceof Service service) {
        tracked(service.getId()).promoted().add(version(service));
      }
    }
    Set<String> touched = new HashSet<>(before.keySet());
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Created<?> && change.object() instanceof Task task) {
        touched.add(task.getServiceId());
        committed.after().get(Table.SERVICE, task.getServiceId()).filter(Service::hasRollout)
            .ifPresent(service -> created(task, List.of(before.getOrDefault(service.getId(), service), service)));
      }
    }
    touched.stream().sorted().forEach(id -> committed.after().get(Table.SERVICE, id).filter(Service::hasRollout)
        .ifPresent(service -> tasks(service, committed.after())));
  }

  private void changed(Service old, Service now) {
    Set<TaskSpec> promoted = tracked(now.getId()).promoted();
    Map<String, String> labels = now.getSpec().getAnnotations().getLabelsMap();
    boolean careful = labels.containsKey(RolloutPolicy.CANARY) || labels.containsKey(RolloutPolicy.UPDATE);
    boolean byHand = Long.toString(Table.SERVICE.version(old)).equals(labels.get(PROMOTED_AT));
    boolean byTime = labels.containsKey(RolloutPolicy.FOR) && old.getSpec().equals(now.getSpec())
        && old.getRollout().getTrial().getFailure().isEmpty() && !now.getRollout().hasTrial();
    boolean restarted = promoted.contains(version(old)) && UpdateRules.follows(old, now);
    if (!careful || byHand || byTime || restarted) {
      promoted.add(version(now));
    } else if (!now.getRollout().hasTrial() && !promoted.contains(version(now))) {
      violations.add("all slots of " + now.getId() + " are to run a version that was not promoted");
    }
    int canaries = canaries(now.getRollout().getTrial());
    RolloutPolicy.of(now.getSpec()).flatMap(RolloutPolicy::canaries)
        .filter(share -> canaries > canaries(old.getRollout().getTrial())
            && canaries > share.of(now.getRollout().getTrial().getSlots()))
        .ifPresent(share -> violations.add(now.getId() + " has " + canaries + " canaries and not " + share));
  }

  private static int canaries(Rollout.Trial trial) {
    return trial.getCanarySlotsCount() + trial.getCanaryNodesCount();
  }

  /** @param states the service before and after the commit, which may hold several writes */
  private void created(Task task, List<Service> states) {
    Tracked tracked = tracked(task.getServiceId());
    Canary canary = new Canary(Slot.of(task), normalize(task.getSpec()));
    if (tracked.promoted().contains(canary.version())) {
      return;
    }
    if (states.stream().map(service -> service.getRollout().getTrial()).anyMatch(trial -> task.getSlot() == 0
        ? trial.getCanaryNodesList().contains(task.getNodeId()) : trial.getCanarySlotsList().contains(task.getSlot()))) {
      tracked.canaries().add(canary);
      return;
    }
    // While a service waits for dependencies, a task that exits is replaced by an identical one.
    boolean again = states.stream().anyMatch(Service::getWaitsForOthers) && tracked.canaries().contains(canary);
    if (!again && task.getTaskSet() == states.getLast().getRollout().getServingSet()) {
      violations.add("made with a version that was not promoted, and no canary: " + TaskRules.describe(task));
    }
  }

  private void tasks(Service service, StoreView view) {
    Tracked tracked = tracked(service.getId());
    List<Task> wanted = view.find(Index.TASK_BY_SERVICE, service.getId()).stream().filter(TaskStates::wanted).toList();
    for (Task task : wanted) {
      TaskSpec version = normalize(task.getSpec());
      if (task.getTaskSet() == service.getRollout().getServingSet() && !tracked.promoted().contains(version)
          && !tracked.canaries().contains(new Canary(Slot.of(task), version))) {
        violations.add("serves with a version that was not promoted, and is no canary: " + TaskRules.describe(task));
      }
    }
    wanted.stream().collect(Collectors.groupingBy(Slot::of, Collectors.mapping(Task::getTaskSet, Collectors.toSet())))
        .forEach((slot, sets) -> {
          if (sets.size() > 1) {
            violations.add(slot + " has tasks of the sets " + sets);
          }
        });
  }

  /** Changes were missed, possibly including promotions. */
  void reset(StoreView view) {
    for (Service service : view.all(Table.SERVICE)) {
      Tracked tracked = tracked(service.getId());
      tracked.promoted().add(normalize(service.getPreviousSpec().getTask()));
      if (!service.getRollout().hasTrial() || service.getRollout().getTrial().getPromote()) {
        tracked.promoted().add(version(service));
      }
      view.find(Index.TASK_BY_SERVICE, service.getId())
          .forEach(task -> tracked.canaries().add(new Canary(Slot.of(task), normalize(task.getSpec()))));
    }
  }
}
