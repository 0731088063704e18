package io.swarmd.agent.docker.pluginservice;

import io.swarmd.agent.docker.engine.ContainerEvents;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.engine.EngineRefusal;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.api.Task;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The plugin tasks of this node. All tasks of a service share one plugin, which stays installed until the last of them is
 * removed. So replacing a task does not interrupt the containers that use the plugin. Thread-safe.
 */
public final class PluginTasks {

  private final PluginInstaller installer;
  private final ContainerEvents events;
  private final Executor threads;
  private final Map<String, WantedPlugin> tasks = new ConcurrentHashMap<>();
  /** Held while an installed plugin is changed or checked, so that no task sees a change half done. */
  private final Object lock = new Object();
  /** The tasks whose plugin a later task has taken over. Guarded by the lock. */
  private final Set<String> superseded = new HashSet<>();

  public PluginTasks(Engine engine, ContainerEvents events, Executor threads) {
    this.installer = new PluginInstaller(new PluginApi(engine));
    this.events = events;
    this.threads = threads;
  }

  /** @throws IllegalArgumentException if the task names no plugin */
  public TaskController controller(Task task) {
    WantedPlugin wanted = WantedPlugin.of(task);
    tasks.put(task.getId(), wanted);
    return new Controller(wanted);
  }

  /** Has each running task check its plugin. */
  public void onPluginChanged() {
    tasks.keySet().forEach(events::wakeUp);
  }

  /** Removes what interrupted tasks have left behind; blocks. */
  public void sweep(Set<String> knownTaskIds) {
    try {
      installer.keepDownloadsOf(knownTaskIds);
    } catch (EngineRefusal refused) {
      // Podman has no plugins, and a proxy may forbid the call.
      if (!refused.isNotFound() && !refused.isConflict()) {
        throw refused;
      }
    }
  }

  private void install(WantedPlugin wanted) {
    synchronized (lock) {
      try {
        installer.apply(wanted);
      } catch (EngineRefusal | IllegalStateException | IllegalArgumentException failure) {
        installer.discardDownload(wanted);
        throw failure;
      }
      tasks.values().stream().filter(wanted::sharesPluginWith).forEach(other -> superseded.add(other.taskId()));
      superseded.remove(wanted.taskId());
    }
  }

  private void check(WantedPlugin wanted) {
    synchronized (lock) {
      if (!superseded.contains(wanted.taskId())) {
        installer.requireUnchanged(wanted);
      }
    }
  }

  private void release(WantedPlugin wanted) {
    synchronized (lock) {
      tasks.remove(wanted.taskId());
      superseded.remove(wanted.taskId());
      installer.discardDownload(wanted);
      if (tasks.values().stream().noneMatch(wanted::sharesPluginWith)) {
        installer.uninstall(wanted);
      }
    }
  }

  private final class Controller implements TaskController {

    private final WantedPlugin wanted;
    private CompletableFuture<Void> lastCall = CompletableFuture.completedFuture(null);

    Controller(WantedPlugin wanted) {
      this.wanted = wanted;
    }

    @Override
    public CompletableFuture<Void> prepare() {
      return afterLastCall(() -> installer.download(wanted));
    }

    @Override
    public CompletableFuture<Void> start() {
      return afterLastCall(() -> install(wanted));
    }

    @Override
    public CompletableFuture<Void> awaitEnd() {
      return events.until(wanted.taskId(), () -> {
        check(wanted);
        return false;
      });
    }

    @Override
    public CompletableFuture<Void> shutdown() {
      return afterLastCall(() -> installer.discardDownload(wanted));
    }

    @Override
    public CompletableFuture<Void> remove() {
      return afterLastCall(() -> release(wanted));
    }

    /** A cancelled call runs to its end, so that no plugin is left half changed. */
    private CompletableFuture<Void> afterLastCall(Runnable call) {
      lastCall = lastCall.exceptionally(_ -> null).thenRunAsync(call, threads);
      return lastCall.copy();
    }
  }
}
