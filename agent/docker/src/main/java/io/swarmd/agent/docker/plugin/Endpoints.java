package io.swarmd.agent.docker.plugin;

import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoints of containers in cluster networks, as the Engine creates and deletes them. Operations on one endpoint run in the
 * order of the calls, however long they take, so that an interface that was created too late is still removed.
 */
final class Endpoints {

  private static final Logger log = LoggerFactory.getLogger(Endpoints.class);

  private final TaskNetworks networks;
  private final NamespaceOpener namespaceOpener;
  private final SharedNamespaces shared;
  private final KeyedSerialExecutor serialExecutor;
  private final TaskContainers containers;
  private final Map<String, Task> tasks = new ConcurrentHashMap<>();
  private final Map<String, ContainerEndpoint> endpoints = new ConcurrentHashMap<>();
  private final InterfaceNames interfaceNames;
  private volatile Consumer<String> listener = taskId -> {};

  Endpoints(TaskNetworks networks, NamespaceOpener namespaceOpener, TaskContainers containers, Executor threads) {
    this.containers = containers;
    this.networks = networks;
    this.namespaceOpener = namespaceOpener;
    this.interfaceNames = new InterfaceNames(networks);
    this.shared = new SharedNamespaces(networks, threads);
    this.serialExecutor = new KeyedSerialExecutor(threads);
  }

  /** @param taskLeft receives the id of the task whenever its container has left a network */
  void listen(Consumer<String> taskLeft) {
    listener = taskLeft;
  }

  /** Has the controller of a task check whether its container still uses it. */
  void checkAgain(String taskId) {
    listener.accept(taskId);
  }

  /** The name of a network that a task needs; its id if none does. */
  String networkName(String networkId) {
    return tasks.values().stream().flatMap(task -> task.getNetworksList().stream()).map(NetworkAttachment::getNetwork)
        .filter(network -> network.getId().equals(networkId)).map(network -> network.getSpec().getAnnotations().getName())
        .findFirst().orElse(networkId);
  }

  /** Adds a task whose container may be created. */
  void add(Task task) {
    tasks.put(task.getId(), task);
  }

  void forget(String taskId) {
    Task task = tasks.remove(taskId);
    namespaceOpener.forget(taskId);
    containers.forget(taskId);
    // A manually started container may outlive its task.
    if (task != null && !task.getSpec().hasAttachment()) {
      removeLeftovers(taskId);
    }
  }

  /** An Engine that was killed while it started a container does not delete the endpoints of that start. */
  private void removeLeftovers(String taskId) {
    for (ContainerEndpoint endpoint : endpoints.values()) {
      if (endpoint.taskId().equals(taskId)) {
        removeInBackground(endpoint.id());
      }
    }
  }

  void removeInBackground(String id) {
    var _ = remove(id).exceptionally(failure -> {
      log.warn("endpoint {} may be left: {}", id, failure.getMessage());
      return null;
    });
  }

  /**
   * Creates the endpoint of a container in a network.
   *
   * @throws IllegalStateException if the task has no address in the network
   */
  ContainerEndpoint create(String id, String taskId, String networkId) {
    NetworkAttachment attachment = task(taskId).getNetworksList().stream()
        .filter(each -> each.getNetwork().getId().equals(networkId) && each.getAddressesCount() > 0).findFirst()
        .orElseThrow(() -> new IllegalStateException("task " + taskId + " has no address in this network"));
    ContainerEndpoint endpoint =
        new ContainerEndpoint(id, taskId, attachment.getNetwork(), attachment.getAddressesList());
    endpoints.put(id, endpoint);
    return endpoint;
  }

  private Task task(String id) {
    Task task = tasks.get(id);
    if (task == null) {
      throw new IllegalStateException("task " + id + " is not on this node");
    }
    return task;
  }

  /** Called when the container starts. Returns the name of the interface that the Engine moves into it. */
  CompletableFuture<String> join(String id, String sandboxKey) {
    return serialExecutor.run(id, () -> {
      ContainerEndpoint endpoint = endpoints.get(id);
      if (endpoint == null) {
        throw new IllegalStateException("there is no endpoint " + id);
      }
      if (task(endpoint.taskId()).getSpec().hasAttachment() && containers.hasNamespace(sandboxKey)) {
        throw new IllegalStateException("this container runs a task of the swarm, which is in the networks of its service: "
            + "use docker service update --network-add");
      }
      String link = networks.connect(endpoint);
      interfaceNames.joined(id, sandboxKey);
      setUp(task(endpoint.taskId()), sandboxKey).join();
      return link;
    });
  }

  void requestInterfaceName(ContainerEndpoint endpoint, String name) {
    interfaceNames.request(endpoint, name);
  }

  /** Gives the interface its requested name, if the Engine has moved it into the container. */
  CompletableFuture<Void> renameInterface(String id) {
    return serialExecutor.run(id, () -> {
      interfaceNames.apply(id);
      return null;
    });
  }

  /** The other subnets of the network, which the container reaches without a gateway. */
  List<Subnet> otherSubnets(String id) {
    return Optional.ofNullable(endpoints.get(id))
        .map(endpoint -> NetworkTraits.otherSubnets(endpoint.network(), endpoint.addresses())).orElse(List.of());
  }

  /** Completes when names and virtual IPs work in the container, if its namespace exists. */
  CompletableFuture<Void> setUp(Task task, String sandboxKey) {
    return task.getSpec().hasAttachment() ? shared.enter(task, sandboxKey) : namespaceOpener.begin(task, sandboxKey);
  }

  /** Removes the endpoint. An unknown endpoint is removed, too: an earlier process may have created it. */
  CompletableFuture<Void> remove(String id) {
    return serialExecutor.run(id, () -> {
      ContainerEndpoint endpoint = endpoints.remove(id);
      interfaceNames.forget(id);
      if (endpoint != null) {
        namespaceOpener.forget(endpoint.taskId());
        shared.leave(endpoint.taskId());
        checkAgain(endpoint.taskId());
      }
      networks.disconnect(id);
      return null;
    });
  }

  /** The ids of the endpoints that do not belong to the task of a service. */
  Set<String> manualIds() {
    return endpoints.values().stream().filter(this::isManual).map(ContainerEndpoint::id).collect(Collectors.toSet());
  }

  private boolean isManual(ContainerEndpoint endpoint) {
    Task task = tasks.get(endpoint.taskId());
    return task == null || task.getSpec().hasAttachment();
  }

  boolean has(String id) {
    return endpoints.containsKey(id);
  }

  /**
   * Sets up the namespaces of manually started containers. The managers create one task for each of their networks, but a
   * namespace belongs to one task: the first one, to which the networks of the others are added.
   */
  private static final class SharedNamespaces {

    private final TaskNetworks networks;
    private final Executor threads;
    private final KeyedSerialExecutor serialExecutor;
    /** The tasks of each container by id, in the order they were added; the key is the namespace. */
    private final Map<String, Map<String, Task>> tasks = new HashMap<>();

    SharedNamespaces(TaskNetworks networks, Executor threads) {
      this.networks = networks;
      this.threads = threads;
      this.serialExecutor = new KeyedSerialExecutor(threads);
    }

    /** Adds a network to a container. Completes when it is set up, or at once if the namespace does not exist yet. */
    CompletableFuture<Void> enter(Task task, String sandboxKey) {
      synchronized (tasks) {
        tasks.computeIfAbsent(sandboxKey, key -> new LinkedHashMap<>()).put(task.getId(), task);
      }
      List<Path> paths = EngineNamespaces.candidatePaths(sandboxKey);
      if (EngineNamespaces.find(paths).isPresent()) {
        return serialExecutor.run(sandboxKey, () -> setUp(sandboxKey, paths));
      }
      threads.execute(() -> EngineNamespaces.await(paths, () -> combined(sandboxKey).isPresent())
          .ifPresent(there -> setUpAgain(sandboxKey, paths)));
      return CompletableFuture.completedFuture(null);
    }

    /** Removes the network of a task from its container. Does nothing for an unknown task. */
    void leave(String taskId) {
      synchronized (tasks) {
        tasks.entrySet().stream().filter(container -> container.getValue().containsKey(taskId)).map(Map.Entry::getKey)
            .findFirst().ifPresent(sandboxKey -> leave(sandboxKey, taskId));
      }
    }

    private void leave(String sandboxKey, String taskId) {
      Map<String, Task> served = tasks.get(sandboxKey);
      String first = served.keySet().iterator().next();
      served.remove(taskId);
      runInOrder(sandboxKey, () -> {
        networks.release(first);
        return null;
      });
      if (served.isEmpty()) {
        tasks.remove(sandboxKey);
      } else {
        setUpAgain(sandboxKey, EngineNamespaces.candidatePaths(sandboxKey));
      }
    }

    private void setUpAgain(String sandboxKey, List<Path> paths) {
      runInOrder(sandboxKey, () -> setUp(sandboxKey, paths));
    }

    /** Runs work whose result nobody waits for. */
    private void runInOrder(String sandboxKey, Supplier<Void> work) {
      serialExecutor.run(sandboxKey, work).exceptionally(failure -> {
        log.warn("cannot set up all networks of a manually started container: {}", failure.getMessage());
        return null;
      });
    }

    private Void setUp(String sandboxKey, List<Path> paths) {
      Optional<Path> namespace = EngineNamespaces.find(paths);
      Optional<Task> whole = combined(sandboxKey);
      if (namespace.isPresent() && whole.isPresent()) {
        networks.open(whole.get(), new ContainerNetwork(namespace.get(), "", List.of()));
      }
      return null;
    }

    private Optional<Task> combined(String sandboxKey) {
      synchronized (tasks) {
        Collection<Task> all = tasks.getOrDefault(sandboxKey, Map.of()).values();
        return all.stream().findFirst().map(first -> first.toBuilder().clearNetworks()
            .addAllNetworks(all.stream().flatMap(task -> task.getNetworksList().stream()).toList()).build());
      }
    }
  }
}
