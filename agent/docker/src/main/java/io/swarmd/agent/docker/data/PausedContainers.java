package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.identity.file.DurableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses containers for a backup. A {@link PauseGuard} unpauses them if this process dies or hangs. A file lists them meanwhile,
 * so that the next process does it if both are killed. Calls block.
 */
record PausedContainers(Engine engine, Path list) {

  private static final Logger log = LoggerFactory.getLogger(PausedContainers.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** Lasts until it is closed, or until its limit. */
  final class Pause implements Closeable {

    private final Optional<PauseGuardProcess> guard;
    private final Duration limit;
    /** Before the guard begins to count. */
    private final long began = System.nanoTime();

    private Pause(Optional<PauseGuardProcess> guard, Duration limit) {
      this.guard = guard;
      this.limit = limit;
    }

    Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() - began);
    }

    /** While this is positive, the guard has not unpaused anything. The Engine's list may show that only later. */
    Duration remaining() {
      return limit.minus(elapsed());
    }

    @Override
    public void close() throws IOException {
      try {
        unpause();
        guard.ifPresent(PauseGuardProcess::dismiss);
      } finally {
        guard.ifPresent(PauseGuardProcess::handOver);
      }
    }
  }

  /** A container that has just stopped cannot be paused, so the caller checks which ones are. */
  Pause pause(List<String> ids, Duration limit) throws IOException {
    if (ids.isEmpty()) {
      return new Pause(Optional.empty(), limit);
    }
    Files.createDirectories(list.getParent());
    PauseGuardProcess guard = PauseGuardProcess.start(new PauseGuard(engine.socket(), list.toAbsolutePath(), limit, ids));
    Pause pause;
    try {
      DurableFile.write(list, String.join("\n", ids).getBytes(StandardCharsets.US_ASCII), DurableFile.PRIVATE);
      pause = new Pause(Optional.of(guard), limit);
      guard.startLimit();
    } catch (IOException failure) {
      guard.dismiss();
      Files.deleteIfExists(list);
      throw failure;
    }
    inParallel(ids, id -> engine.ask(client -> client.pauseContainerCmd(id).exec()));
    return pause;
  }

  /** Returns when none is paused any more, however long the Engine is away. */
  void unpause() throws IOException {
    if (!Files.exists(list)) {
      return;
    }
    List<String> ids = Files.readAllLines(list);
    tryUnpause(ids);
    while (ids.stream().anyMatch(this::mayBePaused)) {
      awaitRetry();
      tryUnpause(ids);
    }
    Files.delete(list);
  }

  /** For a daemon that stops during a pause. It does not wait for the Engine, and leaves the list for the next one. */
  void tryUnpause() {
    try {
      tryUnpause(Files.readAllLines(list));
    } catch (IOException nonePaused) {
      log.trace("no backup has paused a container", nonePaused);
    }
  }

  private void tryUnpause(List<String> ids) {
    inParallel(ids, id -> engine.ask(client -> client.unpauseContainerCmd(id).exec()));
  }

  private boolean mayBePaused(String id) {
    try {
      return EngineRefusal.ifFound(() -> engine.json("/containers/" + id + "/json"))
          .filter(container -> container.at("/State/Paused").asBoolean()).isPresent();
    } catch (RuntimeException unanswered) {
      log.debug("container {} may still be paused", id, unanswered);
      return true;
    }
  }

  static void awaitRetry() throws IOException {
    LockSupport.parkNanos(RETRY_DELAY.toNanos());
    if (Thread.currentThread().isInterrupted()) {
      throw new IOException("swarmd is stopping");
    }
  }

  /** Failures show in the containers' states. */
  private static void inParallel(Collection<String> ids, Consumer<String> call) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      ids.forEach(id -> threads.execute(() -> {
        try {
          call.accept(id);
        } catch (RuntimeException refused) {
          log.debug("the Engine did not pause or unpause container {}", id, refused);
        }
      }));
    }
  }
}
