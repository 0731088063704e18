package io.swarmd.swarmctl.stack;

import com.google.protobuf.BoolValue;
import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.HealthConfig;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Placement;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Privileges;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Container;
import io.swarmd.compose.project.Deploy;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Networking.Attachment;
import io.swarmd.compose.project.Networking.Port;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.compose.project.Service.Condition;
import io.swarmd.compose.project.Storage.FileMount;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.expansion.SecretVariables;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.port.HostAddresses;
import io.swarmd.model.port.PortLimits;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.text.SavedText;
import io.swarmd.model.time.WireTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates a Compose service into exactly the spec that {@code docker stack deploy} writes, so that switching between the two
 * restarts nothing. Networks, secrets and configs are referred to by name, not yet by id.
 *
 * @param problems collects unsupported settings
 */
record ServiceTranslation(Project project, Service service, List<Problem> problems) {

  /** Networks that exist on every node. Services have no aliases in them. */
  private static final Set<String> PREDEFINED_NETWORKS = Set.of("host", "bridge", "none", "default");
  private static final double NANO = 1e9;

  ServiceSpec spec() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    TaskSpec.Builder task = spec.getTaskBuilder().setContainer(container()).addAllNetworks(networks());
    resources(task);
    restart(task);
    placement(task.getPlacementBuilder());
    service.container().logging().ifPresent(logging -> task.setLogDriver(
        Driver.newBuilder().setName(logging.driver().orElse("")).putAllOptions(logging.options())));
    mode(spec);
    // A job has no rolling updates. A migration often gets these settings from an anchor that all services share.
    if (!isAwaited()) {
      service.deploy().updateConfig().ifPresent(update -> spec.setUpdate(update(update)));
    }
    service.deploy().rollbackConfig().ifPresent(rollback -> spec.setRollback(update(rollback)));
    spec.setEndpoint(endpoint());
    spec.getAnnotationsBuilder().setName(name(project, service.name())).putAllLabels(service.deploy().labels())
        .putLabels(DeploySpecs.IMAGE_LABEL, service.image().orElse("")).putLabels(Stack.LABEL, project.name());
    ownLabels(spec);
    nameSecretsOfVariables(spec.getAnnotationsBuilder());
    escapeForeignTemplates(spec);
    project.services().keySet().stream()
        .filter(other -> service.name().contains(".") && !other.equals(service.name()))
        .filter(other -> name(project, other).equals(name(project, service.name()))).findFirst()
        .ifPresent(other -> reject("gets the same name on a cluster as " + other + ": rename one of them"));
    HostAddresses.validate(spec.build()).or(() -> StartOrder.validate(spec.getAnnotations()))
        .or(() -> ContainerSetting.validate(spec.getAnnotations()))
        .ifPresent(fault -> reject("has an invalid " + fault, "deploy", "labels"));
    return spec.build();
  }

  /** Managers know the stack's prefix, but not the {@code name} that the file gives a secret. */
  private void nameSecretsOfVariables(Annotations.Builder labels) {
    try {
      Map<String, String> written = SecretVariables.parse(labels.getLabelsOrDefault(SecretVariables.LABEL, ""));
      Map<String, String> named = new TreeMap<>(written);
      named.replaceAll((_, key) -> Optional.ofNullable(project.secrets().get(key)).map(FileObject::name)
          .filter(name -> !name.equals(project.name() + "_" + key)).orElse(key));
      if (!named.equals(written)) {
        labels.putLabels(SecretVariables.LABEL,
            String.join(",", named.entrySet().stream().map(entry -> entry.getKey() + "=" + entry.getValue()).toList()));
      }
    } catch (IllegalArgumentException wrong) {
      reject("has an invalid " + wrong.getMessage(), "deploy", "labels");
    }
  }

  /** The name of a service in the swarm, where it cannot have a dot. Other services still reach it by its key. */
  static String name(Project project, String key) {
    return project.name() + "_" + withoutDots(key);
  }

  static String withoutDots(String key) {
    return key.replace('.', '-');
  }

  /** Warnings about settings that the spec omits or changes. */
  List<Problem> warnings() {
    List<Problem> warnings = new ArrayList<>();
    if (ports().size() < service.networking().ports().size()) {
      warnings.add(
          project.problem(service, "is ignored, as in docker compose: the service uses the host network", "ports"));
    }
    service.networking().networkMode().filter(GroupLabels::isShared).ifPresent(mode ->
        Stream.of("hostname", "domainname", "dns", "dns_opt", "dns_search", "extra_hosts").filter(service.attributes()::contains)
            .forEach(attribute -> warnings.add(project.problem(service, "is ignored: it comes from " + mode, attribute))));
    service.container().environment().forEach((name, value) -> {
      if (value.filter(text -> isForeignTemplate(text, service.deploy().labels())).isPresent()) {
        warnings.add(project.problem(service,
            "contains {{ }} but is not a valid swarm template: the text is passed to the task unchanged", "environment", name));
      }
    });
    return warnings;
  }

  private void reject(String text, String... path) {
    problems.add(project.problem(service, text, path));
  }

  /** Some programs have templates of their own, such as <code>backup-{{ .Extension }}</code>. Managers would reject those. */
  private void escapeForeignTemplates(ServiceSpec.Builder spec) {
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    for (int at = 0; at < container.getEnvCount(); at++) {
      String[] pair = container.getEnv(at).split("=", 2);
      if (pair.length == 2 && isForeignTemplate(pair[1], spec.getAnnotations().getLabelsMap())) {
        container.setEnv(at, pair[0] + "=" + pair[1].replace("{{", "{{\"{{\"}}"));
      }
    }
  }

  private static boolean isForeignTemplate(String value, Map<String, String> labels) {
    if (!value.contains("{{")) {
      return false;
    }
    Task.Builder task = Task.newBuilder().setSlot(1);
    task.getServiceAnnotationsBuilder().putAllLabels(labels);
    task.getSpecBuilder().getContainerBuilder().addEnv("A=" + value);
    try {
      TaskTemplates.expand(task.build(), NodeDescription.getDefaultInstance());
      return false;
    } catch (IllegalArgumentException foreign) {
      return true;
    }
  }

  /** Adds what Docker's API has no field for. Labels in the file win, as they were written for clusters. */
  private void ownLabels(ServiceSpec.Builder spec) {
    Map<String, String> given = service.deploy().labels();
    // A spec cannot show that the other update settings are only defaults.
    if (spec.hasUpdate() && service.deploy().updateConfig().filter(Deploy.Update::hasOnlyOrder).isPresent()) {
      spec.getAnnotationsBuilder().putLabels(DeployLabels.VERIFY, given.getOrDefault(DeployLabels.VERIFY, "true"));
    }
    SettingLabels.of(project, service, problems).forEach((label, value) ->
        spec.getAnnotationsBuilder().putLabels(label, given.getOrDefault(label, value)));
    spec.getAnnotationsBuilder().putAllLabels(new GroupLabels(project).of(service, problems));
    String fixed = addresses(new TreeMap<>(service.networking().networks()).values().stream());
    if (!fixed.isEmpty()) {
      spec.getAnnotationsBuilder().putLabels(FixedAddresses.LABEL, given.getOrDefault(FixedAddresses.LABEL, fixed));
    }
    RouteLabel.of(project, service, problems).ifPresent(routes -> spec.getAnnotationsBuilder().putLabels(Route.LABEL, routes));
    List<String> addresses = hostAddresses();
    if (!addresses.isEmpty()) {
      spec.getAnnotationsBuilder().putLabels(HostAddresses.LABEL, String.join(",", Stream.concat(
          Stream.ofNullable(given.get(HostAddresses.LABEL)), addresses.stream()).toList()));
    }
    if (!dependencies().isEmpty() && !given.containsKey(StartOrder.LABEL)) {
      spec.getAnnotationsBuilder().putLabels(StartOrder.LABEL, StartOrder.text(dependencies().entrySet().stream()
          .map(entry -> new StartOrder.Dependency(withoutDots(entry.getKey()),
              StartOrder.Condition.valueOf(entry.getValue().condition().name()), entry.getValue().restart(),
              entry.getValue().required())).toList()));
    }
  }

  /**
   * Includes the jobs that its dependencies wait for. A dependency that does not change stays ready, so the new version of this
   * service would start although the migration has failed.
   */
  private Map<String, Service.Dependency> dependencies() {
    Map<String, Service.Dependency> all = new TreeMap<>(service.dependsOn());
    new GroupLabels(project).owners(service)
        .forEach(owner -> all.putIfAbsent(owner, new Service.Dependency(Condition.SERVICE_STARTED, false, true)));
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(List.of(service.name()));
    while (!open.isEmpty()) {
      Optional.ofNullable(project.services().get(open.pop())).ifPresent(next -> next.dependsOn().forEach((key, dependency) -> {
        if (dependency.required() && seen.add(key)) {
          open.push(key);
        }
        if (dependency.required() && dependency.condition() == Condition.SERVICE_COMPLETED_SUCCESSFULLY) {
          all.putIfAbsent(key, new Service.Dependency(dependency.condition(), false, true));
        }
      }));
    }
    return all;
  }

  /** The fixed addresses, as the value of a label. */
  static String addresses(Stream<Attachment> places) {
    return places.flatMap(place -> Stream.concat(place.ipv4Address().stream(), place.ipv6Address().stream()))
        .filter(address -> !address.isEmpty()).collect(Collectors.joining(","));
  }

  private static boolean isOnOneAddress(Port port) {
    return port.hostIp().filter(address -> !address.isEmpty() && !address.equals("0.0.0.0") && !address.equals("::")).isPresent();
  }

  /** Few ports are listed one by one, which nodes before 0.8 understand too. */
  private List<String> hostAddresses() {
    List<Port> bound = ports().stream().filter(ServiceTranslation::isOnOneAddress).toList();
    if (bound.size() <= PortLimits.MAX_HOST_PORTS) {
      return bound.stream().map(ServiceTranslation::shortForm).toList();
    }
    Map<String, List<PortConfig>> byAddress = bound.stream().filter(port -> !isOnRange(port)).collect(Collectors.groupingBy(
        port -> port.hostIp().orElseThrow(), TreeMap::new, Collectors.mapping(ServiceTranslation::config, Collectors.toList())));
    return byAddress.entrySet().stream().flatMap(address ->
        PublishedRange.of(address.getValue(), Annotations.getDefaultInstance()).stream()
            .map(range -> HostAddresses.part(address.getKey(), range))).toList();
  }

  private static String shortForm(Port port) {
    String address = port.hostIp().orElseThrow();
    return (address.contains(":") ? "[" + address + "]" : address) + ":" + port.published().orElse("") + ":" + port.target()
        + (port.protocol().equals("tcp") ? "" : "/" + port.protocol());
  }

  private ContainerSpec container() {
    Container from = service.container();
    ContainerSpec.Builder to = ContainerSpec.newBuilder().setImage(withTag(service.image().orElse("")))
        .putAllLabels(from.labels()).putLabels(Stack.LABEL, project.name()).addAllCommand(entrypoint())
        .addAllArgs(from.command().orElse(List.of())).addAllGroups(from.groupAdd()).setTty(from.tty())
        .setOpenStdin(from.stdinOpen()).setReadOnly(from.readOnly()).putAllSysctls(service.isolation().sysctls())
        .setPidsLimit(service.resources().pids().orElse(0L)).setPrivileges(privileges())
        .setOomScoreAdj(service.resources().oomScoreAdj().orElse(0L))
        .addAllMounts(new MountTranslation(project, service, problems).mounts());
    from.environment().entrySet().stream().map(pair -> pair.getKey() + pair.getValue().map(value -> "=" + value).orElse(""))
        .sorted().forEach(to::addEnv);
    from.workingDir().ifPresent(to::setDir);
    from.user().ifPresent(to::setUser);
    from.hostname().ifPresent(to::setHostname);
    from.stopSignal().ifPresent(to::setStopSignal);
    from.init().ifPresent(init -> to.setInit(BoolValue.of(init)));
    from.stopGracePeriod().ifPresent(span -> to.setStopGracePeriod(WireTime.span(span)));
    from.healthcheck().ifPresent(check -> to.setHealthcheck(health(check)));
    service.isolation().isolation().ifPresent(word ->
        to.setIsolation(ContainerSpec.Isolation.valueOf("ISOLATION_" + word.toUpperCase(Locale.ROOT))));
    service.networking().extraHosts().forEach(host -> to.addHosts(
        host.substring(host.indexOf('=') + 1) + " " + host.substring(0, host.indexOf('='))));
    if (Stream.of(service.networking().dns(), service.networking().dnsSearch(), service.networking().dnsOpt())
        .anyMatch(names -> !names.isEmpty())) {
      to.getDnsConfigBuilder().addAllNameservers(service.networking().dns()).addAllSearch(service.networking().dnsSearch())
          .addAllOptions(service.networking().dnsOpt());
    }
    service.resources().ulimits().entrySet().stream().sorted(Map.Entry.comparingByKey()).forEach(limit ->
        to.addUlimitsBuilder().setName(limit.getKey()).setSoft(limit.getValue().soft()).setHard(limit.getValue().hard()));
    capabilities(to);
    files(to);
    return to.build();
  }

  /** A spec without an entrypoint keeps that of the image. One empty word clears it, and the image's command with it. */
  private List<String> entrypoint() {
    boolean hasCommand = service.container().command().filter(words -> !words.isEmpty()).isPresent();
    if (service.container().entrypoint().filter(List::isEmpty).isEmpty()) {
      return service.container().entrypoint().orElse(List.of());
    }
    if (!hasCommand) {
      reject("is empty, which a cluster supports only with a command: add command", "entrypoint");
    }
    return List.of("");
  }

  /** Writes the name as Docker's clients send it, without the default registry and with a tag. */
  static String withTag(String image) {
    String name = image.replaceFirst("^(index\\.)?docker\\.io/", "").replaceFirst("^library/([^/]+)$", "$1");
    return name.isEmpty() || name.contains("@") || name.matches("[0-9a-f]{64}")
        || name.indexOf(':', name.lastIndexOf('/') + 1) >= 0 ? name : name + ":latest";
  }

  private static HealthConfig health(Container.HealthCheck check) {
    if (check.disable()) {
      return HealthConfig.newBuilder().addTest("NONE").build();
    }
    HealthConfig.Builder health = HealthConfig.newBuilder().addAllTest(check.test())
        .setRetries(check.retries().orElse(0L).intValue());
    check.interval().ifPresent(span -> health.setInterval(WireTime.span(span)));
    check.timeout().ifPresent(span -> health.setTimeout(WireTime.span(span)));
    check.startPeriod().ifPresent(span -> health.setStartPeriod(WireTime.span(span)));
    check.startInterval().ifPresent(span -> health.setStartInterval(WireTime.span(span)));
    return health.build();
  }

  private Privileges privileges() {
    Privileges.Builder privileges = Privileges.newBuilder();
    for (String option : service.isolation().securityOpt()) {
      switch (option.replaceFirst("[:=]", "=")) {
        case "no-new-privileges", "no-new-privileges=true" -> privileges.setNoNewPrivileges(true);
        case "no-new-privileges=false" -> privileges.setNoNewPrivileges(false);
        case "seccomp=unconfined" ->
            privileges.getSeccompBuilder().setMode(Privileges.SeccompOpts.SeccompMode.UNCONFINED);
        case "apparmor=unconfined" ->
            privileges.getApparmorBuilder().setMode(Privileges.AppArmorOpts.AppArmorMode.DISABLED);
        case "label=disable" -> privileges.getSelinuxContextBuilder().setDisable(true);
        case "apparmor=docker-default", "seccomp=builtin" -> { /* the Engine's defaults */ }
        case String profile when profile.startsWith("seccomp=") -> privileges.getSeccompBuilder()
            .setMode(Privileges.SeccompOpts.SeccompMode.CUSTOM).setProfile(seccompProfile(profile.split("=", 2)[1]));
        case String label when label.matches("label=(user|role|type|level):.+") ->
            selinux(label.split("[=:]", 3), privileges.getSelinuxContextBuilder());
        default -> reject("has " + option + ", which does not work on a cluster yet: remove it", "security_opt");
      }
    }
    return privileges.build();
  }

  private ByteString seccompProfile(String name) {
    Path file = project.directory().resolve(name).normalize();
    try {
      return ByteString.copyFromUtf8(SavedText.of(FileAccess.local().read(file)).replaceAll("\\s*\\R\\s*", ""));
    } catch (IOException | IllegalArgumentException unreadable) {
      reject("names a seccomp profile, but there is no readable text file " + file, "security_opt");
      return ByteString.EMPTY;
    }
  }

  /** @param words such as {@code label}, {@code type} and {@code spc_t} */
  private static void selinux(String[] words, Privileges.SELinuxContext.Builder context) {
    switch (words[1]) {
      case "user" -> context.setUser(words[2]);
      case "role" -> context.setRole(words[2]);
      case "type" -> context.setType(words[2]);
      default -> context.setLevel(words[2]);
    }
  }

  /** Adding a capability wins over dropping it, and ALL over any other. */
  private void capabilities(ContainerSpec.Builder container) {
    Set<String> added = capabilities(service.isolation().capAdd());
    Set<String> dropped = capabilities(service.isolation().capDrop());
    dropped.removeAll(added);
    container.addAllCapabilityAdd(added).addAllCapabilityDrop(dropped);
  }

  private static Set<String> capabilities(List<String> typed) {
    Set<String> names = new TreeSet<>();
    typed.stream().map(name -> name.strip().toUpperCase(Locale.ROOT))
        .map(name -> name.equals("ALL") || name.startsWith("CAP_") ? name : "CAP_" + name).forEach(names::add);
    return names.contains("ALL") ? new TreeSet<>(Set.of("ALL")) : names;
  }

  private void files(ContainerSpec.Builder container) {
    sorted(service.storage().secrets(), project.secrets()).forEach(file -> container.addSecretsBuilder()
        .setSecretName(project.secrets().get(file.source()).name()).getFileBuilder().setName(file.target().orElse(file.source()))
        .setUid(file.uid().orElse("0")).setGid(file.gid().orElse("0")).setMode(fileMode(file, project.secrets())));
    sorted(service.storage().configs(), project.configs()).forEach(file -> container.addConfigsBuilder()
        .setConfigName(project.configs().get(file.source()).name()).getFileBuilder().setName(file.target().orElse(file.source()))
        .setUid(file.uid().orElse("0")).setGid(file.gid().orElse("0")).setMode(fileMode(file, project.configs())));
  }

  /** A script stays executable. All users may read a file, as its owner on this machine means nothing on a node. */
  private static int fileMode(FileMount mount, Map<String, FileObject> objects) {
    return mount.mode().orElseGet(() -> objects.get(mount.source()).file().filter(Files::isExecutable).isPresent() ? 0555 : 0444);
  }

  private static List<FileMount> sorted(List<FileMount> files, Map<String, FileObject> objects) {
    return files.stream().sorted(Comparator.comparing(file -> objects.get(file.source()).name())).toList();
  }

  private List<NetworkAttachmentConfig> networks() {
    if (service.networking().networkMode().filter("none"::equals).isPresent()) {
      return List.of();
    }
    if (service.networking().networkMode().filter(PREDEFINED_NETWORKS::contains).isPresent()) {
      return List.of(NetworkAttachmentConfig.newBuilder().setTarget(service.networking().networkMode().get()).build());
    }
    return service.networking().networks().entrySet().stream()
        .map(place -> attachment(StackSpecs.name(project.networks().get(place.getKey())), place.getValue()))
        .sorted(Comparator.comparing(NetworkAttachmentConfig::getTarget)).toList();
  }

  private NetworkAttachmentConfig attachment(String network, Attachment place) {
    NetworkAttachmentConfig.Builder attachment =
        NetworkAttachmentConfig.newBuilder().setTarget(network).putAllDriverAttachmentOpts(place.driverOpts());
    Set<String> aliases = new LinkedHashSet<>();
    service.container().containerName().ifPresent(aliases::add);
    project.services().values().stream().flatMap(other -> other.networking().links().stream())
        .filter(link -> link.startsWith(service.name() + ":")).map(link -> link.substring(link.indexOf(':') + 1))
        .forEach(aliases::add);
    aliases.removeAll(place.aliases());
    aliases.remove(service.name());
    attachment.addAllAliases(place.aliases());
    if (!PREDEFINED_NETWORKS.contains(network)) {
      attachment.addAliases(service.name()).addAllAliases(aliases);
    }
    return attachment.build();
  }

  private void resources(TaskSpec.Builder task) {
    io.swarmd.compose.project.Resources from = service.resources();
    ResourceRequirements.Builder to = ResourceRequirements.newBuilder();
    if (from.cpus().isPresent() || from.memory().isPresent()) {
      to.setLimits(Resources.newBuilder().setNanoCpus(nano(from.cpus().orElse(0d))).setMemoryBytes(from.memory().orElse(0L)));
    }
    if (from.reservedCpus().isPresent() || from.reservedMemory().isPresent() || !from.genericResources().isEmpty()) {
      Resources.Builder reserved = to.getReservationsBuilder().setNanoCpus(nano(from.reservedCpus().orElse(0d)))
          .setMemoryBytes(from.reservedMemory().orElse(0L));
      from.genericResources().forEach(resource -> reserved.addGenericBuilder().getDiscreteResourceSpecBuilder()
          .setKind(resource.kind()).setValue(resource.value()));
    }
    from.memswapLimit().ifPresent(both -> {
      if (from.memory().isEmpty()) {
        reject("needs mem_limit, too", "memswap_limit");
      }
      to.setSwapBytes(Int64Value.of(both < 0 ? both : both - from.memory().orElse(0L)));
    });
    from.memSwappiness().ifPresent(swappiness -> to.setMemorySwappiness(Int64Value.of(swappiness)));
    // Managers keep the limit of processes elsewhere, and nothing here if it is the only one.
    if (from.pids().isEmpty() || !to.build().equals(ResourceRequirements.getDefaultInstance())) {
      task.setResources(to);
    }
  }

  private static long nano(double cpus) {
    return Math.round(cpus * NANO);
  }

  private void restart(TaskSpec.Builder task) {
    service.deploy().restartPolicy().ifPresentOrElse(policy -> {
      RestartPolicy.Builder restart = task.getRestartBuilder().setMaxAttempts(policy.maxAttempts().orElse(0L))
          .setCondition(condition(policy.condition().orElse("any")));
      policy.delay().ifPresent(delay -> restart.setDelay(WireTime.span(delay)));
      policy.window().ifPresent(window -> restart.setWindow(WireTime.span(window)));
    }, () -> service.deploy().restart().ifPresentOrElse(word -> {
      String[] parts = word.split(":", 2);
      task.getRestartBuilder().setCondition(condition(parts[0]))
          .setMaxAttempts(parts.length > 1 ? Long.parseLong(parts[1]) : 0);
    }, () -> {
      if (isAwaited()) {
        task.getRestartBuilder().setCondition(RestartCondition.NONE);
      }
    }));
  }

  private static RestartCondition condition(String word) {
    return switch (word) {
      case "no", "none" -> RestartCondition.NONE;
      case "on-failure" -> RestartCondition.ON_FAILURE;
      default -> RestartCondition.ANY;
    };
  }

  /** Whether another service waits for this one to complete. Then it is a job, as other services never complete. */
  private boolean isAwaited() {
    return service.deploy().mode().isEmpty() && project.awaitedServices().contains(service.name());
  }

  private void mode(ServiceSpec.Builder spec) {
    long replicas = service.deploy().replicas().orElse(1L);
    switch (isAwaited() ? "replicated-job" : service.deploy().mode().orElse("replicated")) {
      case "global" -> spec.getGlobalBuilder();
      case "global-job" -> spec.getGlobalJobBuilder();
      case "replicated-job" -> spec.getReplicatedJobBuilder().setMaxConcurrent(replicas).setTotalCompletions(replicas);
      default -> spec.getReplicatedBuilder().setReplicas(replicas);
    }
  }

  private void placement(Placement.Builder placement) {
    Deploy deploy = service.deploy();
    placement.addAllConstraints(deploy.constraints()).setMaxReplicas(deploy.maxReplicasPerNode().orElse(0L));
    deploy.spread().forEach(label -> placement.addPreferencesBuilder().getSpreadBuilder().setSpreadDescriptor(label));
    service.platform().ifPresent(platform -> {
      String[] parts = platform.split("/");
      placement.addPlatformsBuilder().setOs(parts.length > 1 ? parts[0] : "linux")
          .setArchitecture(parts[parts.length > 1 ? 1 : 0]);
    });
  }

  private static UpdateConfig update(Deploy.Update from) {
    UpdateConfig.Builder update = UpdateConfig.newBuilder().setParallelism(from.parallelism().orElse(1L))
        .setMaxFailureRatio(from.maxFailureRatio().orElse(0d).floatValue());
    from.delay().ifPresent(delay -> update.setDelay(WireTime.span(delay)));
    from.monitor().ifPresent(monitor -> update.setMonitor(WireTime.span(monitor)));
    from.failureAction().ifPresent(word ->
        update.setFailureAction(UpdateConfig.FailureAction.valueOf(word.toUpperCase(Locale.ROOT))));
    from.order().ifPresent(word ->
        update.setOrder(UpdateConfig.UpdateOrder.valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'))));
    return update.build();
  }

  /** A program in the network of its node opens its ports itself. Ports in host mode only reserve them, and do no harm. */
  private List<Port> ports() {
    return service.networking().ports().stream().filter(this::isPublished).toList();
  }

  private boolean isPublished(Port port) {
    return service.networking().networkMode().filter("host"::equals).isEmpty() || port.mode().equals("host");
  }

  private static boolean isOnRange(Port port) {
    return port.published().orElse("").contains("-");
  }

  private static PortConfig config(Port port) {
    return PortConfig.newBuilder().setTargetPort(port.target())
        .setPublishedPort(port.published().filter(text -> !text.isEmpty()).map(Integer::parseInt).orElse(0))
        .setProtocol(PortConfig.Protocol.valueOf(port.protocol().toUpperCase(Locale.ROOT)))
        .setPublishMode(PortConfig.PublishMode.valueOf(port.mode().toUpperCase(Locale.ROOT))).build();
  }

  private EndpointSpec endpoint() {
    EndpointSpec.Builder endpoint = EndpointSpec.newBuilder();
    service.deploy().endpointMode().ifPresent(word ->
        endpoint.setMode(EndpointSpec.ResolutionMode.valueOf(word.toUpperCase(Locale.ROOT))));
    List<PortConfig> ports = new ArrayList<>();
    for (int at = 0; at < service.networking().ports().size(); at++) {
      Port port = service.networking().ports().get(at);
      if (!isPublished(port)) {
        continue;
      }
      if (isOnRange(port)) {
        reject("publishes one port on a range, which does not work on a cluster: specify a single port", "ports",
            Integer.toString(at));
        continue;
      }
      ports.add(config(port));
    }
    return endpoint.addAllPorts(ports.stream().distinct().sorted(Comparator.comparing(PortConfig::getPublishedPort)).toList())
        .build();
  }
}
