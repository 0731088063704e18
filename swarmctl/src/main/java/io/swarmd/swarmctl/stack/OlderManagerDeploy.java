package io.swarmd.swarmctl.stack;

import com.google.common.collect.Maps;
import com.google.protobuf.BoolValue;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateServiceResponse;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.ListVolumesRequest;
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
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.ApplyStackRequestOrBuilder;
import io.swarmd.api.v1.ApplyStackResponse;
import io.swarmd.api.v1.CreateHomesResponse;
import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.api.v1.DeployStackResponse;
import io.swarmd.api.v1.DeployStackResponse.Outcome;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DescribeImageRequest;
import io.swarmd.api.v1.ImageDescription;
import io.swarmd.api.v1.ListLocalVolumesRequest;
import io.swarmd.api.v1.ListLocalVolumesResponse;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PlanHomesRequest;
import io.swarmd.api.v1.PlanHomesResponse;
import io.swarmd.api.v1.PlanMountsRequest;
import io.swarmd.api.v1.PlanMountsResponse;
import io.swarmd.api.v1.RevisionService;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.TestedObject.Action;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.label.AdviceRule;
import io.swarmd.model.mount.DeclaredVolumes;
import io.swarmd.model.mount.MountPlan;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.release.Release;
import io.swarmd.model.stack.DeployRequests;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.model.stack.StackHomes;
import io.swarmd.model.storage.HomePlan;
import io.swarmd.model.update.SpecChange;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.service.LeaderRelease;
import io.swarmd.swarmctl.service.ServiceCommands.ManagerWarnings;
import io.swarmd.swarmctl.service.progress.RevisionProgress;
import io.swarmd.swarmctl.volume.LocalVolumes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stands in for DeployStack if the called manager or the leader is older than 0.7, or is Docker's. It makes one call for each
 * object, so an interruption leaves a part of the deploy. While any manager is older than 0.6, it writes the services too.
 */
final class OlderManagerDeploy {

  /** Managers write to services all the time, but never so often that this many updates in a row fail. */
  private static final int MAX_ATTEMPTS = 20;
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);
  private static final Set<Status.Code> UNANSWERED = Set.of(Status.Code.DEADLINE_EXCEEDED, Status.Code.UNAVAILABLE);

  private final Invocation in;
  private final StoredStack stored;
  private final DeployStackRequest request;
  private final DeployStackResponse.Builder response = DeployStackResponse.newBuilder();
  private final Map<String, String> networkIds = new HashMap<>();
  private final Map<String, String> secretIds = new HashMap<>();
  private final Map<String, String> configIds = new HashMap<>();

  OlderManagerDeploy(Invocation in, StoredStack stored, DeployStackRequest request) {
    this.in = in;
    this.stored = stored;
    this.request = request;
  }

  DeployStackResponse run() {
    if (request.getApply().getVerify().getValue() && !LeaderRelease.isKnownToAll(stored.managers(), Release.SIXTH)) {
      throw new CommandException(StackCommands.VERIFY.name() + " needs swarmd " + Release.SIXTH + " or later on all managers");
    }
    List<TestedObject> tested = test();
    List<TestedObject> rejected = tested.stream().filter(object -> !object.getRefusal().isEmpty()).toList();
    if (!rejected.isEmpty()) {
      return response.setOutcome(Outcome.REJECTED).addAllObjects(rejected).build();
    }
    List<ServiceSpec> services = planMounts();
    StackHomes homes = StackHomes.plan(request, services, stored.services(), this::planHomes);
    response.addAllWarnings(homes.warnings(stored.nodes().size())).addAllErrors(homes.plan().getErrorsList());
    if (response.getErrorsCount() > 0 || request.getSkipImages()) {
      return response.setOutcome(response.getErrorsCount() > 0 ? Outcome.REJECTED : Outcome.ACCEPTED).build();
    }
    putObjects(tested.stream().filter(TestedObject::getSameData).map(TestedObject::getName).collect(Collectors.toSet()));
    if (isDryRun()) {
      services.stream().map(spec -> spec.getAnnotations().getName()).forEach(name -> response.putServiceChanges(name,
          stored.service(name).isEmpty() ? "Would create service " + name : "Would update service " + name + ", if changed"));
      return response.addAllHomes(homes.plannedLines(true)).build();
    }
    response.addAllHomes(homes.keptLines(homes.toCreate().getGroupsCount() == 0 ? CreateHomesResponse.getDefaultInstance()
        : in.volumeHomes().createHomes(homes.toCreate())));
    ApplyStackResponse applied = apply(services);
    return response.setApplied(applied).addAllWarnings(applied.getWarningsList()).build();
  }

  private boolean isDryRun() {
    return request.getApply().getOptions().getDryRun();
  }

  /** Has the managers try all calls. Empty if they lack that test or the stack is too large; each call is still validated. */
  private List<TestedObject> test() {
    List<ServiceSpec> specs = DeployRequests.specs(request).stream().map(DeployRequests::withPlaceholder).toList();
    for (ServiceSpec spec : specs) {
      String name = spec.getAnnotations().getName();
      try {
        LeaderRelease.check(stored::managers, stored.service(name).orElse(Service.getDefaultInstance()), spec);
      } catch (CommandException tooOld) {
        return List.of(
            TestedObject.newBuilder().setKind(StackSpecs.SERVICE).setName(name).setRefusal(tooOld.getMessage()).build());
      }
    }
    DeployStackRequest withSeeds = request.toBuilder().clearUsedSeeds().build();
    try {
      TestDeploymentResponse tested = in.access().testDeployment(DeployRequests.objects(withSeeds).addAllServices(specs)
          .addAllRemovedServices(DeployRequests.pruned(request, stored.services())).build());
      // Earlier releases neither remove services in a test nor free their ports.
      boolean isExact = tested.getFreesPorts() || stored.services().isEmpty();
      return tested.getObjectsList().stream().filter(object -> isExact
          || !(ReasonCode.PORT_IN_USE.isIn(object.getRefusal()) || ReasonCode.OVER_QUOTA.isIn(object.getRefusal()))).toList();
    } catch (StatusRuntimeException failed) {
      if (UNANSWERED.contains(failed.getStatus().getCode())) {
        throw failed;
      }
      return List.of();
    }
  }

  private List<ServiceSpec> planMounts() {
    List<ServiceSpec> specs = DeployRequests.specs(request);
    PlanMountsRequest query = PlanMountsRequest.newBuilder().addAllServices(specs).setSkipImages(request.getSkipImages()).build();
    PlanMountsResponse plan = LocalVolumes.plan(() -> in.stackMounts().planMounts(query), () -> planMountsHere(specs));
    response.addAllWarnings(plan.getWarningsList()).setHasUnknownImages(plan.getHasUnknownImages());
    return DeployRequests.withMounts(specs, plan);
  }

  /** A manager before 0.5 would drop the generated mounts that a deploy omits. */
  private PlanMountsResponse planMountsHere(List<ServiceSpec> specs) {
    Optional<ListLocalVolumesResponse> volumes = LocalVolumes.list(in, ListLocalVolumesRequest.newBuilder().setStoredOnly(true));
    List<String> homes = volumes.stream().flatMap(list -> list.getVolumesList().stream()).filter(LocalVolume::getHasHome)
        .map(LocalVolume::getName).toList();
    return MountPlan.response(specs.stream().map(spec -> new MountPlan(spec,
            stored.service(spec.getAnnotations().getName()).map(Service::getSpec), homes, declaredVolumes(spec))).toList(),
        volumes.isPresent() && volumes.get().getNoHomes().isEmpty());
  }

  /** Such a manager does not say which nodes it queried, and lets only admins ask. */
  private DeclaredVolumes declaredVolumes(ServiceSpec spec) {
    try {
      List<ImageDescription> copies = in.images().describe(DescribeImageRequest.newBuilder()
          .setReference(spec.getTask().getContainer().getImage()).setBrief(true).build()).getImagesList();
      return copies.isEmpty() ? DeclaredVolumes.NOT_QUERIED : DeclaredVolumes.of(copies, List.of());
    } catch (StatusRuntimeException refused) {
      return DeclaredVolumes.NOT_QUERIED;
    }
  }

  private PlanHomesResponse planHomes(PlanHomesRequest query) {
    ListLocalVolumesResponse none = ListLocalVolumesResponse.newBuilder().setNoHomes("the manager's swarmd is too old").build();
    return LocalVolumes.plan(() -> in.localVolumes().planHomes(query), () -> HomePlan.of(
        query.toBuilder().clearHostDirectories().build(), Maps.uniqueIndex(stored.services(), StoredStack::name), stored.nodes(),
        list -> LocalVolumes.list(in, list).orElse(none)));
  }

  /** @param sameSecrets those that have their data already */
  private void putObjects(Set<String> sameSecrets) {
    stored.networks().forEach(network -> networkIds.put(network.getSpec().getAnnotations().getName(), network.getId()));
    for (NetworkSpec spec : request.getNetworksList()) {
      String name = spec.getAnnotations().getName();
      if (!stored.hasNetwork(name)) {
        write(StackSpecs.NETWORK, name, Action.CREATE, () -> networkIds.put(name,
            in.control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build()).getNetwork().getId()));
      }
    }
    putSecrets(sameSecrets);
    putConfigs();
    List<Volume> volumes = request.getVolumesCount() == 0 ? List.of()
        : in.control().listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList();
    for (VolumeSpec spec : request.getVolumesList()) {
      String name = spec.getAnnotations().getName();
      if (volumes.stream().noneMatch(volume -> volume.getSpec().getAnnotations().getName().equals(name))) {
        write("volume", name, Action.CREATE,
            () -> in.control().createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build()));
      }
    }
  }

  private void putSecrets(Set<String> sameSecrets) {
    Map<String, Secret> secrets = new HashMap<>();
    StoredStack.secrets(in, fileNames()).forEach(secret -> secrets.put(secret.getSpec().getAnnotations().getName(), secret));
    secrets.forEach((name, secret) -> secretIds.put(name, secret.getId()));
    for (SecretSpec spec : request.getSecretsList()) {
      String name = spec.getAnnotations().getName();
      Secret old = secrets.get(name);
      boolean isSame = sameSecrets.contains(name) && old != null && old.getSpec().equals(spec.toBuilder().clearData().build());
      if (isSame || request.getUsedSeedsList().contains(name)) {
        response.addObjectsBuilder().setKind(StackSpecs.SECRET).setName(name).setAction(Action.KEEP).setSameData(isSame);
      } else if (old == null) {
        write(StackSpecs.SECRET, name, Action.CREATE, () -> secretIds.put(name,
            in.control().createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build()).getSecret().getId()));
      } else {
        write(StackSpecs.SECRET, name, Action.UPDATE, () -> secretIds.put(name, in.control().updateSecret(UpdateSecretRequest
            .newBuilder().setSecretId(old.getId()).setSecretVersion(old.getMeta().getVersion()).setSpec(spec).build())
            .getSecret().getId()));
      }
    }
  }

  private void putConfigs() {
    Map<String, Config> configs = new HashMap<>();
    StoredStack.configs(in, fileNames()).forEach(config -> configs.put(config.getSpec().getAnnotations().getName(), config));
    configs.forEach((name, config) -> configIds.put(name, config.getId()));
    for (ConfigSpec spec : request.getConfigsList()) {
      String name = spec.getAnnotations().getName();
      Config old = configs.get(name);
      boolean isSame = old != null && old.getSpec().equals(spec);
      if (isSame || request.getUsedSeedsList().contains(name)) {
        response.addObjectsBuilder().setKind(StackSpecs.CONFIG).setName(name).setAction(Action.KEEP).setSameData(isSame);
      } else if (old == null) {
        write(StackSpecs.CONFIG, name, Action.CREATE, () -> configIds.put(name,
            in.control().createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build()).getConfig().getId()));
      } else {
        write(StackSpecs.CONFIG, name, Action.UPDATE, () -> configIds.put(name, in.control().updateConfig(UpdateConfigRequest
            .newBuilder().setConfigId(old.getId()).setConfigVersion(old.getMeta().getVersion()).setSpec(spec).build())
            .getConfig().getId()));
      }
    }
  }

  /** The names of all secrets and configs that the stack declares or uses. */
  private List<String> fileNames() {
    Set<String> names = new TreeSet<>();
    request.getSecretsList().forEach(spec -> names.add(spec.getAnnotations().getName()));
    request.getConfigsList().forEach(spec -> names.add(spec.getAnnotations().getName()));
    for (ServiceSpec spec : DeployRequests.specs(request)) {
      spec.getTask().getContainer().getSecretsList().forEach(secret -> names.add(secret.getSecretName()));
      spec.getTask().getContainer().getConfigsList().forEach(config -> names.add(config.getConfigName()));
    }
    return List.copyOf(names);
  }

  private void write(String kind, String name, Action action, Runnable call) {
    response.addObjectsBuilder().setKind(kind).setName(name).setAction(action);
    if (!isDryRun()) {
      call.run();
    }
  }

  private ApplyStackResponse apply(List<ServiceSpec> services) {
    ApplyStackRequest.Builder apply = request.getApply().toBuilder();
    for (int at = 0; at < services.size(); at++) {
      ServiceSpec spec = DeploySpecs.withIds(services.get(at), name -> networkIds.getOrDefault(name, name),
          name -> secretIds.getOrDefault(name, name), name -> configIds.getOrDefault(name, name));
      Service old = stored.service(spec.getAnnotations().getName()).orElse(Service.getDefaultInstance());
      apply.getServicesBuilder(at).setSpec(DeploySpecs.kept(spec, old.getSpec()));
    }
    return LocalVolumes.plan(() -> RevisionProgress.retry(in, apply.getStack(),
        () -> in.stacks().withDeadlineAfter(StackSubmission.TIMEOUT).applyStack(apply.build())), () -> writeServices(apply));
  }

  /** Returns the steps as a revision with the number 0. */
  private ApplyStackResponse writeServices(ApplyStackRequestOrBuilder apply) {
    ApplyStackResponse.Builder applied = ApplyStackResponse.newBuilder();
    for (String name : DeployRequests.pruned(request, stored.services())) {
      String id = stored.service(name).orElseThrow().getId();
      in.control().removeService(RemoveServiceRequest.newBuilder().setServiceId(id).build());
      applied.getRevisionBuilder().addStepsBuilder().setName(name).setAction(DeployStep.Action.REMOVE);
    }
    for (RevisionService wanted : apply.getServicesList()) {
      String name = wanted.getSpec().getAnnotations().getName();
      Optional<Service> old = stored.service(name);
      Service service = writeWithRetries(wanted, old);
      applied.setAt(service.getMeta().getUpdatedAt()).getRevisionBuilder().addStepsBuilder().setName(name)
          .setServiceId(service.getId()).setAction(old.map(before -> action(before, service)).orElse(DeployStep.Action.CREATE));
    }
    return applied.build();
  }

  private static DeployStep.Action action(Service before, Service after) {
    boolean isSame = !SpecChange.isUpdating(before) && after.getJobStatus().equals(before.getJobStatus())
        && ResolvedImages.storedSpec(before).equals(ResolvedImages.storedSpec(after));
    return isSame ? DeployStep.Action.KEEP : DeployStep.Action.UPDATE;
  }

  /** The files define the whole spec, so a concurrent write is no reason to abort. A port that was given up is soon free. */
  private Service writeWithRetries(RevisionService wanted, Optional<Service> seen) {
    Optional<Service> old = seen;
    for (int attempt = 1;; attempt++) {
      try {
        return old.isPresent() ? update(wanted, old.get()) : create(wanted);
      } catch (StatusRuntimeException rejected) {
        if (attempt == MAX_ATTEMPTS || Stream.of(ReasonCode.OUT_OF_SEQUENCE, ReasonCode.PORT_IN_USE)
            .noneMatch(reason -> reason.matches(ReasonTrailer.read(rejected), rejected.getMessage()))) {
          throw rejected;
        }
        in.sleep(RETRY_DELAY);
        old = old.map(service -> GetServiceRequest.newBuilder().setServiceId(service.getId()).build())
            .map(query -> in.control().getService(query).getService());
      }
    }
  }

  private Service create(RevisionService wanted) {
    CreateServiceResponse created = in.control().createService(CreateServiceRequest.newBuilder().setSpec(wanted.getSpec())
        .setCountSource(wanted.getCountSource()).setCheckCluster(true).build());
    warn(created.getCountWarning(), created.hasAdvice() ? created.getAdvice().getWarningsList() : ask(created.getService()));
    return created.getService();
  }

  private Service update(RevisionService wanted, Service old) {
    UpdateServiceResponse updated = in.control().updateService(UpdateServiceRequest.newBuilder().setServiceId(old.getId())
        .setServiceVersion(old.getMeta().getVersion()).setSpec(wanted.getSpec()).setCountSource(wanted.getCountSource())
        .setResolveImage(BoolValue.of(false)).setCheckCluster(true).build());
    warn(updated.getCountWarning(), updated.hasAdvice() ? updated.getAdvice().getWarningsList() : ask(updated.getService()));
    return updated.getService();
  }

  /** The oldest managers send no advice unasked. */
  private List<String> ask(Service service) {
    return AdviceRule.withOlderLeader(service.getSpec(), () -> ManagerWarnings.ask(in, service));
  }

  private void warn(String ofCount, List<String> advice) {
    response.addAllWarnings(ofCount.isEmpty() ? List.of() : List.of(ofCount)).addAllWarnings(advice);
  }
}
