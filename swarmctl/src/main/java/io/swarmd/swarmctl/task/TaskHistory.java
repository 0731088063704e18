package io.swarmd.swarmctl.task;

import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.container.TaskGpus;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.task.TaskTime;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.text.Columns;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists tasks with their history and errors, like {@code docker service ps} (control sheet, 18.3). */
public final class TaskHistory {

  private static final Flag NO_TRUNC = Flag.toggle("--no-trunc", "do not truncate output");
  private static final int SHOWN_ERROR = 30;

  /**
   * A row of the list.
   *
   * @param place the slot's number, or the node's id for global services
   * @param earlier whether the task is shown below the current one of its slot
   */
  private record Row(Task task, String place, boolean earlier, RowData data) {

    String service() {
      return task.getServiceAnnotations().getName();
    }

    String name() {
      return service() + "." + (place.equals(task.getNodeId()) ? data.names.node(place) : place);
    }

    boolean isOfPlace(Row other) {
      return service().equals(other.service()) && place.equals(other.place);
    }

    String error() {
      String error = ShownTask.error(task, data.names::isDown, data.now);
      boolean cut = !data.wholeErrors && error.length() > SHOWN_ERROR;
      return error.isEmpty() ? "" : '"' + (cut ? error.substring(0, SHOWN_ERROR - 1) + "…" : error) + '"';
    }
  }

  /** Additional data for all rows. */
  private record RowData(Names names, TaskRoles roles, WaitingReasons waiting, boolean wholeErrors, Instant now) {}

  private static final Listing<Row> TASKS = Listing.<Row>of(
      2, row -> row.task.getId(), row -> row.data.waiting.json(VisibleFields.of(row.task)))
      .column("ID", row -> row.task.getId())
      .column("Name", row -> (row.earlier ? " \\_ " : "") + row.name() + row.data.roles.mark(row.task))
      .column("Image", row -> PluginRuntime.imageOrPlugin(row.task.getSpec()))
      .column("Node", row -> row.data.names.node(row.task.getNodeId()))
      .column("Desired State", row -> StateWord.of(row.task.getDesiredState()))
      .state("Current State", row -> StateWord.of(row.task.getStatus().getState()),
          row -> row.task.getStatus().getTimestamp())
      .column("Error", Row::error)
      .column("Ports", row -> PortText.published(row.task.getStatus().getPortStatus().getPortsList()))
      .wide()
      .column("Message", row -> row.task.getStatus().getMessage())
      .byName()
      .column("GPUs", row -> String.join(",", TaskGpus.of(row.task)));
  private static final Filters<ListTasksRequest.Filters.Builder, Row> FILTERS =
      TaskFilters.of(Row::task, row -> row.data.names);

  private TaskHistory() {}

  /** Selects the tasks to list. */
  public interface Selection {

    /** Adds a filter to the request, and returns the services whose slots start at zero. */
    Set<String> addTo(ListTasksRequest.Filters.Builder filters, Invocation in);
  }

  /**
   * @param kind what the arguments name, such as service
   * @param argument such as service ID
   */
  public static Command command(String kind, String argument, Selection selection) {
    return Command.of("ps", "List the tasks of " + kind + "s", "<" + argument + ">...",
        ArgumentRule.some(argument + " missing"), TASKS.flags(FILTERS.flag(), NO_TRUNC),
        in -> TASKS.show(in, () -> find(in, selection), rows -> explain(in, rows)));
  }

  /** Selects the tasks of these services, as {@link Selection#addTo} does. */
  public static Set<String> select(ListTasksRequest.Filters.Builder filters, List<Service> services) {
    services.forEach(service -> filters.addServiceIds(service.getId()));
    return services.stream().filter(service -> service.getSpec().hasReplicatedJob()).map(Service::getId)
        .collect(Collectors.toSet());
  }

  private static List<Row> find(Invocation in, Selection selection) {
    ListTasksRequest.Filters.Builder filters = FILTERS.ask(in, ListTasksRequest.Filters.newBuilder());
    Set<String> numberedFromZero = selection.addTo(filters, in);
    List<Task> tasks = in.listTasks(filters);
    RowData data = new RowData(new Names(in).learn(tasks), TaskRoles.fetch(in, tasks),
        in.on(Output.QUIET.name()) ? WaitingReasons.NONE : WaitingReasons.ask(in, tasks),
        in.on(NO_TRUNC.name()) || in.writesToTerminal(), in.now());
    return history(FILTERS.apply(in, tasks.stream().map(task -> {
      boolean numbered = task.getSlot() != 0 || numberedFromZero.contains(task.getServiceId());
      String place = numbered ? Long.toUnsignedString(task.getSlot()) : task.getNodeId();
      return new Row(task, place, false, data);
    }).sorted(newestOfPlaceFirst()).toList()));
  }

  /** A method and no constant: commands that list no tasks need not create it. */
  private static Comparator<Row> newestOfPlaceFirst() {
    return Comparator.comparing(Row::service).thenComparing(row -> row.task.getSlot()).thenComparing(Row::place)
        .thenComparing(Row::task, Comparator.comparing(TaskTime::made).reversed());
  }

  private static List<Row> history(List<Row> rows) {
    List<Row> marked = new ArrayList<>();
    for (Row row : rows) {
      boolean earlier = !marked.isEmpty() && marked.getLast().isOfPlace(row);
      marked.add(new Row(row.task, row.place, earlier, row.data));
    }
    return marked;
  }

  private static void explain(Invocation in, List<Row> rows) {
    List<Row> withGpus = rows.stream().filter(row -> !TaskStates.terminal(row.task) && !TaskGpus.of(row.task).isEmpty()).toList();
    if (!withGpus.isEmpty()) {
      Columns gpus = Columns.properties().section("GPUs:");
      withGpus.forEach(row -> gpus.property("  " + row.name(),
          String.join(",", TaskGpus.of(row.task)) + " on " + row.data.names.node(row.task.getNodeId())));
      in.out().println();
      gpus.print(in.out());
    }
    if (!rows.isEmpty()) {
      rows.getFirst().data.waiting.print(in, rows, Row::task, Row::name);
    }
  }
}
