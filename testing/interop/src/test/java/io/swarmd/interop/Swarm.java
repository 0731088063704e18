package io.swarmd.interop;

import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.task.TaskStates;
import io.swarmd.testtools.CallDeadline;
import io.swarmd.testtools.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A swarm as seen through one of its managers, with methods that wait for a certain state.
 *
 * @param channel to a manager's control socket
 */
public record Swarm(Channel channel) {

  public static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final int CALL_SECONDS = Waits.WAIT_TIMEOUT_SECONDS;

  public ControlGrpc.ControlBlockingStub api() {
    return ControlGrpc.newBlockingStub(channel).withInterceptors(new CallDeadline(CALL_SECONDS));
  }

  public Swarmctl swarmctl() {
    return new Swarmctl(channel);
  }

  public Cluster cluster() {
    return api().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
  }

  public JoinTokens tokens() {
    return cluster().getRootCa().getJoinTokens();
  }

  public List<Node> nodes() {
    return api().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  /** The nodes with this name. A node that left and joined again counts twice. */
  public List<Node> nodes(String name) {
    return nodes().stream().filter(node -> node.getDescription().getHostname().equals(name)).toList();
  }

  /** The node with this name that is READY. */
  public Optional<Node> ready(String name) {
    return nodes(name).stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY).findFirst();
  }

  public Node awaitReady(String name) {
    return await(name + " is up").atMost(PATIENCE).ignoreExceptions().until(() -> ready(name), Optional::isPresent)
        .orElseThrow();
  }

  public Optional<Service> service(String name) {
    return services().stream().filter(service -> service.getSpec().getAnnotations().getName().equals(name))
        .findFirst();
  }

  /** All tasks of a service, including ended ones. */
  public List<Task> tasks(String service) {
    return api().listTasks(ListTasksRequest.getDefaultInstance()).getTasksList().stream()
        .filter(task -> task.getServiceAnnotations().getName().equals(service)).toList();
  }

  /** The running tasks of a service that should run. */
  public List<Task> running(String service) {
    return tasks(service).stream()
        .filter(task -> TaskStates.wanted(task) && task.getStatus().getState() == TaskState.RUNNING).toList();
  }

  /** Waits until a service has exactly this number of tasks that should run, all of them running. */
  public List<Task> awaitRunning(String service, int count) {
    return await(service + " runs " + count + " times").atMost(PATIENCE).ignoreExceptions().until(
        () -> tasks(service).stream().filter(TaskStates::wanted).toList(),
        wanted -> wanted.size() == count && wanted.stream().allMatch(task -> task.getStatus().getState() == TaskState.RUNNING));
  }

  /** The containers of a service's running tasks. */
  public Set<String> containers(String service) {
    return running(service).stream().map(task -> task.getStatus().getContainer().getContainerId())
        .collect(Collectors.toSet());
  }

  /** Creates a service, after waiting for a leader. */
  public void create(ServiceSpec spec) {
    String name = spec.getAnnotations().getName();
    await(name + " is created").atMost(PATIENCE).ignoreExceptionsMatching(Swarm::isLeaderless).until(() -> {
      if (service(name).isEmpty()) {
        api().createService(CreateServiceRequest.newBuilder().setSpec(spec).build());
      }
      return true;
    });
  }

  private static boolean isLeaderless(Throwable failure) {
    return failure instanceof StatusRuntimeException refused && (refused.getStatus().getCode() == Code.UNAVAILABLE
        || refused.getMessage().contains("does not have a leader"));
  }

  /** Removes a service and waits until all its tasks are removed. */
  public void remove(String name) {
    await(name + " is gone").atMost(PATIENCE).ignoreExceptions().until(() -> {
      service(name).ifPresent(service -> api()
          .removeService(RemoveServiceRequest.newBuilder().setServiceId(service.getId()).build()));
      return tasks(name).isEmpty();
    });
  }

  /** Removes all services. */
  public void removeAll() {
    await("the list of services").atMost(PATIENCE).ignoreExceptionsMatching(Swarm::isLeaderless)
        .until(this::services, all -> true).forEach(service -> remove(service.getSpec().getAnnotations().getName()));
  }

  private List<Service> services() {
    return api().listServices(ListServicesRequest.getDefaultInstance()).getServicesList();
  }
}
