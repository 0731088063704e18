package io.swarmd.agent.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.model.Network;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.network.Attachments;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.api.Task;
import io.swarmd.model.network.EngineCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Manually started containers in cluster networks. For each endpoint, an address is requested from the managers. It arrives with
 * a task of this node that runs nothing and carries the endpoint's id in place of a container name.
 */
final class ManualContainers {

  private final Engine engine;
  private final Endpoints endpoints;
  private final AddressRequests managers = new AddressRequests();
  /** The expected tasks, by endpoint. */
  private final Map<String, CompletableFuture<Task>> awaited = new ConcurrentHashMap<>();

  ManualContainers(Engine engine, Endpoints endpoints) {
    this.engine = engine;
    this.endpoints = endpoints;
  }

  void setAttachments(Attachments attachments) {
    managers.use(attachments);
  }

  /**
   * Requests an address for a container; blocks.
   *
   * @param options the driver options given with the container
   */
  ContainerEndpoint attach(String endpointId, String engineNetworkId, JsonNode options) {
    Network network = inspect(engineNetworkId);
    String clusterId = network.getOptions().get(EngineCopy.NETWORK);
    CompletableFuture<Task> arrival = new CompletableFuture<>();
    awaited.put(endpointId, arrival);
    try {
      String taskId = AddressRequests.await(network, "a manager to answer", () -> managers.requireAttachments().attach(
          endpointId, clusterId, words(options, EngineCopy.NAMES), words(options, EngineCopy.ADDRESS)));
      AddressRequests.await(network, "its address from the managers", () -> arrival);
      return endpoints.create(endpointId, taskId, clusterId);
    } finally {
      awaited.remove(endpointId);
    }
  }

  private Network inspect(String network) {
    return engine.ask(client -> client.inspectNetworkCmd().withNetworkId(network).exec());
  }

  private static List<String> words(JsonNode options, String name) {
    return Stream.of(options.path(name).asText().split(",")).filter(word -> !word.isEmpty()).toList();
  }

  /** Receives a task that holds an address. */
  void assigned(Task task) {
    Optional.ofNullable(awaited.get(endpointId(task))).ifPresent(arrival -> arrival.complete(task));
  }

  private static String endpointId(Task task) {
    return task.getSpec().getAttachment().getContainerId();
  }

  /**
   * Releases the address of a task unless a container uses it or is about to; blocks. An address without a container was
   * requested only to make the network known to the Engine; its requester releases it.
   *
   * @param isNew whether the task arrived while this process was running; for older tasks, only the Engine knows whether a
   *     container uses them
   */
  void releaseUnused(Task task, boolean isNew) {
    String endpointId = endpointId(task);
    if (isNew && endpointId.isEmpty()) {
      return;
    }
    if (!awaited.containsKey(endpointId) && !endpoints.has(endpointId) && (isNew || !adopt(task, endpointId))) {
      managers.detach(task.getId());
    }
  }

  /** Adopts a container that an earlier process attached, if it still runs. */
  private boolean adopt(Task task, String endpointId) {
    for (Network network : engine.ask(
        client -> client.listNetworksCmd().withFilter("driver", List.of(EngineCopy.DRIVER)).exec())) {
      for (var place : inspect(network.getId()).getContainers().entrySet()) {
        if (endpointId.equals(place.getValue().getEndpointId())) {
          endpoints.create(endpointId, task.getId(), network.getOptions().get(EngineCopy.NETWORK));
          endpoints.setUp(task, engine.ask(client -> client.inspectContainerCmd(place.getKey()).exec())
              .getNetworkSettings().getSandboxKey()).join();
          return true;
        }
      }
    }
    return false;
  }
}
