package io.swarmd.agent.logs;

import io.swarmd.agent.exec.LogLine;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.agent.exec.LogReading;
import io.swarmd.agent.exec.LogSink;
import io.swarmd.agent.exec.TaskLogs;
import io.swarmd.agent.logs.SavedLogFiles.Entry;
import io.swarmd.api.LogStream;
import io.swarmd.api.Task;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.task.TaskName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the tail of each task's log after the task is removed (docs/reference/dispatch/logs-and-engines.md, 7.9). Thread-safe.
 * It has its own event loop, so that only saved logs wait for the disk.
 */
public final class SavedLogs implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(SavedLogs.class);
  /** A removed stack must not flood the Engine with requests. */
  private static final int MAX_CONCURRENT_READS = 4;

  /**
   * The bounds of saved logs.
   *
   * @param taskLines Engines find the last lines of a long log quickly, but not its last bytes
   * @param nodeBytes of all files, which are compressed
   * @param delay how long a removal may wait for its log to be saved
   */
  record Limits(long taskBytes, long taskLines, long nodeBytes, int nodeTasks, Duration age, Duration delay) {
    static final Limits STANDARD = new Limits(1 << 20, 20_000, 256L << 20, 10_000, Duration.ofDays(7), Duration.ofSeconds(20));
  }

  private final Environment environment;
  private final EventLoop loop;
  private final SavedLogFiles files;
  private final Limits limits;
  /** By task id, the oldest first. */
  private final SequencedMap<String, Entry> entries = new LinkedHashMap<>();
  private final Map<String, Saving> unsaved = new LinkedHashMap<>();
  private final Deque<Saving> queue = new ArrayDeque<>();
  private int reading;
  private long bytes;
  private Timer expiry = () -> {};

  /** @param directory created when the first log is saved */
  public SavedLogs(Environment environment, Path directory) {
    this(environment, directory, Limits.STANDARD);
  }

  SavedLogs(Environment environment, Path directory, Limits limits) {
    this.environment = environment;
    this.loop = environment.newLoop("agent-saved-logs");
    this.files = new SavedLogFiles(directory);
    this.limits = limits;
    loop.execute(this::load);
  }

  private void load() {
    try {
      files.list().forEach(this::add);
    } catch (IOException | UncheckedIOException failure) {
      log.warn("saved logs of tasks cannot be read: {}", failure.toString());
    }
    trim();
  }

  /** Saves the log of a task that has ended. The result never fails, and completes within the limit for the delay. */
  public CompletableFuture<Void> save(Task task, TaskLogs logs) {
    return save(task, logs, () -> CompletableFuture.completedFuture(null));
  }

  /** @param makeRoom runs between reading the log and writing it */
  CompletableFuture<Void> save(Task task, TaskLogs logs, Supplier<CompletableFuture<Void>> makeRoom) {
    Saving saving = new Saving(task, logs, makeRoom);
    loop.execute(() -> {
      unsaved.put(task.getId(), saving);
      saving.deadline = loop.schedule(limits.delay(), () -> saving.finish(Optional.of("reading it took too long")));
      queue.add(saving);
      beginNext();
    });
    return saving.done;
  }

  private void beginNext() {
    while (reading < MAX_CONCURRENT_READS && !queue.isEmpty()) {
      queue.poll().begin();
    }
  }

  /** The saved log of a task; it has no lines if there is none. */
  LoggedTask of(Task task) {
    return new LoggedTask(task, (options, sink) -> new Replay(task.getId(), options, sink).begin());
  }

  /** Returns the saved logs, the oldest first, and those that are being saved. */
  CompletableFuture<List<LoggedTask>> list() {
    return CompletableFuture.supplyAsync(() -> {
      trim();
      return Stream.concat(entries.values().stream().map(Entry::task), unsaved.values().stream().map(saving -> saving.task))
          .map(this::of).toList();
    }, loop);
  }

  private void add(Entry entry) {
    Entry earlier = entries.putLast(entry.task().getId(), entry);
    bytes += entry.bytes() - (earlier == null ? 0 : earlier.bytes());
  }

  /** Deletes the oldest logs until the rest is within the limits. */
  private void trim() {
    expiry.cancel();
    Instant now = environment.now();
    while (!entries.isEmpty()) {
      Entry oldest = entries.firstEntry().getValue();
      Instant end = oldest.saved().plus(limits.age());
      if (bytes <= limits.nodeBytes() && entries.size() <= limits.nodeTasks() && end.isAfter(now)) {
        expiry = loop.schedule(Duration.between(now, end), this::trim);
        return;
      }
      entries.pollFirstEntry();
      bytes -= oldest.bytes();
      try {
        files.delete(oldest.task().getId());
      } catch (IOException failure) {
        log.warn("a saved log cannot be deleted: {}", failure.toString());
      }
    }
  }

  @Override
  public void close() {
    loop.close();
  }

  /** Collects the end of one log. Lines arrive on a thread of the executor. */
  private final class Saving implements LogSink {

    private final Task task;
    private final TaskLogs logs;
    private final Supplier<CompletableFuture<Void>> makeRoom;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private final Deque<LogLine> lines = new ArrayDeque<>();
    private long size;
    private Optional<LogReading> source = Optional.empty();
    private Timer deadline = () -> {};

    Saving(Task task, TaskLogs logs, Supplier<CompletableFuture<Void>> makeRoom) {
      this.makeRoom = makeRoom;
      this.task = task;
      this.logs = logs;
    }

    void begin() {
      reading++;
      source = Optional.of(() -> {});
      try {
        source = Optional.of(logs.read(new LogOptions(Set.of(LogStream.LOG_STREAM_STDOUT, LogStream.LOG_STREAM_STDERR), false,
            OptionalLong.of(limits.taskLines()), Optional.empty()), this));
      } catch (RuntimeException failure) {
        failed(failure);
      }
    }

    @Override
    public boolean ready() {
      return true;
    }

    @Override
    public void whenReady(Runnable step) {
      step.run();
    }

    @Override
    public synchronized void line(LogLine line) {
      lines.add(line);
      size += line.data().size();
      while (size > limits.taskBytes()) {
        size -= lines.poll().data().size();
      }
    }

    private synchronized List<LogLine> lines() {
      return List.copyOf(lines);
    }

    @Override
    public void ended() {
      var _ = makeRoom.get().whenCompleteAsync((_, _) -> finish(Optional.empty()), loop);
    }

    /** Some log drivers cannot be read, so this is no cause for a warning. */
    @Override
    public void failed(Throwable why) {
      log.debug("the log of task {} cannot be read", TaskName.of(task), why);
      ended();
    }

    /** Writes the lines that have arrived. */
    void finish(Optional<String> problem) {
      if (done.isDone()) {
        return;
      }
      deadline.cancel();
      problem.ifPresent(this::warn);
      try {
        source.ifPresentOrElse(begun -> {
          reading--;
          begun.cancel();
        }, () -> queue.remove(this));
        List<LogLine> last = lines();
        if (!last.isEmpty()) {
          add(files.write(task, last, environment.now()));
          trim();
        }
      } catch (IOException | RuntimeException failure) {
        warn(failure.toString());
      }
      unsaved.remove(task.getId(), this);
      done.complete(null);
      beginNext();
    }

    private void warn(String reason) {
      log.warn("the log of task {} is not saved in full: {}", TaskName.of(task), reason);
    }
  }

  /** Passes a saved log to a reader, at the reader's pace. */
  private final class Replay implements LogReading {

    private final String taskId;
    private final LogOptions options;
    private final LogSink sink;
    private Iterator<LogLine> rest = Collections.emptyIterator();
    private volatile boolean cancelled;

    Replay(String taskId, LogOptions options, LogSink sink) {
      this.taskId = taskId;
      this.options = options;
      this.sink = sink;
    }

    LogReading begin() {
      loop.execute(() -> Optional.ofNullable(unsaved.get(taskId))
          .ifPresentOrElse(saving -> saving.done.thenRun(this::open), this::open));
      return this;
    }

    private void open() {
      try {
        Entry entry = entries.get(taskId);
        boolean hasNone = entry == null || options.since().filter(entry.saved()::isBefore).isPresent();
        List<LogLine> lines = hasNone ? List.of() : files.read(taskId).stream()
            .filter(line -> options.streams().contains(line.stream()) && options.since().filter(line.at()::isBefore).isEmpty())
            .toList();
        rest = lines.listIterator((int) Math.max(0, lines.size() - options.last().orElse(lines.size())));
        send();
      } catch (IOException damaged) {
        sink.failed(damaged);
      }
    }

    private void send() {
      while (!cancelled && rest.hasNext()) {
        if (!sink.ready()) {
          sink.whenReady(() -> loop.execute(this::send));
          return;
        }
        sink.line(rest.next());
      }
      // The subscription keeps its readings, and must not keep their lines.
      rest = Collections.emptyIterator();
      if (!cancelled) {
        sink.ended();
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
    }
  }
}
