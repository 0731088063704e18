package io.swarmd.swarmctl.task;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ContainerStatus;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.RemoveTaskRequest;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.WaitingTask;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.logs.LogCommands;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.reach.ExecCommand;
import io.swarmd.swarmctl.text.Addresses;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Times;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The commands for tasks (control sheet, 18.3). Tasks are found by name, such as {@code web.1}, or by id. */
public final class TaskCommands {

  private TaskCommands() {}

  public static Group group() {
    return Group.of("task", "Task management", () -> List.of(TaskList.command(),
        Command.of("inspect", "Inspect tasks", "<task ID>...", ArgumentRule.some("task ID missing"),
            List.of(Output.INSPECT_FORMAT, Output.PRETTY), in -> Output.each(in, id -> inspect(in, id))),
        Command.of("remove", "Remove tasks", "<task ID>...", ArgumentRule.some("task ID missing"), List.of(),
            in -> in.forEachArgument(id -> remove(in, id))).alias("rm"),
        LogCommands.ofTasks(), ExecCommand.command()));
  }

  private static void inspect(Invocation in, String typed) {
    Task task = VisibleFields.of(Objects.task(in, typed));
    WaitingReasons waiting = WaitingReasons.ask(in, List.of(task));
    Output.one(in, task, () -> waiting.json(task), () -> {
      TaskDetails.print(in, task, waiting.of(task));
      List<Task> family = in.tasksOf(task.getServiceId())
          .stream().filter(other -> other.getSlot() == task.getSlot()).toList();
      in.out().println();
      in.out().println("===> Task Parents");
      TaskTable.print(in, family, true);
    });
  }

  private static void remove(Invocation in, String typed) {
    in.control().removeTask(RemoveTaskRequest.newBuilder().setTaskId(Objects.task(in, typed).getId()).build());
    in.out().println(typed);
  }

  /** The list of tasks (control sheet, 18.3). */
  private static final class TaskList {

    private static final Flag ALL = Flag.toggle("--all", "-a", "show all tasks, including stopped ones");

    private record Row(Task task, Names names, Instant now) {}

    private static final Listing<Row> TASKS = Listing.<Row>of(
        2, row -> row.task.getId(), row -> Output.json(VisibleFields.of(row.task)))
        .column("ID", row -> row.task.getId())
        .column("Service", row -> row.task.getServiceAnnotations().getName() + "."
            + Long.toUnsignedString(row.task.getSlot()))
        .column("Desired State", row -> row.task.getDesiredState().name())
        .state("Last State", row -> row.task.getStatus().getState().name(), row -> row.task.getStatus().getTimestamp())
        .column("Node", row -> row.names.node(row.task.getNodeId()))
        .wide()
        .column("Image", row -> PluginRuntime.imageOrPlugin(row.task.getSpec()))
        .column("Ports", row -> PortText.published(row.task.getStatus().getPortStatus().getPortsList()))
        .column("Error", row -> ShownTask.error(row.task, row.names::isDown, row.now));
    private static final Filters<ListTasksRequest.Filters.Builder, Row> FILTERS = TaskFilters.of(Row::task, Row::names);

    private TaskList() {}

    static Command command() {
      return Command.of("ls", "List tasks", "", ArgumentRule.none("ls command takes no arguments"),
          TASKS.flags(FILTERS.flag(), ALL), in -> TASKS.show(in, () -> find(in)));
    }

    /** Returns tasks whose desired state is shut down only on request. */
    private static List<Row> find(Invocation in) {
      ListTasksRequest.Filters.Builder filters = FILTERS.ask(in, ListTasksRequest.Filters.newBuilder());
      boolean all = in.on(ALL.name()) || filters.getDesiredStatesCount() > 0;
      List<Task> tasks = in.listTasks(filters);
      Names names = new Names(in).learn(tasks);
      return FILTERS.apply(in, tasks.stream()
              .filter(task -> all || TaskStates.wanted(task))
              .map(task -> new Row(task, names, in.now())).toList());
    }
  }

  /** The details of a task (control sheet, 18.3). */
  private static final class TaskDetails {

    /** Limit of nodes whose obstacles are shown; JSON contains more. */
    private static final int SHOWN_NODES = 20;

    private TaskDetails() {}

    static void print(Invocation in, Task task, Optional<WaitingTask> waiting) {
      Names names = new Names(in).learn(List.of(task));
      Columns details = Columns.properties().property("ID", task.getId())
          .property("Slot", Long.toUnsignedString(task.getSlot()))
          .property("Service", names.service(task.getServiceId()));
      status(details, task, names, in.now());
      waiting.ifPresent(why -> waiting(details, why));
      details.optional("Ports", ports(task.getStatus()));
      details.property("Node", names.node(task.getNodeId()));
      details.optional("GPUs", String.join(",", TaskGpus.of(task)));
      Map<String, List<String>> addresses = new LinkedHashMap<>();
      task.getNetworksList().stream().filter(place -> place.getAddressesCount() > 0).forEach(
          place -> addresses.put(place.getNetwork().getSpec().getAnnotations().getName(), place.getAddressesList()));
      Addresses.print(details, "Addresses", addresses);
      if (task.getSpec().hasContainer()) {
        spec(details, task.getSpec().getContainer());
      }
      details.print(in.out());
    }

    private static void status(Columns details, Task task, Names names, Instant now) {
      TaskStatus status = task.getStatus();
      details.section("Status").property("  Desired State", task.getDesiredState())
          .property("  Last State", status.getState());
      if (status.hasTimestamp()) {
        details.property("  Timestamp", Times.exact(status.getTimestamp()));
      }
      details.optional("  Message", status.getMessage()).optional("  Error", ShownTask.error(task, names::isDown, now));
      if (status.hasContainer()) {
        ContainerStatus container = status.getContainer();
        details.property("  ContainerID:", container.getContainerId());
        details.optional("  Pid", container.getPid() == 0 ? "" : Integer.toString(container.getPid()));
        if (status.getStateValue() > TaskState.RUNNING_VALUE) {
          details.property("  ExitCode", container.getExitCode());
        }
      }
    }

    private static void waiting(Columns details, WaitingTask why) {
      details.section("Waiting").property("  Reason", why.getText());
      why.getReasonsList().stream().flatMap(reason -> reason.getNodesList().stream())
          .filter(node -> !node.getDetail().isEmpty()).limit(SHOWN_NODES)
          .forEach(node -> details.property("  " + node.getName(), node.getDetail()));
      details.optional("  Hint", why.getHint());
    }

    private static String ports(TaskStatus status) {
      return status.getPortStatus().getPortsList().stream().map(port -> "0.0.0.0:" + PortText.plain(port))
          .collect(Collectors.joining(", "));
    }

    private static void spec(Columns details, ContainerSpec container) {
      details.section("Spec").property("  Image", container.getImage());
      details.optional("  Command", container.getCommandList().stream().map(part -> '"' + part + '"')
          .collect(Collectors.joining(" ")));
      details.optional("  Args", container.getArgsCount() == 0 ? "" : container.getArgsList().toString());
      details.optional("  Env", container.getEnvCount() == 0 ? "" : container.getEnvList().toString());
      if (container.getSecretsCount() > 0) {
        details.section("  Secrets");
        container.getSecretsList().forEach(
            secret -> details.line("    [FILE] " + secret.getSecretName() + ":" + secret.getFile().getName()));
      }
      if (container.getConfigsCount() > 0) {
        details.section("  Configs");
        container.getConfigsList().forEach(
            config -> details.line("    [FILE] " + config.getConfigName() + ":" + config.getFile().getName()));
      }
    }
  }
}
