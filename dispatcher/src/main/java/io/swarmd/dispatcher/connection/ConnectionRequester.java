package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.AskForConnectionRequest;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.OpenConnection.ToCase;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Rights;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a request, logs who connects to a task, and asks the node to connect to this manager
 * (docs/reference/dispatch/connections.md, 12.2).
 */
final class ConnectionRequester {

  static final Status MISSING_TARGET =
      Status.INVALID_ARGUMENT.withDescription("the first message must say what to connect to");

  private static final Logger log = LoggerFactory.getLogger(ConnectionRequester.class);
  private static final String EARLIER_RELEASE =
      "the leader runs an earlier release of swarmd, which has no connections to tasks: upgrade it, too";
  /** These kinds name a task. All others are calls to a node. */
  private static final Set<ToCase> TO_TASK = Set.of(ToCase.COMMAND, ToCase.PORT, ToCase.ENGINE, ToCase.PROBE, ToCase.SERVING);
  private static final Map<ToCase, String> SUBJECTS =
      Map.of(ToCase.DRIVER, "CSI plugins", ToCase.IMAGE, "the images of a node", ToCase.VOLUME, "the volumes of a node",
          ToCase.LOCAL_VOLUMES, "the volumes of a node");

  private final Connections connections;
  private final Store store;
  private final ManagerGroup group;
  private final Function<AskForConnectionRequest, CompletableFuture<Void>> leader;

  /** @param leader has the leader send a request to its node */
  ConnectionRequester(Connections connections, Store store, ManagerGroup group,
      Function<AskForConnectionRequest, CompletableFuture<Void>> leader) {
    this.connections = connections;
    this.store = store;
    this.group = group;
    this.leader = leader;
  }

  /**
   * Opens a connection and returns its id. If rejected, closes the client and returns empty.
   *
   * @param byNode the requesting manager; empty if the request is local
   */
  Optional<String> open(ToTask message, Connection.End<FromTask> client, Optional<String> byNode, Optional<User> user) {
    ToCase kind = message.getOpen().getToCase();
    if (kind == ToCase.TO_NOT_SET) {
      return reject(client, MISSING_TARGET);
    }
    return TO_TASK.contains(kind) ? openToTask(message, client, byNode, user) : openToNode(message, client, byNode);
  }

  private static Optional<String> reject(Connection.End<FromTask> client, Status why) {
    client.end(why);
    return Optional.empty();
  }

  private Optional<String> openToTask(
      ToTask message, Connection.End<FromTask> client, Optional<String> byNode, Optional<User> user) {
    StoreView view = store.view();
    OpenConnection wanted = message.getOpen();
    Optional<Task> task = view.get(Table.TASK, wanted.getTaskId());
    Optional<Status> refusal = task.isPresent() ? Reachability.obstacle(task.get(), view)
        : Optional.of(Status.NOT_FOUND.withDescription("task " + wanted.getTaskId() + " not found"));
    if (refusal.isPresent()) {
      return reject(client, refusal.get());
    }
    String nodeId = task.get().getNodeId();
    String share = share(task.get(), wanted, user, view);
    Optional<String> id = connections.begin(nodeId, share, message, client);
    id.ifPresent(waiting -> {
      log(task.get(), NodeName.of(view.get(Table.NODE, nodeId), nodeId), wanted, byNode);
      requestConnection(waiting, nodeId, task.get().getId(), share);
    });
    return id;
  }

  /** A team's scheduled commands have a share of their own, so that open shells do not keep them from running. */
  private static String share(Task task, OpenConnection wanted, Optional<User> user, StoreView view) {
    return Teams.of(task, view).map(team -> "team " + team.getName()).map(team -> user.isEmpty()
        ? (wanted.getCaller().equals(NodeRpc.SCHEDULE) ? "the schedules of " + team : "")
        : (Rights.of(user, Teams.policy(view)).admin() ? "" : team)).orElse("");
  }

  /** A manager calls nodes only for itself. */
  private Optional<String> openToNode(ToTask message, Connection.End<FromTask> client, Optional<String> byNode) {
    String nodeId = message.getOpen().getNodeId();
    if (byNode.isPresent()) {
      return reject(client, Status.PERMISSION_DENIED.withDescription(
          SUBJECTS.getOrDefault(message.getOpen().getToCase(), "calls to a node") + " are restricted to managers"));
    }
    if (store.view().get(Table.NODE, nodeId).isEmpty()) {
      return reject(client, Status.NOT_FOUND.withDescription("node " + nodeId + " not found"));
    }
    Optional<String> id = connections.begin(nodeId, Connections.NODE_CALLS, message, client);
    id.ifPresent(waiting -> requestConnection(waiting, nodeId, "", ""));
    return id;
  }

  private static void log(Task task, String node, OpenConnection wanted, Optional<String> byNode) {
    if (!wanted.getPurpose().isEmpty()) {
      log.info("{}{} connects to task {} on node {}: {}", VisibleText.value(wanted.getCaller()),
          byNode.map(id -> " (by node " + id + ")").orElse(""), TaskName.of(task), node,
          VisibleText.value(wanted.getPurpose()));
    }
  }

  /** @param taskId empty for a call to the node */
  private void requestConnection(String id, String nodeId, String taskId, String share) {
    ConnectionRequest.Builder request = ConnectionRequest.newBuilder().setConnectionId(id).setTaskId(taskId).setShare(share);
    group.members().stream().filter(member -> member.raftId() == group.ownRaftId()).findFirst()
        .ifPresent((Member own) -> request.setManagerId(own.nodeId()).setManagerAddress(own.address()));
    AskForConnectionRequest ask = AskForConnectionRequest.newBuilder().setNodeId(nodeId).setRequest(request).build();
    leader.apply(ask).whenComplete((_, failure) -> {
      if (failure == null) {
        connections.expect(id, () -> {
          // A failure is ignored, because an earlier request may have arrived.
          var _ = leader.apply(ask);
        });
      } else {
        Status status = Status.fromThrowable(failure);
        connections.end(id, status.getCode() == Status.Code.UNIMPLEMENTED
            ? Status.FAILED_PRECONDITION.withDescription(EARLIER_RELEASE) : status);
      }
    });
  }

  /** Checks whether a task's node can open connections (docs/reference/dispatch/connections.md, 12.2). */
  static final class Reachability {

    private Reachability() {}

    /** Why the task cannot be reached, with advice for the user; empty if there is no known reason. */
    static Optional<Status> obstacle(Task task, StoreView view) {
      String name = TaskName.of(task);
      if (task.getNodeId().isEmpty()) {
        return rejection("task " + name + " is not assigned to a node yet: \"swarmctl service ps "
            + task.getServiceAnnotations().getName() + "\" shows why");
      }
      Optional<Node> node = view.get(Table.NODE, task.getNodeId());
      if (node.isEmpty()) {
        return rejection("task " + name + " was on node " + task.getNodeId() + ", which was removed");
      }
      String host = node.get().getDescription().getHostname();
      if (NetworkCarrier.of(node.get()) == NetworkCarrier.DOCKER_ENGINE) {
        return rejection("task " + name + " runs on " + host + ", a Docker Engine, which allows only local access: log in there, "
            + "or use \"docker -H ssh://" + host + "\" with the container " + name);
      }
      if (node.get().getStatus().getState() == NodeStatus.State.DOWN) {
        return Optional.of(Status.UNAVAILABLE.withDescription("task " + name + " is on " + host + ", which is down"));
      }
      return Optional.empty();
    }

    private static Optional<Status> rejection(String text) {
      return Optional.of(Status.FAILED_PRECONDITION.withDescription(text));
    }
  }
}
