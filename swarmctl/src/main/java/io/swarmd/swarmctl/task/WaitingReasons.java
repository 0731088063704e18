package io.swarmd.swarmctl.task;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.ExplainTasksRequest;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.SwarmdCall;
import io.swarmd.swarmctl.text.NameList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Why tasks are pending, from the manager. Managers of SwarmKit do not have this service, so that only the tasks' own errors are
 * shown.
 */
public final class WaitingReasons {

  public static final WaitingReasons NONE = new WaitingReasons(Map.of());

  /** Limit of tasks in one request; managers explain no more. */
  private static final int MAX_ASKED = 1000;
  private static final long SECONDS = 10;

  private final Map<String, WaitingTask> byTask;

  private WaitingReasons(Map<String, WaitingTask> byTask) {
    this.byTask = byTask;
  }

  /** Asks the manager about pending tasks; sends no request when there are none. */
  public static WaitingReasons ask(Invocation in, List<Task> tasks) {
    List<String> waiting = tasks.stream().filter(WaitingReasons::mayWait).map(Task::getId).limit(MAX_ASKED).toList();
    if (waiting.isEmpty()) {
      return NONE;
    }
    ExplainTasksRequest request = ExplainTasksRequest.newBuilder().addAllTaskIds(waiting).build();
    try {
      List<WaitingTask> reasons = SwarmdCall.unlessDocker(
          () -> in.waiting().withDeadlineAfter(SECONDS, TimeUnit.SECONDS).explainTasks(request).getTasksList()).orElse(List.of());
      return new WaitingReasons(reasons.stream().collect(Collectors.toMap(WaitingTask::getTaskId, why -> why)));
    } catch (StatusRuntimeException unanswered) {
      in.err().println("cannot determine why tasks are pending: " + FailureReason.of(unanswered.getStatus()));
      return NONE;
    }
  }

  private static boolean mayWait(Task task) {
    return task.getStatus().getStateValue() <= TaskState.PENDING_VALUE
        && task.getDesiredStateValue() <= TaskState.COMPLETE_VALUE;
  }

  public Optional<WaitingTask> of(Task task) {
    return Optional.ofNullable(byTask.get(task.getId()));
  }

  /** Returns the task as JSON; a pending one has its reasons in the field {@code waiting}. */
  public String json(Task task) {
    return of(task).map(why -> Output.json(task, "waiting", why)).orElseGet(() -> Output.json(task));
  }

  /** Prints a line for each reason, with its tasks, below a list of tasks. */
  public <R> void print(Invocation in, List<R> rows, Function<R, Task> task, Function<R, String> name) {
    Map<String, List<R>> byReason = rows.stream().filter(row -> of(task.apply(row)).isPresent())
        .collect(Collectors.groupingBy(row -> line(byTask.get(task.apply(row).getId())), LinkedHashMap::new,
            Collectors.toList()));
    if (!byReason.isEmpty()) {
      in.out().println();
      in.out().println("===> Waiting");
      byReason.forEach((reason, waiting) ->
          in.out().println(NameList.of(waiting.stream().map(name).toList()) + ": " + reason));
    }
  }

  private static String line(WaitingTask why) {
    return why.getText() + (why.getHint().isEmpty() ? "" : " (" + why.getHint() + ")");
  }
}
