package io.swarmd.agent;

import io.swarmd.agent.connection.CallHandler;
import io.swarmd.agent.dispatch.DispatcherConnections;
import io.swarmd.agent.dispatch.ManagerRpc;
import io.swarmd.agent.lease.Watchdog;
import io.swarmd.agent.network.Attachments;
import io.swarmd.agent.network.NetworkListener;
import io.swarmd.agent.usage.HostMeter;
import io.swarmd.agent.usage.KernelFiles;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.OpenConnection.ToCase;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connects the features of a node with its {@link Agent}. A feature may register before the agent exists, or long after it has
 * started, as when a Docker Engine is found late. Thread-safe.
 */
public final class NodeFeatures {

  private final DispatcherConnections managers;
  private final Map<ToCase, CallHandler> handlers = new ConcurrentHashMap<>(Map.of(
      ToCase.IMAGE, (_, _) -> {
        throw new IllegalStateException("this node has no images");
      },
      ToCase.VOLUME, (_, _) -> {
        throw new IllegalStateException("it has no Engine of its own now");
      }));
  private final CompletableFuture<Attachments> attachments = new CompletableFuture<>();
  private volatile Optional<NetworkListener> networks = Optional.empty();
  private volatile Optional<Path> savedLogs = Optional.empty();
  private volatile Optional<Path> measuredState = Optional.empty();
  private volatile Supplier<List<Path>> engineData = List::of;
  private volatile Supplier<List<NetworkChange>> proxyItems = List::of;
  private volatile Watchdog watchdog = Watchdog.NONE;
  private volatile Supplier<Map<String, String>> labels = Map::of;
  private volatile Supplier<List<String>> outdatedPrograms = List::of;
  private volatile Predicate<String> keptVolumes = _ -> false;
  private volatile BooleanSupplier startingContainers = () -> false;
  private volatile Runnable describeAgain = () -> {};

  public NodeFeatures(DispatcherConnections managers) {
    this.managers = managers;
  }

  /** For a feature's own calls to the managers. */
  public ManagerRpc managers() {
    return new ManagerRpc(managers);
  }

  /** Sets the handler for one kind of call from the managers. */
  public void handle(ToCase kind, CallHandler handler) {
    handlers.put(kind, handler);
  }

  /** Sets the listener for network updates. It must be set before the node is first described, or it misses the full state. */
  public void onNetworks(NetworkListener listener) {
    networks = Optional.of(listener);
  }

  /** Sets the source of {@link #localProxyItems}. */
  public void readProxyItemsFrom(Supplier<List<NetworkChange>> localManager) {
    proxyItems = localManager;
  }

  /** The routes and keys in the store of this node's manager, for a start without a quorum. Empty on a worker. */
  public List<NetworkChange> localProxyItems() {
    return proxyItems.get();
  }

  /** Has the agent keep the logs of removed tasks in a directory. Call this before the agent is created. */
  public void saveLogsIn(Path directory) {
    savedLogs = Optional.of(directory);
  }

  /** For tasks that outlive the agent's process. Call this before the agent is created. */
  public void useWatchdog(Watchdog forTasks) {
    watchdog = forTasks;
  }

  Watchdog watchdog() {
    return watchdog;
  }

  /** Has the agent report the usage of the whole machine. Call this before the agent is created. */
  public void measureHost(Path stateDirectory) {
    measuredState = Optional.of(stateDirectory);
  }

  /** Includes the disks of images and volumes in the machine's usage. */
  public void measureEngineDisks(Supplier<List<Path>> directories) {
    engineData = directories;
  }

  Optional<HostMeter> hostMeter() {
    return measuredState.map(state ->
        new HostMeter(KernelFiles.OF_MACHINE, () -> Stream.concat(Stream.of(state), engineData.get().stream()).toList()));
  }

  /** Adds engine labels to each description of the node. The executor's own labels take precedence. */
  public void reportLabels(Supplier<Map<String, String>> source) {
    Supplier<Map<String, String>> earlier = labels;
    labels = () -> {
      Map<String, String> all = new HashMap<>(earlier.get());
      all.putAll(source.get());
      return all;
    };
  }

  /** Adds the programs that run replaced files to each description of the node. */
  public void reportOutdatedPrograms(Supplier<List<String>> source) {
    outdatedPrograms = source;
  }

  /** Has the agent describe the node now. Before there is an agent, this is not needed. */
  public void describeAgain() {
    describeAgain.run();
  }

  void onDescribeAgain(Runnable action) {
    describeAgain = action;
  }

  /** Sets the source of {@link #isStartingContainers}. */
  public void reportStartingContainers(BooleanSupplier source) {
    startingContainers = source;
  }

  /** Whether standalone containers with a restart policy may still wait for their cluster networks. */
  public boolean isStartingContainers() {
    return startingContainers.getAsBoolean();
  }

  /** Sets the test for {@link #keepsVolume}. */
  public void keepVolumes(Predicate<String> byName) {
    keptVolumes = byName;
  }

  /** Whether a local volume holds data of the swarm, even if no container uses it. Blocks. */
  public boolean keepsVolume(String name) {
    return keptVolumes.test(name);
  }

  void addTo(NodeDescription.Builder node) {
    outdatedPrograms.get().forEach(name -> node.getOutdatedBuilder().addPrograms(name));
    labels.get().forEach((name, value) ->
        node.getEngineBuilder().putLabels(name, node.getEngine().getLabelsOrDefault(name, value)));
  }

  Optional<Path> savedLogs() {
    return savedLogs;
  }

  /** Runs the action as soon as there is an agent, before any task runs. */
  public void withAttachments(Consumer<Attachments> action) {
    attachments.thenAccept(action);
  }

  public Optional<CallHandler> handler(ToCase kind) {
    return Optional.ofNullable(handlers.get(kind));
  }

  DispatcherConnections connections() {
    return managers;
  }

  Optional<NetworkListener> networks() {
    return networks;
  }

  void setAttachments(Attachments ofAgent) {
    attachments.complete(ofAgent);
  }
}
