package io.swarmd.stacks.revision;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.service.Versions;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives earlier specs the secrets that the stack uses now, since a replaced password must not return. Uploaded files are part of
 * their version instead. Pure.
 */
public final class CurrentSecrets {

  private final StackView stack;
  /** By name. After a failed deploy, the newest data of a secret is not the one in use. */
  private final Map<String, String> idsInUse = new HashMap<>();

  public CurrentSecrets(StackView stack) {
    this.stack = stack;
    stack.services().forEach(service -> idsInUse.putAll(idsOf(service.getSpec())));
  }

  /** Also replaces the ids of configs and uploaded files that no longer exist. */
  public ServiceSpec keepIn(ServiceSpec earlier) {
    if (!earlier.getTask().hasContainer()) {
      return earlier;
    }
    Map<String, String> own = stack.service(Specs.name(earlier)).map(service -> idsOf(service.getSpec())).orElse(Map.of());
    ServiceSpec.Builder spec = earlier.toBuilder();
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    Versions.renew(container, Service.getDefaultInstance(), stack.store());
    for (SecretReference.Builder secret : container.getSecretsBuilderList()) {
      String inUse = own.getOrDefault(secret.getSecretName(), idsInUse.get(secret.getSecretName()));
      if (inUse != null && stack.store().get(Table.SECRET, inUse).filter(ServiceHistory::isRestoredByRollback).isEmpty()) {
        secret.setSecretId(inUse);
      }
    }
    return spec.build();
  }

  /** The names of the secrets whose data has been replaced since this spec. */
  public List<String> replacedSince(ServiceSpec earlier) {
    Map<String, String> kept = idsOf(keepIn(earlier));
    return earlier.getTask().getContainer().getSecretsList().stream()
        .filter(secret -> !secret.getSecretId().equals(kept.get(secret.getSecretName()))).map(SecretReference::getSecretName)
        .distinct().toList();
  }

  /** Whether rollbacks to both would give the same services. */
  public boolean isSameStack(Map<String, ServiceSpec> one, Map<String, ServiceSpec> other) {
    return Specs.isSameStack(keepIn(one), keepIn(other));
  }

  private Map<String, ServiceSpec> keepIn(Map<String, ServiceSpec> specs) {
    Map<String, ServiceSpec> kept = new HashMap<>(specs);
    kept.replaceAll((_, spec) -> keepIn(spec));
    return kept;
  }

  private static Map<String, String> idsOf(ServiceSpec spec) {
    Map<String, String> ids = new HashMap<>();
    spec.getTask().getContainer().getSecretsList().forEach(secret -> ids.put(secret.getSecretName(), secret.getSecretId()));
    return ids;
  }
}
