package io.swarmd.orchestrator.startorder;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.drift.TaskDrift;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.startorder.StartOrder.Condition;
import io.swarmd.model.startorder.StartOrder.Dependency;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.update.UpdateOutcome;
import io.swarmd.orchestrator.work.GlobalNodes;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.rules.TaskVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides whether a service's dependencies are ready (docs/reference/orchestration/nodes-order-and-schedules.md, 20.2). Pure. */
public final class Readiness {

  private static final int MAX_REASON_LENGTH = 200;

  private Readiness() {}

  /** Describes what the service waits for; empty when it may start. */
  public static Optional<String> missing(Service waiting, StoreView view) {
    return reason(waiting, view).map(TaskReason::text);
  }

  /** The first missing dependency is the blocker. */
  static Optional<TaskReason> reason(Service waiting, StoreView view) {
    if (UpdateOutcome.of(waiting).isRollback()) {
      // It restores what ran before, and must not wait for the dependency whose failure caused it.
      return Optional.empty();
    }
    Annotations annotations = waiting.getSpec().getAnnotations();
    List<String> names = new ArrayList<>();
    List<String> texts = new ArrayList<>();
    for (Dependency dependency : StartOrder.of(annotations)) {
      String name = dependency.name(annotations);
      missing(dependency, name, view).ifPresent(text -> {
        names.add(name);
        texts.add(text);
      });
    }
    return names.stream().findFirst().map(TaskReason.waitsFor(String.join("; ", texts))::blockedByService);
  }

  private static Optional<String> missing(Dependency dependency, String name, StoreView view) {
    Optional<Service> service = view.byName(Table.SERVICE, name).stream().findFirst();
    if (service.isEmpty()) {
      return dependency.required() ? Optional.of(name + ": there is no such service yet") : Optional.empty();
    }
    State state = new State(service.get(), view);
    return dependency.condition() == Condition.SERVICE_STARTED ? state.lacksStart(dependency, name)
        : state.lacks(dependency, name);
  }

  private static boolean hasStarted(Task task) {
    return switch (task.getStatus().getState()) {
      case STARTING, RUNNING, COMPLETE, FAILED -> true;
      default -> false;
    };
  }

  /** The tasks that decide whether a dependency is ready. */
  private static final class State {

    private final Service service;
    private final StoreView view;
    private final ServiceMode mode;
    /** The tasks of the current spec or iteration: others are about to be replaced. */
    private final List<Task> tasks;

    State(Service service, StoreView view) {
      this.service = service;
      this.view = view;
      this.mode = ServiceMode.of(service);
      TaskDrift drift = new TaskDrift(service, id -> view.get(Table.NODE, id));
      this.tasks = view.find(Index.TASK_BY_SERVICE, service.getId()).stream().filter(task -> mode.job()
          ? task.getJobIteration().equals(service.getJobStatus().getJobIteration())
          : !drift.dirty(task) && TaskRole.of(service, task).getsTraffic()).toList();
    }

    /** One started task suffices, whatever its outcome. An intentionally stopped service is not awaited. */
    Optional<String> lacksStart(Dependency dependency, String name) {
      boolean started = EffectiveService.isStopped(service.getSpec()) || EffectiveService.isScheduled(service)
          || concurrency() == 0
          || tasks.stream().anyMatch(Readiness::hasStarted);
      Optional<String> failure = started ? Optional.empty() : failure();
      return started || !dependency.required() && failure.isPresent() ? Optional.empty()
          : Optional.of(name + ": no task has started" + failure.map(reason -> ", the last one failed: " + reason).orElse(""));
    }

    Optional<String> lacks(Dependency dependency, String name) {
      boolean complete = dependency.condition() == Condition.SERVICE_COMPLETED_SUCCESSFULLY;
      long wanted = complete ? all() : concurrency();
      long ready = slots(complete ? TaskStates::completed
          : task -> TaskVerdict.of(task, view).serves() || mode.job() && TaskStates.completed(task));
      Optional<String> failure = ready < wanted ? failure() : Optional.empty();
      return ready >= wanted || !dependency.required() && failure.isPresent() ? Optional.empty()
          : Optional.of(name + ": " + ready + " of " + wanted + (complete ? " completed" : " healthy")
              + failure.map(reason -> ", the last one failed: " + reason).orElse(""));
    }

    private long slots(Predicate<Task> counts) {
      return tasks.stream().filter(counts.and(task -> !TaskStates.leaving(task))).map(task -> Slot.of(task, mode)).distinct()
          .count();
    }

    private long all() {
      return mode == ServiceMode.REPLICATED_JOB ? service.getSpec().getReplicatedJob().getTotalCompletions() : concurrency();
    }

    private long concurrency() {
      return switch (service.getSpec().getModeCase()) {
        case REPLICATED -> service.getSpec().getReplicated().getReplicas();
        case REPLICATED_JOB -> Math.min(service.getSpec().getReplicatedJob().getMaxConcurrent(), all());
        case GLOBAL, GLOBAL_JOB -> GlobalNodes.of(service, view).stream().filter(node -> !NodeFitness.paused(node)).count();
        case MODE_NOT_SET -> 0;
      };
    }

    private Optional<String> failure() {
      return tasks.stream().filter(task -> !TaskStates.completed(task) && TaskStates.terminal(task))
          .filter(task -> !task.getStatus().getErr().isEmpty()).max(TaskTime.FIRST_MADE_FIRST)
          .map(task -> TaskReason.of(task).shortText())
          .map(reason -> reason.length() <= MAX_REASON_LENGTH ? reason : reason.substring(0, MAX_REASON_LENGTH) + "...");
    }
  }
}
