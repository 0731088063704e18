package io.swarmd.network.proxy;

import io.swarmd.api.v1.DoorRoute;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.RouteTarget;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.ProxyTable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A proxy's desired state, from the managers' messages. Pure.
 *
 * @param servers the serving tasks by route name
 * @param lost ids of tasks on lost nodes, which will never respond
 */
record ProxyPlan(ProxyTable table, Map<String, Set<Server>> servers, Set<String> lost) {

  /** A task as an HAProxy server. The name encodes all fields, so any change yields a new server. */
  record Server(String taskId, String address, int port, boolean h2c) {

    static Server of(String taskId, IpAddress address, DoorRoute route) {
      RouteTarget target =
          route.getTaskTargetsOrDefault(taskId, RouteTarget.newBuilder().setPort(route.getPort()).setH2C(route.getH2C()).build());
      return new Server(taskId, address.toString(), target.getPort(), target.getH2C());
    }

    String name() {
      return taskId + "_" + address + "_" + port + (h2c ? "_h2" : "");
    }

    static String taskOf(String name) {
      return name.substring(0, name.indexOf('_'));
    }
  }

  /** @param joined ids of the networks that the proxy is in */
  static ProxyPlan of(ClusterNetworks state, Set<String> joined) {
    Map<String, Map<String, List<NetworkEndpoint>>> byNetwork = new HashMap<>();
    Set<String> lost = new HashSet<>();
    for (String id : joined) {
      state.members(id).endpoints().values().stream().filter(task -> !state.isReady(task.getNodeId()))
          .forEach(task -> lost.add(task.getTaskId()));
      byNetwork.put(id, state.members(id).endpoints().values().stream()
          .filter(task -> task.getServing() && state.isReady(task.getNodeId()))
          .collect(Collectors.groupingBy(NetworkEndpoint::getServiceId)));
    }
    Map<String, Set<Server>> servers = new HashMap<>();
    for (DoorRoute route : state.proxy().routes().values()) {
      Map<String, Server> byTask = new HashMap<>();
      route.getNetworkIdsList().stream()
          .flatMap(id -> byNetwork.getOrDefault(id, Map.of()).getOrDefault(route.getServiceId(), List.of()).stream())
          .forEach(task -> task.getAddressesList().stream().flatMap(address -> Subnet.parseAddress(address).stream())
              .filter(IpAddress::isIpv4).findFirst().ifPresent(address -> byTask.putIfAbsent(task.getTaskId(),
                  Server.of(task.getTaskId(), address, route))));
      servers.put(route.getName(), Set.copyOf(byTask.values()));
    }
    return new ProxyPlan(state.proxy(), servers, lost);
  }
}
