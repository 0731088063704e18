package io.swarmd.network.names.standby;

import io.swarmd.agent.system.Descriptors;
import io.swarmd.api.Task;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.network.kernel.linux.NamespaceVisit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.NetworkChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a standby process ready to take over the DNS sockets of tasks (docs/reference/data-plane.md, 5). Thread-safe. */
public final class Standby implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Standby.class);

  private static final Duration BATCH_DELAY = Duration.ofMillis(100);
  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration START_RETRY_DELAY = Duration.ofMinutes(1);

  /** A task whose queries the daemon answers. Its sockets must stay open until it is removed. */
  public record ServedTask(Task task, Path namespace, InetSocketAddress address, NetworkChannel udp, NetworkChannel tcp) {}

  private record Described(Handover.Entry entry, List<Integer> sockets) {}

  private final EventLoop loop;
  private final Duration timeout;
  private final Path names;
  private final Supplier<List<InetSocketAddress>> nodeServers;
  private final Predicate<String> isReady;
  private final Runnable awaitReading;
  private final Map<String, ServedTask> added = new HashMap<>();
  private final Map<String, Described> tasks = new TreeMap<>();
  private Optional<StandbyProcess> process = Optional.empty();
  private Optional<Handover> deposited = Optional.empty();
  private boolean scheduled;
  private boolean pinging;
  private boolean warned;
  private boolean closed;

  /**
   * Starts no process until there is a task.
   *
   * @param timeout for the process to respond or to stop
   * @param names the file with the cluster's network state
   * @param isReady whether virtual IPs work for a task; the standby cannot delay its answers until they do
   * @param awaitReading returns as soon as the daemon reads queries
   */
  public Standby(Environment environment, Duration timeout, Path names, Supplier<List<InetSocketAddress>> nodeServers,
      Predicate<String> isReady, Runnable awaitReading) {
    this.loop = environment.newLoop("names-standby");
    this.timeout = timeout;
    this.names = names;
    this.nodeServers = nodeServers;
    this.isReady = isReady;
    this.awaitReading = awaitReading;
  }

  public synchronized void add(ServedTask task) {
    added.put(task.task().getId(), task);
    changed();
  }

  /** Takes effect at once: copies of closed sockets would take queries away from new ones. */
  public synchronized void remove(String taskId) {
    added.remove(taskId);
    if (tasks.remove(taskId) != null && process.isPresent()) {
      update();
    }
  }

  /** Reports that the node's servers or the readiness of a task may have changed. Also checks that the process responds. */
  public synchronized void changed() {
    scheduleUpdate(BATCH_DELAY);
  }

  private void scheduleUpdate(Duration delay) {
    if (!scheduled) {
      scheduled = true;
      later(delay, () -> {
        scheduled = false;
        update();
        process.filter(_ -> !pinging).ifPresent(this::ping);
      });
    }
  }

  private void later(Duration delay, Runnable work) {
    loop.schedule(delay, () -> {
      synchronized (this) {
        if (!closed) {
          work.run();
        }
      }
    });
  }

  private void update() {
    try {
      for (String id : added.keySet().stream().filter(isReady).toList()) {
        describe(added.get(id)).ifPresent(task -> tasks.put(id, task));
        added.remove(id);
      }
      if (process.isEmpty() && !tasks.isEmpty()) {
        start();
      }
      Handover handover = new Handover(names, nodeServers.get(), tasks.values().stream().map(Described::entry).toList());
      if (process.isPresent() && !deposited.equals(Optional.of(handover))) {
        process.get().deposit(handover, tasks.values().stream().flatMap(task -> task.sockets().stream()).toList());
        deposited = Optional.of(handover);
      }
    } catch (IOException | NoSuchElementException unsupported) { // old C libraries lack functions
      if (!warned) {
        log.warn("tasks cannot resolve names while swarmd restarts: {}", unsupported.getMessage());
      }
      warned = true;
      retire();
      scheduleUpdate(START_RETRY_DELAY);
    }
  }

  private static Optional<Described> describe(ServedTask task) throws IOException {
    int udp = Descriptors.of(task.udp());
    int tcp = Descriptors.of(task.tcp());
    try (NamespaceTables tables = NamespaceVisit.run(task.namespace(), NamespaceTables::new)) {
      Handover.Entry entry = new Handover.Entry(Handover.forQueries(task.task()), task.namespace(), task.address().getPort(),
          Descriptors.inode(udp), Descriptors.inode(tcp), tables.listeners(task.address()));
      return Optional.of(new Described(entry, List.of(udp, tcp)));
    } catch (IOException ended) {
      log.debug("no standby for task {}, which may have ended: {}", task.task().getId(), ended.getMessage());
      return Optional.empty();
    }
  }

  private void start() throws IOException {
    StandbyProcess started = StandbyProcess.start(awaitReading);
    process = Optional.of(started);
    started.onServing(() -> whileCurrent(started, () -> {
      log.info("the standby DNS server was started while swarmd did not respond");
      retire();
      update();
      process.ifPresent(StandbyProcess::extendTimeout);
    }));
    started.onExit(() -> whileCurrent(started, () -> {
      log.warn("restarting the standby DNS server, which has exited");
      retire();
      scheduleUpdate(RESTART_DELAY);
    }));
  }

  private void whileCurrent(StandbyProcess expected, Runnable work) {
    later(Duration.ZERO, () -> process.filter(expected::equals).ifPresent(_ -> work.run()));
  }

  private void retire() {
    process.ifPresent(retired -> {
      retired.stop();
      later(timeout, retired::kill);
    });
    process = Optional.empty();
    deposited = Optional.empty();
  }

  private void ping(StandbyProcess current) {
    pinging = true;
    current.ping();
    later(timeout, () -> {
      pinging = false;
      if (!current.hasResponded() && process.equals(Optional.of(current))) {
        log.warn("the standby DNS server does not respond");
        current.kill();
      }
    });
  }

  /** Leaves the queries to the standby. The daemon's sockets must still be open. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      update();
      process.ifPresent(last -> last.disconnect(tasks.values().stream().map(task -> task.entry().namespace()).toList()));
      process = Optional.empty();
      loop.close();
    }
  }
}
