package io.swarmd.agent.docker.plugin;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.docker.request.TaskLabels;
import io.swarmd.agent.network.Attachments;
import io.swarmd.agent.network.BridgePolicy;
import io.swarmd.agent.network.ContainerNetwork;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.Task;
import io.swarmd.model.network.EngineCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Docker network plugin that connects containers of this node's Engine to cluster networks. The Engine finds it by its socket
 * and calls it whenever a container in such a network starts or ends.
 */
public final class NetworkPlugin implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(NetworkPlugin.class);

  /** The default directory in which Engines look for plugins. */
  public static final Path DIRECTORY = Path.of("/run/docker/plugins");

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(3);
  /** The Engine's key prefix for an endpoint without a container. */
  private static final String NO_CONTAINER = "ep-";

  private final TaskNetworks networks;
  private final PluginSocket socket;
  private final Endpoints endpoints;
  private final NamespaceOpener namespaceOpener;
  private final ManualContainers manualContainers;
  private final FailedContainers failedContainers;
  private final TaskContainers containers = new TaskContainers();
  private final Executor threads = Executors.newVirtualThreadPerTaskExecutor();
  private final StartupBudget budget =
      new StartupBudget(CompletableFuture.delayedExecutor(STARTUP_TIMEOUT.toSeconds(), TimeUnit.SECONDS, threads));
  private final Engine engine;
  private volatile boolean startingContainers = true;

  private NetworkPlugin(Path directory, TaskNetworks networks, Engine engine) throws IOException {
    this.networks = networks;
    this.engine = engine;
    this.namespaceOpener = new NamespaceOpener(networks, threads);
    this.endpoints = new Endpoints(networks, namespaceOpener, containers, threads);
    this.manualContainers = new ManualContainers(endpoints, budget);
    this.failedContainers = new FailedContainers();
    NetworkDriver driver = new NetworkDriver(endpoints, manualContainers, threads, CALL_TIMEOUT);
    this.socket = PluginSocket.open(PluginSocket.in(directory), driver::handle);
  }

  /**
   * Opens the plugin's socket. Must be called before the first call to the Engine.
   *
   * @param directory the directory in which the Engine looks for plugins; each Engine needs its own
   * @throws IllegalStateException if the socket cannot be opened, with the reason
   */
  public static NetworkPlugin open(Path directory, TaskNetworks networks, Engine engine) {
    try {
      return new NetworkPlugin(directory, networks, engine);
    } catch (IOException failure) {
      throw new IllegalStateException("cannot start the network plugin for the Engine: " + failure.getMessage(), failure);
    }
  }

  /** Adds a task whose container may start from now on. */
  public void add(Task task) {
    endpoints.add(task);
  }

  /** Releases the ports that the Engine is to publish for a task's container; blocks. */
  public void freePorts(Task task) {
    networks.freePorts(task);
  }

  /** @param left receives the id of the task whenever its container has left a network */
  public void listen(Consumer<String> left) {
    endpoints.listen(left);
  }

  /** Allows manually started containers in cluster networks from now on. */
  public void setAttachments(Attachments managers) {
    manualContainers.setAttachments(managers);
  }

  /** Receives a task that holds the address of a manually started container. */
  public void assigned(Task task) {
    endpoints.add(task);
    manualContainers.assigned(task);
  }

  /**
   * Releases the address of such a task unless a container uses it or is about to; blocks.
   *
   * @param isNew whether the task arrived while this process was running
   */
  public void releaseUnused(Task task, boolean isNew) {
    manualContainers.releaseUnused(task, isNew, endpointId -> adopt(task, endpointId));
  }

  /** Adopts a container that an earlier process attached, if it still runs. */
  private boolean adopt(Task task, String endpointId) {
    for (Network listed : new NetworkCopies(engine).list()) {
      for (var place : endpointsIn(listed).entrySet()) {
        if (endpointId.equals(place.getValue().getEndpointId()) && !place.getKey().startsWith(NO_CONTAINER)) {
          endpoints.create(endpointId, task.getId(), listed.getOptions().get(EngineCopy.NETWORK));
          endpoints.setUp(task, engine.ask(client -> client.inspectContainerCmd(place.getKey()).exec())
              .getNetworkSettings().getSandboxKey()).join();
          return true;
        }
      }
    }
    return false;
  }

  /** Called whenever the Engine begins to serve its API. Reads its networks, and starts the containers that it could not. */
  public void onEngineAvailable() {
    Set<String> earlier = endpoints.manualIds();
    budget.setEngineServes(true);
    threads.execute(() -> {
      try {
        List<Network> copies = new NetworkCopies(engine).list();
        copies.forEach(copy -> manualContainers.addNetwork(
            copy.getId(), new ClusterNetwork(copy.getOptions().get(EngineCopy.NETWORK), copy.getName())));
        removeVanished(earlier, copies);
        failedContainers.start();
      } catch (RuntimeException away) {
        startingContainers = false;
        log.debug("networks and containers are read again once the Engine is back", away);
      }
    });
  }

  /** True until each container that the Engine could not start has been tried once. */
  public boolean isStartingContainers() {
    return startingContainers;
  }

  /** An Engine that was killed drops its endpoints without a call, which would leave their addresses taken. */
  private void removeVanished(Set<String> endpointIds, List<Network> copies) {
    if (!endpointIds.isEmpty()) {
      Set<String> existing = copies.stream().flatMap(copy -> endpointsIn(copy).values().stream())
          .map(Network.ContainerNetworkConfig::getEndpointId).collect(Collectors.toSet());
      endpointIds.stream().filter(id -> !existing.contains(id)).forEach(endpoints::removeInBackground);
    }
  }

  /** By container id. The list of networks does not have them. */
  private Map<String, Network.ContainerNetworkConfig> endpointsIn(Network listed) {
    return GatewayBridge.find(engine, listed.getId()).map(Network::getContainers).orElse(Map.of());
  }

  /** Called when the Engine has stopped serving its API. */
  public void onEngineUnavailable() {
    budget.setEngineServes(false);
  }

  /** Forgets a task whose container was removed. */
  public void forget(String taskId) {
    endpoints.forget(taskId);
  }

  /** Sets up the networks of a running container, once for each start. Containers started by hand count too. Blocks. */
  public void running(Engine engine, Task task, InspectContainerResponse container) {
    namespaceOpener.complete(task, () -> {
      containers.register(container.getId(), container.getNetworkSettings().getSandboxKey(), task.getId());
      return GatewayBridge.of(engine, container);
    });
  }

  /**
   * Called when a container has joined or left a network. If it belongs to a task, the next call of {@link #running} sets up its
   * networks again.
   */
  public Optional<String> onNetworksChanged(String containerId) {
    Optional<String> task = containers.task(containerId);
    task.ifPresent(namespaceOpener::reopen);
    return task;
  }

  /** Closes the socket. Containers keep running, but none can start. */
  @Override
  public void close() {
    socket.close();
  }

  /**
   * Starts containers in cluster networks that have a restart policy but that the Engine could not start when it started itself,
   * because this plugin was not ready. The Engine tries only once.
   */
  private final class FailedContainers {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    private static final int MAX_PARALLEL_STARTS = 8;
    /** The managers may be unreachable for a while. Retries stop after a few minutes. */
    private static final int ATTEMPTS = 60;

    /** Starts the containers; blocks until all are running or out of attempts. */
    synchronized void start() {
      for (int attempt = 1; attempt <= ATTEMPTS && !startAll(attempt == ATTEMPTS); attempt++) {
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      }
    }

    /** Returns whether all of them were started. */
    private boolean startAll(boolean last) {
      List<Boolean> started =
          find().stream().gather(Gatherers.mapConcurrent(MAX_PARALLEL_STARTS, container -> startOne(container, last))).toList();
      startingContainers = false;
      return !started.contains(false);
    }

    private boolean startOne(String container, boolean last) {
      try {
        engine.ask(client -> client.startContainerCmd(container).exec());
        log.info("started container {}, which the Engine could not start itself", container);
        return true;
      } catch (RuntimeException rejection) {
        if (last) {
          log.warn("cannot restart container {} as its restart policy requires: {}", container, rejection.getMessage());
        }
        return false;
      }
    }

    private List<String> find() {
      NetworkCopies copies = new NetworkCopies(engine);
      return copies.list().stream().flatMap(copy -> copies.containersIn(copy).stream())
          .filter(container -> "exited".equals(container.getState()) && !container.getLabels().containsKey(TaskLabels.TASK_ID))
          .map(Container::getId).distinct()
          .filter(id -> hasFailed(engine.ask(client -> client.inspectContainerCmd(id).exec()))).toList();
    }

    /** Whether the start of a container failed. A container whose program has ended has an exit code but no error. */
    private static boolean hasFailed(InspectContainerResponse container) {
      String policy = container.getHostConfig().getRestartPolicy().getName();
      String error = container.getState().getError();
      return error != null && !error.isEmpty() && !policy.isEmpty() && !policy.equals("no");
    }
  }

  /**
   * Finds the bridge that connects a container to the outside: the one of its own networks that gives it a gateway, else the one
   * that Engines add to networks without a gateway.
   */
  private static final class GatewayBridge {

    private static final String DEFAULT_GATEWAY_BRIDGE = "docker_gwbridge";
    private static final String LINK = "com.docker.network.bridge.name";
    /** An Engine names a network's bridge after the first characters of the network's id, unless a name was set. */
    private static final int ID_LENGTH = 12;

    private GatewayBridge() {}

    /** @throws IllegalStateException if the namespace of the running container cannot be found */
    static ContainerNetwork of(Engine engine, InspectContainerResponse container) {
      Path namespace = EngineNamespaces.of(container);
      for (var own : container.getNetworkSettings().getNetworks().values()) {
        if (own.getGateway() != null && !own.getGateway().isEmpty()) {
          Optional<Network> bridge = find(engine, own.getNetworkID()).filter(network -> "bridge".equals(network.getDriver()));
          if (bridge.isPresent()) {
            return new ContainerNetwork(
                namespace, link(bridge.get()), nonEmpty(own.getIpAddress(), own.getGlobalIPv6Address()), policy(bridge.get()));
          }
        }
      }
      return find(engine, DEFAULT_GATEWAY_BRIDGE)
          .flatMap(bridge -> Optional.ofNullable(bridge.getContainers().get(container.getId()))
          .map(place -> new ContainerNetwork(
              namespace, link(bridge), nonEmpty(place.getIpv4Address(), place.getIpv6Address()), policy(bridge))))
          .orElseGet(() -> new ContainerNetwork(namespace, "", List.of()));
    }

    private static Optional<Network> find(Engine engine, String network) {
      return EngineRefusal.ifFound(() -> engine.read(client -> client.inspectNetworkCmd().withNetworkId(network).exec()));
    }

    private static BridgePolicy policy(Network bridge) {
      return Boolean.TRUE.equals(bridge.getInternal()) ? BridgePolicy.CUSTOM : BridgeOptions.policy(
          Objects.requireNonNullElse(bridge.getOptions(), Map.of()), DEFAULT_GATEWAY_BRIDGE.equals(bridge.getName()));
    }

    private static String link(Network bridge) {
      Map<String, String> options = bridge.getOptions();
      return options != null && options.containsKey(LINK) ? options.get(LINK)
          : "br-" + bridge.getId().substring(0, ID_LENGTH);
    }

    /** The addresses that are set, without prefix length. */
    private static List<String> nonEmpty(String... addresses) {
      return Stream.of(addresses).filter(address -> address != null && !address.isEmpty())
          .map(address -> address.split("/", 2)[0]).toList();
    }
  }
}
