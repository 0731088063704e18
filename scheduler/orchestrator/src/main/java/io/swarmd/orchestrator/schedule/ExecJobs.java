package io.swarmd.orchestrator.schedule;

import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.rollout.TaskRole;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.model.schedule.PlannedTimes;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.control.AsyncCall;
import io.swarmd.store.control.CallPolicy;
import io.swarmd.store.control.CallResult;
import io.swarmd.store.control.Reconciler;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the commands from ofelia's labels, each in one task of its service
 * (docs/reference/orchestration/nodes-order-and-schedules.md, 21.5). The keys are service ids.
 *
 * <p>A command is sent only after this loop's own write of the planned time is known to be committed. That write is conditional
 * on the version read, so only one leader succeeds for each planned time.
 */
public final class ExecJobs extends Reconciler<String> {

  /** Commands that hang must not use up the connections of their node. */
  private static final int MAX_CONCURRENT_RUNS = 10;

  private record Run(String serviceId, String job, Timestamp started, String taskId, TaskCommand command) {

    boolean isAwaitedBy(ScheduledCommand stored) {
      return stored.getName().equals(job) && stored.getStarted().equals(started) && !stored.hasEnd();
    }
  }

  private record Ended(Run run, CommandEnd end) {}

  private final TaskCommands commands;
  /** By service: runs whose planned time is being written, running ones, and results that may not be stored yet. */
  private final Map<String, List<Run>> claimed = new HashMap<>();
  private final Map<String, List<Run>> running = new HashMap<>();
  private final Map<String, List<Ended>> ended = new HashMap<>();

  public ExecJobs(TaskCommands commands) {
    this.commands = commands;
  }

  @Override
  public String name() {
    return "exec-jobs";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE)
        .lookingUp(Table.TASK, Table.NODE, Table.RESOURCE, Table.EXTENSION, Table.NETWORK, Table.SECRET, Table.CONFIG);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.wasOrIs(Service.class, ExecJobs::hasJobs);
  }

  /** Commands that were sent keep running when the clock is set, so they are kept. */
  @Override
  protected void restart(StoreView view, Instant now) {
    claimed.clear();
    super.restart(view, now);
    view.find(Index.RESOURCE_BY_KIND, Index.kindKey(ExecRuns.EXTENSION.getAnnotations().getName()))
        .forEach(stored -> ExecRuns.serviceId(stored).ifPresent(this::enqueue));
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      enqueue(change.id());
    }
  }

  private static boolean hasJobs(Service service) {
    return ExecJob.isEnabled(service.getSpec());
  }

  @Override
  protected void reconcile(String serviceId, StoreView view, Instant now) {
    Optional<Resource> stored = view.get(Table.RESOURCE, ExecRuns.resourceId(serviceId));
    List<ScheduledCommand> before = stored.map(ExecRuns::read).orElse(List.of());
    List<ScheduledCommand> after = new ArrayList<>();
    if (!Drill.isIsolated(view)) {
      view.get(Table.SERVICE, serviceId).ifPresent(service -> ExecJob.of(service.getSpec()).forEach(job ->
          after.add(planned(service, job, withResult(serviceId, ExecRuns.of(job.name(), stored)), view, now))));
    }
    if (after.isEmpty()) {
      ended.remove(serviceId);
      stored.ifPresent(old -> write(serviceId, new Unit(serviceId, Records.deleting(view, Table.RESOURCE, old.getId()))));
    } else if (after.equals(before)) {
      ended.remove(serviceId);
    } else {
      write(serviceId, new Unit(serviceId, Records.putting(view, Table.RESOURCE, ExecRuns.with(after, serviceId, stored))));
    }
  }

  /** Adds the result of the last run, if it has ended. */
  private ScheduledCommand.Builder withResult(String serviceId, ScheduledCommand stored) {
    boolean goesOn = running.getOrDefault(serviceId, List.of()).stream().anyMatch(run -> run.isAwaitedBy(stored));
    if (!stored.hasStarted() || stored.hasEnd() || goesOn) {
      return stored.toBuilder();
    }
    return stored.toBuilder().setEnd(ended.getOrDefault(serviceId, List.of()).stream()
        .filter(one -> one.run().isAwaitedBy(stored)).map(Ended::end).findFirst()
        .orElseGet(() -> error("not known: the leader was interrupted")));
  }

  private ScheduledCommand planned(Service service, ExecJob job, ScheduledCommand.Builder command, StoreView view, Instant now) {
    if (EffectiveService.isStopped(service.getSpec())) {
      return command.clearTimes().build();
    }
    PlannedTimes times = PlannedTimes.of(command.getTimes(), job.schedule(), now);
    times.next().ifPresent(next -> enqueueAt(service.getId(), next));
    long goOn = running.getOrDefault(service.getId(), List.of()).stream().filter(run -> run.job().equals(job.name())).count();
    if (times.due().isPresent() && goOn < (job.noOverlap() ? 1 : MAX_CONCURRENT_RUNS)) {
      claim(service, job, command.setStarted(WireTime.timestamp(now)).clearTask().clearEnd(), view);
    }
    return command.setTimes(times.updatedRuns()).build();
  }

  /** Chooses the task: the same one each time, if possible. */
  private void claim(Service service, ExecJob job, ScheduledCommand.Builder command, StoreView view) {
    List<Task> up = view.find(Index.TASK_BY_SERVICE, service.getId()).stream()
        .filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING)
        .filter(task -> TaskRole.of(service, task).getsTraffic())
        .filter(task -> node(task, view).getStatus().getState() != NodeStatus.State.DOWN).toList();
    Optional<Task> taken = up.stream().filter(task -> isRunByOfelia(task, view)).findFirst();
    if (taken.isPresent()) {
      command.setEnd(error("left to the ofelia container on " + NodeName.of(node(taken.get(), view))));
      return;
    }
    Optional<Task> chosen = up.stream().filter(task -> NetworkCarrier.of(node(task, view)) != NetworkCarrier.DOCKER_ENGINE)
        .min(Comparator.comparing((Task task) -> node(task, view).getStatus().getState() != NodeStatus.State.READY)
            .thenComparingLong(Task::getSlot).thenComparing(Task::getNodeId).thenComparing(Task::getId));
    if (chosen.isEmpty()) {
      command.setEnd(error(up.isEmpty() ? "not run: no task was running"
          : "not run: its tasks are on stock Docker Engines, where managers cannot run commands"));
      return;
    }
    // The command comes from the current spec, but the task may have an older spec that is forbidden to its team.
    Optional<String> rejection = Teams.execRejection(chosen.get(), view).filter(why -> Teams.isAllowedForMember(service, view));
    if (rejection.isPresent()) {
      command.setEnd(error("not run in a task of an earlier version: " + rejection.get()));
      return;
    }
    TaskCommand.Builder request = job.command().toBuilder();
    // Ofelia's default. For a process task that would be root on the host.
    if (request.getUser().isEmpty() && !NetworkCarrier.runsProcesses(node(chosen.get(), view).getDescription())) {
      request.setUser("root");
    }
    command.setTask(TaskName.of(chosen.get()));
    claimed.computeIfAbsent(service.getId(), id -> new ArrayList<>())
        .add(new Run(service.getId(), job.name(), command.getStarted(), chosen.get().getId(), request.build()));
  }

  private static boolean isRunByOfelia(Task task, StoreView view) {
    return ExecJob.isRunByOfelia(task, node(task, view), view.find(Index.TASK_BY_NODE, task.getNodeId()));
  }

  private static Node node(Task task, StoreView view) {
    return view.get(Table.NODE, task.getNodeId()).orElse(Node.getDefaultInstance());
  }

  private static CommandEnd error(String text) {
    return CommandEnd.newBuilder().setError(text).build();
  }

  @Override
  protected void settled(String serviceId, Outcome outcome, Instant now) {
    List<Run> runs = claimed.remove(serviceId);
    if (outcome instanceof Outcome.Committed) {
      if (runs != null) {
        runs.forEach(run -> send(run, now));
      }
      // Drops the results that are now stored.
      enqueue(serviceId);
    }
  }

  private void send(Run run, Instant now) {
    running.computeIfAbsent(run.serviceId(), id -> new ArrayList<>()).add(run);
    AsyncCall<CommandEnd> call = newCall(run.serviceId(), CallPolicy.NO_TIMEOUT);
    call.start(now, () -> commands.run(run.taskId(), run.job(), run.command()), (result, _) -> {
      running.get(run.serviceId()).remove(run);
      running.remove(run.serviceId(), List.of());
      ended.computeIfAbsent(run.serviceId(), id -> new ArrayList<>()).add(new Ended(run, switch (result) {
        case CallResult.Succeeded(CommandEnd end) -> end;
        case CallResult.Failed(Throwable cause) -> error(cause.toString());
        case CallResult.Unknown(Throwable cause) -> error("not known: " + cause.getMessage());
      }));
    });
  }
}
