package io.swarmd.network.names.standby;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.network.kernel.NetworkNamespace;
import io.swarmd.network.names.rule.Directory;
import io.swarmd.network.names.rule.NameTables;
import io.swarmd.network.names.rule.QueryContext;
import io.swarmd.network.state.ClusterNetworks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the standby DNS server and keeps it up to date (docs/reference/data-plane.md, 5). Each daemon has its own, so the commands
 * may change between releases. Methods are thread-safe, and only {@link #close} blocks.
 */
public final class Standby implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Standby.class);

  /** Changes are sent in batches. The delay grows with the size of the last batch, to limit the CPU time in large networks. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(100);
  private static final Duration DELAY_PER_BYTE = Duration.ofNanos(1_000);

  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);
  private static final Duration START_RETRY_DELAY = Duration.ofMinutes(1);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_SERVERS = 3;

  /**
   * A task whose queries the daemon answers.
   *
   * @param port where the daemon listens in the namespace
   * @param servers the task's own name servers; empty for those of the node
   */
  public record ServedTask(NetworkNamespace namespace, int port, QueryContext context, List<InetSocketAddress> servers) {}

  private final EventLoop loop;
  private final Supplier<Directory> directory;
  private final Supplier<List<InetSocketAddress>> nodeServers;
  private final Predicate<String> isReady;
  private final Map<String, ServedTask> tasks = new HashMap<>();
  private final Map<String, String> sentTasks = new HashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private Directory sentDirectory = Directory.of(ClusterNetworks.NOTHING);
  private Optional<StandbyProcess> process = Optional.empty();
  private Duration delay = BATCH_DELAY;
  private boolean scheduled;
  private boolean warned;

  /** @param isReady whether virtual IPs work for a task; the standby cannot delay its answers until they do */
  public Standby(Environment environment, Supplier<Directory> directory, Supplier<List<InetSocketAddress>> nodeServers,
      Predicate<String> isReady) {
    this.loop = environment.newLoop("names-standby");
    this.directory = directory;
    this.nodeServers = nodeServers;
    this.isReady = isReady;
  }

  public void add(String taskId, ServedTask task) {
    loop.execute(() -> {
      tasks.put(taskId, task);
      scheduleUpdate();
    });
  }

  /** Is sent at once: the standby's copies of closed sockets would take queries away from new ones. */
  public void remove(String taskId) {
    loop.execute(() -> {
      tasks.remove(taskId);
      if (sentTasks.remove(taskId) != null) {
        send(List.of("drop\t" + taskId));
      }
    });
  }

  /** Reports that the names, the node's servers or the readiness of a task may have changed. */
  public void changed() {
    loop.execute(this::scheduleUpdate);
  }

  private void scheduleUpdate() {
    if (!scheduled && !tasks.isEmpty()) {
      scheduled = true;
      loop.schedule(delay, () -> {
        scheduled = false;
        update();
      });
    }
  }

  private void update() {
    if (!tasks.isEmpty() && (process.isPresent() || start())) {
      List<String> commands = takeChanges();
      delay = BATCH_DELAY.plus(DELAY_PER_BYTE.multipliedBy(commands.stream().mapToLong(String::length).sum()));
      send(commands);
    }
  }

  private List<String> takeChanges() {
    Directory latest = directory.get();
    NameTables tables = new NameTables(latest);
    List<String> commands = new ArrayList<>(List.of("servers\t" + format(nodeServers.get())));
    tables.changedSince(sentDirectory).forEach(id -> commands.add("names\t" + id + "\t" + tables.network(id)));
    sentDirectory = latest;
    tasks.forEach((id, task) -> {
      if (isReady.test(id) && tables.covers(task.context())) {
        String command = String.join("\t", "task", id, task.namespace().path().toString(), task.namespace().identity().toString(),
            Integer.toString(task.port()), format(task.servers()), tables.view(task.context()));
        if (!command.equals(sentTasks.put(id, command))) {
          commands.add(command);
        }
      }
    });
    return commands;
  }

  private static String format(List<InetSocketAddress> servers) {
    return servers.stream().limit(MAX_SERVERS).map(server -> server.getAddress().getHostAddress() + "#" + server.getPort())
        .collect(Collectors.joining(" "));
  }

  private boolean start() {
    try {
      StandbyProcess started = StandbyProcess.start();
      started.onExit(() -> loop.execute(this::restart));
      process = Optional.of(started);
      return true;
    } catch (IOException unsupported) {
      if (!warned) {
        log.warn("tasks cannot resolve names while swarmd restarts: {}", unsupported.getMessage());
      }
      warned = true;
      delay = START_RETRY_DELAY;
      scheduleUpdate();
      return false;
    }
  }

  private void restart() {
    log.warn("restarting the standby DNS server, which has exited");
    process = Optional.empty();
    sentTasks.clear();
    sentDirectory = Directory.of(ClusterNetworks.NOTHING);
    delay = RESTART_DELAY;
    scheduleUpdate();
  }

  private void send(List<String> commands) {
    try {
      process.orElseThrow().send(commands);
    } catch (IOException broken) {
      log.debug("cannot update the standby DNS server: {}", broken.getMessage());
      process.orElseThrow().kill();
    }
  }

  /** Sends the last changes and leaves the queries to the standby. The daemon's sockets must still be open. */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    CompletableFuture<Void> disconnected = new CompletableFuture<>();
    loop.execute(() -> {
      update();
      process.ifPresent(StandbyProcess::disconnect);
      disconnected.complete(null);
      loop.close();
    });
    disconnected.completeOnTimeout(null, CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }
}
