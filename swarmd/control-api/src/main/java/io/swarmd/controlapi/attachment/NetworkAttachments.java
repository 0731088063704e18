package io.swarmd.controlapi.attachment;

import io.grpc.Status;
import io.swarmd.api.AttachNetworkRequest;
import io.swarmd.api.AttachNetworkResponse;
import io.swarmd.api.DetachNetworkRequest;
import io.swarmd.api.DetachNetworkResponse;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.NetworkAttachmentSpec;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Optional;
import java.util.function.Function;

/**
 * Attaches containers to networks and detaches them. An attachment is a task on the caller's node, without a service or a
 * process. It is allocated and scheduled like other tasks, and the node waits for its address. Each method checks its request and
 * returns the rule to run.
 */
public final class NetworkAttachments {

  private static final String CREATED = "created";

  private final Environment environment;

  public NetworkAttachments(Environment environment) {
    this.environment = environment;
  }

  /** @param nodeId the caller */
  public Function<Transaction, AttachNetworkResponse> attach(String nodeId, AttachNetworkRequest request) {
    String target = request.getConfig().getTarget();
    Refusal.unlessGiven(target);
    request.getConfig().getAddressesList().forEach(NetworkAttachments::checkAddress);
    String taskId = ObjectId.next(environment.random());
    return tx -> {
      Network network = find(tx, target).orElseThrow(() -> Refusal.notFound("network", target));
      if (!network.getSpec().getAttachable()) {
        throw Refusal.of(Status.PERMISSION_DENIED, "network " + target + " not manually attachable");
      }
      Node node = tx.get(Table.NODE, nodeId).orElseThrow(() -> Refusal.notFound("node", nodeId));
      Task wanted = task(taskId, nodeId, network.getId(), request);
      Optional<Task> earlier = earlierAttempt(tx, node, wanted.getSpec());
      if (earlier.isEmpty()) {
        tx.create(Table.TASK, wanted);
      }
      return AttachNetworkResponse.newBuilder().setAttachmentId(earlier.orElse(wanted).getId()).build();
    };
  }

  /**
   * swarmd retries a request whose response was lost, and makes each request unique by a container id or an alias. A Docker
   * Engine sends the same request for each start of a container, and waits for a new task.
   */
  private static Optional<Task> earlierAttempt(StoreView view, Node node, TaskSpec spec) {
    boolean anonymous = spec.getAttachment().getContainerId().isEmpty() && spec.getNetworks(0).getAliasesCount() == 0;
    if (anonymous || NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE) {
      return Optional.empty();
    }
    return view.find(Index.TASK_BY_NODE, node.getId()).stream()
        .filter(task -> task.getSpec().equals(spec) && task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE).findFirst();
  }

  /** @param nodeId the caller, who can detach only its own attachments */
  public Function<Transaction, DetachNetworkResponse> detach(String nodeId, DetachNetworkRequest request) {
    String id = request.getAttachmentId();
    Refusal.unlessGiven(id);
    return tx -> {
      Task task = tx.get(Table.TASK, id).filter(found -> found.getSpec().hasAttachment())
          .orElseThrow(() -> Refusal.notFound("attachment", id));
      if (!task.getNodeId().equals(nodeId)) {
        throw Refusal.of(Status.PERMISSION_DENIED, "attachment " + id + " doesn't belong to this node");
      }
      tx.delete(Table.TASK, id);
      return DetachNetworkResponse.getDefaultInstance();
    };
  }

  private static Optional<Network> find(StoreView view, String idOrName) {
    return view.get(Table.NETWORK, idOrName)
        .or(() -> view.byName(Table.NETWORK, idOrName).stream().findFirst());
  }

  private static void checkAddress(String address) {
    if (IpAddress.parse(address).or(() -> Subnet.parseAddress(address)).isEmpty()) {
      throw Refusal.invalidArgument("invalid address " + address + ": use the form 10.0.1.7 or 10.0.1.7/24");
    }
  }

  private Task task(String id, String nodeId, String networkId, AttachNetworkRequest request) {
    return Task.newBuilder()
        .setId(id)
        .setNodeId(nodeId)
        .setSpec(TaskSpec.newBuilder()
            .setAttachment(NetworkAttachmentSpec.newBuilder().setContainerId(request.getContainerId()))
            .addNetworks(NetworkAttachmentConfig.newBuilder().setTarget(networkId)
                .addAllAliases(request.getConfig().getAliasesList())
                .addAllAddresses(request.getConfig().getAddressesList())))
        .setStatus(TaskStatus.newBuilder().setState(TaskState.NEW)
            .setTimestamp(WireTime.timestamp(environment.now())).setMessage(CREATED))
        .setDesiredState(TaskState.RUNNING)
        .build();
  }
}
