package io.swarmd.swarmctl.stack;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.CountSource;
import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Network;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The objects that a project declares, by name. Services refer to the others by name, not yet by id. */
final class StackSpecs {

  static final String SERVICE = "service";
  static final String SECRET = "secret";
  static final String CONFIG = "config";
  static final String NETWORK = "network";
  static final String BRIDGE = "bridge";

  final List<Problem> warnings = new ArrayList<>();
  /** Services are in dependency order. */
  final Map<String, ServiceSpec> services = new LinkedHashMap<>();
  /** Excludes external objects, as do the other maps. */
  final Map<String, NetworkSpec> networks = new LinkedHashMap<>();
  final Map<String, SecretSpec> secrets = new LinkedHashMap<>();
  final Map<String, ConfigSpec> configs = new LinkedHashMap<>();
  /** Cluster volumes. */
  final Map<String, VolumeSpec> volumes = new LinkedHashMap<>();

  private final Project project;
  private final List<Problem> problems;
  /** The attribute that declares an object, by its kind and name. */
  private final Map<List<String>, List<String>> origins = new HashMap<>();

  /** @param problems collects unsupported settings */
  StackSpecs(Project project, List<Problem> problems) {
    this.project = project;
    this.problems = problems;
    problems.addAll(UnsupportedAttributes.of(project));
    addServices();
    project.volumes().forEach((key, volume) -> {
      if (ClusterVolume.is(volume)) {
        volumes.put(volume.name(), new ClusterVolume(project, key, volume, problems).spec());
        origins.put(List.of("volume", volume.name()), List.of("volumes", key));
      }
    });
    project.services().values().stream().flatMap(service -> service.networking().networks().keySet().stream()).sorted()
        .distinct().forEach(this::addNetwork);
    project.secrets().forEach((key, secret) -> data("secrets", key, secret)
        .ifPresent(data -> add(secretSpec(secret, data), List.of("secrets", key))));
    project.configs().forEach((key, config) -> data("configs", key, config)
        .ifPresent(data -> add(configSpec(config, data), List.of("configs", key))));
  }

  private void addServices() {
    Map<String, ServiceSpec> unordered = new LinkedHashMap<>();
    project.services().forEach((key, service) -> {
      ServiceTranslation translation = new ServiceTranslation(project, service, problems);
      ServiceSpec spec = translation.spec();
      warnings.addAll(translation.warnings());
      unordered.put(spec.getAnnotations().getName(), spec);
      origins.put(List.of(SERVICE, spec.getAnnotations().getName()), List.of("services", key));
    });
    List.copyOf(unordered.keySet()).forEach(name -> addInOrder(name, unordered));
  }

  /** A service stored before its dependency would treat the dependency's previous version as ready. */
  private void addInOrder(String name, Map<String, ServiceSpec> unordered) {
    ServiceSpec spec = unordered.remove(name);
    if (spec != null) {
      StartOrder.of(spec.getAnnotations()).forEach(other -> addInOrder(other.name(spec.getAnnotations()), unordered));
      services.put(name, spec);
    }
  }

  void add(SecretSpec spec, List<String> origin) {
    secrets.put(spec.getAnnotations().getName(), spec);
    origins.putIfAbsent(List.of(SECRET, spec.getAnnotations().getName()), origin);
  }

  void add(ConfigSpec spec, List<String> origin) {
    configs.put(spec.getAnnotations().getName(), spec);
    origins.putIfAbsent(List.of(CONFIG, spec.getAnnotations().getName()), origin);
  }

  /** The path of the attribute that declares an object, such as {@code services, web}. */
  List<String> origin(String kind, String name) {
    return origins.getOrDefault(List.of(kind, name), List.of());
  }

  /** The service of the files that has this name in the cluster. */
  Service source(String name) {
    return project.services().get(origin(SERVICE, name).getLast());
  }

  CountSource countSource(ServiceSpec spec) {
    if (!Scaling.isSet(spec.getAnnotations())) {
      return CountSource.COUNT_BY_HAND;
    }
    return source(spec.getAnnotations().getName()).deploy().replicas().isPresent() ? CountSource.COUNT_OF_FILE
        : CountSource.COUNT_NOT_GIVEN;
  }

  Annotations annotations(String name, Map<String, String> labels) {
    return Annotations.newBuilder().setName(name).putAllLabels(labels).putLabels(Stack.LABEL, project.name()).build();
  }

  /** The name of a network in the swarm, where it cannot have a dot. */
  static String name(Network network) {
    return ServiceTranslation.withoutDots(network.name());
  }

  /** Files for a single machine often use the driver {@code bridge}; on a cluster that becomes an overlay network. */
  private void addNetwork(String key) {
    Network network = project.networks().get(key);
    if (network.external()) {
      return;
    }
    NetworkSpec.Builder spec = NetworkSpec.newBuilder().setAnnotations(annotations(name(network), network.labels()))
        .setInternal(network.internal()).setAttachable(network.attachable()).setIpv6Enabled(network.enableIpv6().orElse(false));
    spec.getDriverConfigBuilder().setName(network.driver().filter(name -> !name.equals(BRIDGE)).orElse("overlay"))
        .putAllOptions(network.driverOpts());
    network.ipam().filter(ipam -> ipam.driver().isPresent() || !ipam.config().isEmpty()).ifPresent(ipam -> {
      spec.getIpamBuilder().getDriverBuilder().setName(ipam.driver().orElse("default")).putAllOptions(ipam.options());
      ipam.config().forEach(pool -> spec.getIpamBuilder().addConfigsBuilder().setSubnet(pool.subnet().orElse(""))
          .setRange(pool.ipRange().orElse("")).setGateway(pool.gateway().orElse("")).putAllReserved(pool.auxAddresses())
          .setFamily(pool.subnet().orElse("").contains(":") ? IPAMConfig.AddressFamily.IPV6 : IPAMConfig.AddressFamily.IPV4));
    });
    String fixedAddresses = ServiceTranslation.addresses(
        project.services().values().stream().flatMap(service -> Stream.ofNullable(service.networking().networks().get(key))));
    if (!fixedAddresses.isEmpty() && !network.labels().containsKey(FixedAddresses.RESERVED_LABEL)) {
      spec.getAnnotationsBuilder().putLabels(FixedAddresses.RESERVED_LABEL, fixedAddresses);
    }
    networks.putIfAbsent(name(network), spec.build());
    origins.putIfAbsent(List.of(NETWORK, name(network)), List.of("networks", key));
  }

  private Optional<ByteString> data(String kind, String key, FileObject object) {
    if (object.external() || object.driver().isPresent()) {
      return object.external() ? Optional.empty() : Optional.of(ByteString.EMPTY);
    }
    try {
      ByteString data = ByteString.copyFrom(project.content(kind, key, FileAccess.local()));
      if (data.size() >= SentFile.CONFIG_BOUND) {
        // Managers could not even receive the largest ones.
        int bound = kind.equals("secrets") ? SentFile.SECRET_BOUND : SentFile.CONFIG_BOUND;
        problems.add(project.problem("has " + Amounts.bytes(data.size()) + ", but must have less than " + Amounts.bytes(bound),
            kind, key));
      } else if (data.isEmpty()) {
        // An update without data would keep the old data.
        problems.add(project.problem("is empty, but a cluster cannot store empty " + kind + ": add at least a newline",
            kind, key));
      }
      return Optional.of(data);
    } catch (ComposeException missing) {
      problems.addAll(missing.problems());
      return Optional.empty();
    }
  }

  private SecretSpec secretSpec(FileObject object, ByteString data) {
    SecretSpec.Builder spec = SecretSpec.newBuilder().setAnnotations(annotations(object.name(), object.labels())).setData(data);
    object.driver().ifPresent(driver -> spec.setDriver(Driver.newBuilder().setName(driver).putAllOptions(object.driverOpts())));
    object.templateDriver().ifPresent(driver -> spec.getTemplatingBuilder().setName(driver));
    return spec.build();
  }

  private ConfigSpec configSpec(FileObject object, ByteString data) {
    ConfigSpec.Builder spec = ConfigSpec.newBuilder().setAnnotations(annotations(object.name(), object.labels())).setData(data);
    object.templateDriver().ifPresent(driver -> spec.getTemplatingBuilder().setName(driver));
    return spec.build();
  }
}
