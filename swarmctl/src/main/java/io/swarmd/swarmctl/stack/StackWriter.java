package io.swarmd.swarmctl.stack;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Timestamp;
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
import io.swarmd.api.v1.RevisionService;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.label.AdviceRule;
import io.swarmd.model.label.Label.Target;
import io.swarmd.model.label.LabelWarnings;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.route.TraefikUse;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.stack.DeploySpecs;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.swarmctl.command.FailureReason;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Pending;
import io.swarmd.swarmctl.registry.DockerLogins;
import io.swarmd.swarmctl.registry.Registry;
import io.swarmd.swarmctl.service.ServiceCommands.ManagerWarnings;
import io.swarmd.swarmctl.service.progress.StackProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the objects of a deploy, and prints a line for each. It writes services only for managers that take no revision.
 *
 * @param printedWarnings those of the plan, which managers may repeat when a service is created
 * @param logins a cache, as a credential helper is a program that may prompt
 */
record StackWriter(Invocation in, StackSpecs wanted, StoredStack stored, WriteOrder order, Set<String> printedWarnings,
    Map<Registry, Optional<String>> logins) {

  /** Managers write to services all the time, but never so often that this many updates in a row fail. */
  private static final int MAX_ATTEMPTS = 20;
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  StackWriter(Invocation in, StackSpecs wanted, StoredStack stored, WriteOrder order, Set<String> printedWarnings) {
    this(in, wanted, stored, order, printedWarnings, new ConcurrentHashMap<>());
  }

  private void print(String what) {
    in.out().println(what);
    in.out().flush();
  }

  void remove(Service service) {
    print("Removing service " + StoredStack.name(service));
    in.control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build());
    stored.services.remove(StoredStack.name(service));
  }

  /**
   * Stores all but the services. Existing networks and cluster volumes never change.
   *
   * @param sameSecrets those that have their data already
   */
  void putObjects(Set<String> sameSecrets) {
    wanted.networks.forEach((name, spec) -> {
      if (!stored.networks.containsKey(name)) {
        print("Creating network " + name);
        in.warn(LabelWarnings.of(Target.NETWORK, spec.getAnnotations().getLabelsMap()));
        stored.networks.put(name,
            in.control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build()).getNetwork().getId());
      }
    });
    wanted.secrets.forEach((name, spec) -> stored.secrets.put(name, put(name, spec, sameSecrets.contains(name))));
    wanted.configs.forEach((name, spec) -> stored.configs.put(name, put(name, spec)));
    wanted.volumes.forEach((name, spec) -> {
      if (!stored.volumes.contains(name)) {
        print("Creating volume " + name);
        in.warn(LabelWarnings.of(Target.VOLUME, spec.getAnnotations().getLabelsMap()));
        in.control().createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build());
      }
    });
  }

  private Secret put(String name, SecretSpec spec, boolean hasSameData) {
    in.warn(LabelWarnings.of(Target.SECRET, spec.getAnnotations().getLabelsMap()));
    Secret secret = stored.secrets.get(name);
    if (secret == null) {
      print("Creating secret " + name);
      return in.control().createSecret(CreateSecretRequest.newBuilder().setSpec(spec).build()).getSecret();
    }
    if (hasSameData && secret.getSpec().equals(spec.toBuilder().clearData().build())) {
      return secret;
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
    if (config.getSpec().equals(spec)) {
      return config;
    }
    return in.control().updateConfig(UpdateConfigRequest.newBuilder().setConfigId(config.getId())
        .setConfigVersion(config.getMeta().getVersion()).setSpec(spec).build()).getConfig();
  }

  /** @param isUnchanged whether a spec is expected to change nothing, so that its place in the order does not matter */
  StackProgress.Deployed putServices(Predicate<ServiceSpec> isUnchanged) {
    Map<String, UpdateServiceResponse> confirmed = confirm(isUnchanged);
    for (ServiceSpec spec : order.written()) {
      String name = spec.getAnnotations().getName();
      Service before = stored.services.get(name);
      if (confirmed.containsKey(name)) {
        stored.services.put(name, report(before, confirmed.get(name)));
      } else {
        stored.services.put(name, before == null ? create(stored.withIds(spec)) : change(before, stored.withIds(spec)));
      }
    }
    order.removedLast().forEach(this::remove);
    List<Service> deployed = wanted.services.keySet().stream().map(stored.services::get).toList();
    Pending.map(deployed.stream().filter(service -> isAdvisedLast(service.getSpec())).toList(),
        service -> ManagerWarnings.ask(in, service)).forEach(in::warn);
    Stream<Timestamp> leaderTimes = Stream.concat(confirmed.values().stream().map(UpdateServiceResponse::getSkippedAt),
        deployed.stream().map(service -> service.getMeta().getUpdatedAt()));
    return new StackProgress.Deployed(deployed, leaderTimes.map(WireTime::instant).max(Instant::compareTo).orElse(Instant.EPOCH));
  }

  /**
   * Sends the unchanged services all at once. Managers decide whether to store them, as somebody may have changed one since it
   * was read. They hold a changed service until the deploy has written those it waits for, so these are always stored.
   */
  private Map<String, UpdateServiceResponse> confirm(Predicate<ServiceSpec> isUnchanged) {
    Map<Boolean, List<ServiceSpec>> specs = order.written().stream().collect(Collectors.partitioningBy(isUnchanged));
    Set<String> awaited = specs.get(false).stream().map(ServiceSpec::getAnnotations)
        .flatMap(changed -> StartOrder.of(changed).stream().map(other -> other.name(changed))).collect(Collectors.toSet());
    return Pending.map(specs.get(true), spec -> {
      String name = spec.getAnnotations().getName();
      return Map.entry(name, update(stored.services.get(name), stored.withIds(spec), !awaited.contains(name)));
    }).stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Some advice depends on later services: on whether a helper program runs, or on a route's middleware or last owner. */
  private boolean isAdvisedLast(ServiceSpec spec) {
    return ExecJob.isEnabled(spec) || Schedule.usesHelperLabels(spec.getAnnotations()) || Scaling.isSet(spec.getAnnotations())
        || TraefikUse.hasLabels(spec) || order.takers().contains(spec.getAnnotations().getName());
  }

  private Service create(ServiceSpec spec) {
    print("Creating service " + spec.getAnnotations().getName());
    CreateServiceResponse created = withFreePorts(() -> in.control().createService(CreateServiceRequest.newBuilder()
        .setSpec(withLogin(spec)).setCountSource(wanted.countSource(spec)).setCheckCluster(!isAdvisedLast(spec)).build()));
    ManagerWarnings.print(in, created.getCountWarning());
    List<String> warnings = created.hasAdvice() ? created.getAdvice().getWarningsList() : ofOlderLeader(created.getService());
    in.warn(warnings.stream().filter(warning -> !printedWarnings.contains(warning)).toList());
    return created.getService();
  }

  private Service change(Service before, ServiceSpec spec) {
    try {
      return report(before, withFreePorts(() -> update(before, spec, false)));
    } catch (StatusRuntimeException rejected) {
      printUpdating(before);
      throw rejected;
    }
  }

  /** Only the response shows whether anything changed. */
  private Service report(Service before, UpdateServiceResponse response) {
    Service after = response.getService();
    if (SpecChange.isUpdating(before) || !after.getJobStatus().equals(before.getJobStatus())
        || !ResolvedImages.storedSpec(before).equals(ResolvedImages.storedSpec(after))) {
      printUpdating(before);
    } else if (!in.writesToTerminal() || !StackProgress.isDrawn(in)) {
      print("Service " + StoredStack.name(before) + " is up to date (id: " + before.getId() + ")");
    }
    ManagerWarnings.print(in, response.getCountWarning());
    in.warn(response.hasAdvice() ? response.getAdvice().getWarningsList() : ofOlderLeader(after));
    return after;
  }

  private void printUpdating(Service service) {
    print("Updating service " + StoredStack.name(service) + " (id: " + service.getId() + ")");
  }

  /** The files define the whole spec, so a concurrent write by a schedule, the scaler or an update is no reason to abort. */
  private UpdateServiceResponse update(Service seen, ServiceSpec spec, boolean skipUnchanged) {
    Service service = seen;
    for (int tries = 1;; tries++) {
      try {
        return in.control().updateService(UpdateServiceRequest.newBuilder().setServiceId(service.getId())
            .setResolveImage(BoolValue.of(false)).setSkipUnchanged(skipUnchanged)
            .setServiceVersion(service.getMeta().getVersion()).setSpec(withLogin(DeploySpecs.kept(spec, service.getSpec())))
            .setCountSource(wanted.countSource(spec)).setCheckCluster(!isAdvisedLast(spec)).build());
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

  /** The services for a revision. Call this after {@link #putObjects}. */
  List<RevisionService> revision() {
    return order.written().stream().map(named -> {
      Service old = stored.services.getOrDefault(named.getAnnotations().getName(), Service.getDefaultInstance());
      return RevisionService.newBuilder().setSpec(withLogin(DeploySpecs.kept(stored.withIds(named), old.getSpec())))
          .setCountSource(wanted.countSource(named)).build();
    }).toList();
  }

  private ServiceSpec withLogin(ServiceSpec spec) {
    if (!in.on(StackCommands.LOGIN.name())) {
      return spec;
    }
    ServiceSpec.Builder with = spec.toBuilder();
    logins.computeIfAbsent(Registry.of(spec.getTask().getContainer().getImage()), DockerLogins.of(in::variable)::find)
        .ifPresent(login -> with.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth(login));
    return with.build();
  }

  /** @param needed the names of those that revisions refer to */
  void removeUnusedFiles(Collection<String> needed) {
    try {
      UnusedFiles unused = UnusedFiles.find(in, stored, wanted.services.values(), needed);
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
