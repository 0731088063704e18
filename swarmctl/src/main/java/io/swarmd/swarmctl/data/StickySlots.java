package io.swarmd.swarmctl.data;

import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.UpdateResourceRequest;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.model.data.ShownHome;
import io.swarmd.model.data.SlotHome;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.text.Columns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints the home node of each sticky slot, and has the commands that change it. */
public final class StickySlots {

  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  private static final Pattern SLOT = Pattern.compile("(.+)\\.([0-9]{1,18})");

  private StickySlots() {}

  /** Prints nothing if no slot of the services has data. */
  public static void print(Invocation in, List<Service> services) {
    Columns table = Columns.table(2, "Slot", "Data on", "State");
    boolean any = false;
    for (Service service : services) {
      for (ShownHome shown : Sticky.isOn(service.getSpec()) ? of(in, service, stored(in, service)) : List.<ShownHome>of()) {
        any = true;
        table.line(name(service, shown), shown.node(), shown.text());
      }
    }
    if (any) {
      in.out().println();
      table.print(in.out(), in.terminalWidth());
    }
  }

  public static Command forget() {
    return Command.of("forget", "Unpin replicas, so that they start on any node without their data", "<service ID>.<slot>...",
        ArgumentRule.some("slot missing, such as web.2"), List.of(FORCE), in -> in.forEachArgument(typed -> forget(in, typed)))
        .alias("unpin");
  }

  public static Command home() {
    return Command.of("home", "Pin a replica to the node that has its data; nothing is copied", "<service ID>.<slot> <node>",
        words -> {
          if (words.size() != 2) {
            throw new UsageException("home command takes a slot, such as web.2, and a node");
          }
        }, List.of(FORCE), StickySlots::setHome).alias("pin");
  }

  /** @param volumes the names of its volumes with their own homes, which take precedence over the slot's */
  private record Released(Resource stored, ShownHome shown, List<String> volumes) {}

  /** Finds a slot that may get another node. */
  private static Released released(Invocation in, String typed) {
    Matcher parts = SLOT.matcher(typed);
    if (!parts.matches()) {
      throw new UsageException("'" + typed + "' is not a valid slot: use the service name and a number, such as web.2");
    }
    Service service = Objects.service(in.control(), parts.group(1));
    ServiceSpec spec = service.getSpec();
    if (!Sticky.isOn(spec)) {
      throw new CommandException("service " + parts.group(1) + " is not sticky");
    }
    long slot = Long.parseLong(parts.group(2));
    List<Resource> stored = stored(in, service).stream()
        .filter(resource -> resource.getId().equals(SlotHome.id(service.getId(), slot))).toList();
    ShownHome shown = of(in, service, stored).stream().findFirst()
        .orElseThrow(() -> new CommandException(typed + " is not pinned to a node"));
    shown.forgetRejection(typed).ifPresent(why -> {
      throw new CommandException(why);
    });
    List<String> mounted = spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> VolumeNames.followsHome(mount, spec))
        .flatMap(mount -> VolumeNames.mounted(mount, spec.getAnnotations(), slot).stream()).toList();
    return new Released(stored.getFirst(), shown, mounted.isEmpty() ? List.of() : LocalVolumes.stored(in).stream()
        .filter(LocalVolume::getHasHome).map(LocalVolume::getName).filter(mounted::contains).toList());
  }

  private static void forget(Invocation in, String typed) {
    Released slot = released(in, typed);
    boolean hasData = slot.shown().reason() != ReasonCode.WRONG_DATA;
    in.confirm(FORCE, typed + " may then start on another node, with empty volumes or an older copy"
        + " that is there." + (hasData ? " Its data stays on " + slot.shown().node() + "." : ""), "nothing was forgotten");
    change(in, slot, slot.shown().home().forgotten().resource(Optional.empty()), "");
    in.out().println(typed + " is forgotten" + (hasData ? "; its data stays on " + slot.shown().node() : ""));
  }

  private static void setHome(Invocation in) {
    String typed = in.arguments().getFirst();
    Released slot = released(in, typed);
    Node node = HomeCommands.node(in, in.arguments().getLast());
    in.confirm(FORCE, typed + " will start on " + NodeName.of(node)
        + " with the volumes that are there, or with empty ones.", "nothing was changed");
    SlotHome old = slot.shown().home();
    change(in, slot, SlotHome.on(node, old.serviceId(), old.slot()).pinnedByUser(slot.stored()), node.getId());
    in.out().println(typed + " is now pinned to " + NodeName.of(node));
  }

  private static void change(Invocation in, Released slot, Resource home, String nodeId) {
    in.control().updateResource(UpdateResourceRequest.newBuilder().setResourceId(slot.stored().getId())
        .setResourceVersion(slot.stored().getMeta().getVersion()).setAnnotations(home.getAnnotations()).build());
    slot.volumes().forEach(name -> in.volumeHomes().setHome(
        SetHomeRequest.newBuilder().setName(name).setNodeId(nodeId).setAcceptData(true).build()));
  }

  static List<Resource> stored(Invocation in, Service service) {
    return in.control().listResources(ListResourcesRequest.newBuilder()
        .setFilters(ListResourcesRequest.Filters.newBuilder().addIdPrefixes(SlotHome.prefix(service.getId()))).build())
        .getResourcesList();
  }

  static List<ShownHome> of(Invocation in, Service service, List<Resource> stored) {
    List<Task> tasks = in.tasksOf(service.getId());
    Map<String, Node> nodes = in.listNodes().stream()
        .collect(Collectors.toMap(Node::getId, node -> node));
    return ShownHome.of(SlotHome.of(stored), tasks, id -> Optional.ofNullable(nodes.get(id)));
  }

  static String name(Service service, ShownHome shown) {
    return service.getSpec().getAnnotations().getName() + "." + shown.home().slot();
  }
}
