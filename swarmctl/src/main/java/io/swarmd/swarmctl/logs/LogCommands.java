package io.swarmd.swarmctl.logs;

import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Service;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.Task;
import io.swarmd.model.task.TaskStates;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.lookup.Objects;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** The commands that show the logs of stacks, services and tasks. */
public final class LogCommands {

  private static final List<Flag> WITH_PAST = Flag.together(ReadingOptions.ALL, List.of(ReadingOptions.PAST));

  private LogCommands() {}

  /** An argument is a service, or else a task. */
  public static Command ofServices() {
    return Command.of("logs", "Fetch the logs of services", "<service ID>...",
        ArgumentRule.some("missing service IDs"), WITH_PAST, LogCommands::services).alias("log");
  }

  public static Command ofTasks() {
    return Command.of("logs", "Fetch the logs of tasks", "<task ID>...", ArgumentRule.some("task ID missing"),
        ReadingOptions.ALL, LogCommands::tasks).alias("log");
  }

  /** @param present returns the services of a stack, and throws if there are none */
  public static Command ofStacks(BiFunction<Invocation, String, List<Service>> present) {
    return Command.of("logs", "Fetch the logs of all services of a stack", "<stack>",
        ArgumentRule.one("stack missing", "logs command takes exactly 1 argument"), WITH_PAST, in -> stack(in, present))
        .alias("log");
  }

  private static void stack(Invocation in, BiFunction<Invocation, String, List<Service>> present) {
    SubscribeLogsRequest.Builder request = request(in);
    if (in.on(ReadingOptions.PAST.name())) {
      request.getPastBuilder().addStacks(in.argument());
    }
    try {
      present.apply(in, in.argument()).forEach(service -> request.getSelectorBuilder().addServiceIds(service.getId()));
    } catch (CommandException noStack) {
      if (!request.hasPast()) {
        throw noStack;
      }
    }
    read(in, request.build(), List.of());
  }

  private static void services(Invocation in) {
    SubscribeLogsRequest.Builder request = request(in);
    boolean past = in.on(ReadingOptions.PAST.name());
    List<Task> tasks = new ArrayList<>();
    for (String typed : in.arguments()) {
      try {
        Service service = Objects.service(in.control(), typed);
        request.getSelectorBuilder().addServiceIds(service.getId());
        if (past) {
          request.getPastBuilder().addServiceNames(service.getSpec().getAnnotations().getName());
        }
      } catch (CommandException noService) {
        if (past) {
          request.getPastBuilder().addServiceNames(typed);
        } else {
          tasks.add(task(in, typed).orElseThrow(() -> noService));
          request.getSelectorBuilder().addTaskIds(tasks.getLast().getId());
        }
      }
    }
    read(in, request.build(), tasks);
  }

  private static Optional<Task> task(Invocation in, String typed) {
    try {
      return Optional.of(Objects.task(in, typed));
    } catch (CommandException noTask) {
      return Optional.empty();
    }
  }

  private static void tasks(Invocation in) {
    SubscribeLogsRequest.Builder request = request(in);
    List<Task> tasks = in.arguments().stream().map(typed -> Objects.task(in, typed)).toList();
    tasks.forEach(task -> request.getSelectorBuilder().addTaskIds(task.getId()));
    read(in, request.build(), tasks);
  }

  private static SubscribeLogsRequest.Builder request(Invocation in) {
    return SubscribeLogsRequest.newBuilder().setOptions(ReadingOptions.of(in));
  }

  /** @param named the tasks that the request selects by their ids */
  private static void read(Invocation in, SubscribeLogsRequest request, List<Task> named) {
    List<String> services = request.getSelector().getServiceIdsList();
    List<Task> tasks = new ArrayList<>(named);
    if (!services.isEmpty()) {
      tasks.addAll(in.listTasks(ListTasksRequest.Filters.newBuilder().addAllServiceIds(services)));
    }
    long lines = new LogReader(in, request, new LinePrinter(in, new TaskNames(in, tasks))).run();
    String typed = String.join(", ", in.arguments());
    if (lines == 0 && request.hasPast() && services.isEmpty()) {
      throw new CommandException(typed + " does not exist, and no node has matching saved logs");
    }
    if (lines == 0 && tasks.stream().noneMatch(TaskStates::mayHaveOutput)) {
      in.err().println("swarmctl: no logs available: no task of " + typed + " has run yet");
    }
  }
}
