package io.swarmd.dispatcher.connection;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.AskForConnectionRequest;
import io.swarmd.api.v1.AskForConnectionResponse;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.api.v1.ConnectionRequestsGrpc;
import io.swarmd.api.v1.FromTask;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.User;
import io.swarmd.identity.Caller;
import io.swarmd.model.access.Rights;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.text.VisibleText;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.group.ManagerGroup.Member;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a node to open a connection to this manager, from one of its tasks or CSI plugins, or its images. Logs who connects to
 * tasks (dispatch sheet, 12.2).
 */
final class ConnectionRequester {

  static final Status NOTHING_ASKED =
      Status.INVALID_ARGUMENT.withDescription("the first message must say what to connect to");

  private static final Logger log = LoggerFactory.getLogger(ConnectionRequester.class);
  private static final String EARLIER_RELEASE =
      "the leader runs an earlier release of swarmd, which has no connections to tasks: upgrade it, too";

  private final Connections connections;
  private final ManagerGroup group;
  private final Channel leader;
  private final ConnectionLimits limits;

  ConnectionRequester(Connections connections, ManagerGroup group, Channel leader, ConnectionLimits limits) {
    this.connections = connections;
    this.group = group;
    this.leader = leader;
    this.limits = limits;
  }

  /** Opens a connection; empty if it was refused. */
  Optional<String> open(StoreView view, ToTask message, ConnectionEnd<FromTask> client, Caller caller) {
    OpenConnection wanted = message.getOpen();
    if (wanted.hasDriver() || wanted.hasImage() || wanted.hasVolume()) {
      return openToNode(view, message, client, caller);
    }
    Optional<Task> task = view.get(Table.TASK, wanted.getTaskId());
    Optional<Status> refusal = !message.hasOpen() || wanted.getToCase() == OpenConnection.ToCase.TO_NOT_SET
        ? Optional.of(NOTHING_ASKED)
        : task.isEmpty() ? Optional.of(Status.NOT_FOUND.withDescription("task " + wanted.getTaskId() + " not found"))
            : Reachability.obstacle(task.get(), view);
    if (refusal.isPresent()) {
      client.fail(refusal.get());
      return Optional.empty();
    }
    String nodeId = task.get().getNodeId();
    String share = share(task.get(), wanted, view);
    Optional<String> id = connections.begin(nodeId, share, message, client);
    id.ifPresent(waiting -> {
      note(task.get(), NodeName.of(view.get(Table.NODE, nodeId), nodeId), wanted, caller);
      ask(waiting, nodeId, task.get().getId(), share);
    });
    return id;
  }

  /** A team's scheduled commands have a share of their own, so that open shells do not keep them from running. */
  private static String share(Task task, OpenConnection wanted, StoreView view) {
    Optional<User> user = CallingUser.current();
    return Teams.of(task, view).map(team -> "team " + team.getName()).map(team -> user.isEmpty()
        ? (wanted.getCaller().equals(CommandConnections.CALLER) ? "the schedules of " + team : "")
        : (Rights.of(user, Teams.policy(view)).admin() ? "" : team)).orElse("");
  }

  /** Only managers call CSI plugins and ask for images and volumes, and only over their own sockets. */
  private Optional<String> openToNode(StoreView view, ToTask message, ConnectionEnd<FromTask> client, Caller caller) {
    String nodeId = message.getOpen().getNodeId();
    if (!caller.isLocal()) {
      client.fail(Status.PERMISSION_DENIED.withDescription(
          (message.getOpen().hasDriver() ? "CSI plugins are"
              : message.getOpen().hasVolume() ? "the volumes of a node are" : "the images of a node are")
              + " for managers alone"));
      return Optional.empty();
    }
    if (view.get(Table.NODE, nodeId).isEmpty()) {
      client.fail(Status.NOT_FOUND.withDescription("node " + nodeId + " not found"));
      return Optional.empty();
    }
    Optional<String> id = connections.begin(nodeId, "", message, client);
    id.ifPresent(waiting -> ask(waiting, nodeId, "", ""));
    return id;
  }

  private static void note(Task task, String node, OpenConnection wanted, Caller caller) {
    if (!wanted.getPurpose().isEmpty()) {
      log.info("{}{} reaches into task {} on node {}: {}", VisibleText.value(wanted.getCaller()),
          caller.isLocal() ? "" : " (by node " + caller.nodeId() + ")", TaskName.of(task), node,
          VisibleText.value(wanted.getPurpose()));
    }
  }

  /** @param taskId empty for CSI plugins, images and volumes */
  private void ask(String id, String nodeId, String taskId, String share) {
    ConnectionRequest.Builder request = ConnectionRequest.newBuilder().setConnectionId(id).setTaskId(taskId).setShare(share);
    group.members().stream().filter(member -> member.raftId() == group.ownRaftId()).findFirst()
        .ifPresent((Member own) -> request.setManagerId(own.nodeId()).setManagerAddress(own.address()));
    ConnectionRequestsGrpc.newStub(leader).withDeadlineAfter(limits.opening().toMillis(), TimeUnit.MILLISECONDS)
        .ask(AskForConnectionRequest.newBuilder().setNodeId(nodeId).setRequest(request).build(),
            new StreamObserver<>() {
              @Override
              public void onNext(AskForConnectionResponse asked) {
                connections.expect(id);
              }

              @Override
              public void onError(Throwable failure) {
                Status status = Status.fromThrowable(failure);
                connections.end(id, status.getCode() == Status.Code.UNIMPLEMENTED
                    ? Status.FAILED_PRECONDITION.withDescription(EARLIER_RELEASE) : status);
              }

              @Override
              public void onCompleted() {}
            });
  }

  /** Checks whether a task's node can open connections (dispatch sheet, 12.2). */
  static final class Reachability {

    private Reachability() {}

    /** Why the task cannot be reached, with advice for the user; empty if nothing speaks against it. */
    static Optional<Status> obstacle(Task task, StoreView view) {
      String name = TaskName.of(task);
      if (task.getNodeId().isEmpty()) {
        return refusal("task " + name + " is on no node yet: \"swarmctl service ps "
            + task.getServiceAnnotations().getName() + "\" shows why");
      }
      Optional<Node> node = view.get(Table.NODE, task.getNodeId());
      if (node.isEmpty()) {
        return refusal("task " + name + " was on node " + task.getNodeId() + ", which was removed");
      }
      String host = node.get().getDescription().getHostname();
      if (NetworkCarrier.of(node.get()) == NetworkCarrier.DOCKER_ENGINE) {
        return refusal("task " + name + " runs on " + host + ", a Docker Engine, which lets only its own machine in: log in "
            + "there, or use \"docker -H ssh://" + host + "\" with the container " + name);
      }
      if (node.get().getStatus().getState() == NodeStatus.State.DOWN) {
        return Optional.of(Status.UNAVAILABLE.withDescription("task " + name + " is on " + host + ", which is down"));
      }
      return Optional.empty();
    }

    private static Optional<Status> refusal(String text) {
      return Optional.of(Status.FAILED_PRECONDITION.withDescription(text));
    }
  }
}
