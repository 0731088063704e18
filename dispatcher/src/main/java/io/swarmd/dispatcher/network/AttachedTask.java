package io.swarmd.dispatcher.network;

import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.PortConfig;
import io.swarmd.api.Task;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkEndpoint.Standby;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.port.PublishedRange;
import io.swarmd.model.reason.RunningMessage;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.Stack;
import io.swarmd.model.task.TaskName;
import io.swarmd.model.task.TaskStates;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The network properties of a task that is assigned to a node. Most changes of a task do not affect them.
 *
 * @param endpoints one for each overlay network of the task; none in the ingress network, unless the node is a Docker Engine
 * @param own its endpoint in the ingress network, by which the node of the task knows whether it accepts new connections
 * @param ports the ports that every node publishes for it
 * @param serving whether it accepts new connections while its node is ready
 */
record AttachedTask(
    String nodeId, String serviceId, List<NetworkEndpoint> endpoints, List<NetworkEndpoint> own, List<IngressPort> ports,
    boolean serving, boolean proxy) {

  /**
   * Empty if the task has no node, has ended, or uses no network.
   *
   * @param node the description of its node
   * @param sets those of its service
   * @param isHeld whether the readiness gate keeps traffic from it
   */
  static Optional<AttachedTask> of(Task task, NodeDescription node, TaskSets sets, boolean isHeld) {
    if (task.getNodeId().isEmpty() || !TaskStates.onAgent(task)) {
      return Optional.empty();
    }
    boolean runs = task.getStatus().getState() == TaskState.RUNNING && (TaskStates.wanted(task) || TaskStates.lost(task))
        && RunningMessage.of(task.getStatus()).phase() == RunningMessage.Phase.SERVING;
    Standby standby = runs ? sets.standby(task) : Standby.NONE;
    boolean serving = runs && standby == Standby.NONE && !isHeld;
    String startingIn = isStarting(task) && sets.standby(task) == Standby.NONE ? Stack.of(task.getServiceAnnotations()) : "";
    boolean onEngine = NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE;
    Map<Boolean, List<NetworkEndpoint>> endpoints = task.getNetworksList().stream()
        .filter(attachment -> NetworkKind.isOverlay(attachment.getNetwork()))
        .collect(Collectors.partitioningBy(attachment -> !onEngine && NetworkTraits.ingress(attachment.getNetwork()),
            Collectors.mapping(attachment -> onEngine ? EngineItems.endpoint(task, attachment, node, serving)
                : with(standby, sets.isSuperseded(task), endpoint(task, attachment, node, serving)), Collectors.toList())));
    List<IngressPort> ports = ingress(task.getEndpoint().getPortsList(), task.getServiceAnnotations());
    AttachedTask attached = new AttachedTask(task.getNodeId(), task.getServiceId(),
        notServingYet(startingIn, runs && isHeld, endpoints.get(false)), endpoints.get(true), ports, serving,
        RouteProxy.is(task));
    return Optional.of(attached).filter(some -> !some.networkIds().isEmpty() || !ports.isEmpty());
  }

  private static boolean isStarting(Task task) {
    return TaskStates.wanted(task) && (task.getStatus().getState() == TaskState.STARTING
        || RunningMessage.of(task.getStatus()).phase() == RunningMessage.Phase.RESTARTING);
  }

  private static List<NetworkEndpoint> notServingYet(String startingIn, boolean isHeld, List<NetworkEndpoint> endpoints) {
    return startingIn.isEmpty() && !isHeld ? endpoints
        : endpoints.stream().map(one -> one.toBuilder().setStartingInStack(startingIn).setHeld(isHeld).build()).toList();
  }

  /**
   * The ports published on every node. Ports without a number are skipped.
   *
   * @param service its labels may limit ports to some addresses
   */
  static List<IngressPort> ingress(List<PortConfig> ports, Annotations service) {
    return PublishedRange.of(ports, service).stream().filter(PublishedRange::isIngress).map(PublishedRange::toItem).toList();
  }

  /** Docker Engines publish a port on all addresses, so they do not get those that are limited to some. */
  static NetworkEndpoint endpoint(
      Task task, NetworkAttachment attachment, NodeDescription node, boolean serving) {
    List<IngressPort> ports = !NetworkTraits.ingress(attachment.getNetwork()) ? List.of()
        : ingress(task.getEndpoint().getPortsList(), task.getServiceAnnotations()).stream()
            .filter(port -> port.getHostAddressesCount() == 0).toList();
    // A proxy only connects to others in the networks of routes.
    boolean isClient = RouteProxy.is(task) && !NetworkTraits.ingress(attachment.getNetwork());
    return NetworkEndpoint.newBuilder()
        .setTaskId(task.getId())
        .setNetworkId(attachment.getNetwork().getId())
        .setServiceId(task.getServiceId())
        .setNodeId(task.getNodeId())
        .setSlot(task.getSlot())
        .addAllAddresses(attachment.getAddressesList())
        .addAllNames(isClient ? List.of() : EndpointNames.of(task, attachment, node))
        .setServing(serving && !isClient)
        .setDoor(isClient)
        .addAllIngressPorts(ports)
        .build();
  }

  private static NetworkEndpoint with(Standby standby, boolean superseded, NetworkEndpoint endpoint) {
    return standby == Standby.NONE ? endpoint : endpoint.toBuilder().setStandby(standby).setSuperseded(superseded).build();
  }

  List<String> networkIds() {
    Stream<String> ids = Stream.concat(endpoints.stream(), own.stream()).map(NetworkEndpoint::getNetworkId);
    return (proxy ? Stream.concat(ids, Stream.of(Topics.PROXY)) : ids).toList();
  }

  /** The names under which containers of a network find this one, as with a Docker Engine. Pure. */
  private static final class EndpointNames {

    private static final int SHORT_ID = 12;

    private EndpointNames() {}

    /** @param node the description of the task's node */
    static List<String> of(Task task, NetworkAttachment attachment, NodeDescription node) {
      Set<String> names = new LinkedHashSet<>();
      boolean attached = task.getSpec().hasAttachment();
      if (!attached) {
        names.add(TaskName.of(task));
      }
      names.add(hostName(task, node));
      names.add(shortened(attached ? task.getSpec().getAttachment().getContainerId()
          : task.getStatus().getContainer().getContainerId()));
      if (task.getServiceId().isEmpty()) {
        // The aliases of a service's task belong to the service and resolve to all its tasks.
        names.addAll(attachment.getAliasesList());
      }
      names.remove("");
      return List.copyOf(names);
    }

    private static String shortened(String containerId) {
      return containerId.substring(0, Math.min(SHORT_ID, containerId.length()));
    }

    /** The host name may be a template. If the template is invalid, the task never runs. */
    private static String hostName(Task task, NodeDescription node) {
      String hostName = task.getSpec().getContainer().getHostname();
      if (!hostName.contains("{{")) {
        return hostName;
      }
      Task asked = task.toBuilder().setSpec(TaskSpec.newBuilder()
          .setContainer(ContainerSpec.newBuilder().setHostname(hostName))).build();
      try {
        return TaskTemplates.expand(asked, node).getSpec().getContainer().getHostname();
      } catch (IllegalArgumentException refused) {
        return "";
      }
    }
  }
}
