package io.swarmd.bench.cluster;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Cluster;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListServiceStatusesRequest;
import io.swarmd.api.ListTasksRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.api.RemoveServiceRequest;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateNodeRequest;
import io.swarmd.api.UpdateServiceRequest;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.User;
import io.swarmd.identity.token.JoinToken;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.proto.CallingUser;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A running cluster, used through the control socket of one manager. Thread-safe. */
public final class ClusterUnderTest implements AutoCloseable {

  private static final long CALL_SECONDS = 60;
  private static final Duration LOOK = Duration.ofMillis(20);
  private static final Duration READY_LIMIT = Duration.ofSeconds(60);

  private final String joinAddress;
  private final List<Long> managerPids;
  private final ManagedChannel channel;
  /** The same channel, with the user if there is one. */
  private final Channel calls;

  /**
   * @param managerPids processes to measure; may be empty
   */
  public ClusterUnderTest(Path socket, String joinAddress, List<Long> managerPids) {
    this.joinAddress = joinAddress;
    this.managerPids = List.copyOf(managerPids);
    this.channel = ControlSocket.channel(socket).directExecutor().build();
    this.calls = channel;
  }

  private ClusterUnderTest(ClusterUnderTest cluster, User user) {
    this.joinAddress = cluster.joinAddress;
    this.managerPids = cluster.managerPids;
    this.channel = cluster.channel;
    this.calls = ClientInterceptors.intercept(channel, CallingUser.sending(() -> user));
  }

  /** Applies the policy, and returns the cluster as this user sees it. Both share one connection. */
  public ClusterUnderTest under(AccessPolicy policy, User user) {
    AccessGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
        .applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(policy).build());
    return new ClusterUnderTest(this, user);
  }

  /** The address at which workers join. */
  public String joinAddress() {
    return joinAddress;
  }

  public List<Long> managerPids() {
    return managerPids;
  }

  public ControlGrpc.ControlBlockingStub control() {
    return ControlGrpc.newBlockingStub(calls).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  public ControlGrpc.ControlStub asyncControl() {
    return ControlGrpc.newStub(calls).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  /** Waits until the cluster answers, and returns its worker token. */
  public JoinToken workerToken() {
    Polling.until("an answer of the cluster", LOOK, READY_LIMIT, this::answers);
    return JoinToken.parse(cluster().getRootCa().getJoinTokens().getWorker());
  }

  Cluster cluster() {
    return control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
  }

  private boolean answers() {
    try {
      return control().listClusters(ListClustersRequest.getDefaultInstance()).getClustersCount() > 0;
    } catch (StatusRuntimeException notYet) {
      // Otherwise the channel waits a second or more before it reconnects.
      channel.resetConnectBackoff();
      return false;
    }
  }

  /** Drains the managers, so that they run no tasks. */
  public void drainManagers() {
    for (Node node : control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList()) {
      if (node.getSpec().getDesiredRole() == NodeRole.MANAGER
          && node.getSpec().getAvailability() != NodeSpec.Availability.DRAIN) {
        drain(node.getId());
      }
    }
  }

  /** Retries if the node has changed meanwhile. */
  private void drain(String nodeId) {
    Polling.until("draining manager " + nodeId, LOOK, READY_LIMIT, () -> {
      try {
        Node node = control().listNodes(ListNodesRequest.newBuilder()
            .setFilters(ListNodesRequest.Filters.newBuilder().addIdPrefixes(nodeId)).build()).getNodes(0);
        control().updateNode(UpdateNodeRequest.newBuilder()
            .setNodeId(nodeId).setNodeVersion(node.getMeta().getVersion())
            .setSpec(node.getSpec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN)).build());
        return true;
      } catch (StatusRuntimeException changed) {
        return false;
      }
    });
  }

  /** The host name of the leader, if it is known. */
  Optional<String> leader() {
    try {
      return control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
          .filter(node -> node.getManagerStatus().getLeader())
          .map(node -> node.getDescription().getHostname()).findFirst();
    } catch (StatusRuntimeException notYet) {
      return Optional.empty();
    }
  }

  /** The number of managers that the leader can reach. */
  long reachableManagers() {
    try {
      return control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
          .filter(node -> node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.REACHABLE).count();
    } catch (StatusRuntimeException betweenLeaders) {
      return 0;
    }
  }

  /** The number of workers that are READY. */
  public long readyWorkers() {
    return ready(NodeRole.WORKER);
  }

  /** The number of managers whose nodes are READY. */
  public long readyManagers() {
    return ready(NodeRole.MANAGER);
  }

  private long ready(NodeRole role) {
    return control().listNodes(ListNodesRequest.newBuilder()
        .setFilters(ListNodesRequest.Filters.newBuilder().addRoles(role)).build())
        .getNodesList().stream().filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count();
  }

  /** The number of running tasks of the service, as the manager reports them. */
  public long running(String serviceId) {
    return control().listServiceStatuses(ListServiceStatusesRequest.newBuilder().addServices(serviceId).build())
        .getStatuses(0).getRunningTasks();
  }

  /** The number of all tasks of the service, in any state. */
  public int tasks(String serviceId) {
    return list(serviceId).size();
  }

  /** The number of tasks of the service that have not ended. */
  public int unfinishedTasks(String serviceId) {
    return (int) list(serviceId).stream()
        .filter(task -> task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE).count();
  }

  private List<Task> list(String serviceId) {
    return control().listTasks(ListTasksRequest.newBuilder()
        .setFilters(ListTasksRequest.Filters.newBuilder().addServiceIds(serviceId)).build()).getTasksList();
  }

  /** Returns the id. */
  public String createService(ServiceSpec spec) {
    return control().createService(CreateServiceRequest.newBuilder().setSpec(spec).build()).getService().getId();
  }

  /** Updates a service. Retries if the managers have changed it meanwhile, as they do at the end of an update. */
  public void updateService(String serviceId, UnaryOperator<ServiceSpec> change) {
    Polling.until("a change of service " + serviceId, LOOK, READY_LIMIT, () -> {
      Service service =
          control().getService(GetServiceRequest.newBuilder().setServiceId(serviceId).build()).getService();
      try {
        control().updateService(UpdateServiceRequest.newBuilder().setServiceId(serviceId)
            .setServiceVersion(service.getMeta().getVersion()).setSpec(change.apply(service.getSpec())).build());
        return true;
      } catch (StatusRuntimeException refused) {
        if (String.valueOf(refused.getStatus().getDescription()).contains("update out of sequence")) {
          return false;
        }
        throw refused;
      }
    });
  }

  public void removeService(String serviceId) {
    control().removeService(RemoveServiceRequest.newBuilder().setServiceId(serviceId).build());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
