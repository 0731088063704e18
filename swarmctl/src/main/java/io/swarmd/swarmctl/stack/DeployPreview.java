package io.swarmd.swarmctl.stack;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.update.RolloutTransitions;
import io.swarmd.model.update.SpecChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a deploy would create, change, restart and remove, as {@code --dry-run} prints it. Pure.
 *
 * @param sameSecrets those that keep their data
 * @param unbuilt the services whose images a deploy would build first
 */
record DeployPreview(StackSpecs wanted, StoredStack stored, Set<String> sameSecrets, Set<String> unbuilt) {

  /** Networks, secrets, configs and cluster volumes. */
  List<String> objects() {
    List<String> lines = new ArrayList<>();
    wanted.networks.keySet().stream().filter(name -> !stored.networks.containsKey(name))
        .forEach(name -> lines.add("Would create network " + name));
    wanted.secrets.keySet().stream().filter(this::isNewSecret)
        .forEach(name -> lines.add("Would " + (stored.secrets.containsKey(name) ? "update" : "create") + " secret " + name));
    wanted.configs.keySet().stream().filter(this::isNewConfig)
        .forEach(name -> lines.add("Would " + (stored.configs.containsKey(name) ? "update" : "create") + " config " + name));
    wanted.volumes.keySet().stream().filter(name -> !stored.volumes.contains(name))
        .forEach(name -> lines.add("Would create volume " + name));
    return lines;
  }

  private boolean isNewSecret(String name) {
    return wanted.secrets.containsKey(name) && !sameSecrets.contains(name);
  }

  private boolean isNewConfig(String name) {
    return wanted.configs.containsKey(name) && !stored.has(wanted.configs.get(name));
  }

  List<String> services() {
    List<String> lines = new ArrayList<>();
    Set<String> restarted = new HashSet<>();
    wanted.services.forEach((name, spec) -> {
      Service service = stored.services.get(name);
      if (unbuilt.contains(name)) {
        lines.add("Would build the image of service " + name
            + (service == null ? "" : ", and replace its tasks if the image changes"));
      }
      if (service == null) {
        lines.add("Would create service " + name);
      } else {
        update(service, next(spec, service), restarted).ifPresent(lines::add);
      }
    });
    return lines;
  }

  /** The existing services for the managers' plan. They lack the objects and images that a deploy would first create. */
  List<ServiceSpec> withStoredObjects() {
    return wanted.services.entrySet().stream().filter(entry -> stored.services.containsKey(entry.getKey())).map(entry -> {
      ServiceSpec old = stored.services.get(entry.getKey()).getSpec();
      ServiceSpec next = next(entry.getValue(), stored.services.get(entry.getKey()));
      ServiceSpec.Builder spec = next.toBuilder();
      ContainerSpec.Builder container = spec.getTaskBuilder().clearNetworks().addAllNetworks(old.getTask().getNetworksList())
          .getContainerBuilder().clearSecrets().addAllSecrets(old.getTask().getContainer().getSecretsList())
          .clearConfigs().addAllConfigs(old.getTask().getContainer().getConfigsList());
      if (!spec.build().equals(next) || unbuilt.contains(entry.getKey())) {
        container.putLabels("preview", "replaced");
      }
      return spec.build();
    }).toList();
  }

  /** A file without {@code replicas} resets a count that somebody has set. */
  List<String> replicaResets() {
    List<String> warnings = new ArrayList<>();
    wanted.services.forEach((name, spec) -> Optional.ofNullable(stored.services.get(name))
        .filter(_ -> wanted.source(name).deploy().replicas().isEmpty() && !Scaling.isSet(spec.getAnnotations()))
        .map(service -> service.getSpec().getReplicated()).filter(count -> !count.equals(spec.getReplicated()))
        .ifPresent(count -> warnings.add("service " + name + " is scaled from " + count.getReplicas() + " to "
            + spec.getReplicated().getReplicas() + ", as the file sets no deploy.replicas")));
    return warnings;
  }

  /** Whether writing the spec would neither change the service, nor run it, nor resume its update. */
  boolean isUnchanged(ServiceSpec spec) {
    Service service = stored.services.get(spec.getAnnotations().getName());
    if (service == null || SpecChange.isUpdating(service) || service.getWaitsForOthers()) {
      return false;
    }
    boolean runsAgain = ServiceMode.of(service).job() && !EffectiveService.isScheduled(service);
    return !runsAgain && next(spec, service).equals(service.getSpec());
  }

  /** @param restarted the services so far whose tasks are replaced; this one may be added */
  private Optional<String> update(Service service, ServiceSpec next, Set<String> restarted) {
    String name = StoredStack.name(service);
    String changes = SpecDifference.between(service.getSpec(), next, this::networkName).stream().map(SpecDifference::summary)
        .collect(Collectors.joining(", "));
    Service changed = service.toBuilder().setSpec(next).build();
    String update = "Would update service " + name;
    if (EffectiveService.isScheduled(changed) || EffectiveService.isStopped(next)) {
      return changes.isEmpty() ? Optional.empty() : Optional.of(update + ": " + changes);
    }
    if (ServiceMode.of(service).job()) {
      return Optional.of(changes.isEmpty() ? "Would run job " + name + " again" : update + " and run it again: " + changes);
    }
    if (!changes.isEmpty() && SpecChange.replacesTasks(service, changed)) {
      restarted.add(name);
      return Optional.of(update + " and replace its tasks: " + changes);
    }
    Optional<String> followed = StartOrder.of(next.getAnnotations()).stream().filter(StartOrder.Dependency::restart)
        .map(other -> other.name(next.getAnnotations())).filter(restarted::contains).findFirst();
    if (followed.isPresent()) {
      restarted.add(name);
      return Optional.of("Would restart service " + name + " after " + followed.get()
          + (changes.isEmpty() ? "" : ": " + changes));
    }
    return changes.isEmpty() ? Optional.empty() : Optional.of(update + ": " + changes);
  }

  /** The spec that managers would store. New data gives a secret or config a new id. */
  private ServiceSpec next(ServiceSpec named, Service service) {
    ServiceSpec.Builder spec = withVariables(
        RolloutTransitions.stored(DeploySpecs.kept(stored.withIds(named), service.getSpec())), service.getSpec()).toBuilder();
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    container.getSecretsBuilderList().stream().filter(secret -> isNewSecret(secret.getSecretName()))
        .forEach(secret -> secret.setSecretId("new"));
    container.getConfigsBuilderList().stream().filter(config -> isNewConfig(config.getConfigName()))
        .forEach(config -> config.setConfigId("new"));
    if (Scaling.isSet(spec.getAnnotations()) && service.hasScaling()) {
      spec.setReplicated(service.getSpec().getReplicated());
    }
    return spec.build();
  }

  /** Managers add these references. Of secrets that the files do not declare, only those that the service has are known here. */
  private ServiceSpec withVariables(ServiceSpec spec, ServiceSpec before) {
    Map<String, String> ids = new HashMap<>();
    before.getTask().getContainer().getSecretsList().forEach(secret -> ids.put(secret.getSecretName(), secret.getSecretId()));
    wanted.secrets.keySet().forEach(name -> ids.put(name, "new"));
    stored.secrets.forEach((name, secret) -> ids.put(name, secret.getId()));
    try {
      return SecretVariables.resolve(spec, before.getAnnotations(), name -> Optional.ofNullable(ids.get(name)).map(id ->
          Secret.newBuilder().setId(id).setSpec(SecretSpec.newBuilder().setAnnotations(wanted.annotations(name, Map.of())))
              .build()));
    } catch (IllegalArgumentException unknownHere) {
      return spec;
    }
  }

  private String networkName(String id) {
    return stored.networks.entrySet().stream().filter(network -> network.getValue().equals(id)).map(Map.Entry::getKey)
        .findFirst().orElse(id);
  }
}
