package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.swarmd.api.Annotations;
import io.swarmd.api.ClusterSpec;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ControlGrpc.ControlBlockingStub;
import io.swarmd.api.CreateExtensionRequest;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.Extension;
import io.swarmd.api.HealthGrpc;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.LogsGrpc;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.ResourceAllocatorGrpc;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.WatchGrpc;
import io.swarmd.store.Table;
import io.swarmd.store.fixture.RandomRequests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Every request on the control socket is answered, or refused with a reason, and accepted ones stop none of the manager's loops.
 * More requests with {@code -Dany.requests=20000}, others with {@code -Dany.seed=7}.
 */
@Isolated("reads what the whole process logs")
@Tag("longer")
class AnyControlRequestTest {

  private static final int REQUESTS = Integer.getInteger("any.requests", 500);
  private static final long SEED = Long.getLong("any.seed", 1);
  private static final Duration STREAM = Duration.ofMillis(300);
  /** More than a hollow node on a small machine can run during a test. */
  private static final long MOST_TASKS = 10;
  private static final List<MethodDescriptor<?, ?>> METHODS = Stream.of(ControlGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(), HealthGrpc.getServiceDescriptor(), LogsGrpc.getServiceDescriptor(),
          ResourceAllocatorGrpc.getServiceDescriptor())
      .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream()).toList();

  @TempDir
  private Path base;
  private final LoggedLines errors = new LoggedLines(Level.ERROR);
  private LocalSwarm swarm;
  private Extension extension;

  @AfterEach
  void stop() {
    swarm.close();
    errors.close();
  }

  @Test
  void theManagerAndItsLoopsGoOn() throws Exception {
    swarm = new LocalSwarm(base);
    swarm.start("m1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> node().getStatus().getState() == NodeStatus.State.READY);
    extension = control().createExtension(CreateExtensionRequest.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName("car")).build()).getExtension();
    runs("first");
    NodeSpec nodeBefore = node().getSpec();
    ClusterSpec clusterBefore = swarm.cluster("m1").getSpec();
    RandomRequests requests = new RandomRequests(SEED, this::objects);
    List<String> unclear = new ArrayList<>();
    for (int count = 0; count < REQUESTS; count++) {
      MethodDescriptor<?, ?> method = requests.anyOf(METHODS);
      ask(method, requests.next(method)).ifPresent(unclear::add);
    }
    assertThat(unclear).isEmpty();
    assertThat(errors.texts).isEmpty();

    restore(nodeBefore, clusterBefore);
    runs("last");
    assertThat(errors.texts).isEmpty();
  }

  /** Returns the problem with the answer, if any. */
  private Optional<String> ask(MethodDescriptor<?, ?> method, Message request) {
    if (isLarge(request)) {
      return Optional.empty();
    }
    Duration deadline = method.getType() == MethodType.UNARY ? WAIT_TIMEOUT : STREAM;
    Status status =
        RawCall.end(swarm.channel("m1"), method, new Metadata(), request.toByteArray(), deadline).join();
    return isClear(method, status) ? Optional.empty()
        : Optional.of(status.withCause(null) + " to " + method.getFullMethodName() + " with " + request);
  }

  private void restore(NodeSpec nodeBefore, ClusterSpec clusterBefore) {
    swarm.updateNode("m1", node().getId(), spec -> spec.clear().mergeFrom(nodeBefore));
    swarm.updateCluster("m1", request -> request.setSpec(clusterBefore));
    control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList().forEach(service ->
        control().removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build()));
  }

  private ControlBlockingStub control() {
    return swarm.control("m1");
  }

  private Node node() {
    return control().listNodes(ListNodesRequest.getDefaultInstance()).getNodes(0);
  }

  private static boolean isClear(MethodDescriptor<?, ?> method, Status status) {
    return switch (status.getCode()) {
      case INTERNAL, UNAVAILABLE -> false;
      case DEADLINE_EXCEEDED -> method.getType() != MethodType.UNARY;
      case UNKNOWN -> status.getDescription() != null && !status.getDescription().contains("unexpected failure");
      default -> true;
    };
  }

  private static boolean isLarge(Message request) {
    ServiceSpec spec = switch (request) {
      case CreateServiceRequest create -> create.getSpec();
      case UpdateServiceRequest update -> update.getSpec();
      default -> ServiceSpec.getDefaultInstance();
    };
    return spec.getReplicated().getReplicas() > MOST_TASKS || spec.getReplicatedJob().getMaxConcurrent() > MOST_TASKS
        || spec.getReplicatedJob().getTotalCompletions() > MOST_TASKS;
  }

  /** Creates a service with a fully valid task; it sets many fields, which the random requests then change. */
  private void runs(String name) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    spec.getTaskBuilder().getContainerBuilder().setImage("host").getStopGracePeriodBuilder().setSeconds(1);
    spec.getTaskBuilder().getContainerBuilder().getHealthcheckBuilder().getIntervalBuilder().setSeconds(1);
    spec.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ANY).getWindowBuilder().setSeconds(1);
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.role==manager");
    spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder().setNanoCpus(1_000_000);
    spec.getUpdateBuilder().setParallelism(1).getMonitorBuilder().setNanos(1);
    spec.getRollbackBuilder().setParallelism(1).getDelayBuilder().setNanos(1);
    spec.getReplicatedBuilder().setReplicas(1);
    String id = control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService().getId();
    ListTasksRequest.Builder tasks = ListTasksRequest.newBuilder();
    tasks.getFiltersBuilder().addServiceIds(id);
    await().atMost(WAIT_TIMEOUT).until(() -> control().listTasks(tasks.build()).getTasksList().stream()
        .anyMatch(task -> task.getStatus().getState() == TaskState.RUNNING));
  }

  private List<? extends Message> objects(Table<?> table) {
    return switch (table.name()) {
      case "cluster" -> List.of(swarm.cluster("m1"));
      case "config" -> control().listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList();
      case "extension" -> List.of(extension);
      case "network" -> control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList();
      case "node" -> List.of(node());
      case "resource" -> control().listResources(ListResourcesRequest.getDefaultInstance()).getResourcesList();
      case "secret" -> control().listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList();
      case "service" -> control().listServices(ListServicesRequest.getDefaultInstance()).getServicesList();
      case "task" -> control().listTasks(ListTasksRequest.getDefaultInstance()).getTasksList();
      default -> List.of();
    };
  }
}
