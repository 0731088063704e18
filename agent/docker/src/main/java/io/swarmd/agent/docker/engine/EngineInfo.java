package io.swarmd.agent.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.Info;
import io.swarmd.agent.docker.device.EngineDevices;
import io.swarmd.agent.exec.FreeSpace;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.api.NodeDescription;
import io.swarmd.model.node.DiskLabels;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads an Engine's description. After a reboot, an Engine may accept connections long before it responds, so only the first
 * request has no timeout.
 */
public final class EngineInfo implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(EngineInfo.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final String PODMAN_VERSION = "libpod-api-version";
  private static final String UNIX = "unix://";

  private final Engine engine;
  private final Executor threads;
  private final FreeSpace space = new FreeSpace();
  private final FreeSpace volumeSpace = new FreeSpace();
  private final EngineDevices devices = new EngineDevices();
  private final CompletableFuture<NodeDescription> first = new CompletableFuture<>();
  private final EngineDisks disks = new EngineDisks();
  private volatile List<Path> directories = List.of();
  private volatile boolean closed;
  private volatile CachedInfo cachedInfo;

  /**
   * How the Engine described itself.
   *
   * @param podman the version of Podman; empty for other Engines
   */
  private record CachedInfo(String podman, Info info) {}

  /** Starts waiting for the first response. */
  public EngineInfo(Engine engine, Executor threads) {
    this.engine = engine;
    this.threads = threads;
    threads.execute(this::awaitFirst);
    CompletableFuture.delayedExecutor(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS, threads).execute(() -> {
      if (isWaiting()) {
        log.warn("the Engine at {} does not respond yet: this node accepts no tasks until it does", engine.address());
      }
    });
  }

  /** @throws IllegalStateException if nothing or something else than an Engine listens at the address, with the reason */
  public static void requirePresence(Engine engine) {
    requirePresence(engine, PING_TIMEOUT);
  }

  static void requirePresence(Engine engine, Duration pingTimeout) {
    CompletableFuture<Void> pingResult = ping(engine);
    // A starting Engine accepts connections and responds later. Without a listener, the ping eventually fails.
    await(listens(engine.address()) ? pingResult.completeOnTimeout(null, pingTimeout.toMillis(), TimeUnit.MILLISECONDS)
        : pingResult);
  }

  /** Like {@link #requirePresence}, but a timeout is a failure. */
  public static void requirePing(Engine engine) {
    await(ping(engine).orTimeout(1, TimeUnit.MINUTES));
  }

  private static CompletableFuture<Void> ping(Engine engine) {
    return CompletableFuture.runAsync(
        () -> engine.ask(client -> client.pingCmd().exec()), work -> Thread.ofVirtual().name("ping").start(work));
  }

  private static void await(CompletableFuture<Void> pingResult) {
    try {
      pingResult.join();
    } catch (CompletionException failure) {
      throw new IllegalStateException(
          Objects.requireNonNullElse(failure.getCause().getMessage(), "the Engine does not respond"), failure.getCause());
    }
  }

  /** Only a Unix socket shows that at once; any other address may have a listener. */
  private static boolean listens(String address) {
    if (!address.startsWith("unix://")) {
      return true;
    }
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.configureBlocking(false);
      probe.connect(UnixDomainSocketAddress.of(address.substring("unix://".length())));
      return true;
    } catch (IOException nobody) {
      return false;
    }
  }

  /**
   * Whether this is Podman, which implements Docker's API but has no network plugins and leaves health checks to systemd. On
   * timeout, the socket path decides.
   */
  public static boolean isPodman(Engine engine) {
    return CompletableFuture.supplyAsync(
            () -> Optional.of(engine.ping().containsKey(PODMAN_VERSION)), work -> Thread.ofVirtual().name("ping").start(work))
        .completeOnTimeout(Optional.empty(), PING_TIMEOUT.toSeconds(), TimeUnit.SECONDS).exceptionally(away -> Optional.empty())
        .join()
        .orElseGet(() -> isPodmanSocket(engine.address()));
  }

  /** The package podman-docker links Docker's socket to Podman's. */
  private static boolean isPodmanSocket(String address) {
    try {
      return address.startsWith(UNIX) && Path.of(address.substring(UNIX.length())).toRealPath().toString().contains("podman");
    } catch (IOException missing) {
      return false;
    }
  }

  private boolean isWaiting() {
    return !closed && !first.isDone();
  }

  private void awaitFirst() {
    while (isWaiting()) {
      try {
        NodeDescription response = describe();
        log.info("tasks run as containers of the Engine {} at {}", response.getEngine().getEngineVersion(), engine.address());
        first.complete(response);
      } catch (TemporaryFailure away) {
        LockSupport.parkNanos(RETRY_DELAY.toNanos());
      } catch (RuntimeException refusal) {
        first.completeExceptionally(refusal);
      }
    }
  }

  /**
   * Podman's info call can take many seconds because it queries the package manager, so the result is cached while Podman is
   * unchanged.
   */
  private NodeDescription describe() {
    String podman = engine.ping().getOrDefault(PODMAN_VERSION, "");
    CachedInfo last = cachedInfo;
    if (podman.isEmpty() || last == null || !last.podman().equals(podman)) {
      last = new CachedInfo(podman, engine.ask(client -> client.infoCmd().exec()));
      cachedInfo = last;
    }
    // The client library has no fields for devices and containerd.
    JsonNode info = JSON.valueToTree(last.info().getRawValues());
    directories = engine.isOnThisMachine() ? disks.directories(info) : List.of();
    return devices.addTo(withDisks(EngineDescription.describe(engine, last.info())), info, podman, engine.isOnThisMachine());
  }

  private NodeDescription withDisks(NodeDescription described) {
    NodeDescription.Builder node = space.addTo(described, directories).toBuilder();
    directories.stream().skip(1).findFirst()
        .map(volumes -> volumeSpace.addTo(described, volumes).getEngine().getLabelsMap().get(DiskLabels.USED))
        .ifPresent(used -> node.getEngineBuilder().putLabels(DiskLabels.VOLUMES_USED, used));
    return node.build();
  }

  /** Whether containers outlive the Engine, as of the latest description. */
  public boolean hasLiveRestore() {
    CachedInfo last = cachedInfo;
    return last != null && Boolean.TRUE.equals(last.info().getRawValues().get("LiveRestoreEnabled"));
  }

  /** Where the Engine stores images and volumes; empty until it has responded, or if it is on another machine. */
  public List<Path> dataDirectories() {
    return directories;
  }

  /** The devices of the latest description. */
  public EngineDevices devices() {
    return devices;
  }

  /** Queries the current description. Fails if an Engine that responded before times out. */
  public CompletableFuture<NodeDescription> query() {
    if (!first.isDone()) {
      return first.copy();
    }
    return CompletableFuture.supplyAsync(this::describe, threads)
        .completeOnTimeout(null, RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS).thenApply(description -> {
          if (description == null) {
            throw new TemporaryFailure(
                "the Engine at " + engine.address() + " does not respond within " + RESPONSE_TIMEOUT.toSeconds() + " s");
          }
          return description;
        });
  }

  /** Stops waiting for the first response. */
  @Override
  public void close() {
    closed = true;
  }
}
