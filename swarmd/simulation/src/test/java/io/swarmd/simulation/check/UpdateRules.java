package io.swarmd.simulation.check;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.controlapi.status.CrashLoops;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.label.UnversionedLabels;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.scaling.RequestedReplicas;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.model.update.UpdateRule;
import io.swarmd.simulation.machine.SimulatedTask;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks the transitions of update statuses and the state when an update ends (orchestration sheet, 10.4 and 11). */
final class UpdateRules {

  private static final String ASKED = "manually requested rollback";
  private static final Set<UpdateState> FAILED =
      EnumSet.of(UpdateState.PAUSED, UpdateState.ROLLBACK_STARTED, UpdateState.ROLLBACK_PAUSED);
  /** The final states of tasks that end by themselves. Other tasks were lost with their machine or stopped. */
  private static final Set<TaskState> BY_ITSELF =
      EnumSet.of(TaskState.COMPLETE, TaskState.FAILED, TaskState.REJECTED);

  private final Violations violations;
  /** Called for each automatic rollback, each restart after the update of another service, and new data of configs. */
  private final Consumer<Change.Updated<Service>> changedByManagers;

  UpdateRules(Violations violations, Consumer<Change.Updated<Service>> changedByManagers) {
    this.violations = violations;
    this.changedByManagers = changedByManagers;
  }

  @SuppressWarnings("unchecked")
  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      if (change instanceof Change.Created<?> && change.object() instanceof Service service
          && service.hasUpdateStatus()) {
        violations.add("a service begins with an update: " + describe(service));
      } else if (change instanceof Change.Updated<?> updated && updated.object() instanceof Service) {
        changed((Change.Updated<Service>) updated, committed.after());
      }
    }
  }

  /** Compares two states without the changes between them. Only rollbacks and new data of configs can be detected. */
  void missed(StoreView before, StoreView now) {
    for (Service service : now.all(Table.SERVICE)) {
      before.get(Table.SERVICE, service.getId())
          .filter(old -> !old.getSpec().equals(service.getSpec()))
          .filter(old -> service.hasUpdateStatus() && !service.hasPreviousSpec() || follows(old, service)
              || ConfigRules.changed(old, service)
              || ConfigRules.changed(service.toBuilder().setSpec(service.getPreviousSpec()).build(), service))
          .ifPresent(old -> changedByManagers.accept(new Change.Updated<>(Table.SERVICE, service, old)));
    }
  }

  private void changed(Change.Updated<Service> change, StoreView after) {
    Service before = change.old();
    Service now = change.object();
    if (before.getUpdateStatus().equals(now.getUpdateStatus()) && before.getSpec().equals(now.getSpec())
        || ScheduleRules.appliesTo(now) || scaledByLoad(before, now)) {
      return;
    }
    if (follows(before, now) || ConfigRules.changed(before, now)) {
      changedByManagers.accept(change);
      return;
    }
    if (asked(before, now) || retried(before, now, after)) {
      return;
    }
    if (restoredByDeploy(now, after)) {
      changedByManagers.accept(change);
      return;
    }
    if (Stream.of(before, now).anyMatch(service -> RolloutPolicy.of(service.getSpec()).isPresent()
        || service.getRollout().getOfDeploy())) {
      careful(change, after);
      return;
    }
    if (!legal(before, now)) {
      violations.add("an update went from " + describe(before) + " to " + describe(now));
    }
    UpdateState state = state(now);
    if (FAILED.contains(state)) {
      failedByItself(now, after);
    }
    if (state == UpdateState.ROLLBACK_STARTED) {
      changedByManagers.accept(change);
    } else if (!before.getSpec().equals(now.getSpec())) {
      violations.add("the spec was changed without permission: " + describe(now));
    }
    if (state == UpdateState.COMPLETED || state == UpdateState.ROLLBACK_COMPLETED) {
      complete(now, after);
    }
  }

  /** Whether it returns to the version that a revision of its stack has. */
  private static boolean restoredByDeploy(Service now, StoreView after) {
    StackView stack = new StackView(after, Stack.of(now.getSpec().getAnnotations()));
    return state(now) == UpdateState.ROLLBACK_STARTED && stack.history().getRevisionsList().stream()
        .flatMap(revision -> stack.specs(revision.getNumber()).values().stream())
        .anyMatch(spec -> Specs.isSameVersion(spec, now.getSpec()));
  }

  /** Whether only the count has changed, as the labels of the service allow. */
  private static boolean scaledByLoad(Service before, Service now) {
    long count = now.getSpec().getReplicated().getReplicas();
    return Scaling.of(before.getSpec()).filter(scaling -> scaling.bounded(count) == count).isPresent()
        && now.equals(before.toBuilder().setMeta(now.getMeta()).setScaling(now.getScaling())
            .setSpec(RequestedReplicas.withCount(before.getSpec(), count)).build());
  }

  /** Trials have other transitions. {@link RolloutRules} checks where they lead. */
  private void careful(Change.Updated<Service> change, StoreView after) {
    Service now = change.object();
    boolean failed = FAILED.contains(state(now)) && now.getUpdateStatus().getMessage().contains(" due to ");
    if (failed && !change.old().getUpdateStatus().getMessage().contains(" due to ")) {
      failedByItself(now, after);
    }
    if (failed && !now.hasPreviousSpec() && change.old().hasPreviousSpec()) {
      changedByManagers.accept(change);
    }
    if (!EffectiveService.isStopped(now.getSpec()) && !now.getRollout().hasKept()
        && (state(now) == UpdateState.COMPLETED || state(now) == UpdateState.ROLLBACK_COMPLETED)) {
      complete(now, after);
    }
  }

  /** Whether a user requested the update or rollback, which is always allowed. */
  private static boolean asked(Service before, Service now) {
    boolean onlySteered = !now.getSpec().equals(before.getSpec())
        && UnversionedLabels.without(now.getSpec()).equals(UnversionedLabels.without(before.getSpec()));
    return !now.hasUpdateStatus() && (onlySteered || now.hasPreviousSpec() && now.getPreviousSpec().equals(before.getSpec()))
        || state(now) == UpdateState.ROLLBACK_STARTED && now.getPreviousSpec().equals(before.getSpec())
            && (now.getUpdateStatus().getMessage().equals(ASKED) && now.getSpec().equals(SpecChange.rollbackSpec(before))
            || now.getUpdateStatus().getMessage().startsWith(ASKED + " to version "));
  }

  /** Whether a user sent the same spec again. An unfinished or crashing version keeps its rollback target then. */
  private static boolean retried(Service before, Service now, StoreView after) {
    boolean isUnproven = state(before) == UpdateState.UPDATING || state(before) == UpdateState.PAUSED
        || CrashLoops.affectAllReplicas(before, after.find(Index.TASK_BY_SERVICE, now.getId()),
            WireTime.instant(now.getMeta().getUpdatedAt()));
    return isUnproven && !now.hasUpdateStatus() && now.getSpec().equals(before.getSpec())
        && now.getSpecVersion().equals(before.getMeta().getVersion()) && now.getPreviousSpec().equals(before.getPreviousSpec());
  }

  /** Whether it is restarted as one that it depends on was updated. */
  static boolean follows(Service before, Service now) {
    ServiceSpec.Builder restarted = before.getSpec().toBuilder();
    restarted.getTaskBuilder().setForceUpdate(before.getSpec().getTask().getForceUpdate() + 1);
    return StartOrder.of(now.getSpec().getAnnotations()).stream().anyMatch(StartOrder.Dependency::restart)
        && now.getSpec().equals(restarted.build());
  }

  private static boolean legal(Service before, Service now) {
    FailureAction action = UpdateRule.of(before).failureAction();
    return switch (state(before)) {
      case UNKNOWN -> state(now) == UpdateState.UPDATING && !before.hasUpdateStatus();
      case UPDATING -> switch (state(now)) {
        case COMPLETED -> true;
        case PAUSED -> action == FailureAction.PAUSE;
        case ROLLBACK_STARTED -> action == FailureAction.ROLLBACK
            && now.getSpec().equals(SpecChange.rollbackSpec(before)) && !now.hasPreviousSpec();
        default -> false;
      };
      case ROLLBACK_STARTED -> state(now) == UpdateState.ROLLBACK_COMPLETED
          || state(now) == UpdateState.ROLLBACK_PAUSED && action != FailureAction.CONTINUE;
      default -> false;
    };
  }

  /**
   * When an update completes, all tasks that should run match the service spec. Exceptions are tasks of global services on
   * paused nodes, and surplus slots that are removed at the same time.
   */
  private void complete(Service service, StoreView after) {
    if (ServiceMode.of(service) == ServiceMode.GLOBAL) {
      return;
    }
    List<Task> wanted =
        after.find(Index.TASK_BY_SERVICE, service.getId()).stream().filter(TaskStates::wanted).toList();
    if (wanted.stream().map(Slot::of).distinct().count() > service.getSpec().getReplicated().getReplicas()) {
      return;
    }
    wanted.stream()
        .filter(task -> !task.getSpecVersion().equals(service.getSpecVersion())
            && !ServiceGoal.sameButPlacement(service, task)).findFirst()
        .ifPresent(task -> violations.add("an update is complete, but not " + TaskRules.describe(task)));
  }

  /**
   * An update may stop early only because of the new version or a task that is blocked for long, not because machines are lost
   * or managers stop tasks.
   */
  private void failedByItself(Service service, StoreView after) {
    if (service.getUpdateStatus().getMessage().contains("not started for 10 minutes: ")) {
      return;
    }
    after.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> service.getUpdateStatus().getMessage().contains(task.getId()))
        .filter(task -> !BY_ITSELF.contains(task.getStatus().getState())
            || task.getStatus().getErr().equals(SimulatedTask.ENDED_WITH_MACHINE)
            || task.getStatus().getMessage().contains("enforcer"))
        .forEach(task -> violations.add("an update counts as failed because of " + TaskRules.describe(task) + " '"
            + task.getStatus().getErr() + "': " + describe(service)));
  }

  private static UpdateState state(Service service) {
    return service.getUpdateStatus().getState();
  }

  private static String describe(Service service) {
    return service.getSpec().getAnnotations().getName() + " " + state(service) + " '"
        + service.getUpdateStatus().getMessage() + "'";
  }
}
