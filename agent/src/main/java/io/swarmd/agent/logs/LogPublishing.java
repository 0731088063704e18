package io.swarmd.agent.logs;

import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDisk;
import io.swarmd.agent.worker.TaskWatcher;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.Task;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the log subscriptions of the current session (dispatch sheet, 3.8). A new session starts without subscriptions; its
 * manager sends the open ones again. Thread-safe. The state belongs to a separate event loop, so that heartbeats and tasks do not
 * wait for log lines.
 */
public final class LogPublishing implements TaskWatcher, AutoCloseable {

  /** Managers open fewer. Subscriptions beyond the limit are ignored. */
  static final int SUBSCRIPTIONS_MAX = 1_000;

  private static final Logger log = LoggerFactory.getLogger(LogPublishing.class);

  private final Environment environment;
  private final EventLoop loop;
  private final Optional<SavedLogs> saved;
  private final Map<String, LoggedTask> tasks = new LinkedHashMap<>();
  private final Map<String, SubscriptionPublisher> publishers = new HashMap<>();

  public LogPublishing(Environment environment, Optional<SavedLogs> saved) {
    this.saved = saved;
    this.environment = environment;
    this.loop = environment.newLoop("agent-logs");
  }

  /** Handles a manager's message that opens or ends a subscription. The lines are sent over the same connection. */
  public void heard(DispatcherClient client, SubscriptionMessage message) {
    loop.execute(() -> {
      if (message.getClose()) {
        end(message.getId());
      } else if (!publishers.containsKey(message.getId())) {
        open(client, message);
      }
    });
  }

  private void end(String id) {
    SubscriptionPublisher ended = publishers.remove(id);
    if (ended != null) {
      ended.end();
    }
  }

  private void open(DispatcherClient client, SubscriptionMessage message) {
    if (publishers.size() >= SUBSCRIPTIONS_MAX) {
      log.warn("log subscription {} is ignored: {} are open", message.getId(), SUBSCRIPTIONS_MAX);
      return;
    }
    try {
      SubscriptionPublisher opened = new SubscriptionPublisher(
          environment, loop, client, message, () -> publishers.remove(message.getId()));
      publishers.put(message.getId(), opened);
      opened.begin(tasks.values(), saved);
    } catch (IllegalArgumentException refused) {
      log.warn("log subscription {} is ignored: {}", message.getId(), refused.getMessage());
    }
  }

  /** Cancels all subscriptions of the ended session. */
  public void sessionEnded() {
    loop.execute(() -> {
      List.copyOf(publishers.values()).forEach(SubscriptionPublisher::cancel);
      publishers.clear();
    });
  }

  /** Adds a task to the running subscriptions that match it. */
  @Override
  public void taken(Task task, TaskController controller) {
    controller.logs().map(readable -> new LoggedTask(task, readable)).ifPresent(logged -> loop.execute(() -> {
      tasks.put(task.getId(), logged);
      publishers.values().stream().filter(SubscriptionPublisher::follows).forEach(opened -> opened.offer(logged));
    }));
  }

  /** Frees the disk space of a task that has ended. Readers then get the saved end of its log. */
  public CompletableFuture<Void> discard(Task task, TaskController controller) {
    TaskDisk disk = controller.disk().orElseThrow();
    // A save that times out has not discarded anything.
    return saved.flatMap(kept -> controller.logs().map(logs -> kept.save(task, logs, disk::discard)
        .thenCompose(_ -> disk.discard()).thenRunAsync(() -> tasks.replace(task.getId(), kept.of(task)), loop)))
        .orElseGet(disk::discard);
  }

  /** Forgets a removed task. Lines that were already read are still sent. */
  @Override
  public void removed(String taskId) {
    loop.execute(() -> {
      tasks.remove(taskId);
      publishers.values().forEach(opened -> opened.forget(taskId));
    });
  }

  @Override
  public void close() {
    sessionEnded();
    loop.execute(loop::close);
    saved.ifPresent(SavedLogs::close);
  }
}
