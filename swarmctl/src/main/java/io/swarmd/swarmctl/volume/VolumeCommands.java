package io.swarmd.swarmctl.volume;

import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.RemoveVolumeRequest;
import io.swarmd.api.Topology;
import io.swarmd.api.UpdateVolumeRequest;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeInfo;
import io.swarmd.api.VolumeSecret;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.VolumeSpec.VolumeAvailability;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.volume.ShownVolume;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.data.HomeCommands;
import io.swarmd.swarmctl.data.LocalVolumes;
import io.swarmd.swarmctl.label.LabelChanges;
import io.swarmd.swarmctl.listing.Choice;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Names;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Pairs;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The commands for volumes. Local ones are left to {@link HomeCommands} (docs/reference/control/swarmctl.md, 18.8). */
public final class VolumeCommands {

  private static final Flag AVAILABILITY = availability("");
  private static final Flag FORCE = Flag.toggle("--force", "-f",
      "remove a cluster volume even if it is in use or its driver is unresponsive; the storage is kept");

  /** @param shown with the names of nodes */
  private record Row(Volume volume, ShownVolume shown) {}

  private static final Listing<Row> VOLUMES = Listing.<Row>of(2, row -> row.volume.getId(), row -> Output.json(row.volume))
      .column("ID", row -> row.volume.getId())
      .column("Name", row -> name(row.volume))
      .column("Group", row -> row.volume.getSpec().getGroup())
      .column("Driver", row -> row.volume.getSpec().getDriver().getName())
      .state("Availability", row -> row.volume.getSpec().getAvailability().name())
      .column("Status", row -> row.shown.toString())
      .wide()
      .column("Size", row -> size(row.volume.getVolumeInfo().getCapacityBytes()))
      .column("Access", row -> access(row.volume.getSpec().getAccessMode()))
      .age("Created", row -> row.volume.getMeta().getCreatedAt())
      .column("Labels", row -> Pairs.line(row.volume.getSpec().getAnnotations().getLabelsMap()));
  private static final Filters<ListVolumesRequest.Filters.Builder, Volume> FILTERS =
      Filters.<ListVolumesRequest.Filters.Builder, Volume>none()
          .ask("id", ListVolumesRequest.Filters.Builder::addIdPrefixes)
          .ask("name", ListVolumesRequest.Filters.Builder::addNamePrefixes)
          .ask("group", ListVolumesRequest.Filters.Builder::addGroups)
          .ask("driver", ListVolumesRequest.Filters.Builder::addDrivers)
          .askLabel("label", ListVolumesRequest.Filters.Builder::putLabels);

  private VolumeCommands() {}

  public static Group group() {
    return Group.of("volume", "Manage cluster volumes and local volumes", () -> List.of(
        VolumeCreation.command(),
        Command.of("ls", "List volumes", "", ArgumentRule.none("ls command takes no arguments"),
            VOLUMES.flags(FILTERS.flag(), HomeCommands.LOCAL), VolumeCommands::list),
        Command.of("inspect", "Inspect volumes", "<volume ID or name>...", ArgumentRule.some("volume ID or name missing"),
            List.of(Output.INSPECT_FORMAT, Output.PRETTY), in -> Output.each(in, typed -> inspect(in, typed))),
        Command.of("update", "Update a volume", "<volume ID or name>",
            ArgumentRule.one("volume ID or name missing", "update command takes exactly 1 argument"),
            Flag.together(List.of(AVAILABILITY), LabelChanges.FLAGS), VolumeCommands::update),
        Command.of("remove", "Remove volumes and delete their storage", "<volume ID or name>...",
            ArgumentRule.some("volume ID or name missing"), List.of(FORCE, HomeCommands.YES, HomeCommands.NODE),
            VolumeCommands::remove).alias("rm"),
        HomeCommands.home(), HomeCommands.forget(), VolumeBackupCommands.backup(), VolumeBackupCommands.backups(),
        VolumeRestoreCommand.command(), VolumeBackupCommands.cancel(), VolumeBackupCommands.accept()));
  }

  /** Scripts pass the output of -q to rm, so local volumes are only in tables unless they are asked for. */
  private static void list(Invocation in) {
    ListVolumesRequest.Filters.Builder filters = ListVolumesRequest.Filters.newBuilder();
    FILTERS.askIfGiven(in, () -> filters);
    List<String> prefixes = List.copyOf(filters.getNamePrefixesList());
    boolean byNameOnly = filters.clearNamePrefixes().getAllFields().isEmpty();
    Predicate<String> names = name -> prefixes.isEmpty() || prefixes.stream().anyMatch(name::startsWith);
    if (!in.on(HomeCommands.LOCAL.name())) {
      VOLUMES.show(in, () -> find(in), _ -> {
        if (byNameOnly) {
          HomeCommands.listBelow(in, names);
        }
      });
    } else if (byNameOnly) {
      HomeCommands.list(in, names);
    } else {
      throw new UsageException("local volumes can be filtered by name only");
    }
  }

  /** Empty if a cluster volume has that id or name; the nodes are then not queried. */
  private static Optional<LocalVolume> local(Invocation in, String typed) {
    return !in.given(HomeCommands.NODE.name()) && in.control().listVolumes(ListVolumesRequest.getDefaultInstance())
        .getVolumesList().stream().anyMatch(volume -> volume.getId().equals(typed) || name(volume).equals(typed))
        ? Optional.empty() : LocalVolumes.measured(in, typed);
  }

  static Flag availability(String shownDefault) {
    return Flag.text("--availability", shownDefault, "availability to tasks: active (all), pause (no new ones) or drain (none)")
        .oneOf("active", "pause", "drain");
  }

  static VolumeAvailability availability(Invocation in) {
    return in.given(AVAILABILITY.name()) ? Choice.of(in, AVAILABILITY,
        List.of(VolumeAvailability.ACTIVE, VolumeAvailability.PAUSE, VolumeAvailability.DRAIN)) : VolumeAvailability.ACTIVE;
  }

  private static String name(Volume volume) {
    return volume.getSpec().getAnnotations().getName();
  }

  private static String size(long bytes) {
    return bytes == 0 ? "" : Amounts.bytes(bytes);
  }

  /** Returns type, scope and sharing in the words of the flags. */
  private static String access(VolumeAccessMode mode) {
    return (mode.hasBlock() ? "block, " : "mount, ") + word(mode.getScope()).replace("_node", "") + ", "
        + word(mode.getSharing()).replace("_", "");
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static List<Row> find(Invocation in) {
    ListVolumesRequest.Builder request = ListVolumesRequest.newBuilder();
    FILTERS.askIfGiven(in, request::getFiltersBuilder);
    Names names = new Names(in);
    return in.control().listVolumes(request.build()).getVolumesList().stream()
        .map(volume -> new Row(volume, ShownVolume.of(volume, names::node))).toList();
  }

  private static void inspect(Invocation in, String typed) {
    Optional<LocalVolume> local = local(in, typed);
    if (local.isPresent()) {
      Output.one(in, local.get(), () -> HomeCommands.print(in, local.get()));
      return;
    }
    Volume volume = Objects.volume(in.control(), typed);
    Output.one(in, volume, () -> print(in, volume));
  }

  private static void print(Invocation in, Volume volume) {
    VolumeSpec spec = volume.getSpec();
    Names names = new Names(in);
    ShownVolume shown = ShownVolume.of(volume, names::node);
    Columns details = Columns.properties().property("ID", volume.getId()).property("Name", name(volume))
        .property("Status", shown.state()).optional("Message", shown.reason())
        .optional("Labels", Pairs.line(spec.getAnnotations().getLabelsMap()))
        .property("Availability", spec.getAvailability()).optional("Group", spec.getGroup())
        .property("Access", access(spec.getAccessMode()));
    details.optional("Least Size", size(spec.getCapacityRange().getRequiredBytes()))
        .optional("Most Size", size(spec.getCapacityRange().getLimitBytes()))
        .optional("Wanted In", topologies(spec.getAccessibilityRequirements().getRequisiteList()))
        .optional("Rather In", topologies(spec.getAccessibilityRequirements().getPreferredList()));
    details.section("Driver:").property("  Name", spec.getDriver().getName())
        .optional("  Options", Pairs.line(spec.getDriver().getOptionsMap()))
        .optional("  Secrets", spec.getSecretsList().stream().map(VolumeSecret::getKey).collect(Collectors.joining(", ")));
    if (volume.hasVolumeInfo()) {
      VolumeInfo storage = volume.getVolumeInfo();
      details.section("Storage:").property("  ID", storage.getVolumeId()).optional("  Size", size(storage.getCapacityBytes()))
          .optional("  Reachable In", topologies(storage.getAccessibleTopologyList()));
    }
    if (volume.getPublishStatusCount() > 0) {
      details.section("Nodes:");
      volume.getPublishStatusList().forEach(status ->
          details.property("  " + names.node(status.getNodeId()), ShownVolume.stateOnNode(status.getState())));
    }
    details.print(in.out());
  }

  private static String topologies(List<Topology> topologies) {
    return topologies.stream().map(place -> Pairs.line(place.getSegmentsMap())).filter(place -> !place.isEmpty())
        .collect(Collectors.joining(" or "));
  }

  private static void update(Invocation in) {
    Volume volume = Objects.volume(in.control(), in.argument());
    VolumeSpec.Builder spec = volume.getSpec().toBuilder();
    if (in.given(AVAILABILITY.name())) {
      spec.setAvailability(availability(in));
    }
    spec.getAnnotationsBuilder().clearLabels()
        .putAllLabels(LabelChanges.of(in, Target.VOLUME, volume.getSpec().getAnnotations().getLabelsMap()));
    if (spec.build().equals(volume.getSpec())) {
      throw new UsageException("no changes for volume " + in.argument());
    }
    in.control().updateVolume(UpdateVolumeRequest.newBuilder().setVolumeId(volume.getId())
        .setVolumeVersion(volume.getMeta().getVersion()).setSpec(spec).build());
    in.out().println(volume.getId());
  }

  private static void remove(Invocation in) {
    in.forEachArgument(typed -> {
      Optional<LocalVolume> local = local(in, typed);
      if (local.isPresent() || in.given(HomeCommands.NODE.name())) {
        HomeCommands.remove(in, local.orElseThrow(() -> new CommandException("local volume " + typed + " not found")));
        return;
      }
      Volume volume = Objects.volume(in.control(), typed);
      boolean force = in.on(FORCE.name());
      in.control().removeVolume(RemoveVolumeRequest.newBuilder().setVolumeId(volume.getId()).setForce(force).build());
      in.out().println(volume.getId());
      if (force && volume.hasVolumeInfo()) {
        in.err().println("The storage of volume " + name(volume) + " is kept: delete " + volume.getVolumeInfo().getVolumeId()
            + " with the tools of the driver " + volume.getSpec().getDriver().getName());
      }
    });
  }
}
