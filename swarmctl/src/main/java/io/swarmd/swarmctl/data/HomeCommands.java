package io.swarmd.swarmctl.data;

import io.swarmd.api.Node;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.RemoveLocalVolumeRequest;
import io.swarmd.api.v1.SetHomeRequest;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.data.LocalVolumeRow;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeText;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.node.NodeName;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Lookup;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.text.Columns;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** The commands for local volumes and their homes (docs/reference/control/swarmctl.md, 18.8). */
public final class HomeCommands {

  public static final Flag LOCAL = Flag.toggle("--local", "list only local volumes; -q and --format then apply to them");
  public static final Flag NODE = Flag.text("--node", "delete only the copy of a local volume on this node");
  /** For cluster volumes --force keeps the storage, so it must not delete a local volume without confirmation. */
  public static final Flag YES = Flag.toggle("--yes", "-y", "delete a local volume without confirmation");
  private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");

  private static final Listing<LocalVolumeRow> VOLUMES = Listing.<LocalVolumeRow>of(2, row -> row.volume().getName(),
          row -> Output.json(row.volume().toBuilder().clearCopies().addCopies(row.copy()).build()))
      .column("Name", row -> row.volume().getName())
      .column("Node", row -> row.copy().getNodeName())
      .column("Size", row -> VolumeText.size(row.copy()))
      .column("Used By", LocalVolumeRow::users)
      .column("Status", LocalVolumeRow::status)
      .wide()
      .column("Changed", row ->
          row.copy().getMeasured() ? Instant.ofEpochSecond(row.copy().getChangedSeconds()).toString() : "");

  private HomeCommands() {}

  public static Command home() {
    return Command.of("home", "Pin a local volume to a node (its home); nothing is copied", "<volume name> <node>", words -> {
      if (words.size() != 2) {
        throw new UsageException("home command takes a volume and a node");
      }
    }, List.of(FORCE), HomeCommands::setHome).alias("pin");
  }

  public static Command forget() {
    return Command.of("forget", "Unpin local volumes, so that their tasks start on any node without the data", "<volume name>...",
        ArgumentRule.some("volume name missing"), List.of(FORCE), in -> in.forEachArgument(name -> forget(in, name)))
        .alias("unpin");
  }

  /** Lists them in the format that the flags ask for. */
  public static void list(Invocation in, Predicate<String> names) {
    VOLUMES.show(in, () -> rows(in, names));
  }

  /** Adds their table below that of the cluster volumes, if there are any. */
  public static void listBelow(Invocation in, Predicate<String> names) {
    List<LocalVolumeRow> rows = rows(in, names);
    if (!rows.isEmpty()) {
      in.out().println();
      in.out().println("===> Local volumes");
      VOLUMES.showOnce(in, rows);
    }
  }

  private static List<LocalVolumeRow> rows(Invocation in, Predicate<String> names) {
    ListLocalVolumesResponse response = LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().setMeasure(true));
    List<LocalVolumeRow> rows = response.getVolumesList().stream().filter(volume -> names.test(volume.getName()))
        .flatMap(volume -> LocalVolumeRow.of(volume).stream()).toList();
    if (!rows.isEmpty() || in.on(LOCAL.name())) {
      response.getUnaskedList().forEach(node -> in.err().println("Cannot list volumes on " + node.getNodeName() + ": "
          + node.getReason()));
    }
    return rows;
  }

  private static void setHome(Invocation in) {
    String name = in.arguments().getFirst();
    Node node = node(in, in.arguments().getLast());
    LocalVolume volume = LocalVolumes.measured(in, name).orElse(LocalVolume.getDefaultInstance());
    boolean isThere = volume.getCopiesList().stream().anyMatch(copy -> copy.getNodeId().equals(node.getId()));
    boolean isHome = volume.getNodeId().equals(node.getId());
    boolean accepts = isHome && !volume.getProblem().isEmpty();
    boolean leavesData = !isHome && volume.getProblem().isEmpty()
        && volume.getCopiesList().stream().anyMatch(copy -> copy.hasStamp() && copy.getNodeId().equals(volume.getNodeId()));
    boolean isOldCopy = !isHome && volume.getCopiesList().stream()
        .anyMatch(copy -> copy.getNodeId().equals(node.getId()) && copy.getStamp().getState() == VolumeStamp.State.SENT);
    if (isOldCopy || (isThere && accepts)) {
      in.confirm(FORCE, "Tasks will use the copy of volume " + name + " on " + NodeName.of(node) + ", which may lack data."
          + " It is on " + VolumeText.copies(volume) + ".", "nothing was changed");
    } else if (isThere && leavesData) {
      in.err().println("Nothing is copied: the data that tasks last used stays on " + volume.getNodeName() + ".");
    } else if (!isThere && (!isHome || accepts) && VolumeNames.isValid(name)) {
      in.confirm(FORCE, "Tasks will find " + VolumeNames.describe(name) + " empty unless " + NodeName.of(node)
          + " has it, and that node has not reported it."
          + (volume.getCopiesCount() == 0 ? "" : " It is on " + VolumeText.copies(volume) + "."), "nothing was changed");
    }
    in.volumeHomes().setHome(SetHomeRequest.newBuilder().setName(name).setNodeId(node.getId()).setAcceptData(accepts).build());
    in.out().println(VolumeNames.describe(name) + " is now pinned to " + NodeName.of(node));
  }

  /** A node that has left and joined again is listed twice. The name then stands for the one that is up. */
  public static Node node(Invocation in, String typed) {
    List<Node> up = in.listNodes().stream()
        .filter(node -> NodeName.of(node).equals(typed) && !NodeFitness.down(node)).toList();
    return up.size() == 1 ? up.getFirst() : Objects.node(in.control(), typed);
  }

  private static void forget(Invocation in, String name) {
    List<LocalVolume> homed = LocalVolumes.stored(in).stream().filter(LocalVolume::getHasHome).toList();
    LocalVolume stored = homed.stream().filter(each -> each.getName().equals(name)).findFirst().orElseThrow(
        () -> Lookup.unknown("the home of volume", name, () -> homed.stream().map(LocalVolume::getName).toList()));
    LocalVolume volume = LocalVolumes.measured(in, name).orElse(stored);
    String stays = volume.getNodeId().isEmpty() || !volume.getProblem().isEmpty() ? ""
        : "; its data stays on " + volume.getNodeName();
    in.confirm(FORCE, "Tasks with " + VolumeNames.describe(name) + " may then start on another node, with an empty one"
        + " or an older copy that is there" + stays + ".", "nothing was forgotten");
    in.volumeHomes().setHome(SetHomeRequest.newBuilder().setName(name).build());
    in.out().println(VolumeNames.describe(name) + " is forgotten" + stays);
  }

  public static void remove(Invocation in, LocalVolume volume) {
    String nodeId = in.given(NODE.name()) ? node(in, in.text(NODE.name())).getId() : "";
    LocalVolume going = volume.toBuilder().clearCopies().addAllCopies(volume.getCopiesList().stream()
        .filter(copy -> nodeId.isEmpty() || copy.getNodeId().equals(nodeId)).toList()).build();
    if (volume.getUsersCount() > 0 && (nodeId.isEmpty() || nodeId.equals(volume.getNodeId()))) {
      throw new CommandException(VolumeNames.describe(volume.getName()) + " is in use by " + VolumeText.users(volume));
    }
    if (!VolumeNames.isDirectory(volume.getName())) {
      in.confirm(YES, "This deletes volume " + volume.getName() + " with all its data"
          + (going.getCopiesCount() == 0 ? "" : " on " + VolumeText.copies(going)) + "."
          + (nodeId.isEmpty() || volume.getNodeId().isEmpty() ? "" : homeNotice(volume, nodeId)), "nothing was removed");
    }
    in.volumeHomes().removeLocalVolume(RemoveLocalVolumeRequest.newBuilder().setName(volume.getName()).setNodeId(nodeId).build());
    in.out().println(volume.getName());
  }

  private static String homeNotice(LocalVolume volume, String nodeId) {
    if (nodeId.equals(volume.getNodeId())) {
      return " That node is its home.";
    }
    return LocalVolumeRow.isIntactOnHome(volume) ? " Its home on " + volume.getNodeName() + " is kept."
        : " Its home has not reported the data, so this may be the only copy.";
  }

  public static void print(Invocation in, LocalVolume volume) {
    Columns.properties().property("Name", volume.getName()).property("Status", volume.getState())
        .optional("Home", volume.getNodeName()).optional("Used By", VolumeText.users(volume))
        .optional("Backup", volume.getBackup()).optional("Found On", VolumeText.copies(volume)).print(in.out());
  }
}
