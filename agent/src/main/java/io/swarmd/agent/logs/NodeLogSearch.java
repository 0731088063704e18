package io.swarmd.agent.logs;

import com.google.protobuf.ByteString;
import io.swarmd.agent.exec.LogLine;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.agent.exec.LogReading;
import io.swarmd.agent.exec.LogSink;
import io.swarmd.api.LogContext;
import io.swarmd.api.LogMessage;
import io.swarmd.api.v1.LogSearch;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.log.LastLines;
import io.swarmd.model.log.LogFilter;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the last matching lines of a node's tasks, in bounded time and memory. Engines find the end of a log quickly, but scan
 * all of it for a time. So it reads a short tail of each log first, and longer ones only while they could add lines. Runs on the
 * event loop.
 */
final class NodeLogSearch {

  static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_CONCURRENT_READS = 4;
  private static final int MIN_TAIL = 64;
  private static final int TAIL_GROWTH = 8;
  private static final int LONG_TAIL = 2000;
  private static final long WHOLE_LOG = Long.MAX_VALUE;
  /** Engines count each part of this size as a line. */
  private static final int ENGINE_LINE_BYTES = 16 << 10;

  private final EventLoop loop;
  private final LogOptions options;
  private final LogFilter filter;
  /** Shortly after the end of the range, as the two streams are not exactly in order. Empty without a range. */
  private final Optional<Instant> stopAfter;
  private final int limit;
  private final Consumer<List<LogMessage>> receiver;
  private final LastLines found;
  private final Deque<LoggedTask> unread = new ArrayDeque<>();
  private final Set<Pass> passes = new LinkedHashSet<>();
  private final List<LogMessage> warnings = new ArrayList<>();
  private Timer deadline = () -> {};

  /** @param receiver gets the warnings and the lines, once */
  NodeLogSearch(EventLoop loop, LogOptions options, LogSearch search, Consumer<List<LogMessage>> receiver) {
    this.loop = loop;
    this.options = options;
    this.filter = new LogFilter(search);
    this.stopAfter =
        options.since().filter(_ -> search.hasUntil()).map(_ -> WireTime.instant(search.getUntil()).plusMillis(50));
    this.limit = Math.clamp(search.getLimit(), 1, LogFilter.MAX_LINES);
    this.receiver = receiver;
    this.found = new LastLines(limit, LastLines.NODE_BYTES);
  }

  /** @param tasks the newest first, so that the logs of old ones can be skipped */
  void start(Collection<LoggedTask> tasks) {
    tasks.stream().filter(task -> filter.selectsTask(task.task().getId())).forEach(unread::add);
    deadline = loop.schedule(TIMEOUT, this::timeOut);
    proceed();
  }

  private void proceed() {
    while (passes.size() < MAX_CONCURRENT_READS && !unread.isEmpty()) {
      new Pass(unread.remove(), Math.max(MIN_TAIL, limit + 1), List.of()).start();
    }
    if (passes.isEmpty()) {
      finish();
    }
  }

  private void timeOut() {
    for (Pass pass : passes) {
      pass.earlierResult.forEach(found::add);
      warn(pass.context, "the search stopped after " + TIMEOUT.toSeconds() + " s, so lines may be missing"
          + (unread.isEmpty() ? "" : ", also of other tasks"));
    }
    finish();
  }

  private void warn(LogContext task, String text) {
    warnings.add(LogMessage.newBuilder().setContext(task).setData(ByteString.copyFromUtf8(text)).build());
  }

  private void finish() {
    cancel();
    receiver.accept(Stream.concat(warnings.stream(), found.lines().stream()).toList());
  }

  void cancel() {
    deadline.cancel();
    passes.forEach(pass -> pass.reading.cancel());
    passes.clear();
  }

  /** Reads one tail of one log. Its lines belong to the executor's thread until it ends. */
  private final class Pass implements LogSink {
    private final LoggedTask task;
    private final LogContext context;
    private final long tail;
    private final List<LogMessage> earlierResult;
    private final LastLines matches = new LastLines(limit, LastLines.NODE_BYTES);
    private LogReading reading = () -> {};
    private long linesRead;
    private boolean isPastRange;

    Pass(LoggedTask task, long tail, List<LogMessage> earlierResult) {
      this.task = task;
      this.context = task.context(true);
      this.tail = tail;
      this.earlierResult = earlierResult;
    }

    void start() {
      passes.add(this);
      Optional<Instant> since = found.droppedUntil().or(options::since);
      OptionalLong last = tail == WHOLE_LOG ? OptionalLong.empty() : OptionalLong.of(tail);
      try {
        reading = task.logs().read(new LogOptions(options.streams(), false, last, since), this);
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
    public void line(LogLine line) {
      if (isPastRange) {
        return;
      }
      if (tail == WHOLE_LOG && line.at().isAfter(stopAfter.orElseThrow())) {
        isPastRange = true;
        ended();
        return;
      }
      linesRead += 1 + line.data().size() / ENGINE_LINE_BYTES;
      if (filter.matches(line.at(), line.data())) {
        matches.add(LogMessage.newBuilder().setContext(context).setTimestamp(WireTime.timestamp(line.at()))
            .setStream(line.stream()).setData(line.data()).build());
      }
    }

    @Override
    public void ended() {
      complete(() -> {
        // Podman counts each write as a line, so a full tail may have fewer.
        if (linesRead >= tail / 2 && matches.droppedUntil().isEmpty()) {
          new Pass(task, nextTail(), matches.lines()).start();
        } else {
          matches.lines().forEach(found::add);
        }
      });
    }

    /** For a range far from the end, the Engine's scan is quicker than reading all later lines. */
    private long nextTail() {
      return tail >= LONG_TAIL && stopAfter.isPresent() && matches.lines().isEmpty() ? WHOLE_LOG : tail * TAIL_GROWTH;
    }

    @Override
    public void failed(Throwable why) {
      complete(() -> {
        (earlierResult.isEmpty() ? matches.lines() : earlierResult).forEach(found::add);
        warn(context, "its output cannot be read: " + why.getMessage());
      });
    }

    private void complete(Runnable step) {
      loop.execute(() -> {
        if (passes.remove(this)) {
          reading.cancel();
          step.run();
          proceed();
        }
      });
    }
  }
}
