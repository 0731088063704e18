package io.swarmd.controlapi.access;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfigRequest;
import io.swarmd.api.UpdateSecretRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import io.swarmd.api.v1.TestDeploymentRequest;
import io.swarmd.api.v1.TestDeploymentResponse;
import io.swarmd.api.v1.TestedObject;
import io.swarmd.api.v1.TestedObject.Action;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.DryRun;
import io.swarmd.controlapi.call.Failure;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.dependency.Configs;
import io.swarmd.controlapi.dependency.Secrets;
import io.swarmd.controlapi.named.NamedObjects;
import io.swarmd.controlapi.network.Networks;
import io.swarmd.controlapi.route.RouteUse;
import io.swarmd.controlapi.service.ServiceCreation;
import io.swarmd.controlapi.service.ServiceUpdate;
import io.swarmd.controlapi.service.Services;
import io.swarmd.controlapi.volume.ClusterVolumes;
import io.swarmd.loop.Environment;
import io.swarmd.model.access.Rights;
import io.swarmd.model.network.NetworkConflicts;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.service.Stack;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the calls of a deploy in a {@link DryRun}, and records each result (docs/reference/teams/policy.md, 1.7). For one request.
 */
public final class DryRunDeployment {

  private final Environment environment;
  private final DryRun run;
  private final TestDeploymentResponse.Builder response = TestDeploymentResponse.newBuilder();

  private DryRunDeployment(Environment environment, DryRun run) {
    this.environment = environment;
    this.run = run;
  }

  static TestDeploymentResponse of(Environment environment, StoreView snapshot, User user, Rights rights,
      TestDeploymentRequest request) {
    if (!RequiredRole.MEMBER.isHeldBy(rights)) {
      return TestDeploymentResponse.newBuilder().setRefusal(
          Refusal.denied(user, "deploy: that is for " + RequiredRole.MEMBER.audience()).getStatus().getDescription()).build();
    }
    return new DryRunDeployment(environment, new DryRun(environment, snapshot, user, rights)).deploy(request);
  }

  /** Writes the objects to the run, and returns the result for each. A rejected one does not stop the others. */
  public static List<TestedObject> write(Environment environment, DryRun run, TestDeploymentRequest objects) {
    return new DryRunDeployment(environment, run).deploy(objects).getObjectsList();
  }

  private TestDeploymentResponse deploy(TestDeploymentRequest request) {
    StoreView before = run.view();
    request.getRemovedServicesList().forEach(this::remove);
    request.getNetworksList().forEach(this::put);
    request.getSecretsList().forEach(this::put);
    request.getConfigsList().forEach(this::put);
    request.getVolumesList().forEach(spec -> createOnce(Table.VOLUME, spec.getAnnotations().getName(),
        () -> run.write(new ClusterVolumes(environment).create(CreateVolumeRequest.newBuilder().setSpec(spec).build()))));
    request.getServicesList().forEach(this::put);
    // A rejected service keeps its routes, which would look like a conflict.
    if (response.getObjectsList().stream().allMatch(tested -> tested.getRefusal().isEmpty())) {
      response.getObjectsBuilderList().stream().filter(tested -> tested.getKind().equals(Table.SERVICE.name()))
          .forEach(tested -> named(Table.SERVICE, tested.getName()).ifPresent(service -> checkRoutes(service, before, tested)));
    }
    return response.build();
  }

  private void checkRoutes(Service service, StoreView before, TestedObject.Builder tested) {
    ServiceSpec old = before.get(Table.SERVICE, service.getId()).orElse(Service.getDefaultInstance()).getSpec();
    try {
      run.write(tx -> RouteUse.checkDeployed(tx, old, service));
    } catch (StatusRuntimeException conflict) {
      tested.setRefusal(conflict.getStatus().getDescription()).setReason(ReasonCode.ROUTE_NOT_SERVED.name());
    }
  }

  private void remove(String name) {
    named(Table.SERVICE, name).ifPresent(stored -> attempt(Table.SERVICE, name, Action.REMOVE,
        () -> run.write(new Services().remove(RemoveServiceRequest.newBuilder().setServiceId(stored.getId()).build(),
            environment.now()))));
  }

  /** A network cannot change, so the deploy would otherwise succeed without what its file asks for. */
  private void put(NetworkSpec spec) {
    String name = spec.getAnnotations().getName();
    Optional<Network> stored = named(Table.NETWORK, name);
    attempt(Table.NETWORK, name, stored.isPresent() ? Action.KEEP : Action.CREATE, () -> {
      Optional<String> conflict = stored.isPresent() ? NetworkConflicts.withExisting(spec, stored.get())
          : NetworkConflicts.withOthers(spec, run.view().all(Table.NETWORK));
      if (conflict.isPresent()) {
        throw Refusal.failedPrecondition(conflict.get());
      }
      if (stored.isEmpty()) {
        run.write(new Networks(environment).create(CreateNetworkRequest.newBuilder().setSpec(spec).build()));
      }
    });
  }

  /** A deploy never changes existing volumes. */
  private void createOnce(Table<?> table, String name, Runnable create) {
    boolean present = named(table, name).isPresent();
    attempt(table, name, present ? Action.KEEP : Action.CREATE, present ? () -> {} : create);
  }

  private void put(SecretSpec spec) {
    Secrets secrets = new Secrets(environment);
    String name = spec.getAnnotations().getName();
    named(Table.SECRET, name).ifPresentOrElse(
        stored -> attempt(Table.SECRET, name, Action.UPDATE, () -> updateIfChanged(Table.SECRET, stored, Secret::getSpec,
            secrets.update(UpdateSecretRequest.newBuilder().setSecretId(stored.getId())
                .setSecretVersion(stored.getMeta().getVersion()).setSpec(spec).build()))),
        () -> attempt(Table.SECRET, name, Action.CREATE,
            () -> run.write(secrets.create(CreateSecretRequest.newBuilder().setSpec(spec).build()))));
  }

  private void put(ConfigSpec spec) {
    Configs configs = new Configs(environment);
    String name = spec.getAnnotations().getName();
    named(Table.CONFIG, name).ifPresentOrElse(
        stored -> attempt(Table.CONFIG, name, Action.UPDATE, () -> updateIfChanged(Table.CONFIG, stored, Config::getSpec,
            configs.update(UpdateConfigRequest.newBuilder().setConfigId(stored.getId())
                .setConfigVersion(stored.getMeta().getVersion()).setSpec(spec).build()))),
        () -> attempt(Table.CONFIG, name, Action.CREATE,
            () -> run.write(configs.create(CreateConfigRequest.newBuilder().setSpec(spec).build()))));
  }

  /** New data gives a secret or config a new id. */
  private <T extends Message> void updateIfChanged(Table<T> table, T stored, Function<T, Message> spec,
      Function<Transaction, ?> update) {
    DryRun trial = run.fork();
    trial.write(update);
    T updated = trial.view().get(table, table.id(stored)).orElseThrow();
    boolean hasSameData = !table.isFormer(updated);
    response.getObjectsBuilderList().getLast().setSameData(hasSameData);
    if (!hasSameData || !spec.apply(updated).equals(spec.apply(stored))) {
      run.write(update);
    }
  }

  /** A service is tested without its missing objects, so that its own errors are reported too. */
  private void put(ServiceSpec wanted) {
    String name = wanted.getAnnotations().getName();
    Optional<Service> stored = named(Table.SERVICE, name)
        .filter(service -> Stack.of(service.getSpec().getAnnotations()).equals(Stack.of(wanted.getAnnotations())));
    List<String> missing = new ArrayList<>();
    ServiceSpec spec = withIds(wanted, missing);
    attempt(Table.SERVICE, name, stored.isPresent() ? Action.UPDATE : Action.CREATE, () -> {
      if (stored.isPresent()) {
        UpdateServiceRequest update = UpdateServiceRequest.newBuilder().setServiceId(stored.get().getId())
            .setServiceVersion(stored.get().getMeta().getVersion()).setSpec(spec).build();
        warn(run.write(new ServiceUpdate(environment).update(update).apply(run.view())).getAdvice());
        run.freePorts(stored.get().getId());
      } else {
        warn(run.write(new ServiceCreation(environment).create(CreateServiceRequest.newBuilder().setSpec(spec).build())
            .apply(run.view())).getAdvice());
      }
      if (!missing.isEmpty()) {
        throw Refusal.of(Status.FAILED_PRECONDITION, ReasonCode.DEPENDENCY_MISSING,
            ReasonCode.DEPENDENCY_MISSING + ", or not for this user: " + String.join(", ", missing));
      }
    });
  }

  private void warn(AdviseOnServiceResponse advice) {
    response.getObjectsBuilderList().getLast().addAllWarnings(advice.getWarningsList());
  }

  private ServiceSpec withIds(ServiceSpec named, List<String> missing) {
    ServiceSpec.Builder spec = named.toBuilder();
    spec.getTaskBuilder().clearNetworks();
    for (NetworkAttachmentConfig network : named.getTask().getNetworksList()) {
      withId(Table.NETWORK, network.getTarget(), missing,
          id -> spec.getTaskBuilder().addNetworks(network.toBuilder().setTarget(id)));
    }
    if (named.getTask().hasContainer()) {
      ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder().clearSecrets().clearConfigs();
      for (SecretReference secret : named.getTask().getContainer().getSecretsList()) {
        withId(Table.SECRET, secret.getSecretName(), missing, id -> container.addSecrets(secret.toBuilder().setSecretId(id)));
      }
      for (ConfigReference config : named.getTask().getContainer().getConfigsList()) {
        withId(Table.CONFIG, config.getConfigName(), missing, id -> container.addConfigs(config.toBuilder().setConfigId(id)));
      }
    }
    return spec.build();
  }

  private <T extends Message> void withId(Table<T> table, String name, List<String> missing, Consumer<String> use) {
    named(table, name).map(table::id).ifPresentOrElse(use, () -> missing.add(table + " " + name));
  }

  private <T extends Message> Optional<T> named(Table<T> table, String name) {
    return NamedObjects.current(run.view(), table, name);
  }

  private void attempt(Table<?> table, String name, Action action, Runnable call) {
    TestedObject.Builder tested = response.addObjectsBuilder().setKind(table.name()).setName(name).setAction(action);
    try {
      call.run();
    } catch (StatusRuntimeException | StoreException refused) {
      tested.setRefusal(Failure.status(refused).getDescription()).setReason(Failure.reason(refused));
    }
  }
}
