package io.swarmd.swarmctl.stack;

import io.swarmd.api.Config;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Project;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.placement.NodeRules;
import io.swarmd.swarmctl.command.CurrentManagers;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Pending;
import io.swarmd.swarmctl.command.SwarmdCall;
import io.swarmd.swarmctl.data.LocalVolumes;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What the translation of a project needs to know of the cluster. Most is read once, in one round trip. */
final class StoredStack {

  private final Invocation in;
  private final Map<String, Service> services = new LinkedHashMap<>();
  private final List<Network> networks;
  private final CurrentManagers managers;
  private final List<Node> nodes;
  private final Optional<GetRightsResponse> rights;
  private final List<String> externalSecrets;
  private final List<String> externalConfigs;
  private final ListLocalVolumesResponse data;

  StoredStack(Invocation in, Project project, StackSpecs wanted) {
    this.in = in;
    boolean mountsPaths = wanted.services.values().stream().flatMap(spec -> VolumeWriter.mounts(spec).stream())
        .anyMatch(mount -> ProjectBind.isInProject(project, mount));
    managers = CurrentManagers.query(in);
    Pending<List<Network>> allNetworks =
        Pending.start(() -> in.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList());
    Pending<List<Secret>> secrets = Pending.start(() -> secrets(in, externalNames(project.secrets())));
    Pending<List<Config>> configs = Pending.start(() -> configs(in, externalNames(project.configs())));
    Pending<Optional<GetRightsResponse>> ownRights =
        Pending.start(() -> SwarmdCall.unlessDocker(() -> in.access().getRights(GetRightsRequest.getDefaultInstance())));
    Pending<ListLocalVolumesResponse> homes = Pending.start(() -> !mountsPaths ? ListLocalVolumesResponse.getDefaultInstance()
        : LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().setStoredOnly(true)));
    // The invocation remembers the result.
    Pending.start(in::isOnManager);
    StackCommands.services(in, project.name()).forEach(service -> services.put(name(service), service));
    networks = allNetworks.get();
    nodes = managers.nodes();
    rights = ownRights.get();
    data = homes.get();
    externalSecrets = secrets.get().stream().map(secret -> secret.getSpec().getAnnotations().getName()).toList();
    externalConfigs = configs.get().stream().map(config -> config.getSpec().getAnnotations().getName()).toList();
  }

  private static List<String> externalNames(Map<String, FileObject> objects) {
    return objects.values().stream().filter(FileObject::external).map(FileObject::name).toList();
  }

  private static List<Secret> secrets(Invocation in, List<String> names) {
    ListSecretsRequest.Builder request = ListSecretsRequest.newBuilder();
    request.getFiltersBuilder().addAllNames(names);
    return names.isEmpty() ? List.of() : in.control().listSecrets(request.build()).getSecretsList();
  }

  private static List<Config> configs(Invocation in, List<String> names) {
    ListConfigsRequest.Builder request = ListConfigsRequest.newBuilder();
    request.getFiltersBuilder().addAllNames(names);
    return names.isEmpty() ? List.of() : in.control().listConfigs(request.build()).getConfigsList();
  }

  static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }

  /** Those of the stack. */
  Collection<Service> services() {
    return services.values();
  }

  Optional<Service> service(String name) {
    return Optional.ofNullable(services.get(name));
  }

  /** All that have a node. Empty for a project that mounts none of its own paths. */
  List<LocalVolume> homes() {
    return data.getVolumesList().stream().filter(volume -> !volume.getNodeId().isEmpty()).toList();
  }

  /** Whether that is the manager which this client has called. */
  boolean isOnCalledManager(LocalVolume home) {
    return home.getNodeId().equals(data.getNodeId());
  }

  /** Whether the called manager still has the files that a move has copied away from it, unchanged. Asks the nodes. */
  boolean hasOldCopy(String name) {
    return LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().addNames(name).setCheckReplaceable(true)).getVolumesList()
        .stream().flatMap(volume -> volume.getCopiesList().stream())
        .anyMatch(copy -> copy.getNodeId().equals(data.getNodeId()) && !copy.getIrreplaceable());
  }

  boolean hasNetwork(String name) {
    return networks.stream().anyMatch(network -> network.getSpec().getAnnotations().getName().equals(name));
  }

  /** The names of the project's external secrets that exist. */
  List<String> externalSecrets() {
    return externalSecrets;
  }

  List<String> externalConfigs() {
    return externalConfigs;
  }

  /** The paths that a member of a team may mount; empty for users who may mount all. */
  Optional<Set<Path>> allowedPaths() {
    return rights.filter(own -> !own.getAdmin() && own.getTeamsCount() > 0).map(own -> own.getTeamsList().stream()
        .flatMap(team -> team.getAllow().getMountsList().stream()).map(Path::of).collect(Collectors.toSet()));
  }

  boolean hasDockerManager() {
    return rights.isEmpty();
  }

  /** Empty for users who cannot see nodes. */
  List<Node> nodes() {
    return nodes;
  }

  CurrentManagers managers() {
    return managers;
  }

  boolean takesLargeUploads() {
    return nodes.stream().anyMatch(NodeRules::unpacksDirectories);
  }

  /** Whether no node can unpack a directory. Users who cannot see nodes get the managers' error instead. */
  boolean takesNoDirectories() {
    return !nodes.isEmpty() && !takesLargeUploads();
  }
}
