package io.swarmd.agent.logs;

import io.swarmd.agent.dispatch.DispatcherClient;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.api.LogMessage;
import io.swarmd.api.PublishLogsMessage;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.log.PastTasks;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends the output of this node's tasks for one subscription (dispatch sheet, 3.8). Without {@code follow}, it sends all lines
 * and completes the stream. With {@code follow}, it runs until the manager ends the subscription, and includes tasks that start
 * later. Memory is bounded by the limit of each reading. Runs on the event loop.
 */
final class SubscriptionPublisher implements TaskReading.Receiver {

  /** Waiting lines are sent together, up to this size. */
  private static final int BATCH_BYTES = 32 << 10;

  private record Waiting(Consumer<LogMessage> onSent, LogMessage line) {}

  private final Environment environment;
  private final EventLoop loop;
  private final SubscriptionMessage subscription;
  private final LogOptions options;
  private final Runnable finished;
  private final DispatcherClient.LogCall call;
  private final Map<String, TaskReading> readings = new HashMap<>();
  private final Set<TaskReading> unfinished = new LinkedHashSet<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private Optional<History> history = Optional.empty();
  private Optional<NodeLogSearch> search = Optional.empty();
  private int reading;
  private boolean over;

  /**
   * @param finished called when the subscription has ended by itself
   * @throws IllegalArgumentException if the options are not supported
   */
  SubscriptionPublisher(Environment environment, EventLoop loop, DispatcherClient client,
      SubscriptionMessage subscription, Runnable finished) {
    this.environment = environment;
    this.loop = loop;
    this.subscription = subscription;
    this.options = LogOptions.of(subscription.getOptions());
    this.finished = finished;
    this.call = client.publishLogs(() -> loop.execute(this::pump), () -> loop.execute(this::callEnded));
  }

  /** @param tasks a live view of the node's tasks */
  void begin(Collection<LoggedTask> tasks, Optional<SavedLogs> saved) {
    if (subscription.getPast().hasSearch() && !follows()) {
      reading++;
      // The leader does not wait long for a node that sends nothing.
      call.send(message().build());
      List<LoggedTask> present = tasks.stream().filter(task -> task.isIn(subscription)).toList();
      saved.map(SavedLogs::list).orElse(CompletableFuture.completedFuture(List.of()))
          .thenAcceptAsync(removed -> search(present, removed), loop);
      return;
    }
    history = saved.filter(_ -> subscription.hasPast()).map(logs -> new History(logs, tasks));
    tasks.forEach(this::offer);
    pump();
  }

  private void search(List<LoggedTask> present, List<LoggedTask> removed) {
    if (over) {
      return;
    }
    Map<String, LoggedTask> newestFirst = new LinkedHashMap<>();
    Stream.concat(present.reversed().stream(),
            removed.reversed().stream().filter(log -> PastTasks.selects(subscription.getPast(), log.task())))
        .forEach(log -> newestFirst.put(log.task().getId(), log));
    search = Optional.of(new NodeLogSearch(loop, options, subscription.getPast().getSearch(), lines -> {
      lines.forEach(line -> waiting.add(new Waiting(_ -> {}, line)));
      reading--;
      pump();
    }));
    search.get().start(newestFirst.values());
  }

  /** Reads saved logs one after another, because there may be thousands. The node's tasks follow them. */
  private final class History {

    private final SavedLogs saved;
    private final Collection<LoggedTask> present;
    private final Deque<LoggedTask> unread = new ArrayDeque<>();

    History(SavedLogs saved, Collection<LoggedTask> present) {
      this.saved = saved;
      this.present = present;
    }

    void next() {
      if (!unread.isEmpty()) {
        read(unread.poll());
        return;
      }
      // The list is read again at its end, as tasks may have been removed meanwhile.
      reading++;
      saved.list().thenAcceptAsync(this::take, loop);
    }

    /** Only names select saved logs: a service's id would show a team what its earlier owner ran. */
    private void take(List<LoggedTask> all) {
      reading--;
      all.stream().filter(log -> PastTasks.selects(subscription.getPast(), log.task()))
          .filter(log -> !readings.containsKey(log.task().getId())).forEach(unread::add);
      if (unread.isEmpty()) {
        history = Optional.empty();
        present.forEach(SubscriptionPublisher.this::offer);
      }
      pump();
    }
  }

  /** Starts reading a task if the subscription selects it and does not read it yet. */
  void offer(LoggedTask task) {
    if (!over && history.isEmpty() && task.isIn(subscription) && !readings.containsKey(task.task().getId())) {
      read(task);
    }
  }

  private void read(LoggedTask task) {
    TaskReading begun = new TaskReading(environment, loop, task.context(subscription.hasPast()), this);
    readings.put(task.task().getId(), begun);
    unfinished.add(begun);
    reading++;
    begun.begin(task, options);
  }

  /** A subscription that follows a service can outlive any number of its tasks. Unread lines are still sent. */
  void forget(String taskId) {
    // Until the history is read, the id keeps the task's saved log from being read twice.
    if (history.isEmpty()) {
      readings.remove(taskId);
    }
  }

  boolean follows() {
    return options.follow();
  }

  @Override
  public void line(TaskReading from, LogMessage line) {
    if (!over) {
      waiting.add(new Waiting(from::sent, line));
      pump();
    }
  }

  @Override
  public void ended(TaskReading ended) {
    unfinished.remove(ended);
    reading--;
    pump();
  }

  private void pump() {
    while (!over && !waiting.isEmpty() && call.ready()) {
      call.send(batch());
    }
    if (!over && reading == 0 && waiting.isEmpty()) {
      history.ifPresent(History::next);
    }
    if (!over && !follows() && reading == 0 && waiting.isEmpty()) {
      call.send(message().setClose(true).build());
      end();
      finished.run();
    }
  }

  private PublishLogsMessage batch() {
    PublishLogsMessage.Builder batch = message();
    int bytes = 0;
    while (!waiting.isEmpty() && bytes < BATCH_BYTES) {
      Waiting next = waiting.poll();
      batch.addMessages(next.line);
      bytes += next.line.getSerializedSize();
      next.onSent.accept(next.line);
    }
    return batch.build();
  }

  private PublishLogsMessage.Builder message() {
    return PublishLogsMessage.newBuilder().setSubscriptionId(subscription.getId());
  }

  /** The manager ended the stream, or the connection broke. */
  private void callEnded() {
    if (!over) {
      cancel();
      finished.run();
    }
  }

  /** Ends the subscription on the manager's request. */
  void end() {
    stop();
    call.complete();
  }

  /** Ends the subscription because the session is over. */
  void cancel() {
    stop();
    call.cancel();
  }

  private void stop() {
    over = true;
    waiting.clear();
    search.ifPresent(NodeLogSearch::cancel);
    Stream.concat(readings.values().stream(), unfinished.stream()).distinct().forEach(TaskReading::cancel);
  }
}
