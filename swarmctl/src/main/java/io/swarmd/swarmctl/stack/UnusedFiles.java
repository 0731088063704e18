package io.swarmd.swarmctl.stack;

import io.swarmd.api.Config;
import io.swarmd.api.Secret;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Pending;
import io.swarmd.swarmctl.lookup.Resources;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The secrets and configs of mounts, by name, that no service of a stack uses in any version a rollback can reach. */
record UnusedFiles(Map<String, Secret> secrets, Map<String, Config> configs) {

  /**
   * @param pending specs that are not stored yet
   * @param needed the names of those that kept revisions refer to
   */
  static UnusedFiles find(Invocation in, StoredStack stored, Collection<ServiceSpec> pending, Collection<String> needed) {
    UnusedFiles unused = new UnusedFiles(new TreeMap<>(stored.secrets), new TreeMap<>(stored.configs));
    unused.secrets.values().removeIf(secret -> !UploadedFileName.isUploadedFile(secret.getSpec().getAnnotations()));
    unused.configs.values().removeIf(config -> !UploadedFileName.isUploadedFile(config.getSpec().getAnnotations()));
    unused.secrets.keySet().removeAll(needed);
    unused.configs.keySet().removeAll(needed);
    pending.forEach(unused::excludeUsedBy);
    stored.services.values().forEach(service -> List.of(service.getSpec(), service.getPreviousSpec())
        .forEach(unused::excludeUsedBy));
    if (!unused.names().isEmpty()) {
      Pending.map(stored.services.values(), service -> Resources.versions(in, service))
          .forEach(versions -> versions.forEach(version -> unused.excludeUsedBy(version.getSpec())));
    }
    return unused;
  }

  private void excludeUsedBy(ServiceSpec spec) {
    spec.getTask().getContainer().getSecretsList().forEach(secret -> secrets.remove(secret.getSecretName()));
    spec.getTask().getContainer().getConfigsList().forEach(config -> configs.remove(config.getConfigName()));
  }

  /** Each is prefixed with its kind. */
  List<String> names() {
    return Stream.concat(secrets.keySet().stream().map("secret "::concat), configs.keySet().stream().map("config "::concat))
        .toList();
  }
}
