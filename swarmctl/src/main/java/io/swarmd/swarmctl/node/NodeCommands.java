package io.swarmd.swarmctl.node;

import io.swarmd.api.GenericResource;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.NodeSpec.Membership;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.PluginDescription;
import io.swarmd.api.RemoveNodeRequest;
import io.swarmd.api.Resources;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateNodeResponse;
import io.swarmd.api.v1.NodeCapacity;
import io.swarmd.model.container.NodeDevices;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.release.Release;
import io.swarmd.model.resource.Amounts;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.label.LabelChanges;
import io.swarmd.swarmctl.listing.Choice;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.task.TaskHistory;
import io.swarmd.swarmctl.task.TaskTable;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Pairs;
import io.swarmd.swarmctl.usage.TopCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands for nodes (control sheet, 18.1). */
public final class NodeCommands {

  private static final Flag ALL = Flag.toggle("--all", "-a", "show all tasks, including stopped ones");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "remove the node even if it is not down");

  private NodeCommands() {}

  /** The commands that work over ssh build on this package. */
  public static Group group(Supplier<Command> add, Supplier<Command> reboot) {
    return Group.of("node", "Node management", () -> List.of(
        NodeList.command(), TopCommands.ofNodes(NodeList.FILTERS.flag(), NodeList::find),
        Command.of("inspect", "Inspect nodes", "<node ID>...", ArgumentRule.some("node ID missing"),
            List.of(ALL, Output.INSPECT_FORMAT, Output.PRETTY), in -> Output.each(in, typed -> inspect(in, typed))),
        TaskHistory.command("node", "node ID", NodeCommands::addTasks), NodeChanges.update(), NodeChanges.activate(),
        NodeChanges.pause(), NodeDrain.command(), NodeChanges.promote(), NodeChanges.demote(), add.get(), reboot.get(),
        Command.of("remove", "Remove nodes", "<node ID>...", ArgumentRule.some("missing node ID"), List.of(FORCE),
            NodeCommands::remove).alias("rm")));
  }

  private static Set<String> addTasks(ListTasksRequest.Filters.Builder filters, Invocation in) {
    in.arguments().forEach(typed -> filters.addNodeIds(Objects.node(in.control(), typed).getId()));
    return in.control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .filter(service -> service.getSpec().hasReplicatedJob()).map(Service::getId).collect(Collectors.toSet());
  }

  private static void inspect(Invocation in, String typed) {
    Node node = Objects.node(in.control(), typed);
    Optional<NodeCapacity> capacity = NodeResources.of(in, node);
    Output.one(in, node, () -> NodeResources.json(node, capacity), () -> {
      NodeDetails.print(in, node);
      capacity.ifPresent(its -> NodeResources.print(in, its));
      List<Task> tasks = in.listTasks(ListTasksRequest.Filters.newBuilder().addNodeIds(node.getId()));
      if (!tasks.isEmpty()) {
        in.out().println();
        TaskTable.print(in, tasks, in.on(ALL.name()));
      }
    });
  }

  private static void remove(Invocation in) {
    in.forEachArgument(typed -> in.warn(in.control().removeNode(RemoveNodeRequest.newBuilder()
        .setNodeId(Objects.node(in.control(), typed).getId()).setForce(in.on(FORCE.name())).build()).getWarningsList()));
  }

  /** The list of nodes (control sheet, 18.1). */
  private static final class NodeList {

    private static final Listing<Node> NODES = Listing.of(2, Node::getId, Output::json)
        .column("ID", Node::getId)
        .column("Name", Names::of)
        .column("Membership", node -> node.getSpec().getMembership().name())
        .state("Status", node -> node.getStatus().getState().name())
        .state("Availability", node -> node.getSpec().getAvailability().name())
        .state("Manager Status", NodeList::managerStatus)
        .wide()
        .column("Engine Version", node -> node.getDescription().getEngine().getEngineVersion())
        .column("Address", node -> node.getStatus().getAddr())
        .column("Labels", node -> Pairs.line(node.getSpec().getAnnotations().getLabelsMap()))
        .wideOrDiffering()
        .column("Version", node -> Release.versionOf(node.getDescription()))
        .byName()
        .column("Hostname", node -> node.getDescription().getHostname())
        .column("Role", node -> node.getRole().name());
    private static final Filters<ListNodesRequest.Filters.Builder, Node> FILTERS =
        Filters.<ListNodesRequest.Filters.Builder, Node>none()
            .ask("id", ListNodesRequest.Filters.Builder::addIdPrefixes)
            .ask("name", ListNodesRequest.Filters.Builder::addNamePrefixes)
            .askLabel("label", ListNodesRequest.Filters.Builder::putLabels)
            .askLabel("node.label", ListNodesRequest.Filters.Builder::putNodeLabels)
            .ask("role", (filters, role) -> filters.addRoles(Choice.of(role, List.of(NodeRole.MANAGER, NodeRole.WORKER))))
            .ask("membership", (filters, membership) ->
                filters.addMemberships(Choice.of(membership, List.of(Membership.ACCEPTED, Membership.PENDING))));

    private NodeList() {}

    static Command command() {
      return Command.of("ls", "List nodes", "", ArgumentRule.none("ls command takes no arguments"),
          NODES.flags(FILTERS.flag(), NodeResources.RESOURCES), NodeList::list);
    }

    private static void list(Invocation in) {
      if (in.on(NodeResources.RESOURCES.name())) {
        NodeResources.list(in, () -> find(in));
      } else {
        NODES.show(in, () -> find(in));
      }
    }

    private static List<Node> find(Invocation in) {
      ListNodesRequest.Builder request = ListNodesRequest.newBuilder();
      FILTERS.askIfGiven(in, request::getFiltersBuilder);
      List<Node> nodes = in.control().listNodes(request.build()).getNodesList();
      return in.writesToTerminal() ? nodes.stream().sorted(Comparator.comparing(node -> Names.of(node))).toList() : nodes;
    }

    /** Empty for workers; a star marks the leader. */
    private static String managerStatus(Node node) {
      if (node.hasManagerStatus()) {
        return node.getManagerStatus().getReachability().name() + (node.getManagerStatus().getLeader() ? " *" : "");
      }
      return node.getSpec().getDesiredRole() == NodeRole.MANAGER ? "UNKNOWN" : "";
    }
  }

  /** The commands that update a node's spec (control sheet, 18.1). They print nothing on success. */
  private static final class NodeChanges {

    private static final Flag LABEL = Flag.list("--label", "node labels (key=value); replaces all");
    private static final Flag AVAILABILITY =
        Flag.text("--availability", "availability of the node: active, pause (no new tasks) or drain (no tasks)")
            .oneOf("active", "pause", "drain");
    private static final Flag ROLE = Flag.text("--role", "role of the node: worker or manager")
        .oneOf("worker", "manager");

    private NodeChanges() {}

    static Command update() {
      List<Flag> flags = new ArrayList<>(List.of(AVAILABILITY, ROLE, LABEL));
      flags.addAll(LabelChanges.FLAGS);
      return Command.of("update", "Update a node", "<node ID>",
          ArgumentRule.one("node ID missing", "command takes exactly 1 argument"), flags,
          in -> in.warn(change(in, in.argument(), spec -> edited(in, spec), "No change for node %s")));
    }

    static Command activate() {
      return availability("activate", "Activate nodes", Availability.ACTIVE, "Node %s is already active");
    }

    static Command pause() {
      return availability("pause", "Pause nodes", Availability.PAUSE, "Node %s was already paused");
    }

    static Command promote() {
      return role("promote", "Promote nodes to managers", NodeRole.MANAGER, "Node %s is already a manager");
    }

    static Command demote() {
      return role("demote", "Demote nodes from managers to workers", NodeRole.WORKER, "Node %s is already a worker");
    }

    private static Command availability(String name, String summary, Availability wanted, String already) {
      return verb(name, summary, spec -> spec.toBuilder().setAvailability(wanted).build(), already);
    }

    private static Command role(String name, String summary, NodeRole wanted, String already) {
      return verb(name, summary, spec -> spec.toBuilder().setDesiredRole(wanted).build(), already);
    }

    private static Command verb(String name, String summary, UnaryOperator<NodeSpec> edit, String already) {
      return Command.of(name, summary, "<node ID>...", ArgumentRule.some("missing node ID"), List.of(),
          in -> in.forEachArgument(typed -> change(in, typed, edit, already)));
    }

    /** Returns the managers' warnings. */
    private static List<String> change(Invocation in, String typed, UnaryOperator<NodeSpec> edit, String unchanged) {
      Node node = Objects.node(in.control(), typed);
      NodeSpec wanted = edit.apply(node.getSpec());
      if (wanted.equals(node.getSpec())) {
        throw new UsageException(unchanged.formatted(typed));
      }
      boolean drains = wanted.getAvailability() == Availability.DRAIN && !NodeFitness.drained(node);
      List<String> planned = drains ? NodeDrain.plan(in, node, false).getWarningsList() : List.of();
      UpdateNodeResponse response = NodeSpecs.write(in, node, wanted);
      return Stream.concat(response.getWarningsList().stream(), planned.stream()).distinct().toList();
    }

    private static NodeSpec edited(Invocation in, NodeSpec spec) {
      NodeSpec.Builder changed = spec.toBuilder();
      if (in.given(AVAILABILITY.name())) {
        changed.setAvailability(
            Choice.of(in, AVAILABILITY, List.of(Availability.ACTIVE, Availability.PAUSE, Availability.DRAIN)));
      }
      if (in.given(ROLE.name())) {
        changed.setDesiredRole(Choice.of(in, ROLE, List.of(NodeRole.WORKER, NodeRole.MANAGER)));
      }
      Map<String, String> before = spec.getAnnotations().getLabelsMap();
      Map<String, String> labels = LabelChanges.of(in, Target.NODE, in.given(LABEL.name()) ? replaced(in) : before);
      if (!labels.equals(before)) {
        changed.getAnnotationsBuilder().clearLabels().putAllLabels(labels);
      }
      return changed.build();
    }

    private static Map<String, String> replaced(Invocation in) {
      Map<String, String> labels = new LinkedHashMap<>();
      for (String label : in.list(LABEL.name())) {
        String[] parts = label.split("=", 2);
        if (parts.length != 2) {
          throw new UsageException("malformed label for node " + label);
        }
        labels.put(parts[0].strip(), parts[1].strip());
      }
      return labels;
    }
  }

  /** The details of a node (control sheet, 18.1). */
  private static final class NodeDetails {

    private static final long NANOS_PER_CPU = 1_000_000_000L;

    private NodeDetails() {}

    static void print(Invocation in, Node node) {
      Columns details = Columns.properties().property("ID", node.getId())
          .optional("Hostname", node.getDescription().getHostname())
          .optional("Node Labels", Pairs.line(node.getSpec().getAnnotations().getLabelsMap()));
      status(details, node);
      if (node.hasManagerStatus()) {
        manager(details, node.getManagerStatus());
      }
      if (node.hasDescription()) {
        description(details, node.getDescription());
      }
      details.print(in.out());
    }

    private static void status(Columns details, Node node) {
      NodeStatus status = node.getStatus();
      details.section("Status:").property("  State", status.getState()).optional("  Message", status.getMessage())
          .property("  Availability", node.getSpec().getAvailability()).optional("  Address", status.getAddr());
    }

    private static void manager(Columns details, ManagerStatus status) {
      details.section("Manager status:").property("  Address", status.getAddr())
          .property("  Raft status", status.getReachability()).property("  Leader", status.getLeader() ? "yes" : "no");
    }

    private static void description(Columns details, NodeDescription description) {
      if (description.hasPlatform()) {
        details.section("Platform:").property("  Operating System", description.getPlatform().getOs())
            .property("  Architecture", description.getPlatform().getArchitecture());
      }
      if (description.hasResources()) {
        resources(details, description.getResources());
      }
      Map<String, List<String>> plugins = description.getEngine().getPluginsList().stream().collect(Collectors.groupingBy(
          PluginDescription::getType, TreeMap::new,
          Collectors.mapping(PluginDescription::getName, Collectors.toList())));
      if (!plugins.isEmpty()) {
        details.section("Plugins:");
        plugins.forEach((type, names) -> details.property("  " + type, "[" + String.join(" ", names) + "]"));
      }
      details.optional("Storage Drivers",
          description.getCsiInfoList().stream().map(NodeCSIInfo::getPluginName).collect(Collectors.joining(", ")));
      details.optional("Version", Release.versionOf(description));
      details.optional("Engine Version", description.getEngine().getEngineVersion());
      Map<String, String> labels = new TreeMap<>(description.getEngine().getLabelsMap());
      labels.keySet().removeIf(NodeDevices::isLabel);
      details.optional("Engine Labels", Pairs.line(labels));
      details.optional("Devices", String.join(" ", NodeDevices.of(description).summary()));
    }

    private static void resources(Columns details, Resources resources) {
      details.section("Resources:").property("  CPUs", resources.getNanoCpus() / NANOS_PER_CPU)
          .property("  Memory", Amounts.bytes(resources.getMemoryBytes())).section("  Generic Resources:");
      for (GenericResource resource : resources.getGenericList()) {
        if (resource.hasNamedResourceSpec()) {
          details.line("    " + resource.getNamedResourceSpec().getKind() + " : "
              + resource.getNamedResourceSpec().getValue());
        } else {
          details.line("    " + resource.getDiscreteResourceSpec().getKind() + " : "
              + resource.getDiscreteResourceSpec().getValue());
        }
      }
    }
  }
}
