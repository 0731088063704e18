package io.swarmd.swarmctl.data;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.model.data.SlotPlace;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.node.NodeName;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.text.Columns;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints the node of each sticky replica, and has the commands that change all homes of one. */
public final class StickySlots {

  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
  private static final Pattern SLOT = Pattern.compile("(.+)\\.([0-9]{1,18})");

  private StickySlots() {}

  /** Prints nothing if no slot of the services has data. */
  public static void print(Invocation in, List<Service> services) {
    List<Service> sticky = services.stream().filter(service -> Sticky.isOn(service.getSpec())).toList();
    List<LocalVolume> volumes = sticky.isEmpty() ? List.of() : LocalVolumes.stored(in);
    List<SlotPlace> places = sticky.stream().flatMap(service -> SlotPlace.of(service.getId(), volumes).stream()).toList();
    if (!places.isEmpty()) {
      Columns table = Columns.table(2, "Slot", "Data on", "State");
      places.forEach(place -> table.line(place.replica().toString(), place.home().getNodeName(), place.home().getState()));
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

  private record Released(SetHomeRequest request, LocalVolume home) {}

  /** Finds a slot that may get another node. */
  private static Released released(Invocation in, String typed) {
    Matcher parts = SLOT.matcher(typed);
    if (!parts.matches()) {
      throw new UsageException("'" + typed + "' is not a valid slot: use the service name and a number, such as web.2");
    }
    Service service = Objects.service(in.control(), parts.group(1));
    long slot = Long.parseLong(parts.group(2));
    SlotPlace place = SlotPlace.of(service.getId(), LocalVolumes.stored(in)).stream()
        .filter(each -> each.replica().slot() == slot).findFirst()
        .orElseThrow(() -> new CommandException(typed + " is not pinned to a node"));
    Optional<String> rejection = place.rejection();
    if (rejection.isPresent()) {
      throw new CommandException(rejection.get());
    }
    return new Released(SetHomeRequest.newBuilder().setServiceId(service.getId()).setSlot(slot).build(), place.home());
  }

  private static void forget(Invocation in, String typed) {
    Released slot = released(in, typed);
    String node = slot.home().getNodeName();
    boolean hasData = LocalVolumes.measured(in, slot.home().getName()).map(LocalVolume::getProblem).orElse("").isEmpty();
    in.confirm(FORCE, typed + " may then start on another node, with empty volumes or an older copy that is there."
        + (hasData ? " Its data stays on " + node + "." : ""), "nothing was forgotten");
    in.volumeHomes().setHome(slot.request());
    in.out().println(typed + " is forgotten" + (hasData ? "; its data stays on " + node : ""));
  }

  private static void setHome(Invocation in) {
    String typed = in.arguments().getFirst();
    Released slot = released(in, typed);
    Node node = HomeCommands.node(in, in.arguments().getLast());
    in.confirm(FORCE, typed + " will start on " + NodeName.of(node) + " with the volumes that are there, or with empty ones.",
        "nothing was changed");
    in.volumeHomes().setHome(slot.request().toBuilder().setNodeId(node.getId()).build());
    in.out().println(typed + " is now pinned to " + NodeName.of(node));
  }
}
