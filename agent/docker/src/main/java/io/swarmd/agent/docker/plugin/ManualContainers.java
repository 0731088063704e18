package io.swarmd.agent.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.Status;
import io.swarmd.agent.network.Attachments;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.api.Task;
import io.swarmd.model.network.EngineCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Manually started containers in cluster networks. For each endpoint, an address is requested from the managers. It arrives with
 * a task of this node that runs nothing and carries the endpoint's id in place of a container name.
 */
final class ManualContainers {

  private final StartupBudget budget;
  private final Endpoints endpoints;
  private final AddressRequests managers = new AddressRequests();
  /** The expected tasks, by endpoint. */
  private final Map<String, CompletableFuture<Task>> awaited = new ConcurrentHashMap<>();
  /** By the Engine's id, which is all that it sends with an endpoint. */
  private final Map<String, ClusterNetwork> networks = new ConcurrentHashMap<>();

  ManualContainers(Endpoints endpoints, StartupBudget budget) {
    this.budget = budget;
    this.endpoints = endpoints;
  }

  void setAttachments(Attachments attachments) {
    managers.use(attachments);
  }

  void addNetwork(String engineNetworkId, ClusterNetwork network) {
    networks.put(engineNetworkId, network);
  }

  void removeNetwork(String engineNetworkId) {
    networks.remove(engineNetworkId);
  }

  /**
   * Requests an address for a container; blocks.
   *
   * @param options the driver options given with the container
   */
  ContainerEndpoint attach(String endpointId, String engineNetworkId, JsonNode options) {
    CompletableFuture<Void> exhausted = budget.exhausted();
    ClusterNetwork network = awaitNetwork(engineNetworkId, exhausted);
    CompletableFuture<Task> arrival = new CompletableFuture<>();
    awaited.put(endpointId, arrival);
    try {
      String taskId = AddressRequests.await(network, "a manager to respond", exhausted, () -> managers.requireAttachments()
          .attach(endpointId, network.id(), words(options, EngineCopy.NAMES), words(options, EngineCopy.ADDRESS)));
      try {
        AddressRequests.await(network, "its address from the managers", exhausted, () -> arrival);
      } catch (IllegalStateException late) {
        // Otherwise the request would stay with the managers, and compete with the next one for a fixed address.
        managers.requireAttachments().detachInBackground(taskId);
        throw late;
      }
      return endpoints.create(endpointId, taskId, network.id());
    } finally {
      awaited.remove(endpointId);
      // An address that arrived just as the request timed out must be released.
      var _ = arrival.thenAccept(task -> endpoints.checkAgain(task.getId()));
    }
  }

  /** Networks that an earlier process created are added as soon as the Engine serves its API. */
  private ClusterNetwork awaitNetwork(String engineId, CompletableFuture<Void> exhausted) {
    ClusterNetwork shown = networks.getOrDefault(engineId, new ClusterNetwork(engineId, engineId));
    return AddressRequests.await(shown, "the Engine's list of networks", exhausted,
        () -> Optional.ofNullable(networks.get(engineId)).map(CompletableFuture::completedFuture)
            .orElseGet(() -> CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException())));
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
   * @param adopt takes over the endpoint with this id from an earlier process; false if no container has it
   */
  void releaseUnused(Task task, boolean isNew, Predicate<String> adopt) {
    String endpointId = endpointId(task);
    if (isNew && endpointId.isEmpty()) {
      return;
    }
    if (!awaited.containsKey(endpointId) && !endpoints.has(endpointId) && (isNew || !adopt.test(endpointId))) {
      managers.detach(task.getId());
    }
  }
}
