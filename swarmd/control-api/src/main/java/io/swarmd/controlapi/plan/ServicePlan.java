package io.swarmd.controlapi.plan;

import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.api.v1.Rollout;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingText;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.update.HealthChecks;
import io.swarmd.model.update.ServiceAction;
import io.swarmd.model.update.SpecChange;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.rules.TaskVerdict;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Describes what one update does to a service's spec, tasks and data. Pure. */
final class ServicePlan {

  private static final String FORCED = "force update";

  private final Service before;
  private final Service after;
  private final StoreView view;
  private final List<Task> tasks;
  private final ChangePlan.Builder plan = ChangePlan.newBuilder();

  /** @param view the state before the update */
  ServicePlan(Service before, Service after, StoreView view) {
    this.before = before;
    this.after = after;
    this.view = view;
    this.tasks = view.find(Index.TASK_BY_SERVICE, before.getId()).stream().filter(TaskStates::wanted).toList();
  }

  ChangePlan.Builder describe() {
    if (after.getSpec().equals(before.getSpec()) && after.getRollout().equals(before.getRollout())) {
      return plan.setRefusal("Nothing would change.");
    }
    List<String> differences = differences();
    plan.addAllChanges(differences);
    if (before.getRollout().hasTrial() && after.getSpec().equals(before.getSpec())) {
      plan.addChanges("Promotes the new version.");
    }
    if (differences.isEmpty() && after.getSpec().getTask().getForceUpdate() < before.getSpec().getTask().getForceUpdate()) {
      plan.addWarnings("This only undoes a restart, and changes no setting. To undo an update, roll back to an earlier version.");
    }
    addNewImage();
    addTasks();
    String stack = Stack.of(after.getSpec().getAnnotations());
    if (!stack.isEmpty() && !differences.isEmpty() && !(before.hasScaling() && after.hasScaling() && isResized())) {
      plan.addWarnings("The next deploy of stack " + stack + " overwrites this change, unless its Compose file has it too.");
    }
    return plan;
  }

  private List<String> differences() {
    return SpecDifference.between(ResolvedImages.without(before.getSpec()), ResolvedImages.without(after.getSpec()),
            id -> view.get(Table.NETWORK, id).map(Table.NETWORK::objectName).orElse(id)).stream()
        .filter(difference -> !difference.field().equals(FORCED)).map(this::sentence).toList();
  }

  private String sentence(SpecDifference difference) {
    String field = difference.field().replaceFirst("^env ", "variable ").replaceFirst("^limit cpu$", "the CPU limit")
        .replaceFirst("^limit memory$", "the memory limit");
    if (field.equals("replicas")) {
      return "Changes replicas from " + replicas(before) + " to " + replicas(after) + ".";
    }
    if (difference.after().isEmpty()) {
      return "Removes " + field + ".";
    }
    boolean isShown = difference.open() || Scaling.LABELS.stream().anyMatch(label -> field.equals("label " + label));
    if (difference.before().isEmpty()) {
      return isShown ? "Sets " + field + " to " + difference.after() + "." : "Adds " + field + ".";
    }
    return "Changes " + field + (isShown ? " from " + difference.before() + " to " + difference.after() : "") + ".";
  }

  /** Any update that replaces tasks resolves the tag again. */
  private void addNewImage() {
    ResolvedImages.of(before.getSpec()).ifPresent(old -> ResolvedImages.of(after.getSpec())
        .filter(next -> next.getReference().equals(old.getReference()) && !next.equals(old))
        .ifPresent(next -> plan.addWarnings("The new tasks run a different build of image " + next.getReference() + ".")));
  }

  private static long replicas(Service service) {
    return service.getSpec().getReplicated().getReplicas();
  }

  private boolean isResized() {
    return replicas(before) != replicas(after);
  }

  private void addTasks() {
    Rollout rollout = after.getRollout();
    if (EffectiveService.isStopped(after.getSpec())) {
      plan.addChanges("The service is stopped, so no task runs until it is started.");
    } else if (EffectiveService.isScheduled(after)) {
      addRun(after.getSpec().getTask().getForceUpdate() > before.getScheduledRuns().getForced());
    } else if (ServiceMode.of(after).job()) {
      addRun(true);
    } else if (rollout.getTrial().getPromote() || rollout.getServingSet() != before.getRollout().getServingSet()) {
      plan.addChanges("Switches the traffic to the other set of tasks, once they all run.");
    } else if (rollout.hasTrial() && SpecChange.replacesTasks(before, after)) {
      addTrial();
    } else {
      addResize();
      addReplacements();
    }
  }

  private void addRun(boolean isNow) {
    long running = running(tasks);
    Optional<String> skipped = ServiceAction.overlapRejection(after, () -> running);
    if (isNow && skipped.isPresent()) {
      plan.setRefusal(skipped.get());
    } else {
      plan.addChanges(isNow ? "Starts a run now." : "Takes effect at the next scheduled run.");
      if (isNow && running > 0) {
        plan.addWarnings("Stops the run in progress.");
      }
    }
  }

  private void addTrial() {
    plan.addChanges(RolloutPolicy.of(after.getSpec()).flatMap(RolloutPolicy::canaries)
        .map(share -> "Replaces " + ScalingText.tasks(share.of(tasks.size())) + " now, and the others after a promotion.")
        .orElse("Starts a second set of tasks, which gets the traffic after a promotion."));
  }

  private void addResize() {
    long added = replicas(after) - replicas(before);
    if (added != 0) {
      plan.addChanges((added > 0 ? "Starts " : "Stops ") + ScalingText.tasks(Math.abs(added)) + ".");
    }
    if (added < 0 && !VolumeNames.of(before.getSpec()).isEmpty()) {
      plan.addChanges("Named volumes keep their data.");
    }
    if (added < 0 && replicas(after) == 0) {
      plan.addWarnings(new Outage(view).of(before, "it is scaled up"));
    }
  }

  private void addReplacements() {
    if (before.getRollout().getNextSet() != 0 && after.getRollout().getNextSet() == 0) {
      plan.addChanges("Stops the set of tasks that awaits promotion.");
    }
    TaskDrift drift = new TaskDrift(after, id -> view.get(Table.NODE, id));
    List<Task> outdated =
        tasks.stream().filter(task -> task.getTaskSet() == after.getRollout().getServingSet() && drift.dirty(task)).toList();
    long count = after.getSpec().hasReplicated() ? Math.min(outdated.size(), replicas(after)) : outdated.size();
    if (count == 0) {
      plan.addAllChanges(isResized() ? List.of() : List.of("No task is replaced."));
      return;
    }
    UpdateRule rule = UpdateRule.of(after);
    boolean stopsFirst = rule.order() == UpdateConfig.UpdateOrder.STOP_FIRST;
    String pace = rule.parallelism() >= count ? ", all at once" : ", " + rule.parallelism() + " at a time";
    plan.addChanges("Replaces " + ScalingText.tasks(count) + (count == 1 ? "" : pace) + ". An old task stops "
        + (stopsFirst ? "before its replacement starts." : "once its replacement runs."));
    plan.addChanges("Files in the old containers are lost. Named volumes and bind mounts keep their data.");
    long serving = running(tasks);
    if (stopsFirst && serving > 0 && Math.min(rule.parallelism(), running(outdated)) == serving) {
      plan.addWarnings(new Outage(view).of(before, "a new task runs"));
    } else if (serving > 0 && !HealthChecks.isDefinedIn(after.getSpec())) {
      plan.addWarnings("Downtime is possible: unless the image has a health check, a new task counts as working once it starts, "
          + "even if it then fails.");
    } else if (serving > 0) {
      plan.addChanges("No downtime is expected.");
    }
  }

  private static long running(Collection<Task> tasks) {
    return tasks.stream().filter(task -> TaskVerdict.asReported(task).runs()).count();
  }
}
