package io.swarmd.csi;

import io.swarmd.api.NodeCSIInfo;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.csi.NodeGetInfoResponse;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.volume.DriverName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The CSI plugins found on this machine. Each has its own connection, so that one that hangs does not block the others. A
 * plugin's last known capabilities stay valid while it restarts.
 */
public final class NodeDrivers implements NodeStorage {

  private static final Logger log = LoggerFactory.getLogger(NodeDrivers.class);

  /** How long the first description of the node waits for plugins. */
  private static final Duration INITIAL_PROBE_TIMEOUT = Duration.ofSeconds(3);

  private final EventLoop loop;
  private final List<DriverSource> sources;
  /** Not virtual threads: a file system that hangs would block all of them. */
  private final ExecutorService files =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("storage-files").daemon().factory());
  private final Map<DriverSource, List<DriverEndpoint>> found = new HashMap<>();
  private final CompletableFuture<Void> initialProbes = new CompletableFuture<>();
  /** By their plain names. Replaced as a whole, so that any thread can read it. */
  private volatile Map<String, LocalDriver> drivers = Map.of();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  private NodeDrivers(EventLoop loop, List<DriverSource> sources) {
    this.loop = loop;
    this.sources = sources;
  }

  /** Starts to discover plugins. If two sources have the same name, the first source wins. */
  public static NodeDrivers find(Environment environment, List<DriverSource> sources) {
    NodeDrivers drivers = new NodeDrivers(environment.newLoop("storage"), List.copyOf(sources));
    drivers.loop.schedule(INITIAL_PROBE_TIMEOUT, () -> drivers.initialProbes.complete(null));
    drivers.sources.forEach(source ->
        source.watch(endpoints -> drivers.loop.execute(() -> drivers.onDiscovered(source, endpoints))));
    drivers.loop.execute(drivers::checkInitialProbes);
    return drivers;
  }

  @Override
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  private void notifyListeners() {
    listeners.forEach(Runnable::run);
  }

  private void onDiscovered(DriverSource source, List<DriverEndpoint> endpoints) {
    found.put(source, endpoints);
    Map<String, LocalDriver> now = new LinkedHashMap<>();
    sources.stream().flatMap(each -> found.getOrDefault(each, List.of()).stream()).forEach(endpoint ->
        now.computeIfAbsent(DriverName.plain(endpoint.name()), name -> Optional.ofNullable(drivers.get(name))
            .filter(known -> known.endpoint.equals(endpoint)).orElseGet(() -> new LocalDriver(endpoint))));
    List<LocalDriver> gone = new ArrayList<>(drivers.values());
    gone.removeAll(now.values());
    drivers = now;
    gone.forEach(LocalDriver::close);
    now.values().forEach(LocalDriver::probe);
    checkInitialProbes();
    if (!gone.isEmpty()) {
      notifyListeners();
    }
  }

  private void checkInitialProbes() {
    if (found.size() == sources.size() && drivers.values().stream().allMatch(driver -> driver.probed)) {
      initialProbes.complete(null);
    }
  }

  /** One plugin and its last known capabilities. Its state belongs to the loop. */
  private final class LocalDriver {

    private final DriverEndpoint endpoint;
    private final Driver client;
    private final VolumeMounts mounts;
    private volatile Optional<DriverCapabilities> capabilities = Optional.empty();
    private boolean probed;
    /** A plugin that restarts quickly may be back before any query has failed. */
    private boolean exited;
    private boolean closed;
    private int failures;
    private Timer retryTimer = () -> { };

    LocalDriver(DriverEndpoint endpoint) {
      this.endpoint = endpoint;
      this.client = Driver.at(endpoint.socket(), () -> loop.execute(() -> {
        exited = true;
        probe();
      }));
      this.mounts = new VolumeMounts(endpoint, client, files, ConcurrentHashMap.newKeySet());
    }

    /** Queries the plugin's capabilities until it responds. */
    void probe() {
      retryTimer.cancel();
      if (!closed) {
        client.capabilities().whenComplete((response, failure) -> loop.execute(() -> {
          if (closed) {
            return;
          }
          if (failure == null) {
            onCapabilities(response);
          } else {
            failed(failure);
          }
          probed = true;
          checkInitialProbes();
        }));
      }
    }

    private void onCapabilities(DriverCapabilities response) {
      if (exited || failures > 0 || !capabilities.equals(Optional.of(response))) {
        log.info("CSI plugin {} is ready", endpoint.name());
        if (capabilities.isPresent()) {
          mounts.confirmed().clear();
        }
        capabilities = Optional.of(response);
        notifyListeners();
      }
      exited = false;
      failures = 0;
    }

    private void failed(Throwable failure) {
      if (failures == 0) {
        log.info("CSI plugin {} is not ready: {}", endpoint.name(), DriverFailure.reason(failure));
      }
      failures++;
      retryTimer.cancel();
      retryTimer = loop.schedule(DriverFailure.backoff(failures), this::probe);
    }

    void close() {
      closed = true;
      retryTimer.cancel();
      client.close();
    }
  }

  @Override
  public CompletableFuture<Offer> offer() {
    return initialProbes.thenApply(done -> {
      List<NodeCSIInfo> volumes = new ArrayList<>();
      List<String> controllers = new ArrayList<>();
      for (LocalDriver driver : drivers.values()) {
        driver.capabilities.flatMap(DriverCapabilities::node)
            .ifPresent(node -> volumes.add(info(driver.endpoint.name(), node.info())));
        driver.capabilities.flatMap(DriverCapabilities::controller)
            .ifPresent(controller -> controllers.add(driver.endpoint.name()));
      }
      return new Offer(volumes, controllers);
    });
  }

  private static NodeCSIInfo info(String driver, NodeGetInfoResponse response) {
    NodeCSIInfo.Builder info = NodeCSIInfo.newBuilder().setPluginName(driver).setNodeId(response.getNodeId())
        .setMaxVolumesPerNode(response.getMaxVolumesPerNode());
    if (response.hasAccessibleTopology()) {
      info.setAccessibleTopology(CsiConversions.fromDriver(response.getAccessibleTopology()));
    }
    return info.build();
  }

  private <T> CompletableFuture<T> with(String name, Function<LocalDriver, CompletableFuture<T>> work) {
    return Optional.ofNullable(drivers.get(DriverName.plain(name))).map(work)
        .orElseGet(NodeStorage::missingDriver);
  }

  @Override
  public boolean has(String driver) {
    return drivers.containsKey(DriverName.plain(driver));
  }

  @Override
  public CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> secrets) {
    return with(volume.getDriver().getName(), driver -> driver.mounts.mount(volume, secrets));
  }

  @Override
  public CompletableFuture<Void> unmount(VolumeAssignment volume) {
    return with(volume.getDriver().getName(), driver -> driver.mounts.unmount(volume));
  }

  @Override
  public CompletableFuture<DriverAnswer> call(DriverCall call) {
    return with(call.getDriver(), driver -> ControllerCalls.execute(driver.client, call));
  }

  @Override
  public void close() {
    sources.forEach(DriverSource::close);
    loop.execute(() -> {
      drivers.values().forEach(LocalDriver::close);
      files.shutdown();
      loop.close();
    });
  }
}
