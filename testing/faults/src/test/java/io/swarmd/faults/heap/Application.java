package io.swarmd.faults.heap;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.RemoveConfigRequest;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.GetStackHistoryRequest;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.testtools.Waits;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/** A few services with their own network, secret and config, which are created, updated and removed. */
final class Application {

  private static final int PLAIN_SERVICES = 8;
  private static final int STACK_SERVICES = 2;
  private static final int VARIABLES = 40;

  private final ControlGrpc.ControlBlockingStub control;
  private final StacksGrpc.StacksBlockingStub stacks;
  private final String name;
  private final boolean isStack;
  private String networkId;
  private String secretId;
  private String configId;

  /** @param isStack whether managers deploy it as revisions; otherwise each service is written by a call of its own */
  Application(Channel manager, String name, boolean isStack) {
    this.control = ControlGrpc.newBlockingStub(manager);
    this.stacks = StacksGrpc.newBlockingStub(manager);
    this.name = name;
    this.isStack = isStack;
  }

  void create() {
    CreateNetworkRequest.Builder network = CreateNetworkRequest.newBuilder();
    network.getSpecBuilder().setAnnotations(named("default")).getDriverConfigBuilder().setName("overlay");
    networkId = control.createNetwork(network.build()).getNetwork().getId();
    CreateSecretRequest.Builder secret = CreateSecretRequest.newBuilder();
    secret.getSpecBuilder().setAnnotations(named("key")).setData(ByteString.copyFromUtf8(name.repeat(200)));
    secretId = control.createSecret(secret.build()).getSecret().getId();
    CreateConfigRequest.Builder config = CreateConfigRequest.newBuilder();
    config.getSpecBuilder().setAnnotations(named("settings")).setData(ByteString.copyFromUtf8(name.repeat(1000)));
    configId = control.createConfig(config.build()).getConfig().getId();
    if (isStack) {
      deploy(1);
    } else {
      specs(1).forEach(spec -> control.createService(CreateServiceRequest.newBuilder().setSpec(spec).build()));
    }
    awaitRunning(1);
  }

  void update() {
    if (isStack) {
      deploy(2);
    } else {
      specs(2).forEach(this::update);
    }
    awaitRunning(2);
  }

  private void update(ServiceSpec spec) {
    // The leader writes to services too.
    await("an update").ignoreExceptionsMatching(failure -> failure.getMessage().contains("update out of sequence")).until(() -> {
      Service stored = services(spec.getAnnotations().getName()).getFirst();
      return control.updateService(UpdateServiceRequest.newBuilder().setServiceId(stored.getId())
          .setServiceVersion(stored.getMeta().getVersion()).setSpec(spec).build()).hasService();
    });
  }

  void remove() {
    for (Service service : services(name + "_")) {
      control.removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build());
    }
    control.removeSecret(RemoveSecretRequest.newBuilder().setSecretId(secretId).build());
    control.removeConfig(RemoveConfigRequest.newBuilder().setConfigId(configId).build());
    await("the removal of the network").ignoreExceptionsMatching(Application::isInUse)
        .untilAsserted(() -> control.removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(networkId).build()));
  }

  private static boolean isInUse(Throwable failure) {
    return failure instanceof StatusRuntimeException refused && refused.getStatus().getCode() == Status.Code.FAILED_PRECONDITION;
  }

  private void deploy(int version) {
    ApplyStackRequest.Builder request = ApplyStackRequest.newBuilder().setStack(name);
    request.getOptionsBuilder().setRequestId(name + "-" + version);
    specs(version).forEach(spec -> request.addServicesBuilder().setSpec(spec));
    stacks.applyStack(request.build());
    await("the deploy").untilAsserted(() -> {
      StackRevision newest =
          stacks.getStackHistory(GetStackHistoryRequest.newBuilder().setStack(name).build()).getRevisionsList().getLast();
      assertThat(newest.getState()).as("%s", newest).isIn(StackRevision.State.WATCHING, StackRevision.State.SUCCEEDED);
    });
  }

  private void awaitRunning(int version) {
    for (Service service : services(name + "_")) {
      ListTasksRequest.Builder request = ListTasksRequest.newBuilder();
      request.getFiltersBuilder().addServiceIds(service.getId());
      await("a running task").untilAsserted(() -> assertThat(control.listTasks(request.build()).getTasksList())
          .filteredOn(task -> task.getSpec().getContainer().getImage().equals(image(version))).map(Task::getStatus)
          .anyMatch(status -> status.getState() == TaskState.RUNNING));
    }
  }

  private ConditionFactory await(String what) {
    return Waits.await(what + " of " + name).atMost(Polling.LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofSeconds(1));
  }

  private List<Service> services(String prefix) {
    ListServicesRequest.Builder request = ListServicesRequest.newBuilder();
    request.getFiltersBuilder().addNamePrefixes(prefix);
    return control.listServices(request.build()).getServicesList();
  }

  private Annotations.Builder named(String key) {
    Annotations.Builder annotations = Annotations.newBuilder().setName(name + "_" + key);
    return isStack ? annotations.putLabels(Stack.LABEL, name) : annotations;
  }

  private static String image(int version) {
    return "app:" + version;
  }

  private List<ServiceSpec> specs(int version) {
    return IntStream.range(0, isStack ? STACK_SERVICES : PLAIN_SERVICES).mapToObj(number -> spec(number, version)).toList();
  }

  /** The first service has routes, the second a published port, and the fourth is global. */
  private ServiceSpec spec(int number, int version) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(named("service" + number));
    spec.getReplicatedBuilder().setReplicas(1);
    spec.getUpdateBuilder().setMonitor(WireTime.span(Duration.ofSeconds(1)));
    spec.getTaskBuilder().setContainer(container(number, version)).addNetworksBuilder().setTarget(networkId);
    switch (number) {
      // Without TLS, no certificate is ordered.
      case 0 -> spec.getAnnotationsBuilder()
          .putLabels(Route.LABEL, name + ".test:8080 plain, " + name + ".test:8080/v" + version + " plain");
      case 1 -> spec.getEndpointBuilder().addPortsBuilder().setTargetPort(8080);
      case 3 -> spec.getGlobalBuilder();
      default -> { }
    }
    return spec.build();
  }

  private ContainerSpec.Builder container(int number, int version) {
    ContainerSpec.Builder container = ContainerSpec.newBuilder().setImage(image(version));
    IntStream.range(0, VARIABLES).forEach(variable ->
        container.addEnv("SETTING_" + variable + "=" + (name + "-" + number + "-" + version + ";").repeat(8)));
    // A deploy would otherwise probe the ports, and hollow tasks have none.
    container.getHealthcheckBuilder().addTest("CMD").addTest("true");
    container.addSecretsBuilder().setSecretId(secretId).setSecretName(name + "_key").getFileBuilder().setName("key");
    container.addConfigsBuilder().setConfigId(configId).setConfigName(name + "_settings").getFileBuilder().setName("settings");
    return container;
  }
}
