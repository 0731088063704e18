package io.swarmd.swarmctl.stack;

import com.google.common.collect.Maps;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Volume;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Project;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Pending;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The stored objects that a stack has or uses, by name. A deploy adds those it stores. */
final class StoredStack {

  /** Those of the stack. */
  final Map<String, Service> services = new LinkedHashMap<>();
  /** Ids. */
  final Map<String, String> networks = new HashMap<>();
  /** All that existed before the deploy. */
  final List<Network> existingNetworks = new ArrayList<>();
  final Map<String, Secret> secrets = new TreeMap<>();
  final Map<String, Config> configs = new TreeMap<>();
  /** Cluster volumes. */
  final Set<String> volumes = new HashSet<>();
  private final Supplier<List<Node>> nodes;

  /** A stack of which nothing is stored. */
  StoredStack() {
    nodes = List::of;
  }

  StoredStack(Invocation in, Project project, StackSpecs wanted) {
    var allNetworks = Pending.start(() -> in.control().listNetworks(ListNetworksRequest.getDefaultInstance()));
    var itsSecrets =
        Pending.start(() -> in.control().listSecrets(DeployRequests.secrets(project.name(), names(project.secrets()))));
    var itsConfigs =
        Pending.start(() -> in.control().listConfigs(DeployRequests.configs(project.name(), names(project.configs()))));
    Supplier<List<Volume>> allVolumes = wanted.volumes.isEmpty() ? List::of
        : Pending.start(() -> in.control().listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList());
    nodes = Pending.start(() -> visibleNodes(in));

    StackCommands.services(in, project.name()).forEach(service -> services.put(name(service), service));
    existingNetworks.addAll(allNetworks.get().getNetworksList());
    existingNetworks.forEach(network -> networks.put(network.getSpec().getAnnotations().getName(), network.getId()));
    itsSecrets.get().getSecretsList().forEach(secret -> secrets.put(secret.getSpec().getAnnotations().getName(), secret));
    itsConfigs.get().getConfigsList().forEach(config -> configs.put(config.getSpec().getAnnotations().getName(), config));
    allVolumes.get().forEach(volume -> volumes.add(volume.getSpec().getAnnotations().getName()));
  }

  private static List<Node> visibleNodes(Invocation in) {
    try {
      return in.listNodes();
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
        throw failed;
      }
      return List.of();
    }
  }

  /** Empty for users who cannot see nodes. */
  List<Node> nodes() {
    return nodes.get();
  }

  List<Node> managers() {
    return nodes().stream().filter(node -> node.getRole() == NodeRole.MANAGER).toList();
  }

  static List<String> names(Map<String, FileObject> objects) {
    return objects.values().stream().map(FileObject::name).toList();
  }

  static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }

  /** Whether the config is stored with this data. Managers do not show the data of secrets. */
  boolean has(ConfigSpec wanted) {
    Config stored = configs.get(wanted.getAnnotations().getName());
    return stored != null && stored.getSpec().getData().equals(wanted.getData())
        && stored.getSpec().getTemplating().equals(wanted.getTemplating());
  }

  ServiceSpec withIds(ServiceSpec named) {
    return DeploySpecs.withIds(named, networks, Maps.transformValues(secrets, Secret::getId),
        Maps.transformValues(configs, Config::getId));
  }
}
