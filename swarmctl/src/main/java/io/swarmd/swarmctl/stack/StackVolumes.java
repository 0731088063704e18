package io.swarmd.swarmctl.stack;

import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Mount;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.CreateHomesRequest;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Storage;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.sticky.SlotVolumes;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.model.sticky.VolumeNames;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.connection.Destination;
import io.swarmd.swarmctl.volume.LocalVolumes;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives the local volumes and data folders of a stack their homes (orchestration sheet, 24.10). */
final class StackVolumes {

  private final Invocation in;
  private final Project project;
  private final Map<String, ServiceSpec> wanted;
  private final Map<String, Service> stored;
  private List<HomePlan.Group> groups = List.of();

  private StackVolumes(Invocation in, Project project, Map<String, ServiceSpec> wanted, Map<String, Service> stored) {
    this.in = in;
    this.project = project;
    this.wanted = wanted;
    this.stored = stored;
  }

  /**
   * Asks the nodes what they have, and prints warnings. Changes nothing in the cluster.
   *
   * @param wanted the specs by name. Their nameless volumes get names here, so the map has to be the one that is deployed.
   * @throws CommandException if a task could start without its data, or beside another container that writes to it
   */
  static StackVolumes check(Invocation in, Project project, Map<String, ServiceSpec> wanted, Map<String, Service> stored) {
    StackVolumes volumes = new StackVolumes(in, project, wanted, stored);
    volumes.check();
    return volumes;
  }

  private void check() {
    List<String> names = wanted.values().stream().map(spec -> withNames(spec, true)).flatMap(spec -> mounts(spec).stream()
            .filter(mount -> mount.getType() == Mount.Type.VOLUME || isInProject(mount))
            .flatMap(mount -> VolumeNames.mounted(mount, spec).stream()))
        .filter(VolumeNames::isValid).distinct().toList();
    Optional<ListLocalVolumesResponse> answer = names.isEmpty() ? Optional.of(ListLocalVolumesResponse.getDefaultInstance())
        : LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().addAllNames(names));
    String noHomes = answer.map(ListLocalVolumesResponse::getNoHomes).orElse("the manager's swarmd is too old");
    wanted.replaceAll((_, spec) -> withNames(spec, noHomes.isEmpty()));
    wanted.values().forEach(this::warnOfNameless);
    if (names.isEmpty()) {
      return;
    }
    List<Node> nodes = in.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
    if (nodes.size() > 1) {
      wanted.values().forEach(spec -> warnOfFolders(spec, noHomes.isEmpty()));
    }
    if (!noHomes.isEmpty()) {
      List<String> local = wanted.values().stream().flatMap(spec -> VolumeNames.of(spec).stream())
          .filter(name -> !VolumeNames.isFolder(name)).distinct().toList();
      if (nodes.size() > 1 && !local.isEmpty()) {
        in.warn(List.of("tasks may start on a node that lacks the data of " + String.join(", ", local) + ": " + noHomes));
      }
      return;
    }
    boolean isOnNode = Destination.isThisMachine(in.address(), name -> in.variable(name).orElse(null));
    HomePlan plan = new HomePlan(wanted, stored, answer.orElseThrow(), nodes, isOnNode,
        in.on(StackCommands.KEEP_DATA.name()), name -> LocalVolumes.measured(in, name));
    if (!plan.refusals().isEmpty()) {
      throw new CommandException(String.join("\n", plan.refusals()) + "\nNothing was changed.");
    }
    in.warn(plan.warnings());
    groups = plan.groups();
  }

  private static List<Mount> mounts(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList();
  }

  private boolean isInProject(Mount mount) {
    return mount.getType() == Mount.Type.BIND && Path.of(mount.getSource()).startsWith(project.directory());
  }

  /**
   * Compose keeps a nameless volume when it replaces its container, and a swarm does not. A service that runs with one keeps it:
   * with a name it would be restarted, and lose what it has.
   */
  private ServiceSpec withNames(ServiceSpec spec, boolean alsoNew) {
    if (!spec.hasReplicated() || Schedule.isSet(spec.getAnnotations())
        || mounts(spec).stream().noneMatch(SlotVolumes::isNameless)) {
      return spec;
    }
    ServiceSpec.Builder named = spec.toBuilder();
    for (Mount.Builder mount : named.getTaskBuilder().getContainerBuilder().getMountsBuilderList()) {
      String name = SlotVolumes.template(spec.getAnnotations().getName(), mount.getTarget());
      if (SlotVolumes.isNameless(mount.build()) && !VolumeNames.hasOptedOut(mount.build()) && storedMount(spec, mount.getTarget())
          .map(old -> old.getSource().equals(name) || alsoNew && !SlotVolumes.isNameless(old)).orElse(alsoNew)) {
        mount.setSource(name);
      }
    }
    return named.build();
  }

  private Optional<Mount> storedMount(ServiceSpec spec, String target) {
    return Optional.ofNullable(stored.get(spec.getAnnotations().getName())).stream()
        .flatMap(service -> mounts(service.getSpec()).stream()).filter(mount -> mount.getTarget().equals(target)).findFirst();
  }

  private void warnOfNameless(ServiceSpec spec) {
    if (spec.hasReplicated() && !Schedule.isSet(spec.getAnnotations()) && !Sticky.isOn(spec)) {
      in.warn(mounts(spec).stream().filter(mount -> SlotVolumes.isNameless(mount) && !VolumeNames.hasOptedOut(mount)
              && storedMount(spec, mount.getTarget()).isPresent())
          .map(mount -> "each new task of " + spec.getAnnotations().getName() + " has an empty volume at " + mount.getTarget()
              + ": save what is there, and give the volume a name").toList());
    }
  }

  /** Paths next to the Compose file exist on this machine only. Where they get no home, the tasks may run on others. */
  private void warnOfFolders(ServiceSpec spec, boolean homes) {
    String key = spec.getAnnotations().getName().substring(project.name().length() + 1);
    List<Storage.Mount> written = project.services().get(key).storage().volumes();
    for (int at = 0; at < written.size(); at++) {
      String target = written.get(at).target();
      String position = Integer.toString(at);
      mounts(spec).stream().filter(mount -> mount.getTarget().equals(target) && isInProject(mount)
              && !(homes && VolumeNames.followsHome(mount, spec))).findFirst()
          .ifPresent(mount -> in.err().println("Warning: " + project.problem("mounts " + mount.getSource()
              + " of the node that runs the task: copy it to all nodes, or add a constraint", "services", key, "volumes",
              position)));
    }
  }

  /** What {@link #make} would do, a line for each new home. */
  List<String> plan() {
    return groups.stream().flatMap(group -> group.names().stream().filter(group.fresh()::contains)
        .map(name -> "Would keep " + place(name, group.nodeName(), group))).toList();
  }

  /** Stores the homes. Call this before services are stored, or their first tasks go to any node. */
  void make() {
    CreateHomesRequest.Builder request = CreateHomesRequest.newBuilder();
    // The specs have got their platforms since the check.
    groups.stream().filter(group -> !group.fresh().isEmpty()).forEach(group -> request.addGroupsBuilder()
        .addAllNames(group.names()).setNodeId(group.nodeId())
        .addAllUsers(group.nodeId().isEmpty() ? group.users().stream().map(wanted::get).toList() : List.of()));
    Map<String, String> made = request.getGroupsCount() == 0 ? Map.of()
        : in.volumeHomes().createHomes(request.build()).getNodesMap();
    groups.forEach(group -> group.names().forEach(
        name -> in.out().println("Keeping " + place(name, made.getOrDefault(name, group.nodeName()), group))));
    in.out().flush();
  }

  private static String place(String name, String node, HomePlan.Group group) {
    return VolumeNames.describe(name) + " on "
        + (!node.isEmpty() ? node : group.users().size() > 1 ? "one node that suits its services" : "the node of its first task");
  }
}
