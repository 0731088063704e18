package io.swarmd.stacks.verify;

import com.google.common.collect.Sets;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Progress;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.task.TaskStates;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.rules.ServiceTraits;
import io.swarmd.store.stack.TaskProbes.Served;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Finds the new tasks that do not serve yet because they are at work, as in a migration. While there is one, no default deadline
 * of the deploy applies (docs/reference/orchestration/stack-revisions.md, "Migrations").
 */
public final class WorkCheck {

  /** Most tasks serve by then, and are never measured. */
  private static final Duration FIRST_PROBE = Duration.ofSeconds(10);
  /** How long each sign of work counts. A migration may pause between its batches. */
  private static final Duration AFTER_WRITE = Duration.ofMinutes(1);
  private static final Duration AFTER_COMPUTING = Duration.ofSeconds(30);
  /** A database is measured only once the task has been, so its last write may be older than one interval. */
  private static final Duration RECENT_WRITE = Duration.ofSeconds(15);
  private static final Duration MAX_WITHOUT_WRITE = Duration.ofMinutes(30);

  /** @param isOverdue whether a task without work would have failed by now */
  public record Migration(String service, boolean isOverdue) {

    public String message() {
      return "service " + service + " does not serve yet, but is at work: it may be migrating its data";
    }
  }

  /** What is known about one new task. */
  private static final class Start {
    private final String service;
    private final TaskWatch watch;
    private final Instant firstSeen;
    private Instant lastWrite;
    private Instant worksUntil = Instant.MIN;
    private boolean isUnhealthy;
    private boolean isStarting;
    private boolean awaitsDatabase;
    /** Its last two measurements, while it may be migrating. */
    private Optional<WorkSamples> samples = Optional.empty();

    Start(String service, TaskWatch watch, Instant now) {
      this.service = service;
      this.watch = watch;
      this.firstSeen = now;
      this.lastWrite = now;
    }

    void wrote(Instant now) {
      lastWrite = now;
      worksUntil = now.plus(AFTER_WRITE);
    }

    void computed(Instant now) {
      Instant end = Collections.min(List.of(now.plus(AFTER_COMPUTING), lastWrite.plus(MAX_WITHOUT_WRITE)));
      worksUntil = Collections.max(List.of(worksUntil, end));
    }

    /** A health check may fail before two measurements exist. */
    boolean isAwaited(Instant now) {
      boolean isUndecided = (!watch.hasResult() || awaitsDatabase) && now.isBefore(firstSeen.plus(AFTER_WRITE));
      return now.isBefore(worksUntil) || (isUnhealthy && isUndecided);
    }
  }

  private final CheckContext context;
  /** Both by task id. */
  private final Map<String, Start> starts = new LinkedHashMap<>();
  private final Map<String, TaskWatch> databases = new HashMap<>();

  WorkCheck(CheckContext context) {
    this.context = context;
  }

  /** @param findings the last result of the checks of a step's task */
  void observe(Pass pass, BiFunction<DeployStep, Task, Optional<Finding>> findings) {
    Set<String> seen = new HashSet<>();
    for (DeployStep step : pass.revision().getStepsList()) {
      for (Task task : newTasks(pass, step)) {
        seen.add(task.getId());
        Start start = starts.computeIfAbsent(task.getId(), _ -> new Start(step.getName(), new TaskWatch(context), pass.now()));
        observe(start, task, findings.apply(step, task), step, pass);
      }
    }
    starts.keySet().retainAll(seen);
    observeDatabases(pass);
  }

  private static List<Task> newTasks(Pass pass, DeployStep step) {
    boolean keepsTasks = step.getAction() == Action.KEEP && !StackRecord.isRestore(pass.revision());
    if (step.getProgress() != Progress.WRITTEN || keepsTasks) {
      return List.of();
    }
    return pass.tasks(step).filter(tasks -> Specs.isServer(tasks.service().getSpec()))
        .filter(tasks -> DeployLabels.ownTimeout(tasks.service().getSpec()).isEmpty()).stream()
        .flatMap(tasks -> tasks.current().stream()).filter(task -> TaskStates.wanted(task) && !TaskStates.lost(task))
        .filter(task -> Set.of(TaskState.STARTING, TaskState.RUNNING).contains(task.getStatus().getState())).toList();
  }

  private static void observe(Start start, Task task, Optional<Finding> finding, DeployStep step, Pass pass) {
    Instant now = pass.now();
    start.isUnhealthy = TaskReason.of(task).is(ReasonCode.NOT_HEALTHY_YET);
    boolean isUnready = task.getStatus().getState() == TaskState.STARTING || finding.filter(WorkCheck::isNotYet).isPresent();
    start.isStarting = isUnready && (start.isUnhealthy || !now.isBefore(start.firstSeen.plus(FIRST_PROBE)));
    if (!start.isStarting) {
      start.samples = Optional.empty();
      return;
    }
    Optional<WorkSamples> samples = start.watch.poll(task, now);
    if (samples.isEmpty()) {
      return;
    }
    boolean mayMigrate = mayMigrate(start.watch.last().orElseThrow(), finding, step, pass.tasks(step).orElseThrow().traits());
    start.samples = mayMigrate ? samples : Optional.empty();
    if (mayMigrate && samples.get().hasWritten()) {
      start.wrote(now);
    } else if (mayMigrate && (samples.get().computes() || !samples.get().usedServers().isEmpty())) {
      start.computed(now);
    }
  }

  private static boolean isNotYet(Finding finding) {
    return finding.kind() != Finding.Kind.WORKS && finding.kind() != Finding.Kind.WRONG;
  }

  /** A server that listens in the wrong place has finished its start, whatever it does in the background. */
  private static boolean mayMigrate(Served task, Optional<Finding> finding, DeployStep step, ServiceTraits version) {
    Set<Integer> expected = new TreeSet<>(version.declaredPorts());
    expected.addAll(step.getBaseline().getPortsList());
    Set<Integer> missing = Sets.difference(expected, task.ports());
    if (missing.isEmpty()) {
      return finding.isPresent();
    }
    return expected.containsAll(task.ports()) && Collections.disjoint(missing, task.work().orElseThrow().getLoopbackPortsList());
  }

  private void observeDatabases(Pass pass) {
    Set<String> seen = new HashSet<>();
    for (Start start : starts.values()) {
      start.awaitsDatabase = false;
      start.samples.ifPresent(samples -> observeDatabases(start, samples, pass, seen));
    }
    databases.keySet().retainAll(seen);
  }

  private void observeDatabases(Start start, WorkSamples samples, Pass pass, Set<String> seen) {
    for (String server : Sets.union(samples.usedServers(), samples.awaitedServers())) {
      List<Task> tasks = pass.tasksAt(server);
      if (tasks.isEmpty() && samples.usedServers().contains(server)) {
        // The writes of a server outside the stack cannot be seen.
        start.wrote(pass.now());
      }
      for (Task task : tasks) {
        seen.add(task.getId());
        observeDatabase(start, task, pass.now());
      }
    }
  }

  private void observeDatabase(Start start, Task database, Instant now) {
    TaskWatch watch = databases.computeIfAbsent(database.getId(), _ -> new TaskWatch(context));
    boolean computes = watch.poll(database, now).filter(WorkSamples::computes).isPresent();
    start.awaitsDatabase |= !watch.hasResult();
    if (watch.last().flatMap(Served::work).filter(work -> WorkSamples.hasWritten(work, RECENT_WRITE)).isPresent()) {
      start.wrote(now);
    } else if (computes) {
      start.computed(now);
    }
  }

  /** Whether the deadlines of the deploy are suspended. Other services may need the migration too. */
  boolean isAwaited(Instant now) {
    return starts.values().stream().anyMatch(start -> start.isAwaited(now));
  }

  Optional<Migration> migration(Instant now) {
    return starts.values().stream().filter(start -> start.isStarting && now.isBefore(start.worksUntil)).findFirst()
        .map(start -> new Migration(start.service, now.isAfter(start.firstSeen.plus(DeployLabels.DEFAULT_TIMEOUT))));
  }
}
