package io.swarmd.swarmctl.stack;

import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Project;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.swarmctl.command.Invocation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The stored objects that a stack has or uses, by name. A deploy adds those it stores. */
final class StoredStack {

  /** Those of the stack. */
  final Map<String, Service> services = new LinkedHashMap<>();
  /** Ids. */
  final Map<String, String> networks = new HashMap<>();
  final Map<String, Secret> secrets = new TreeMap<>();
  final Map<String, Config> configs = new TreeMap<>();
  /** Cluster volumes. */
  final Set<String> volumes = new HashSet<>();

  StoredStack(Invocation in, Project project, StackSpecs wanted) {
    StackCommands.services(in, project.name()).forEach(service -> services.put(name(service), service));
    in.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList()
        .forEach(network -> networks.put(network.getSpec().getAnnotations().getName(), network.getId()));
    String sent = UploadedFileName.prefix(project.name());
    in.control().listSecrets(ListSecretsRequest.newBuilder().setFilters(ListSecretsRequest.Filters.newBuilder()
            .addAllNames(names(project.secrets())).addNamePrefixes(sent)).build()).getSecretsList()
        .forEach(secret -> secrets.put(secret.getSpec().getAnnotations().getName(), secret));
    in.control().listConfigs(ListConfigsRequest.newBuilder().setFilters(ListConfigsRequest.Filters.newBuilder()
            .addAllNames(names(project.configs())).addNamePrefixes(sent)).build()).getConfigsList()
        .forEach(config -> configs.put(config.getSpec().getAnnotations().getName(), config));
    if (!wanted.volumes.isEmpty()) {
      in.control().listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList()
          .forEach(volume -> volumes.add(volume.getSpec().getAnnotations().getName()));
    }
  }

  private static List<String> names(Map<String, FileObject> objects) {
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

  /** Lets a service refer to other objects by id. Those that are not stored yet get their name for an id. */
  ServiceSpec withIds(ServiceSpec named) {
    ServiceSpec.Builder spec = named.toBuilder();
    for (NetworkAttachmentConfig.Builder network : spec.getTaskBuilder().getNetworksBuilderList()) {
      network.setTarget(networks.getOrDefault(network.getTarget(), network.getTarget()));
    }
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    container.getSecretsBuilderList().forEach(secret -> secret.setSecretId(
        Optional.ofNullable(secrets.get(secret.getSecretName())).map(Secret::getId).orElse(secret.getSecretName())));
    container.getConfigsBuilderList().forEach(config -> config.setConfigId(
        Optional.ofNullable(configs.get(config.getConfigName())).map(Config::getId).orElse(config.getConfigName())));
    return spec.build();
  }

  /** Keeps what no file sets: registry credentials, and the force-update counter. */
  static ServiceSpec kept(ServiceSpec wanted, ServiceSpec stored) {
    ServiceSpec.Builder spec = wanted.toBuilder();
    spec.getTaskBuilder().setForceUpdate(stored.getTask().getForceUpdate());
    if (stored.getTask().getContainer().hasPullOptions()) {
      spec.getTaskBuilder().getContainerBuilder().setPullOptions(stored.getTask().getContainer().getPullOptions());
    }
    return spec.build();
  }
}
