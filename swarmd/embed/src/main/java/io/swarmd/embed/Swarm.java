package io.swarmd.embed;

import com.github.dockerjava.api.DockerClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ControlGrpc.ControlBlockingStub;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListServiceStatusesResponse.ServiceStatus;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Service;
import io.swarmd.api.TaskState;
import io.swarmd.embed.docker.DockerAccess;
import io.swarmd.embed.start.Deadline;
import io.swarmd.embed.start.NodeStarter;
import io.swarmd.model.update.UpdateOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * A swarm that runs in this program, with managers and workers as on separate machines. Several independent ones can run at once.
 * Its threads do not keep the program from exiting, and {@link #close} ends all of them.
 *
 * <p>Thread-safe.
 */
public final class Swarm implements AutoCloseable {

  private final NodeStarter starter;
  private final List<SwarmNode> nodes;
  private final AnyManager control;
  private Optional<DockerAccess> docker = Optional.empty();
  private boolean closed;

  Swarm(NodeStarter starter, List<SwarmNode> nodes) {
    this.starter = starter;
    this.nodes = nodes;
    this.control = new AnyManager(nodes);
  }

  /** Configures a swarm; the default is one manager, which also runs tasks. */
  public static SwarmBuilder builder() {
    return new SwarmBuilder();
  }

  /**
   * A gRPC channel to the managers, for {@code ControlGrpc.newBlockingStub(swarm.control())} and the other services of {@code
   * io.swarmd.api}. Calls go to a running manager, whichever others are stopped.
   */
  public Channel control() {
    return control;
  }

  /** A client of the Docker API, for services, tasks, nodes, networks, secrets and configs. It is closed with the swarm. */
  public DockerClient docker() {
    return access().client();
  }

  /** The address of the Docker API for other programs, in the form of {@code DOCKER_HOST}: {@code unix:///...}. */
  public String dockerHost() {
    return access().host();
  }

  /**
   * Waits until a service has all its tasks running, and any update is complete.
   *
   * @throws IllegalArgumentException when there is no such service
   * @throws IllegalStateException if its last update failed, or after a minute, with the errors of its tasks
   */
  public void awaitService(String name) {
    new ServiceWait(control, name).await();
  }

  private synchronized DockerAccess access() {
    if (closed) {
      throw new IllegalStateException("the swarm is closed");
    }
    if (docker.isEmpty()) {
      docker = Optional.of(DockerAccess.open(control, nodes.getFirst().id()));
    }
    return docker.get();
  }

  /** All nodes: {@code manager-1} and so on, then {@code worker-1} and so on. */
  public List<SwarmNode> nodes() {
    return nodes;
  }

  /**
   * The node with this name.
   *
   * @throws IllegalArgumentException when there is none
   */
  public SwarmNode node(String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow(() ->
        new IllegalArgumentException("there is no node " + name + ", but " + nodes.stream().map(SwarmNode::name).toList()));
  }

  /** Stops tasks, nodes and clients. A swarm with a directory keeps its state there. Idempotent. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    docker.ifPresent(DockerAccess::close);
    List<RuntimeException> failures = new ArrayList<>();
    // In parallel: otherwise the last managers would wait for those already stopped.
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.forEach(node -> each.execute(() -> {
        try {
          node.kill();
        } catch (RuntimeException failure) {
          synchronized (failures) {
            failures.add(failure);
          }
        }
      }));
    }
    starter.close();
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
  }

  /** Sends each call to the first running manager, which forwards to the leader what only the leader can do. */
  private static final class AnyManager extends Channel {

    private final List<SwarmNode> nodes;

    AnyManager(List<SwarmNode> nodes) {
      this.nodes = nodes;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      return nodes.stream().flatMap(node -> node.manager().stream()).findFirst()
          .orElseThrow(() -> Status.UNAVAILABLE.withDescription("no manager of this swarm is running").asRuntimeException())
          .newCall(method, options);
    }

    @Override
    public String authority() {
      return "swarm";
    }
  }

  /** Waits for a service as {@code docker service create} does. */
  private record ServiceWait(ControlBlockingStub control, String name) {

    ServiceWait(Channel managers, String name) {
      this(ControlGrpc.newBlockingStub(managers), name);
    }

    void await() {
      try {
        Deadline.until(() -> isUpdated(service()) && hasAllTasks(service()) && isUpdated(service()),
            "all tasks of " + name + " to run");
      } catch (IllegalStateException late) {
        throw new IllegalStateException(late.getMessage() + errors(), late);
      }
    }

    private Service service() {
      List<Service> found = control.listServices(ListServicesRequest.newBuilder()
          .setFilters(ListServicesRequest.Filters.newBuilder().addNames(name)).build()).getServicesList();
      if (found.isEmpty()) {
        throw new IllegalArgumentException("there is no service " + name);
      }
      return found.getFirst();
    }

    /** Asked again after the tasks, since an update may start while they are read. */
    private boolean isUpdated(Service service) {
      UpdateOutcome outcome = UpdateOutcome.of(service);
      if (outcome.isStuck() || outcome == UpdateOutcome.ROLLED_BACK_AFTER_FAILURE) {
        throw new IllegalStateException("the update of " + name + " failed: " + service.getUpdateStatus().getMessage());
      }
      return outcome == UpdateOutcome.NONE || outcome.isComplete();
    }

    private boolean hasAllTasks(Service service) {
      ServiceStatus tasks = control.listServiceStatuses(
          ListServiceStatusesRequest.newBuilder().addServices(service.getId()).build()).getStatuses(0);
      return tasks.getRunningTasks() == tasks.getDesiredTasks() && runningUpToDate(service) >= tasks.getDesiredTasks();
    }

    /** An update that has not started has no status, so only the tasks show it. */
    private long runningUpToDate(Service service) {
      ListTasksRequest.Filters.Builder filters = ListTasksRequest.Filters.newBuilder().addServiceIds(service.getId());
      return control.listTasks(ListTasksRequest.newBuilder().setFilters(filters.setUpToDate(true)).build()).getTasksList()
          .stream().filter(task -> task.getStatus().getState() == TaskState.RUNNING).count();
    }

    /** The errors of its tasks. */
    private String errors() {
      String errors = control.listTasks(ListTasksRequest.newBuilder()
              .setFilters(ListTasksRequest.Filters.newBuilder().addServiceIds(service().getId())).build()).getTasksList().stream()
          .map(task -> task.getStatus().getErr()).filter(error -> !error.isEmpty()).distinct().collect(Collectors.joining("; "));
      return errors.isEmpty() ? "" : ": " + errors;
    }
  }
}
