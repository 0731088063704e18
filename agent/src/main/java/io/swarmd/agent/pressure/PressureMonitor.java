package io.swarmd.agent.pressure;

import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.system.KernelLog;
import io.swarmd.agent.usage.UsageReporter;
import io.swarmd.agent.worker.TaskWatcher;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.NodeCondition;
import io.swarmd.loop.Environment;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.model.task.TaskStates;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Adds memory and disk conditions to the node's description (docs/operate/node-pressure.md). It has no timer: usage reports,
 * descriptions and task statuses drive it. Thread-safe; its state belongs to the loop of the usage reporter.
 */
public final class PressureMonitor implements TaskWatcher {

  private final UsageReporter usage;
  private final Executor loop;
  private final Runnable describeAgain;
  private final MemoryPressure memory;
  private final DiskPressure disk;
  private final Map<String, LocalTask> tasks = new LinkedHashMap<>();
  /** Those that this agent has seen before their end. Every session repeats the statuses of old tasks. */
  private final Set<String> live = new HashSet<>();
  private volatile List<NodeCondition> conditions = List.of();

  /** @param discard frees the disk space of a task that has ended */
  public PressureMonitor(Environment environment, UsageReporter usage,
      BiFunction<Task, TaskController, CompletableFuture<Void>> discard, Runnable describeAgain) {
    this.usage = usage;
    this.loop = usage.loop();
    this.describeAgain = describeAgain;
    this.memory = new MemoryPressure(environment, KernelLog::lastOomKill);
    this.disk = new DiskPressure(environment, loop,
        local -> discard.apply(local.task(), local.controller()).thenRun(describeAgain), this::publish);
    usage.observe((measured, host) -> {
      memory.measured(measured, host);
      publish();
    });
  }

  @Override
  public void taken(Task task, TaskController controller) {
    loop.execute(() -> {
      // Only this node's own status may mark a task as ended.
      tasks.put(task.getId(), new LocalTask(task.toBuilder().clearStatus().build(), controller));
      memory.assigned(task);
    });
  }

  @Override
  public void removed(String taskId) {
    loop.execute(() -> {
      tasks.remove(taskId);
      live.remove(taskId);
    });
  }

  /** Takes the statuses that the node reports, by task id. */
  public void reported(Map<String, TaskStatus> statuses) {
    loop.execute(() -> statuses.forEach(this::update));
  }

  private void update(String taskId, TaskStatus status) {
    LocalTask known = tasks.get(taskId);
    if (known == null) {
      return;
    }
    Task task = known.task().toBuilder().setStatus(status).build();
    tasks.put(taskId, new LocalTask(task, known.controller()));
    if (!TaskStates.terminal(task)) {
      live.add(taskId);
    } else if (live.remove(taskId)) {
      ended(task);
    }
  }

  private void ended(Task task) {
    TaskReason reason = TaskReason.of(task);
    if (reason.is(ReasonCode.NODE_OUT_OF_MEMORY)) {
      var _ = usage.measureNow().thenAcceptAsync(others -> {
        memory.killed(task, others);
        publish();
      }, loop);
    } else if (reason.is(ReasonCode.RUNTIME_FAILED) || disk.condition().isPresent()) {
      describeAgain.run();
    }
  }

  private void publish() {
    List<NodeCondition> current = Stream.concat(memory.conditions().stream(), disk.condition().stream()).toList();
    if (!current.equals(conditions)) {
      conditions = current;
      describeAgain.run();
    }
  }

  /** @param node has its disk labels already */
  public void addTo(NodeDescription.Builder node) {
    int usedPercent = DiskLabels.usedPercent(node.build());
    conditions.stream().filter(condition -> usedPercent > 0 || condition.getCode() != NodeCondition.Code.DISK_PRESSURE)
        .forEach(node::addConditions);
    loop.execute(() -> disk.check(usedPercent, tasks));
  }
}
