package io.swarmd.swarmctl.stack;

import com.google.protobuf.BoolValue;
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
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.UpdateServiceResponse;
import io.swarmd.api.v1.CountSource;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.label.AdviceRule;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.route.TraefikLabels;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.registry.DockerLogins;
import io.swarmd.swarmctl.registry.Registry;
import io.swarmd.swarmctl.service.ServiceCommands.ManagerWarnings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Makes the calls of a deploy, and prints a line for each.
 *
 * @param printedWarnings those of the plan, which managers may repeat when a service is created
 */
record StackWriter(Invocation in, StackSpecs wanted, StoredStack stored, WriteOrder order, Set<String> printedWarnings) {

  /** Managers write to services all the time, but never so often that this many updates in a row fail. */
  private static final int MAX_ATTEMPTS = 20;
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private void print(String what) {
    in.out().println(what);
    in.out().flush();
  }

  void remove(Service service) {
    print("Removing service " + StoredStack.name(service));
    in.control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build());
    stored.services.remove(StoredStack.name(service));
  }

  /** Stores all but the services. Existing networks and cluster volumes never change. */
  void putObjects() {
    wanted.networks.forEach((name, spec) -> {
      if (!stored.networks.containsKey(name)) {
        print("Creating network " + name);
        in.warn(LabelWarnings.of(Target.NETWORK, spec.getAnnotations().getLabelsMap()));
        stored.networks.put(name,
            in.control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build()).getNetwork().getId());
      }
    });
    wanted.secrets.forEach((name, spec) -> stored.secrets.put(name, put(name, spec)));
    wanted.configs.forEach((name, spec) -> stored.configs.put(name, put(name, spec)));
    wanted.volumes.forEach((name, spec) -> {
      if (!stored.volumes.contains(name)) {
        print("Creating volume " + name);
        in.warn(LabelWarnings.of(Target.VOLUME, spec.getAnnotations().getLabelsMap()));
        in.control().createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build());
      }
    });
  }

  private Secret put(String name, SecretSpec spec) {
    in.warn(LabelWarnings.of(Target.SECRET, spec.getAnnotations().getLabelsMap()));
    Secret secret = stored.secrets.get(name);
    if (secret == null) {
      print("Creating secret " + name);
      return in.control().createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build()).getSecret();
    }
    return in.control().updateSecret(UpdateSecretRequest.newBuilder().setSecretId(secret.getId())
        .setSecretVersion(secret.getMeta().getVersion()).setSpec(spec).build()).getSecret();
  }

  private Config put(String name, ConfigSpec spec) {
    in.warn(LabelWarnings.of(Target.CONFIG, spec.getAnnotations().getLabelsMap()));
    Config config = stored.configs.get(name);
    if (config == null) {
      print("Creating config " + name);
      return in.control().createConfig(CreateConfigRequest.newBuilder().setSpec(spec).build()).getConfig();
    }
    return in.control().updateConfig(UpdateConfigRequest.newBuilder().setConfigId(config.getId())
        .setConfigVersion(config.getMeta().getVersion()).setSpec(spec).build()).getConfig();
  }

  /** Stores the services and returns them as they are stored, in dependency order. */
  List<Service> putServices() {
    order.written().forEach(spec -> stored.services.put(spec.getAnnotations().getName(), put(stored.withIds(spec))));
    order.removedLast().forEach(this::remove);
    List<Service> deployed = wanted.services.keySet().stream().map(stored.services::get).toList();
    deployed.stream().filter(service -> isAdvisedLast(service.getSpec()))
        .forEach(service -> in.warn(ManagerWarnings.ask(in, service)));
    return deployed;
  }

  /** Some advice depends on later services: on whether a helper program runs, or on a route's middleware or last owner. */
  private boolean isAdvisedLast(ServiceSpec spec) {
    return ExecJob.isEnabled(spec) || Schedule.usesHelperLabels(spec.getAnnotations()) || Scaling.isSet(spec.getAnnotations())
        || TraefikLabels.arePresent(spec) || order.takers().contains(spec.getAnnotations().getName());
  }

  private Service put(ServiceSpec spec) {
    String name = spec.getAnnotations().getName();
    Service service = stored.services.get(name);
    if (service == null) {
      print("Creating service " + name);
      CreateServiceResponse created = withFreePorts(() -> in.control().createService(CreateServiceRequest.newBuilder()
          .setSpec(withLogin(spec)).setCountSource(countSource(spec)).setCheckCluster(!isAdvisedLast(spec)).build()));
      ManagerWarnings.print(in, created.getCountWarning());
      List<String> warnings = created.hasAdvice() ? created.getAdvice().getWarningsList() : ofOlderLeader(created.getService());
      in.warn(warnings.stream().filter(warning -> !printedWarnings.contains(warning)).toList());
      return created.getService();
    }
    UpdateServiceResponse updated = updateAndPrint(service, spec);
    ManagerWarnings.print(in, updated.getCountWarning());
    in.warn(updated.hasAdvice() ? updated.getAdvice().getWarningsList() : ofOlderLeader(updated.getService()));
    return updated.getService();
  }

  /** Only the response shows whether anything changed. Scripts get Docker's line in either case. */
  private UpdateServiceResponse updateAndPrint(Service service, ServiceSpec spec) {
    String name = StoredStack.name(service);
    boolean unchanged = false;
    try {
      UpdateServiceResponse updated = withFreePorts(() -> update(service, spec));
      Service after = updated.getService();
      unchanged = in.writesToTerminal() && after.getJobStatus().equals(service.getJobStatus())
          && SpecDifference.between(ResolvedImages.storedSpec(service), ResolvedImages.storedSpec(after), id -> id).isEmpty();
      return updated;
    } finally {
      print(unchanged ? "Service " + name + " is up to date" : "Updating service " + name + " (id: " + service.getId() + ")");
    }
  }

  /** The files define the whole spec, so a concurrent write by a schedule, the scaler or an update is no reason to abort. */
  private UpdateServiceResponse update(Service seen, ServiceSpec spec) {
    Service service = seen;
    for (int tries = 1;; tries++) {
      try {
        return in.control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
          .setResolveImage(BoolValue.of(false))
            .setServiceVersion(service.getMeta().getVersion()).setSpec(withLogin(StoredStack.kept(spec, service.getSpec())))
            .setCountSource(countSource(spec)).setCheckCluster(!isAdvisedLast(spec)).build());
      } catch (StatusRuntimeException rejected) {
        if (tries == MAX_ATTEMPTS || !ReasonCode.OUT_OF_SEQUENCE.matches(ReasonTrailer.read(rejected), rejected.getMessage())) {
          throw rejected;
        }
        service = in.control().getService(GetServiceRequest.newBuilder().setServiceId(seen.getId()).build()).getService();
      }
    }
  }

  /** A port that an earlier service of this deploy gave up is free a moment later. */
  private <R> R withFreePorts(Supplier<R> call) {
    for (int tries = 1;; tries++) {
      try {
        return call.get();
      } catch (StatusRuntimeException rejected) {
        if (tries == MAX_ATTEMPTS || !ReasonCode.PORT_IN_USE.matches(ReasonTrailer.read(rejected), rejected.getMessage())) {
          throw rejected;
        }
        in.sleep(RETRY_DELAY);
      }
    }
  }

  private List<String> ofOlderLeader(Service service) {
    return AdviceRule.withOlderLeader(service.getSpec(),
        () -> isAdvisedLast(service.getSpec()) ? List.of() : ManagerWarnings.ask(in, service));
  }

  private CountSource countSource(ServiceSpec spec) {
    if (!Scaling.isSet(spec.getAnnotations())) {
      return CountSource.COUNT_BY_HAND;
    }
    return wanted.source(spec.getAnnotations().getName()).deploy().replicas().isPresent() ? CountSource.COUNT_OF_FILE
        : CountSource.COUNT_NOT_GIVEN;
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

  void removeUnusedFiles() {
    try {
      UnusedFiles unused = UnusedFiles.find(in, stored, List.of());
      unused.secrets().forEach((name, secret) -> {
        print("Removing secret " + name);
        in.control().removeSecret(RemoveSecretRequest.newBuilder().setSecretId(secret.getId()).build());
      });
      unused.configs().forEach((name, config) -> {
        print("Removing config " + name);
        in.control().removeConfig(RemoveConfigRequest.newBuilder().setConfigId(config.getId()).build());
      });
    } catch (StatusRuntimeException rejected) {
      // The stack is deployed, and the next deploy tries again.
      in.warn(List.of("cannot remove files that the stack no longer mounts: " + FailureReason.of(rejected.getStatus())));
    }
  }
}
