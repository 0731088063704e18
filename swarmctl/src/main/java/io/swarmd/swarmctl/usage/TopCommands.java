package io.swarmd.swarmctl.usage;

import com.google.protobuf.Message;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.HostUsage;
import io.swarmd.api.v1.ListNodeCapacitiesRequest;
import io.swarmd.api.v1.ListUsageRequest;
import io.swarmd.api.v1.ListUsageResponse;
import io.swarmd.api.v1.NodeCapacity;
import io.swarmd.api.v1.UsageOf;
import io.swarmd.api.v1.UsageRates;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.scaling.ScalingTarget;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.service.progress.Statuses;
import io.swarmd.swarmctl.task.TaskFilters;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** {@code service top} and {@code node top}: the resource usage of services, nodes and their tasks, busiest first. */
public final class TopCommands {

  private static final long TIMEOUT_SECONDS = 10;
  private static final String NO_USAGE_HINT =
      "usage data comes within 20 s after a task starts or the leader changes; stock Docker Engines send none";

  /**
   * A service, node or task with its metrics.
   *
   * @param tasks how many tasks should have metrics
   */
  private record Row<T>(T object, String name, long tasks, UsageOf usage, HostUsage host) {

    Row(T object, String name, long tasks, UsageOf usage) {
      this(object, name, tasks, usage, HostUsage.getDefaultInstance());
    }

    UsageRates use() {
      return usage.getUse();
    }
  }

  /** A task, with the names of the objects it refers to. */
  private record Placed(Task task, Names names) {

    Resources limits() {
      return task.getSpec().getResources().getLimits();
    }
  }

  private TopCommands() {}

  /**
   * @param filter the flag for the filters of {@code services}
   * @param services lists the services that match the filters
   */
  public static Command ofServices(Flag filter, Function<Invocation, List<Service>> services) {
    Listing<Row<Service>> all = rates(Listing.<Row<Service>>of(2, TopCommands::id, row -> json(VisibleFields.of(row.object), row))
        .column("Name", Row::name)
        .column("Tasks", row -> Long.toString(row.tasks))
        .column("CPU", row -> UsageFormat.cpu(row.use(), 0))
        .column("Memory", row -> UsageFormat.memory(row.use(), 0)))
        .column("Aim", TopCommands::targets)
        .wide().column("ID", TopCommands::id);
    Listing<Row<Placed>> tasks = tasks(true);
    return Command.of("top", "Show CPU, memory, network and disk usage of services, or of one service's tasks", "[<service ID>]",
        ArgumentRule.most(1, "top takes one service, or none for all"), flags(all, filter, tasks), in -> {
          if (in.arguments().isEmpty()) {
            show(in, all, () -> serviceRows(in, services.apply(in)));
          } else {
            String id = Objects.service(in.control(), in.argument()).getId();
            show(in, tasks, () -> taskRows(in, ListUsageRequest.newBuilder().setServiceId(id),
                ListTasksRequest.Filters.newBuilder().addServiceIds(id)));
          }
        });
  }

  /**
   * @param filter the flag for the filters of {@code nodes}
   * @param nodes lists the nodes that match the filters
   */
  public static Command ofNodes(Flag filter, Function<Invocation, List<Node>> nodes) {
    Listing<Row<Node>> all = disk(network(Listing.<Row<Node>>of(2, TopCommands::id, row -> json(row.object, row))
        .column("Name", Row::name)
        .state("Status", row -> row.object.getStatus().getState().name())
        .column("Tasks", row -> Long.toString(row.tasks))
        .column("CPU", row -> UsageFormat.cpu(row.use(), row.object.getDescription().getResources().getNanoCpus()))
        .column("Memory", row -> UsageFormat.memory(row.use(), row.object.getDescription().getResources().getMemoryBytes())))
        .column("Disk Free", row -> freeDisk(row.object))
        .wide()).column("ID", TopCommands::id)
        .byName().column("Host CPU", TopCommands::hostCpu).column("Host Memory", row -> UsageFormat.memory(row.host));
    Listing<Row<Placed>> tasks = tasks(false);
    return Command.of("top", "Show CPU, memory, network and free disk of nodes, or the usage of one node's tasks", "[<node ID>]",
        ArgumentRule.most(1, "top takes one node, or none for all"), flags(all, filter, tasks), in -> {
          if (in.arguments().isEmpty()) {
            show(in, in.drawsOutput() && !in.given(Output.FORMAT.name()) ? machines() : all, () -> nodeRows(in, nodes.apply(in)));
          } else {
            String id = Objects.node(in.control(), in.argument()).getId();
            show(in, tasks, () -> taskRows(in, ListUsageRequest.newBuilder().setNodeId(id),
                ListTasksRequest.Filters.newBuilder().addNodeIds(id)));
          }
        });
  }

  /** For terminals only, as scripts rely on the other table's columns. */
  private static Listing<Row<Node>> machines() {
    return Listing.<Row<Node>>of(2, TopCommands::id, row -> json(row.object, row))
        .column("Name", Row::name)
        .state("Status", row -> row.object.getStatus().getState().name())
        .column("Host CPU", TopCommands::hostCpu)
        .column("Host Memory", row -> UsageFormat.memory(row.host))
        .column("Disk Free", row -> freeDisk(row.object))
        .column("Tasks", row -> Long.toString(row.tasks))
        .column("Task CPU", row -> UsageFormat.cpu(row.use(), 0))
        .column("Task Memory", row -> UsageFormat.memory(row.use(), 0));
  }

  private static String hostCpu(Row<Node> row) {
    return !row.host.hasCpus() ? UsageFormat.NONE : UsageFormat.cpu(UsageRates.newBuilder().setCpus(row.host.getCpus()).build(),
        row.object.getDescription().getResources().getNanoCpus());
  }

  /** Formats each target of an autoscaled service, with the current usage in the same unit. */
  private static String targets(Row<Service> row) {
    ServiceSpec spec = row.object.getSpec();
    return Scaling.of(spec).map(scaling -> scaling.targets().stream().map(target -> {
      boolean cpu = target.kind() == ScalingTarget.Kind.CPU;
      double used = cpu ? row.use().getCpus() : (double) row.use().getMemoryBytes();
      double whole = target.kind().baseline(spec.getTask().getResources()) * row.usage.getTasks();
      boolean known = cpu ? row.use().hasCpus() : target.kind() == ScalingTarget.Kind.MEMORY && row.use().hasMemoryBytes();
      return target.text() + (known ? " (now " + Math.round(100 * used / whole) + "%)" : "");
    }).collect(Collectors.joining(", "))).orElse(UsageFormat.NONE);
  }

  private static Listing<Row<Placed>> tasks(boolean withNode) {
    Listing<Row<Placed>> named = Listing.<Row<Placed>>of(2, TopCommands::id, row -> json(VisibleFields.of(row.object.task), row))
        .column("Name", Row::name);
    return rates((withNode ? named.column("Node", row -> row.object.names.node(row.object.task.getNodeId())) : named)
        .column("CPU", row -> UsageFormat.cpu(row.use(), row.object.limits().getNanoCpus()))
        .column("Memory", row -> UsageFormat.memory(row.use(), row.object.limits().getMemoryBytes())))
        .wide().column("ID", TopCommands::id);
  }

  private static <T> Listing<Row<T>> rates(Listing<Row<T>> listing) {
    return disk(network(listing));
  }

  private static <T> Listing<Row<T>> network(Listing<Row<T>> listing) {
    return listing.column("Net In", row -> UsageFormat.received(row.use())).column("Net Out", row -> UsageFormat.sent(row.use()));
  }

  private static <T> Listing<Row<T>> disk(Listing<Row<T>> listing) {
    return listing.column("Disk Read", row -> UsageFormat.read(row.use()))
        .column("Disk Write", row -> UsageFormat.written(row.use()));
  }

  /** With an argument the rows are tasks, which have other filters and fields: the help names both. */
  private static List<Flag> flags(Listing<?> all, Flag filter, Listing<?> tasks) {
    return all.flags(filter).stream().map(flag -> flag.name().equals(filter.name()) ? ofTasks(flag, taskFilters().keys())
        : flag.name().equals(Output.FORMAT.name()) ? ofTasks(flag, tasks.fields()) : flag).toList();
  }

  private static Flag ofTasks(Flag flag, String words) {
    return new Flag(flag.name(), flag.shorthand(), flag.kind(), flag.shownDefault(), flag.help() + "; of tasks: " + words,
        flag.values());
  }

  private static Filters<ListTasksRequest.Filters.Builder, Placed> taskFilters() {
    return TaskFilters.of(Placed::task, Placed::names);
  }

  private static <T> void show(Invocation in, Listing<Row<T>> listing, Supplier<List<Row<T>>> rows) {
    Comparator<Row<T>> order = Comparator.<Row<T>, UsageRates>comparing(Row::use, UsageFormat.BUSIEST_FIRST)
        .thenComparing(Row::name);
    listing.show(in, () -> rows.get().stream().sorted(order).toList(), shown -> explainGaps(in, shown));
  }

  /** Explains missing metrics, even if only some are missing: a partial sum looks like a complete one. */
  private static <T> void explainGaps(Invocation in, List<Row<T>> rows) {
    long missing = rows.stream().mapToLong(row -> Math.max(0, row.tasks - row.usage.getTasks())).sum();
    if (rows.stream().noneMatch(row -> row.usage.getTasks() > 0 || row.host.hasMemoryBytes())) {
      in.err().println("no usage data: " + (missing == 0 ? "no tasks are running" : NO_USAGE_HINT));
    } else if (missing > 0) {
      in.err().println((missing == 1 ? "1 task has" : missing + " tasks have") + " no usage data: " + NO_USAGE_HINT);
    }
  }

  private static List<Row<Service>> serviceRows(Invocation in, List<Service> services) {
    Function<String, UsageOf> usage = byId(queryUsage(in, ListUsageRequest.newBuilder()).getServicesList());
    Map<String, ServiceStatus> statuses = Statuses.of(in, services);
    return services.stream().map(service -> new Row<>(service, service.getSpec().getAnnotations().getName(),
        statuses.getOrDefault(service.getId(), ServiceStatus.getDefaultInstance()).getRunningTasks(),
        usage.apply(service.getId()))).toList();
  }

  private static List<Row<Node>> nodeRows(Invocation in, List<Node> nodes) {
    ListUsageResponse measured = queryUsage(in, ListUsageRequest.newBuilder());
    Function<String, UsageOf> usage = byId(measured.getNodesList());
    // The leader has counted the tasks, so that they need not all be listed.
    Map<String, Integer> tasks = in.capacity().withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS).listNodeCapacities(
        ListNodeCapacitiesRequest.newBuilder().addAllNodeIds(nodes.stream().map(Node::getId).toList()).build())
        .getNodesList().stream().collect(Collectors.toMap(NodeCapacity::getNodeId, NodeCapacity::getTasks));
    return nodes.stream().map(node -> new Row<>(node, Names.of(node).isEmpty() ? node.getId() : Names.of(node),
        tasks.getOrDefault(node.getId(), 0), usage.apply(node.getId()),
        measured.getHostsOrDefault(node.getId(), HostUsage.getDefaultInstance()))).toList();
  }

  private static List<Row<Placed>> taskRows(Invocation in, ListUsageRequest.Builder of, ListTasksRequest.Filters.Builder which) {
    Filters<ListTasksRequest.Filters.Builder, Placed> filters = taskFilters();
    List<Task> tasks = in.listTasks(filters.ask(in, which));
    Function<String, UsageOf> usage = byId(queryUsage(in, of.setTasks(true)).getTasksList());
    Names names = new Names(in).learn(tasks);
    // A task that should stop uses its node until it has. One on a lost node also seems to run, but has no metrics.
    List<Placed> running = tasks.stream()
        .filter(task -> (task.getStatus().getState() == TaskState.RUNNING && TaskStates.wanted(task))
            || (!TaskStates.terminal(task) && usage.apply(task.getId()).hasUse()))
        .map(task -> new Placed(task, names)).toList();
    return filters.apply(in, running).stream()
        .map(placed -> new Row<>(placed, names.task(placed.task), 1, usage.apply(placed.task.getId()))).toList();
  }

  private static ListUsageResponse queryUsage(Invocation in, ListUsageRequest.Builder request) {
    return in.usage().withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS).listUsage(request.build());
  }

  /** An object that the leader omitted gets an entry with only its id. */
  private static Function<String, UsageOf> byId(List<UsageOf> metrics) {
    Map<String, UsageOf> known = metrics.stream().collect(Collectors.toMap(UsageOf::getId, usage -> usage));
    return id -> known.getOrDefault(id, UsageOf.newBuilder().setId(id).build());
  }

  /** Nodes round the space down to large steps, so there is at least that much. */
  private static String freeDisk(Node node) {
    String free = node.getDescription().getEngine().getLabelsOrDefault(DiskLabels.FREE, "");
    return DiskLabels.full(node.getDescription()).isPresent() ? "full" : free.isEmpty() ? UsageFormat.NONE : free + "+";
  }

  private static String id(Row<?> row) {
    return row.usage.getId();
  }

  private static String json(Message object, Row<?> row) {
    return Output.json(object, "usage", row.usage);
  }
}
