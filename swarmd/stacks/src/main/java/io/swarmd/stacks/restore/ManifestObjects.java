package io.swarmd.stacks.restore;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.StackManifest;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.model.access.Rights;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.service.Stack;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the networks, secrets and configs of a manifest in the store, and says which have to be written. For one restore. */
final class ManifestObjects {

  private static final int MAX_NAME_LENGTH = 64;

  /** What secrets and configs have in common. */
  private record Dependency<T extends Message, S extends Message>(Table<T> table, Index<Service> users, Function<T, S> spec,
      Function<S, Annotations> annotations, BiFunction<S, Annotations, S> withAnnotations) {}

  private static final Dependency<Secret, SecretSpec> SECRETS = new Dependency<>(Table.SECRET, Index.SERVICE_BY_SECRET,
      Secret::getSpec, SecretSpec::getAnnotations, (spec, annotations) -> spec.toBuilder().setAnnotations(annotations).build());

  private static final Dependency<Config, ConfigSpec> CONFIGS = new Dependency<>(Table.CONFIG, Index.SERVICE_BY_CONFIG,
      Config::getSpec, ConfigSpec::getAnnotations, (spec, annotations) -> spec.toBuilder().setAnnotations(annotations).build());

  private final String stack;
  private final StackManifest manifest;
  private final StoreView store;
  private final Rights rights;
  private final TestDeploymentRequest.Builder writes = TestDeploymentRequest.newBuilder();
  /** By the manifest's keys. */
  private final Map<String, String> secretNames = new HashMap<>();
  private final Map<String, String> configNames = new HashMap<>();

  /** @param store unfiltered, as it has the data of secrets */
  ManifestObjects(String stack, StackManifest manifest, StoreView store, Rights rights) {
    this.stack = stack;
    this.manifest = manifest;
    this.store = store;
    this.rights = rights;
    new TreeMap<>(manifest.getNetworksMap()).values().stream().filter(spec -> isOwn(spec.getAnnotations()))
        .filter(spec -> store.byName(Table.NETWORK, spec.getAnnotations().getName()).isEmpty()).forEach(writes::addNetworks);
    new TreeMap<>(manifest.getSecretsMap())
        .forEach((key, spec) -> secretNames.put(key, place(SECRETS, key, spec, writes::addSecrets)));
    new TreeMap<>(manifest.getConfigsMap())
        .forEach((key, spec) -> configNames.put(key, place(CONFIGS, key, spec, writes::addConfigs)));
  }

  TestDeploymentRequest writes() {
    return writes.build();
  }

  private boolean isOwn(Annotations object) {
    return Stack.of(object).equals(stack);
  }

  /** Returns the name under which the services get this data. What others may use is never changed. */
  private <T extends Message, S extends Message> String place(Dependency<T, S> kind, String key, S wanted, Consumer<S> write) {
    Annotations annotations = kind.annotations().apply(wanted);
    String name = annotations.getName();
    Optional<T> current = NamedObjects.current(store, kind.table(), name);
    boolean isSame = current.map(kind.spec()).map(spec -> kind.withAnnotations().apply(spec, annotations))
        .filter(wanted::equals).isPresent();
    // A copy would give the user the data of another team's secret.
    if (isSame || !rights.owns(annotations)) {
      return name;
    }
    if (isOwn(annotations) && key.equals(name) && current.filter(object -> isShared(kind, object)).isEmpty()) {
      write.accept(wanted);
      return name;
    }
    String prefix = stack + "_restored-" + SlotVolumes.hash(key) + ".";
    String own =
        (prefix + name).substring(0, Math.min(MAX_NAME_LENGTH, prefix.length() + name.length())).replaceAll("[-_.]+$", "");
    write.accept(kind.withAnnotations()
        .apply(wanted, Annotations.newBuilder().setName(own).putLabels(Stack.LABEL, stack).build()));
    return own;
  }

  /** Services also follow a new version from a former one. */
  private <T extends Message, S extends Message> boolean isShared(Dependency<T, S> kind, T current) {
    String name = Index.nameKey(kind.table().objectName(current));
    Stream<String> formers = Stream.concat(store.find(Index.FORMER_SECRET, name).stream().map(Secret::getId),
        store.find(Index.FORMER_CONFIG, name).stream().map(Config::getId));
    Stream<String> versions = Stream.concat(Stream.of(kind.table().id(current)), formers);
    return !isOwn(kind.annotations().apply(kind.spec().apply(current)))
        || versions.anyMatch(id -> !store.find(Index.VOLUME_BY_SECRET, id).isEmpty()
            || store.find(kind.users(), id).stream().anyMatch(user -> !isOwn(user.getSpec().getAnnotations())));
  }

  /** @param written what the user sees once the {@link #writes} are stored */
  ServiceSpec withIds(ServiceSpec inManifest, StoreView written) {
    ServiceSpec.Builder spec = inManifest.toBuilder();
    Stream.concat(spec.getNetworksBuilderList().stream(), spec.getTaskBuilder().getNetworksBuilderList().stream())
        .filter(network -> manifest.containsNetworks(network.getTarget()))
        .forEach(network -> network.setTarget(
            id(Table.NETWORK, manifest.getNetworksOrThrow(network.getTarget()).getAnnotations().getName(), written)));
    if (!spec.getTask().hasContainer()) {
      return spec.build();
    }
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    for (SecretReference.Builder secret : container.getSecretsBuilderList()) {
      Optional.ofNullable(secretNames.get(secret.getSecretId()))
          .ifPresent(name -> secret.setSecretName(name).setSecretId(id(Table.SECRET, name, written)));
    }
    for (ConfigReference.Builder config : container.getConfigsBuilderList()) {
      Optional.ofNullable(configNames.get(config.getConfigId()))
          .ifPresent(name -> config.setConfigName(name).setConfigId(id(Table.CONFIG, name, written)));
    }
    return SecretVariables.withLabelOfReferences(spec.build());
  }

  private static <T extends Message> String id(Table<T> table, String name, StoreView view) {
    return NamedObjects.current(view, table, name).map(table::id).orElseThrow(() ->
        Refusal.failedPrecondition("the services of the backup need the " + table.name() + " " + name + ": create it first"));
  }
}
