package io.swarmd.swarmctl.stack;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.Driver;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.CountSource;
import io.swarmd.api.v1.GetRightsRequest;
import io.swarmd.api.v1.GetRightsResponse;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.compose.file.FileAccess;
import io.swarmd.compose.problem.ComposeException;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.FileObject;
import io.swarmd.compose.project.Network;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Storage;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.Stack;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.registry.DockerLogins;
import io.swarmd.swarmctl.registry.Registry;
import io.swarmd.swarmctl.service.LeaderRelease;
import io.swarmd.swarmctl.service.ServiceCommands.ManagerWarnings;
import io.swarmd.swarmctl.service.progress.Progress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Creates or updates all objects of a stack, after all possible checks have passed. */
final class StackDeployment {

  private static final String SECRETS = "secrets";
  private static final String CONFIGS = "configs";
  private static final String BRIDGE = "bridge";

  private final Invocation in;
  private final Project project;
  private final List<Problem> problems = new ArrayList<>();
  /** Ids by name. */
  private final Map<String, String> networks = new HashMap<>();
  private final Map<String, Secret> secrets = new HashMap<>();
  private final Map<String, Config> configs = new HashMap<>();
  private final Map<String, Service> services = new HashMap<>();

  private StackDeployment(Invocation in, Project project) {
    this.in = in;
    this.project = project;
  }

  static void run(Invocation in, Project project) {
    new StackDeployment(in, project).deploy();
  }

  /** Asks no manager and no registry, and builds no image. Services refer to other objects by name. */
  static TestDeploymentRequest specs(Invocation in, Project project) {
    return new StackDeployment(in, project).specs();
  }

  private TestDeploymentRequest specs() {
    problems.addAll(UnsupportedAttributes.of(project));
    TestDeploymentRequest.Builder specs = TestDeploymentRequest.newBuilder().addAllVolumes(clusterVolumes());
    project.services().values().forEach(service -> {
      ServiceSpec.Builder spec = new ServiceTranslation(project, service, problems).spec().toBuilder();
      if (service.image().isEmpty()) {
        spec.getTaskBuilder().getContainerBuilder().setImage(project.name() + "-built");
      }
      specs.addServices(spec);
    });
    usedNetworks().stream().map(project.networks()::get).filter(network -> !network.external())
        .forEach(network -> specs.addNetworks(spec(network)));
    new TreeMap<>(data(SECRETS, project.secrets()))
        .forEach((key, data) -> specs.addSecrets(secretSpec(project.secrets().get(key), data)));
    new TreeMap<>(data(CONFIGS, project.configs()))
        .forEach((key, data) -> specs.addConfigs(configSpec(project.configs().get(key), data)));
    refuseProblems();
    return specs.build();
  }

  /** Checks first: a member's deploy would otherwise stop at the first rejection, with half of the stack created. */
  private void refuseForbidden() {
    List<TestedObject> tested;
    try {
      GetRightsResponse rights = in.access().getRights(GetRightsRequest.getDefaultInstance());
      tested = rights.getAdmin() || rights.getTeamsCount() == 0 ? List.of()
          : in.access().testDeployment(specs(in, project)).getObjectsList();
    } catch (StatusRuntimeException unanswered) {
      // The managers of earlier releases, or a stack too large for a test. The deploy itself is checked all the same.
      return;
    }
    // Other refusals may depend on what the deploy removes first.
    List<String> refusals = tested.stream().filter(object -> object.getRefusal().contains(" may not "))
        .map(object -> object.getKind() + " " + object.getName() + ": " + object.getRefusal()).toList();
    if (!refusals.isEmpty()) {
      throw new CommandException(String.join("\n", refusals) + "\nNothing was changed.");
    }
  }

  private List<VolumeSpec> clusterVolumes() {
    return project.volumes().entrySet().stream().filter(volume -> ClusterVolume.is(volume.getValue()))
        .map(volume -> new ClusterVolume(project, volume.getKey(), volume.getValue(), problems).spec()).toList();
  }

  private void deploy() {
    problems.addAll(UnsupportedAttributes.of(project));
    Flag resolve = StackCommands.RESOLVE;
    if (in.given(resolve.name()) && !resolve.values().contains(in.text(resolve.name()))) {
      throw resolve.refusal(in.text(resolve.name()), "must be always, changed or never");
    }
    Map<String, ServiceSpec> wanted = new LinkedHashMap<>();
    project.services().values().forEach(service -> {
      ServiceSpec spec = new ServiceTranslation(project, service, problems).spec();
      wanted.put(spec.getAnnotations().getName(), spec);
    });
    List<VolumeSpec> volumes = clusterVolumes();
    Map<String, ByteString> secretData = data(SECRETS, project.secrets());
    Map<String, ByteString> configData = data(CONFIGS, project.configs());
    refuseProblems();
    learn();
    checkExternal(wanted);
    refuseProblems();
    refuseForbidden();
    warnOfBridges();
    warnOfLocalPaths();
    ServiceImages images = new ServiceImages(in, project);
    project.services().values().forEach(service -> wanted.computeIfPresent(project.name() + "_" + service.name(), (name, spec) ->
        images.choose(service, spec, Optional.ofNullable(services.get(name)).map(Service::getSpec))));

    if (in.on(StackCommands.PRUNE.name())) {
      services.values().stream().filter(service -> !wanted.containsKey(name(service))).forEach(this::remove);
    }
    createNetworks();
    project.secrets().forEach((key, secret) -> put(secret, secretData.get(key)));
    project.configs().forEach((key, config) -> put(config, configData.get(key)));
    createVolumes(volumes);
    List<Service> deployed = wanted.values().stream().map(this::withIds).map(this::put).toList();
    // Wrong labels of other programs are not rejected, so only a warning says that a job never runs. This asks after the last
    // service is stored, because such a program may be a later service of the same stack.
    deployed.stream()
        .filter(service -> ExecJob.isEnabled(service.getSpec()) || Schedule.isOfHelper(service.getSpec().getAnnotations())
            || Scaling.isSet(service.getSpec().getAnnotations()))
        .forEach(service -> in.warn(ManagerWarnings.ask(in, service)));
    deployed.forEach(service -> Progress.follow(in, service));
  }

  private void refuseProblems() {
    if (!problems.isEmpty()) {
      throw new CommandException(problems.stream().map(Problem::toString).distinct().collect(Collectors.joining("\n")));
    }
  }

  private Map<String, ByteString> data(String kind, Map<String, FileObject> objects) {
    Map<String, ByteString> data = new HashMap<>();
    objects.forEach((key, object) -> {
      if (!object.external()) {
        try {
          data.put(key, object.driver().isPresent() ? ByteString.EMPTY
              : ByteString.copyFrom(project.content(kind, key, FileAccess.local())));
        } catch (ComposeException missing) {
          problems.addAll(missing.problems());
        }
      }
    });
    return data;
  }

  private void learn() {
    in.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList()
        .forEach(network -> networks.put(network.getSpec().getAnnotations().getName(), network.getId()));
    if (!project.secrets().isEmpty()) {
      in.control().listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList()
          .forEach(secret -> secrets.put(secret.getSpec().getAnnotations().getName(), secret));
    }
    if (!project.configs().isEmpty()) {
      in.control().listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList()
          .forEach(config -> configs.put(config.getSpec().getAnnotations().getName(), config));
    }
    StackCommands.services(in, project.name()).forEach(service -> services.put(name(service), service));
  }

  private void checkExternal(Map<String, ServiceSpec> wanted) {
    project.networks().forEach((key, network) -> {
      if (network.external() && !networks.containsKey(network.name())) {
        problems.add(project.problem("is external, but there is no network " + network.name()
            + ": create it first by swarmctl network create --driver overlay --name " + network.name(), "networks", key));
      }
    });
    project.services().values().forEach(service -> service.networking().networkMode()
        .filter(mode -> !mode.equals("none") && !networks.containsKey(mode)).ifPresent(mode -> problems.add(project.problem(
            "is " + mode + ", which this cluster does not have", "services", service.name(), "network_mode"))));
    checkExternal(SECRETS, project.secrets(), secrets);
    checkExternal(CONFIGS, project.configs(), configs);
    wanted.forEach((name, spec) -> {
      Service stored = services.get(name);
      if (stored != null && stored.getSpec().getModeCase() != spec.getModeCase()) {
        problems.add(project.problem("cannot change its mode: remove service " + name + " first",
            "services", name.substring(project.name().length() + 1)));
      }
    });
  }

  private void checkExternal(String kind, Map<String, FileObject> objects, Map<String, ?> present) {
    objects.forEach((key, object) -> {
      if (object.external() && !present.containsKey(object.name())) {
        problems.add(project.problem(
            "is external, but there is no such object " + object.name() + ": create it first", kind, key));
      }
    });
  }

  private void warnOfBridges() {
    usedNetworks().forEach(key -> {
      Network network = project.networks().get(key);
      if (network.driver().filter(BRIDGE::equals).isPresent() && !network.external() && !networks.containsKey(network.name())) {
        warn(project.problem("is bridge, which connects the containers of one machine only: the stack gets an overlay network; "
            + "write overlay, or leave it out", "networks", key, "driver"));
      }
    });
  }

  private void warn(Problem warning) {
    in.err().println("Warning: " + warning);
  }

  /** Paths next to the Compose file exist on this machine only, and the tasks may run on others. */
  private void warnOfLocalPaths() {
    List<Problem> local = new ArrayList<>();
    project.services().values().forEach(service -> {
      List<Storage.Mount> volumes = service.storage().volumes();
      for (int at = 0; at < volumes.size(); at++) {
        String source = volumes.get(at).source().orElse("");
        if (volumes.get(at).type().equals("bind") && Path.of(source).startsWith(project.directory())) {
          local.add(project.problem("mounts " + source
              + " of the node that runs the task: copy it to all nodes, or add a constraint", "services", service.name(),
              "volumes", Integer.toString(at)));
        }
      }
    });
    if (!local.isEmpty() && in.control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesCount() > 1) {
      local.forEach(this::warn);
    }
  }

  private static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }

  private void say(String what) {
    in.out().println(what);
    in.out().flush();
  }

  private void remove(Service service) {
    say("Removing service " + name(service));
    in.control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build());
  }

  private Annotations annotations(String name, Map<String, String> labels) {
    return Annotations.newBuilder().setName(name).putAllLabels(labels).putLabels(Stack.LABEL, project.name()).build();
  }

  private SortedSet<String> usedNetworks() {
    SortedSet<String> used = new TreeSet<>();
    project.services().values().forEach(service -> used.addAll(service.networking().networks().keySet()));
    return used;
  }

  /** Creates the networks that services use. Existing ones never change. */
  private void createNetworks() {
    for (String key : usedNetworks()) {
      Network network = project.networks().get(key);
      if (!networks.containsKey(network.name())) {
        say("Creating network " + network.name());
        in.warn(LabelWarnings.of(Target.NETWORK, network.labels()));
        networks.put(network.name(), in.control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec(network)).build())
            .getNetwork().getId());
      }
    }
  }

  /** Files for a single machine often use the driver {@code bridge}; on a cluster that becomes an overlay network. */
  private NetworkSpec spec(Network network) {
    NetworkSpec.Builder spec = NetworkSpec.newBuilder().setAnnotations(annotations(network.name(), network.labels()))
        .setInternal(network.internal()).setAttachable(network.attachable()).setIpv6Enabled(network.enableIpv6().orElse(false));
    spec.getDriverConfigBuilder().setName(network.driver().filter(name -> !name.equals(BRIDGE)).orElse("overlay"))
        .putAllOptions(network.driverOpts());
    network.ipam().filter(ipam -> ipam.driver().isPresent() || !ipam.config().isEmpty()).ifPresent(ipam -> {
      spec.getIpamBuilder().getDriverBuilder().setName(ipam.driver().orElse("default")).putAllOptions(ipam.options());
      ipam.config().forEach(pool -> spec.getIpamBuilder().addConfigsBuilder().setSubnet(pool.subnet().orElse(""))
          .setRange(pool.ipRange().orElse("")).setGateway(pool.gateway().orElse("")).putAllReserved(pool.auxAddresses())
          .setFamily(pool.subnet().orElse("").contains(":") ? IPAMConfig.AddressFamily.IPV6 : IPAMConfig.AddressFamily.IPV4));
    });
    return spec.build();
  }

  /** Existing volumes never change, and are not removed with the stack: they hold users' data. */
  private void createVolumes(List<VolumeSpec> wanted) {
    if (wanted.isEmpty()) {
      return;
    }
    Set<String> present = in.control().listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList().stream()
        .map(volume -> volume.getSpec().getAnnotations().getName()).collect(Collectors.toSet());
    wanted.stream().filter(volume -> !present.contains(volume.getAnnotations().getName())).forEach(volume -> {
      say("Creating volume " + volume.getAnnotations().getName());
      in.warn(LabelWarnings.of(Target.VOLUME, volume.getAnnotations().getLabelsMap()));
      in.control().createVolume(CreateVolumeRequest.newBuilder().setSpec(volume).build());
    });
  }

  /** Creates a secret or config, or updates its data. */
  private void put(FileObject object, ByteString data) {
    if (object.external()) {
      return;
    }
    boolean isSecret = project.secrets().containsValue(object);
    in.warn(LabelWarnings.of(isSecret ? Target.SECRET : Target.CONFIG, object.labels()));
    if (isSecret) {
      secrets.put(object.name(), put(secretSpec(object, data)));
    } else {
      configs.put(object.name(), put(configSpec(object, data)));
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

  private Secret put(SecretSpec spec) {
    Secret stored = secrets.get(spec.getAnnotations().getName());
    if (stored == null) {
      say("Creating secret " + spec.getAnnotations().getName());
      return in.control().createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build()).getSecret();
    }
    return in.control().updateSecret(UpdateSecretRequest.newBuilder().setSecretId(stored.getId())
        .setSecretVersion(stored.getMeta().getVersion()).setSpec(spec).build()).getSecret();
  }

  private Config put(ConfigSpec spec) {
    Config stored = configs.get(spec.getAnnotations().getName());
    if (stored == null) {
      say("Creating config " + spec.getAnnotations().getName());
      return in.control().createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build()).getConfig();
    }
    return in.control().updateConfig(UpdateConfigRequest.newBuilder().setConfigId(stored.getId())
        .setConfigVersion(stored.getMeta().getVersion()).setSpec(spec).build()).getConfig();
  }

  private ServiceSpec withIds(ServiceSpec named) {
    ServiceSpec.Builder spec = named.toBuilder();
    for (NetworkAttachmentConfig.Builder network : spec.getTaskBuilder().getNetworksBuilderList()) {
      network.setTarget(networks.get(network.getTarget()));
    }
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
    container.getSecretsBuilderList().forEach(secret -> secret.setSecretId(secrets.get(secret.getSecretName()).getId()));
    container.getConfigsBuilderList().forEach(config -> config.setConfigId(configs.get(config.getConfigName()).getId()));
    return spec.build();
  }

  private Service put(ServiceSpec spec) {
    String name = spec.getAnnotations().getName();
    Service stored = services.get(name);
    LeaderRelease.check(in, services.getOrDefault(name, Service.getDefaultInstance()), spec);
    if (stored == null) {
      say("Creating service " + name);
      CreateServiceResponse created = in.control().createService(
          CreateServiceRequest.newBuilder().setSpec(withLogin(spec)).setCountSource(countSource(spec)).build());
      ManagerWarnings.print(in, created.getCountWarning());
      in.warn(created.hasAdvice() ? created.getAdvice().getWarningsList() : LabelWarnings.of(spec));
      return created.getService();
    }
    if (Scaling.isSet(stored.getSpec().getAnnotations())) {
      // Its count may have changed while images were built.
      stored = in.control().getService(GetServiceRequest.newBuilder().setServiceId(stored.getId()).build()).getService();
    }
    say("Updating service " + name + " (id: " + stored.getId() + ")");
    UpdateServiceResponse updated = in.control().updateService(UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
        .setServiceVersion(stored.getMeta().getVersion()).setSpec(withLogin(kept(spec, stored.getSpec())))
        .setCountSource(countSource(spec)).build());
    ManagerWarnings.print(in, updated.getCountWarning());
    in.warn(updated.hasAdvice() ? updated.getAdvice().getWarningsList() : LabelWarnings.of(spec));
    return updated.getService();
  }

  private CountSource countSource(ServiceSpec spec) {
    if (!Scaling.isSet(spec.getAnnotations())) {
      return CountSource.COUNT_BY_HAND;
    }
    String key = spec.getAnnotations().getName().substring(project.name().length() + 1);
    return project.services().get(key).deploy().replicas().isPresent() ? CountSource.COUNT_OF_FILE : CountSource.COUNT_NOT_GIVEN;
  }

  private ServiceSpec withLogin(ServiceSpec spec) {
    if (!in.on(StackCommands.LOGIN.name())) {
      return spec;
    }
    ServiceSpec.Builder with = spec.toBuilder();
    DockerLogins.of(in::variable).find(Registry.of(spec.getTask().getContainer().getImage())).ifPresent(login ->
        with.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth(login));
    return with.build();
  }

  /** Keeps what no file sets: registry credentials, and the force-update counter. */
  private static ServiceSpec kept(ServiceSpec wanted, ServiceSpec stored) {
    ServiceSpec.Builder spec = wanted.toBuilder();
    spec.getTaskBuilder().setForceUpdate(stored.getTask().getForceUpdate());
    if (stored.getTask().getContainer().hasPullOptions()) {
      spec.getTaskBuilder().getContainerBuilder().setPullOptions(stored.getTask().getContainer().getPullOptions());
    }
    return spec.build();
  }
}
