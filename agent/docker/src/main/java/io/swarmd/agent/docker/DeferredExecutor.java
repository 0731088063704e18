package io.swarmd.agent.docker;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineInfo;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses a Docker Engine that may start later, and polls until it appears. Until then, another executor can run the tasks, and it
 * keeps those it has. Without one, the node is described only after the Engine was found, and gets no tasks before that.
 */
public final class DeferredExecutor implements TaskExecutor {

  private static final Logger log = LoggerFactory.getLogger(DeferredExecutor.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final Supplier<String> address;
  private final Optional<TaskExecutor> fallback;
  private final Supplier<TaskExecutor> open;
  private final CompletableFuture<TaskExecutor> found = new CompletableFuture<>();
  private final Thread search = Thread.ofVirtual().name("engine-search").unstarted(this::search);
  /** The last node object, for the executor that is opened later. */
  private Optional<Node> configuration = Optional.empty();
  private volatile boolean missing;
  private volatile boolean closed;

  /**
   * Starts to look for the Engine.
   *
   * @param address asked for each time, as an Engine may be installed later
   * @param fallback runs the tasks until the Engine is found; closed together with this executor
   * @param open opens the executor when the Engine accepts connections; throws {@link IllegalStateException} if the Engine has
   *     stopped again
   */
  public static DeferredExecutor start(Supplier<String> address, Optional<TaskExecutor> fallback, Supplier<TaskExecutor> open) {
    DeferredExecutor executor = new DeferredExecutor(address, fallback, open);
    executor.search.start();
    return executor;
  }

  private DeferredExecutor(Supplier<String> address, Optional<TaskExecutor> fallback, Supplier<TaskExecutor> open) {
    this.address = address;
    this.fallback = fallback;
    this.open = open;
  }

  private void search() {
    String reason = "";
    while (!closed && !found.isDone()) {
      try (Engine engine = new Engine(address.get())) {
        EngineInfo.requirePresence(engine);
        use(open.get());
      } catch (IllegalStateException away) {
        missing = true;
        if (!reason.equals(away.getMessage())) {
          reason = away.getMessage();
          log.info("{}: {}", fallback.isPresent() ? "tasks run without an Engine until one is available"
              : "this node takes no tasks until its Engine is available", reason);
        }
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  private synchronized void use(TaskExecutor executor) {
    if (closed) {
      executor.close();
      return;
    }
    configuration.ifPresent(executor::configure);
    fallback.ifPresent(first -> {
      log.info("found the Engine at {}: new tasks run there", address.get());
      // The new executor has no tasks yet; the other one keeps its own.
      executor.sweep(Set.of());
    });
    found.complete(executor);
    missing = false;
  }

  /** Whether the Engine has been looked for but not found yet. */
  public boolean isMissing() {
    return missing;
  }

  /** Whether the search for the Engine continues. */
  public boolean isSearching() {
    return search.isAlive();
  }

  private TaskExecutor current() {
    return Optional.ofNullable(found.getNow(null)).or(() -> fallback)
        .orElseThrow(() -> new IllegalStateException("the Engine at " + address.get() + " is not available yet"));
  }

  private Stream<TaskExecutor> all() {
    return Stream.concat(fallback.stream(), Stream.ofNullable(found.getNow(null)));
  }

  @Override
  public CompletableFuture<NodeDescription> describe() {
    return fallback.isPresent() ? current().describe() : found.thenCompose(TaskExecutor::describe);
  }

  @Override
  public TaskController controller(Task task, TaskDependencies dependencies) {
    return current().controller(task, dependencies);
  }

  @Override
  public void sweep(Set<String> knownTaskIds) {
    current().sweep(knownTaskIds);
  }

  @Override
  public synchronized void configure(Node node) {
    configuration = Optional.of(node);
    all().forEach(executor -> executor.configure(node));
  }

  /** Also ends the search. */
  @Override
  public synchronized void close() {
    closed = true;
    LockSupport.unpark(search);
    all().forEach(TaskExecutor::close);
  }
}
