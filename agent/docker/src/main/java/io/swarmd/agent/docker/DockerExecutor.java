package io.swarmd.agent.docker;

import com.github.dockerjava.api.model.Container;
import io.swarmd.agent.NodeFeatures;
import io.swarmd.agent.data.ManagersVolumes;
import io.swarmd.agent.data.OfferedVolumes;
import io.swarmd.agent.data.RemoteVolumes;
import io.swarmd.agent.docker.data.KeptVolumes;
import io.swarmd.agent.docker.data.LocalVolumeCalls;
import io.swarmd.agent.docker.data.MountedDisks;
import io.swarmd.agent.docker.data.VolumeMoves;
import io.swarmd.agent.docker.data.VolumeSteps;
import io.swarmd.agent.docker.engine.ContainerEvents;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineEvents;
import io.swarmd.agent.docker.engine.EngineInfo;
import io.swarmd.agent.docker.engine.RecentAnswers;
import io.swarmd.agent.docker.image.ImageExchange;
import io.swarmd.agent.docker.plugin.EngineNames;
import io.swarmd.agent.docker.plugin.NetworkPlugin;
import io.swarmd.agent.docker.pluginservice.PluginTasks;
import io.swarmd.agent.docker.request.NetworkRequest;
import io.swarmd.agent.docker.request.TaskContainer;
import io.swarmd.agent.docker.request.TaskLabels;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.image.ClusterImages;
import io.swarmd.agent.image.ManagersImages;
import io.swarmd.agent.image.OfferedImages;
import io.swarmd.agent.network.Attachments;
import io.swarmd.agent.network.TaskNetworks;
import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.OpenConnection.ToCase;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.expansion.TaskTemplates;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks as containers of a Docker Engine that is not in swarm mode itself. Containers survive the agent; the next agent of
 * the same node adopts them, identified by their labels. While the Engine cannot be reached, tasks keep their states and calls
 * are repeated.
 */
public final class DockerExecutor implements TaskExecutor {

  private static final Logger log = LoggerFactory.getLogger(DockerExecutor.class);

  private final Executor threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Set<String> known = ConcurrentHashMap.newKeySet();
  private final Map<String, String> nodeLabel;
  private final Engine engine;
  private final EngineInfo engineInfo;
  private final DockerExecutorContext context;
  private final Optional<EngineEvents> networkEvents;
  private final boolean isPodman;
  private final PluginTasks pluginTasks;
  private volatile Optional<EngineEvents> pluginEvents = Optional.empty();
  /** The node as described by its Engine, later as known to the managers; used to fill in templates. */
  private volatile NodeDescription description = NodeDescription.getDefaultInstance();
  /** Name servers for containers whose task does not set any. Read again whenever the node is described. */
  private volatile DNSConfig names = DNSConfig.getDefaultInstance();
  private volatile boolean tasksKnown;
  private volatile Attachments attachments;

  /**
   * @param plugin connects containers to cluster networks
   * @param prepared does so for Podman
   */
  private DockerExecutor(Engine engine, String nodeId, Optional<NetworkPlugin> plugin, Optional<TaskNetworks> prepared,
      Optional<DockerSocket> socket, Optional<Path> files) {
    this.engine = engine;
    this.engineInfo = new EngineInfo(engine, threads);
    this.isPodman = EngineInfo.isPodman(engine);
    this.nodeLabel = Map.of(TaskLabels.NODE_ID, nodeId);
    ContainerEvents events = new ContainerEvents(
        engine, TaskLabels.NODE_ID + "=" + nodeId, TaskLabels.TASK_ID, threads, this::engineIsBack);
    Optional<TaskFiles> taskFiles = TaskFiles.ofNode(nodeId);
    this.context = new DockerExecutorContext(
        engine, events, threads, new LocalNetworks(engine), taskFiles, plugin,
        prepared.flatMap(networks -> taskFiles.map(kept -> new PreparedNetworks(networks, kept))),
        isPodman, socket,
        files.filter(folder -> engine.isOnThisMachine()).flatMap(this::openImages), new RecentAnswers<>(),
        new VolumeMoves(engine),
        new ContainerDefaults(engine, nodeId, () -> description.getResources().getMemoryBytes()),
        new RuntimeCheck(engine, nodeId, threads),
        files.filter(_ -> engine.isOnThisMachine()).map(images -> new MountedDisks(images.resolveSibling("disks"))), known);
    plugin.ifPresent(serving -> serving.listen(events::wakeUp));
    plugin.ifPresent(serving -> events.onLost(serving::onEngineUnavailable));
    networkEvents = plugin.map(serving -> EngineEvents.ofNetworks(
        engine, threads, container -> serving.onNetworksChanged(container).ifPresent(events::wakeUp)));
    pluginTasks = new PluginTasks(engine, events, threads);
    events.setLiveRestore(engineInfo::hasLiveRestore);
    events.listen();
  }

  /** Without room for parts of images, they all come from registries. */
  private Optional<ImageExchange> openImages(Path directory) {
    try {
      return Optional.of(new ImageExchange(engine, directory));
    } catch (IOException failure) {
      log.warn("images come from registries only, as {} cannot be used: {}", directory, failure.toString());
      return Optional.empty();
    }
  }

  /**
   * Opens an executor whose containers cannot be in cluster networks.
   *
   * @param address {@code unix:///path} or {@code tcp://host:port}
   * @param nodeId of the node whose tasks these are
   * @throws IllegalStateException if there is no Engine, with the reason; an Engine that is still starting is waited for
   */
  public static DockerExecutor open(String address, String nodeId) {
    return open(new Engine(address), nodeId, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
  }

  /**
   * Opens an executor for a node.
   *
   * @param networks provides the cluster networks, in the network namespace of the Engine; the caller closes it. Empty if the
   *     Engine's containers cannot be in cluster networks
   * @param socket replaces Docker's socket in containers that mount it
   * @param images a directory for parts of images, with as much room as images need; empty if they all come from registries
   * @throws IllegalStateException if there is no Engine or the network plugin cannot be opened, with the reason
   */
  public static DockerExecutor open(String address, String nodeId, Optional<TaskNetworks> networks,
      Optional<DockerSocket> socket, Optional<Path> images) {
    return networks.isEmpty() ? open(new Engine(address), nodeId, Optional.empty(), Optional.empty(), socket, images)
        : open(address, nodeId, networks.get(), NetworkPlugin.DIRECTORY, socket, images);
  }

  /** @param plugins the directory in which this Engine looks for its plugins, if it is not the default */
  public static DockerExecutor open(String address, String nodeId, TaskNetworks networks, Path plugins) {
    return open(address, nodeId, networks, plugins, Optional.empty(), Optional.empty());
  }

  private static DockerExecutor open(String address, String nodeId, TaskNetworks networks, Path plugins,
      Optional<DockerSocket> socket, Optional<Path> images) {
    Engine engine = new Engine(address);
    if (EngineInfo.isPodman(engine)) {
      return open(engine, nodeId, Optional.empty(), Optional.of(networks), socket, images);
    }
    // Opened first, because a starting Engine calls its plugins before it answers any client.
    NetworkPlugin plugin = NetworkPlugin.open(plugins, networks, engine);
    try {
      return open(engine, nodeId, Optional.of(plugin), Optional.empty(), socket, images);
    } catch (RuntimeException failure) {
      plugin.close();
      throw failure;
    }
  }

  private static DockerExecutor open(Engine engine, String nodeId, Optional<NetworkPlugin> plugin,
      Optional<TaskNetworks> prepared, Optional<DockerSocket> socket, Optional<Path> images) {
    EngineInfo.requirePresence(engine);
    return new DockerExecutor(engine, nodeId, plugin, prepared, socket, images);
  }

  /**
   * @throws IllegalStateException if no Engine listens at the address, with the reason; an Engine that is still starting counts
   */
  public static void requireAnswer(String address) {
    try (Engine engine = new Engine(address)) {
      EngineInfo.requirePresence(engine);
    }
  }

  /** Waits for an Engine that is still starting. Fails if an Engine that has answered before does not answer in time. */
  @Override
  public CompletableFuture<NodeDescription> describe() {
    return engineInfo.query().thenApply(this::withCopying).thenApply(described -> {
      names = context.plugin().isPresent() ? EngineNames.of(engine.address()) : names;
      if (description.equals(NodeDescription.getDefaultInstance())) {
        description = described;
      }
      return context.runtime().addTo(described);
    });
  }

  private NodeDescription withCopying(NodeDescription described) {
    NodeDescription.Builder node = described.toBuilder();
    node.getEngineBuilder().removeLabels(Sticky.COPIES_LABEL);
    volumes().ifPresent(offered -> node.getEngineBuilder().putLabels(Sticky.COPIES_LABEL, "true"));
    node.getEngineBuilder().removeLabels(VolumeBackup.RESTIC_LABEL);
    if (Restic.isInstalled()) {
      node.getEngineBuilder().putLabels(VolumeBackup.RESTIC_LABEL, "true");
    }
    return node.build();
  }

  @Override
  public void configure(Node node) {
    if (node.hasDescription()) {
      description = node.getDescription();
    }
  }

  /**
   * Registers images, volumes and attachments with the node. To be called before any task runs.
   *
   * @param networks may pass images directly between nodes
   */
  public DockerExecutor register(NodeFeatures features, TaskNetworks networks) {
    features.measureEngineDisks(engineInfo::dataDirectories);
    features.withAttachments(this::setAttachments);
    context.plugin().ifPresent(plugin -> features.reportStartingContainers(plugin::isStartingContainers));
    if (!isPodman) {
      pluginEvents = Optional.of(EngineEvents.ofPlugins(engine, threads, () -> {
        pluginTasks.onPluginChanged();
        features.describeAgain();
      }));
    }
    setImages(networks.images(new ManagersImages(features.managers())));
    setVolumes(new ManagersVolumes(features.managers()));
    images().map(networks::images).ifPresent(
        images -> features.handle(ToCase.IMAGE, (request, answer) -> images.handle(request.getImage(), answer)));
    volumes().ifPresent(
        volumes -> features.handle(ToCase.VOLUME, (request, answer) -> volumes.send(request.getVolume(), answer)));
    features.keepVolumes(new KeptVolumes(context.moves()));
    features.handle(ToCase.LOCAL_VOLUMES, (request, answer) -> localVolumes().handle(request.getLocalVolumes()).writeTo(answer));
    VolumeSteps steps = new VolumeSteps(engine, context.moves(), context.disks(), features.managers(), context.images(),
        nodeLabel.get(TaskLabels.NODE_ID));
    steps.removeLeftovers();
    features.handle(ToCase.VOLUME_STEP, (request, answer) -> steps.handle(request.getVolumeStep()).writeTo(answer));
    return this;
  }

  void setImages(ClusterImages images) {
    context.images().ifPresent(exchange -> exchange.setCluster(images));
  }

  Optional<OfferedImages> images() {
    return context.images().map(ImageExchange::offered);
  }

  /**
   * Lets volumes move to and from this node, if the Engine is on this machine. To be called before any task runs.
   *
   * @param records a lasting directory for the node's records of copies
   */
  public DockerExecutor movingVolumes(Path records) {
    context.moves().open(records, context.disks());
    return this;
  }

  void setVolumes(RemoteVolumes volumes) {
    context.moves().setRemoteVolumes(volumes);
  }

  LocalVolumeCalls localVolumes() {
    return new LocalVolumeCalls(engine, context.moves());
  }

  Optional<OfferedVolumes> volumes() {
    return context.moves().offered();
  }

  /** Whether this executor serves the Engine's network plugin. */
  public boolean hasNetworkPlugin() {
    return context.plugin().isPresent();
  }

  void setAttachments(Attachments attachments) {
    this.attachments = attachments;
    context.plugin().ifPresent(plugin -> plugin.setAttachments(attachments));
  }

  @Override
  public TaskController controller(Task task, TaskDependencies dependencies) {
    if (task.getSpec().hasAttachment() && context.plugin().isPresent()) {
      return new AttachmentController(task, context, context.plugin().get());
    }
    if (task.getSpec().hasAttachment() && context.prepared().isPresent()) {
      known.add(task.getId());
      return new PreparedAttachment(task, context.prepared().get(), context, () -> Optional.ofNullable(attachments));
    }
    if (PluginRuntime.isUsedBy(task.getSpec())) {
      if (isPodman) {
        throw new IllegalArgumentException("Podman has no managed plugins: constrain the service to nodes with Docker Engine");
      }
      known.add(task.getId());
      return pluginTasks.controller(task);
    }
    Task expanded = EngineNames.withDefaultDns(TaskTemplates.expand(task, description), names);
    TaskContainer wanted = context.networked(TaskContainer.of(
        context.socket().map(socket -> socket.mountedBy(expanded)).orElse(expanded), context.plugin().isPresent()));
    if (!wanted.files().isEmpty()) {
      requireFiles();
    }
    known.add(task.getId());
    context.plugin().ifPresent(plugin -> plugin.add(wanted.task()));
    return new DockerController(wanted, engineInfo.devices(),
        new PayloadTemplates(wanted.task(), description, dependencies::secret, dependencies::config),
        dependencies::volume, context);
  }

  private void requireFiles() {
    if (!engine.isOnThisMachine()) {
      throw new IllegalArgumentException("secrets and configs require a local Engine, but this node's Engine is at "
          + engine.address() + ": use nodes with a local Engine");
    }
    if (context.files().isEmpty()) {
      throw new IllegalArgumentException(
          "secrets and configs require an in-memory file system, but neither /run nor /dev/shm is a writable tmpfs on this node");
    }
  }

  @Override
  public void sweep(Set<String> knownTaskIds) {
    known.addAll(knownTaskIds);
    tasksKnown = true;
    threads.execute(this::sweep);
  }

  @Override
  public void close() {
    engineInfo.close();
    context.events().close();
    networkEvents.ifPresent(EngineEvents::close);
    pluginEvents.ifPresent(EngineEvents::close);
    context.plugin().ifPresent(NetworkPlugin::close);
    context.images().ifPresent(ImageExchange::close);
    context.moves().close();
    engine.close();
  }

  private void engineIsBack() {
    context.defaults().forgetEngine();
    threads.execute(this::sweep);
    context.plugin().ifPresent(NetworkPlugin::onEngineAvailable);
  }

  /**
   * Removes the containers and files of unknown tasks, now and each time the Engine returns, because a removal may have failed
   * while it was away. A task must become known before its container is created.
   */
  private void sweep() {
    if (!tasksKnown) {
      return;
    }
    try {
      for (Container container : engine.ask(
          client -> client.listContainersCmd().withShowAll(true).withLabelFilter(nodeLabel).exec())) {
        String taskId = container.getLabels().getOrDefault(TaskLabels.TASK_ID, "");
        if (!known.contains(taskId)) {
          log.info("removing container {} of unknown task {}", container.getId(), taskId);
          context.remove(container.getId());
        }
      }
      context.files().ifPresent(files -> files.sweep(known::contains));
      context.images().ifPresent(ImageExchange::removeLeftovers);
      context.moves().removeLeftovers();
      if (context.plugin().isPresent()) {
        context.networks().sweep();
      }
      pluginTasks.sweep(known);
    } catch (RuntimeException failure) {
      log.warn("cannot clean up containers or networks of unknown tasks: {}", failure.getMessage());
    }
  }

  /**
   * Controls a task that holds an address for a manually started container. The task runs nothing, and ends when the managers
   * take the address back.
   */
  private static final class AttachmentController implements TaskController {

    private final Task task;
    private final DockerExecutorContext context;
    private final NetworkPlugin plugin;
    private final List<NetworkRequest> networks;
    /** Whether this process prepared the task, and not an earlier one. */
    private volatile boolean isNew;

    AttachmentController(Task task, DockerExecutorContext context, NetworkPlugin plugin) {
      this.task = task;
      this.context = context;
      this.plugin = plugin;
      this.networks = NetworkRequest.of(task, true);
      context.networks().use(task.getId(), networks);
      plugin.assigned(task);
    }

    @Override
    public CompletableFuture<Void> prepare() {
      isNew = true;
      return CompletableFuture.runAsync(() -> context.networks().make(networks), context.threads());
    }

    @Override
    public CompletableFuture<Void> start() {
      return CompletableFuture.completedFuture(null);
    }

    /** Checks repeatedly whether the container still exists. */
    @Override
    public CompletableFuture<Void> awaitEnd() {
      return context.events().until(task.getId(), () -> {
        plugin.releaseUnused(task, isNew);
        isNew = true;
        return false;
      });
    }

    @Override
    public CompletableFuture<Void> shutdown() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> remove() {
      return CompletableFuture.runAsync(() -> {
        plugin.forget(task.getId());
        context.networks().release(task.getId(), networks);
      }, context.threads());
    }
  }
}
