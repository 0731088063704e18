package io.swarmd.network;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworksMessage;
import io.swarmd.network.state.ClusterNetworks;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tasks of this node that are down, although the managers may still list them as serving. Not thread-safe. */
final class DownTasks {

  private final Set<String> ids = new HashSet<>();

  /** Returns whether that is a change. */
  boolean set(String taskId, boolean down) {
    return down ? ids.add(taskId) : ids.remove(taskId);
  }

  boolean has(String taskId) {
    return ids.contains(taskId);
  }

  /** Adds the service tasks of a node that served when the state was saved, and no longer run. */
  void addStopped(ClusterNetworks saved, String nodeId, Predicate<String> isRunning) {
    saved.networks().values().stream().flatMap(members -> members.endpoints().values().stream())
        .filter(endpoint -> endpoint.getNodeId().equals(nodeId) && endpoint.getServing() && !endpoint.getServiceId().isEmpty())
        .map(NetworkEndpoint::getTaskId).filter(isRunning.negate()).forEach(ids::add);
  }

  /** Forgets the tasks that the managers no longer list. */
  void retainListed(ClusterNetworks state) {
    ids.removeIf(id -> endpoints(state, id).findAny().isEmpty());
  }

  /** Returns the state in which these tasks do not serve; the same instance if none does. */
  ClusterNetworks withdrawFrom(ClusterNetworks state) {
    List<NetworkChange> changes = ids.stream().flatMap(id -> endpoints(state, id))
        .filter(endpoint -> endpoint.getServing() || endpoint.getStandby() != NetworkEndpoint.Standby.NONE)
        .map(endpoint -> NetworkChange.newBuilder().setEndpoint(endpoint.toBuilder().clearServing().clearStandby()).build())
        .toList();
    return changes.isEmpty() ? state : state.after(NetworksMessage.newBuilder().setVersion(state.version())
        .addAllGossipKeys(state.gossipKeys()).addAllChanges(changes).build());
  }

  private static Stream<NetworkEndpoint> endpoints(ClusterNetworks state, String taskId) {
    return state.networks().values().stream().map(members -> members.endpoints().get(taskId)).filter(Objects::nonNull);
  }
}
