package io.swarmd.model.route;

import io.swarmd.api.Annotations;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.RestartPolicy.RestartCondition;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.List;

/**
 * The service whose tasks are the proxies: HAProxy, which the agent of its node starts and configures (docs/reference/routes.md,
 * 2). Pure.
 */
public final class RouteProxy {

  public static final String NAME = "swarmd-door";
  /** Marks the service, and so its tasks. */
  public static final String LABEL = "swarmd.door";
  /** The engine label of a node that has HAProxy. */
  public static final String HAPROXY_LABEL = "swarmd.haproxy";
  /** The default constraint. */
  public static final String MANAGERS_ONLY = "node.role==manager";
  public static final int HTTP = 80;
  public static final int HTTPS = 443;
  /** HAProxy cannot add backends while it runs, so it starts with this many. */
  public static final int MAX_ROUTES = 1000;

  /** A replaced proxy keeps its WebSockets this long. */
  private static final Duration GRACE = Duration.ofHours(1);
  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

  private RouteProxy() {}

  public static boolean is(Annotations service) {
    return service.getName().equals(NAME) && service.containsLabels(LABEL);
  }

  public static boolean is(Task task) {
    return is(task.getServiceAnnotations());
  }

  /** Whether the task is a proxy that accepts connections. */
  public static boolean isOpen(Task task) {
    return is(task) && task.getStatus().getState() == TaskState.RUNNING && TaskStates.wanted(task);
  }

  /** The key of a task's port in the checks of a proxy. */
  public static String portKey(String taskId, int port) {
    return taskId + ":" + port;
  }

  /** The published ports for HTTP and HTTPS. */
  public static List<Integer> ports(DoorSettings settings) {
    return settings.getRoutePortsCount() == 2 ? settings.getRoutePortsList() : List.of(HTTP, HTTPS);
  }

  public static EndpointSpec endpoint(DoorSettings settings) {
    return EndpointSpec.newBuilder()
        .addPorts(PortConfig.newBuilder().setTargetPort(HTTP).setPublishedPort(ports(settings).getFirst()))
        .addPorts(PortConfig.newBuilder().setTargetPort(HTTPS).setPublishedPort(ports(settings).getLast())).build();
  }

  /** At first it runs on the managers, which have all keys anyway. */
  public static ServiceSpec spec(DoorSettings settings) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setEndpoint(endpoint(settings));
    spec.getAnnotationsBuilder().setName(NAME).putLabels(LABEL, "true");
    spec.getGlobalBuilder();
    spec.getUpdateBuilder().setParallelism(1).setOrder(UpdateConfig.UpdateOrder.START_FIRST);
    spec.setRollback(spec.getUpdate());
    spec.getTaskBuilder().getContainerBuilder().setImage("host:latest").addCommand("haproxy").setStopSignal("SIGUSR1")
        .setStopGracePeriod(WireTime.span(GRACE));
    spec.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ANY).setDelay(WireTime.span(RESTART_DELAY));
    if (settings.hasPlacement()) {
      spec.getTaskBuilder().setPlacement(settings.getPlacement());
    } else {
      spec.getTaskBuilder().getPlacementBuilder().addConstraints(MANAGERS_ONLY);
    }
    return spec.build();
  }
}
