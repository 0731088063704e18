package io.swarmd.orchestrator.work;

import io.swarmd.api.Driver;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.loop.Environment;
import io.swarmd.model.drift.SlotVersions;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.task.Slot;
import io.swarmd.model.task.TaskTemplate;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.Survival;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.rules.ReadinessGate;
import io.swarmd.store.stack.StoredStacks;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Creates new tasks with new ids. */
public final class TaskMaker {

  private static final String CLUSTER_NAME = "default";
  private static final Duration NEW_SERVICE_AGE = Duration.ofMinutes(5);

  private final Environment environment;

  public TaskMaker(Environment environment) {
    this.environment = environment;
  }

  /** The fields that all tasks of the service share. Create it once for many tasks. */
  public TaskTemplate template(Service service, StoreView view, Instant now) {
    TaskTemplate template = TaskTemplate.of(service, clusterLogDriver(view), now).monitored(monitor(service, view, now));
    return gated(Teams.of(service, view).map(team -> template.ofTeam(team.getName())).orElse(template), service, view);
  }

  /** For another task that does the same as this one, whatever its service asks for now. */
  public TaskTemplate again(Service service, Task old, StoreView view, Instant now) {
    return gated(TaskTemplate.again(old, now), SlotVersions.of(service, old), view);
  }

  private static TaskTemplate gated(TaskTemplate template, Service version, StoreView view) {
    return ReadinessGate.appliesToNewTasks(version, view) ? template.gated() : template;
  }

  /** A confirmation costs a write, so it is zero unless a trial, a deploy or the creator of the service may wait for one. */
  private static Duration monitor(Service version, StoreView view, Instant now) {
    if (Schedule.isJobOrScheduled(version.getSpec())) {
      return Duration.ZERO;
    }
    Duration period = Survival.monitor(version.getSpec());
    if (view.get(Table.SERVICE, version.getId()).filter(stored -> stored.getRollout().hasTrial()).isPresent()) {
      return RolloutPolicy.of(version.getSpec()).flatMap(RolloutPolicy::promoteAfter).orElse(period);
    }
    boolean isNew = !version.hasPreviousSpec()
        && now.isBefore(WireTime.instant(version.getMeta().getCreatedAt()).plus(NEW_SERVICE_AGE));
    return isNew || StoredStacks.step(view, version).isPresent() ? period : Duration.ZERO;
  }

  public Task make(TaskTemplate template, Slot slot, TaskState desired) {
    return template.make(ObjectId.next(environment.random()), slot, desired);
  }

  private static Optional<Driver> clusterLogDriver(StoreView view) {
    return view.byName(Table.CLUSTER, CLUSTER_NAME).stream().findFirst()
        .map(cluster -> cluster.getSpec().getTaskDefaults())
        .filter(defaults -> defaults.hasLogDriver())
        .map(defaults -> defaults.getLogDriver());
  }
}
