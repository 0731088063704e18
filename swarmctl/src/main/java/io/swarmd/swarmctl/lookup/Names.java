package io.swarmd.swarmctl.lookup;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.GetNodeRequest;
import io.swarmd.api.GetServiceRequest;
import io.swarmd.api.Node;
import io.swarmd.api.Task;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.task.ShownTask;
import io.swarmd.swarmctl.command.Invocation;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Replaces ids by names, unless the user wants ids. Caches the names. */
public final class Names {

  private final Invocation in;
  private final Map<String, String> known = new HashMap<>();
  private final Map<String, Optional<Node>> nodes = new HashMap<>();

  public Names(Invocation in) {
    this.in = in;
  }

  /** Returns the node's name from its annotations, else its host name, else its id. */
  public String node(String id) {
    return resolve(id, () -> findNode(id).map(Names::of).orElse(""));
  }

  /** Returns whether the node is down. The call that finds its name answers this too. */
  public boolean isDown(String nodeId) {
    return findNode(nodeId).filter(NodeFitness::down).isPresent();
  }

  private Optional<Node> findNode(String id) {
    return nodes.computeIfAbsent(id, _ -> {
      try {
        return Optional.of(in.control().getNode(GetNodeRequest.newBuilder().setNodeId(id).build()).getNode());
      } catch (StatusRuntimeException gone) {
        return Optional.empty();
      }
    });
  }

  /** Learns the names of deleted nodes from their tasks, as managers no longer know them. */
  public Names learn(Collection<Task> tasks) {
    if (in.resolveNames()) {
      tasks.forEach(task -> ShownTask.removedNode(task).ifPresent(name -> known.put(task.getNodeId(), name)));
    }
    return this;
  }

  public String service(String id) {
    return resolve(id, () -> in.control().getService(GetServiceRequest.newBuilder().setServiceId(id).build())
        .getService().getSpec().getAnnotations().getName());
  }

  public String network(String id) {
    return resolve(id, () -> in.control().getNetwork(GetNetworkRequest.newBuilder().setNetworkId(id).build())
        .getNetwork().getSpec().getAnnotations().getName());
  }

  /** Returns the task's name: {@code web.1}, or {@code web.m1} for global services. */
  public String task(Task task) {
    return task.getServiceAnnotations().getName() + "."
        + (task.getSlot() == 0 ? node(task.getNodeId()) : Long.toUnsignedString(task.getSlot()));
  }

  /** Returns the node's name; empty when it has none. */
  public static String of(Node node) {
    String given = node.getSpec().getAnnotations().getName();
    return given.isEmpty() ? node.getDescription().getHostname() : given;
  }

  private String resolve(String id, Supplier<String> ask) {
    if (id.isEmpty() || !in.resolveNames()) {
      return id;
    }
    return known.computeIfAbsent(id, _ -> orId(id, ask));
  }

  private static String orId(String id, Supplier<String> ask) {
    try {
      String name = ask.get();
      return name.isEmpty() ? id : name;
    } catch (StatusRuntimeException gone) {
      return id;
    }
  }
}
